/** Runs the stand-in as a process. The local stack starts it. */
import {
  defineSettings,
  httpSettings,
  kubeSettings,
  lifecycleSettings,
  loadSettings,
  setting,
  telemetrySettings,
} from '@windlass/config';
import { serveProbes } from '@windlass/http';
import { connectKube, toKubeconfigSource } from '@windlass/kube';
import { bootApp, createHealth } from '@windlass/lifecycle';
import { installDefinitions } from './definitions.ts';
import { startStandIn } from './operator.ts';
import { createServers } from './servers.ts';
import { installStorageClass, provideVolumes } from './volumes.ts';

const definition = defineSettings(
  'kubedb-stand-in',
  'A stand-in for the KubeDB operator, for development. Not for production.',
  {
    ...httpSettings({ port: 8085 }),
    ...kubeSettings,
    ...telemetrySettings,
    ...lifecycleSettings,
    dataFolder: setting.string({
      env: 'OPERATOR_DATA',
      default: '.windlass/databases',
      description: 'Folder for the data of databases with a real server.',
    }),
    hasVolumes: setting.boolean({
      env: 'STAND_IN_VOLUMES',
      default: false,
      description: 'Also simulate the volumes of the whole cluster.',
    }),
    stepMs: setting.durationMs({
      env: 'STAND_IN_STEP_MS',
      default: 500,
      description: 'How long each phase takes.',
    }),
  },
);

const settings = loadSettings(definition, { argv: process.argv.slice(2), env: process.env });
await bootApp('kubedb-stand-in', settings, async (context) => {
  const { lifetime, log, metrics } = context;
  const health = createHealth();
  const started = health.starting();
  await serveProbes(context, health);
  const kube = await connectKube({ ...toKubeconfigSource(settings), log, metrics });
  lifetime.onStop('kubernetes', kube.close);
  const servers = createServers(settings.dataFolder);
  lifetime.onStop('servers', servers.close);
  await installDefinitions(kube, lifetime.signal);
  if (settings.hasVolumes) {
    await installStorageClass(kube);
    const volumes = provideVolumes({ kube, log, signal: lifetime.signal });
    lifetime.onStop('volumes', () => volumes);
  }
  const { stepMs } = settings;
  const operator = startStandIn({ kube, log, servers, stepMs, signal: lifetime.signal });
  lifetime.onStop('operator', () => operator.stopped);
  started();
});
