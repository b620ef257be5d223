/**
 * The stack's own control plane as components, and its compilation, if this machine hasn't compiled
 * it yet. The cluster's address and the administrator's credentials exist from the beginning. So
 * apps that can wait for a cluster start immediately, and connect when it is up.
 */
import { join } from 'node:path';
import {
  type KubernetesComponent,
  type KubernetesOptions,
  kubernetesComponents,
  locateServers,
  prepareCredentials,
  type RunningKubernetes,
  startKubernetes,
} from '@windlass/testkit';
import { readLastLines } from '../logs/tail.ts';
import { getLogFile, repositoryDir, type StackFolder } from '../state/folder.ts';
import type { Component, Instance } from '../supervisor/component.ts';
import { noteMark } from '../supervisor/log-files.ts';
import { exampleTeamsComponent } from './example-teams.ts';
import { probeApiServer } from './probes.ts';
import { server, toInstance } from './server-component.ts';
import { spawnInstance } from './spawned.ts';

export const apiServer: KubernetesComponent = 'kube-apiserver';

/** Compiles the programs, once per machine. */
export const buildName = 'build';
const clusterParts = ['kubernetes', 'kwok'] as const;

/** Two slow and busy cores take half an hour. */
const buildDeadlineMs = 3_600_000;
/** The compiler stops immediately. */
const buildGraceMs = 5_000;

/** The supervisor writes only one or two lines in a row. */
const tailLinesCount = 5;

/** Log name for the launcher. Each component also has its own log. */
const clusterLogName = 'kubernetes';

export type OwnCluster = {
  readonly components: readonly Component[];
  readonly kubeconfig: string;
  /** Writes a kubeconfig for clients on other hosts. */
  readonly exportKubeconfig: (path: string) => void;
  /** Stops what is left of the cluster after its components have stopped. */
  readonly close: () => Promise<void>;
};

export async function ownCluster(
  folder: StackFolder,
  listener: Pick<KubernetesOptions, 'port' | 'bindAddress' | 'serverName'>,
): Promise<OwnCluster> {
  const { port, serverName } = listener;
  const dataDir = join(folder.data, 'kubernetes');
  const { kubeconfigPath, exportKubeconfig } = await prepareCredentials(dataDir, port, serverName);
  const toAdopt = new Set<KubernetesComponent>();
  let cluster: RunningKubernetes | null = null;

  /** The first call starts the whole control plane. Later calls restart one component. */
  const launch = async (
    name: KubernetesComponent,
    signal: AbortSignal,
    startDeadlineMs: number,
  ): Promise<Instance> => {
    if (cluster === null) {
      const logFile = getLogFile(folder, clusterLogName);
      cluster = await startKubernetes({ ...listener, dataDir, logFile, signal, startDeadlineMs });
      for (const each of kubernetesComponents) toAdopt.add(each);
    }
    if (toAdopt.delete(name)) return toInstance(cluster.component(name));
    return toInstance(await cluster.start(name, signal));
  };

  const builds = clusterParts.every(locateServers().has) ? [] : [build(folder)];
  const components = kubernetesComponents.map((name): Component => {
    const isApiServer = name === apiServer;
    const first = builds.map((each) => each.name);
    return {
      ...server(name, isApiServer ? port : null, getLogFile(folder, name)),
      after: name === 'etcd' ? first : isApiServer ? ['etcd'] : [apiServer],
      launch: (signal, startDeadlineMs) => launch(name, signal, startDeadlineMs),
      probe: (signal) => (isApiServer ? probeApiServer(port, signal) : Promise.resolve(null)),
    };
  });
  const kubeconfig = kubeconfigPath('admin');
  const teams = exampleTeamsComponent(folder, { kubeconfig, apiServer });
  return {
    components: [...builds, ...components, teams],
    kubeconfig,
    exportKubeconfig,
    close: async () => cluster?.stop(),
  };
}

function build(folder: StackFolder): Component {
  const logFile = getLogFile(folder, buildName);
  return {
    ...server(buildName, null, logFile),
    runs: 'once',
    readyDeadlineMsMin: buildDeadlineMs,
    launch: () =>
      spawnInstance({
        command: process.execPath,
        args: [join('tools', 'infra', 'src', 'main.ts'), ...clusterParts],
        cwd: repositoryDir,
        env: process.env,
        logFile,
        graceMs: buildGraceMs,
      }),
    probe: () => Promise.resolve(readProgress(logFile)),
  };
}

/** The compiler's last line shows its progress. The supervisor writes to the same file. */
function readProgress(logFile: string): string | null {
  return (
    readLastLines(logFile, tailLinesCount).findLast((line) => !line.includes(noteMark)) ?? null
  );
}
