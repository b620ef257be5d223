/** Runs the operator as a process. The local stack starts it with `OPERATOR=cloudnative-pg`. */
import {
  defineSettings,
  httpSettings,
  lifecycleSettings,
  loadSettings,
  setting,
  telemetrySettings,
} from '@windlass/config';
import { serveProbes } from '@windlass/http';
import { connectKube } from '@windlass/kube';
import { bootApp, createHealth } from '@windlass/lifecycle';
import { startCloudNativePg } from './start.ts';

const name = 'cloudnative-pg';

const definition = defineSettings(
  name,
  'Runs the CloudNativePG operator for a cluster without containers. Not for production.',
  {
    ...httpSettings({ port: 8085 }),
    ...telemetrySettings,
    ...lifecycleSettings,
    kubeconfigPath: setting.string({
      env: 'KUBECONFIG',
      description: "kubeconfig file of the cluster's administrator.",
    }),
    folder: setting.string({
      env: 'OPERATOR_DATA',
      default: '.windlass/cloudnative-pg',
      description:
        'Folder for the databases, and for the certificates and the log of the operator.',
    }),
  },
);

const settings = loadSettings(definition, { argv: process.argv.slice(2), env: process.env });
await bootApp(name, settings, async (context) => {
  const { lifetime, log, metrics } = context;
  const { kubeconfigPath, folder } = settings;
  const health = createHealth();
  const started = health.starting();
  await serveProbes(context, health);
  const kube = await connectKube({ kubeconfigPath, context: null, log, metrics });
  lifetime.onStop('kubernetes', kube.close);
  const { signal } = lifetime;
  const operator = await startCloudNativePg({ kube, kubeconfigPath, log, folder, signal });
  lifetime.onStop('operator', operator.stop);
  const watchExit = async () => {
    const { code } = await operator.exited;
    if (!signal.aborted) lifetime.fail(new Error(`the operator exited with code ${code}`));
  };
  void watchExit();
  started();
});
