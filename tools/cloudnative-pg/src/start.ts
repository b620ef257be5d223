/**
 * Runs the real CloudNativePG operator on a cluster whose pods run no containers.
 *
 * The operator (operator.ts) creates pods, jobs, volume claims and secrets as usual. This tool
 * simulates the rest of a real cluster: the instance manager in each pod (instances.ts,
 * instance.ts), the volumes (as tools/kubedb-stand-in does), and the plugin for backups (plugin.ts,
 * backups.ts).
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { KubeClient } from '@windlass/kube';
import type { Log } from '@windlass/telemetry';
import { downloadSources, infraDir, locateServers, type ProcessExit } from '@windlass/testkit';
import { ensureParts } from '@windlass/tool-infra';
import { createServers, installStorageClass, provideVolumes } from '@windlass/tool-kubedb-stand-in';
import { createStore } from './backups.ts';
import { createDatabases } from './databases.ts';
import { installDefinitions, installWebhooks, readDefinitions } from './definitions.ts';
import { runInstances } from './instances.ts';
import { startOperator } from './operator.ts';
import { startPlugin } from './plugin.ts';

export type CloudNativePgOptions = {
  readonly kube: KubeClient;
  /** Kubeconfig of a cluster administrator. The operator uses it. */
  readonly kubeconfigPath: string;
  readonly log: Log;
  /** For logs, certificates and databases. Only one process at a time can use it. */
  readonly folder: string;
  /** Aborts a start. Later, it stops everything except the operator: call `stop` for that. */
  readonly signal: AbortSignal;
};

export type CloudNativePg = {
  readonly stop: () => Promise<void>;
  /** Resolves when the operator's process has exited for any reason. */
  readonly exited: Promise<ProcessExit>;
};

/** If the operator isn't built yet, compiles it first. This takes minutes. */
export async function startCloudNativePg(options: CloudNativePgOptions): Promise<CloudNativePg> {
  const { kube, kubeconfigPath, log, folder } = options;
  mkdirSync(folder, { recursive: true });
  const stopping = new AbortController();
  const signal = AbortSignal.any([options.signal, stopping.signal]);
  await ensureParts(['cnpg'], { output: process.stderr, signal });
  const build = infraDir('cnpg');
  const manager = locateServers().path('manager');
  const barman = await downloadSources('plugin-barman-cloud');
  const folders = [join(build, 'definitions'), join(barman.folder, 'config/crd/bases')];
  await installDefinitions(kube, folders.flatMap(readDefinitions), signal);
  await installStorageClass(kube);
  await createStore(kube);
  const plugin = await startPlugin(kube);
  const pluginsFolder = plugin.folder;
  const operator = await startOperator({
    manager,
    kubeconfigPath,
    folder,
    pluginsFolder,
    signal,
  }).catch((error: unknown) => {
    plugin.stop();
    throw error;
  });
  const removeWebhooks = await installWebhooks(kube, join(build, 'webhooks/manifests.yaml'), {
    port: operator.webhookPort,
    authority: operator.authority,
  }).catch(async (error: unknown) => {
    await operator.process.stop();
    plugin.stop();
    throw error;
  });
  const servers = createServers(join(folder, 'databases'));
  const databases = createDatabases(kube, servers);
  const loops = [
    provideVolumes({ kube, log, signal }),
    runInstances({ kube, databases, log, signal }),
  ];
  return {
    exited: operator.process.exited,
    stop: async () => {
      stopping.abort();
      await Promise.all(loops);
      await servers.close();
      try {
        await removeWebhooks();
      } finally {
        await operator.process.stop();
        plugin.stop();
      }
    },
  };
}
