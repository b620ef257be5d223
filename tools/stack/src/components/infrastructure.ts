/**
 * PostgreSQL, NATS and Kubernetes as components. They are either the stack's own, started by the
 * launchers that the tests use too, or the user's, which are only listed.
 */
import { join } from 'node:path';
import { required } from '@windlass/base';
import { startNats, startPostgres } from '@windlass/testkit';
import { isPortFree } from '../ports/probe.ts';
import { getLogFile, type StackFolder } from '../state/folder.ts';
import type { StackPlan } from '../state/plan.ts';
import type { Component } from '../supervisor/component.ts';
import type { Connections } from './environment.ts';
import { apiServer, ownCluster } from './kubernetes.ts';
import { probeHttp, probePostgres } from './probes.ts';
import { external, server, toInstance } from './server-component.ts';

export type Infrastructure = {
  readonly components: readonly Component[];
  /** Names of PostgreSQL and NATS. Every app needs them, except lock managers. */
  readonly storage: readonly string[];
  /** Name of the component that is ready when the cluster responds. */
  readonly cluster: string;
  /** Names of the servers for which the lease consumers wait. */
  readonly forStreams: readonly string[];
  /** Addresses of the servers that are up. The cluster's own address is known from the start. */
  readonly connections: () => Connections;
  /** Stops what is left of the servers after their components have stopped. */
  readonly close: () => Promise<void>;
};

type ServerName = 'postgres' | 'nats' | 'kubernetes' | 'lockmgr';

const postgresName = 'postgres';
const natsName = 'nats';
/** Component name of the user's cluster. The stack's own cluster has one component per process. */
const kubernetesName = 'kubernetes';
const lockManagerName = 'lockmgr';

export async function infrastructure(
  folder: StackFolder,
  plan: StackPlan,
): Promise<Infrastructure> {
  const cluster =
    plan.kubernetes.kind === 'own'
      ? await ownCluster(folder, { port: plan.ports.kubernetes })
      : null;
  const reached: { -readonly [Key in keyof Connections]: Connections[Key] } = {
    databaseUrl: null,
    natsUrl: null,
    kubeconfig: cluster?.kubeconfig ?? null,
  };
  const ownPostgres = postgres(folder, plan, (url) => {
    reached.databaseUrl = url;
  });
  const ownNats = nats(folder, plan, (url) => {
    reached.natsUrl = url;
  });
  const choose = (name: ServerName, own: readonly Component[]) => {
    const { kind } = plan[name];
    if (kind === 'none') return [];
    return kind === 'own' ? own : [external(name, folder)];
  };
  const components = [
    ...choose(postgresName, [ownPostgres]),
    ...choose(natsName, [ownNats]),
    ...choose(kubernetesName, cluster?.components ?? []),
    // The stack's own lock managers are apps.
    ...choose(lockManagerName, []),
  ];
  const clusterName = cluster === null ? kubernetesName : apiServer;
  return {
    components,
    storage: [postgresName, natsName],
    cluster: clusterName,
    forStreams: plan.only === null ? [postgresName, natsName, clusterName] : [natsName],
    connections: () => ({ ...reached }),
    close: async () => cluster?.close(),
  };
}

function postgres(
  folder: StackFolder,
  plan: StackPlan,
  reachedAt: (url: string) => void,
): Component {
  const port = plan.ports.postgres;
  const logFile = getLogFile(folder, postgresName);
  return {
    ...server(postgresName, port, logFile),
    launch: async (signal, startDeadlineMs) => {
      // The launcher would otherwise send our password to that program.
      if (!(await isPortFree(port))) throw new Error(`port ${port} is in use`);
      const dataDir = join(folder.data, postgresName);
      const running = await startPostgres({ dataDir, port, logFile, signal, startDeadlineMs });
      reachedAt(running.url);
      return toInstance(running.process);
    },
    probe: (signal) => probePostgres(port, signal),
  };
}

function nats(folder: StackFolder, plan: StackPlan, reachedAt: (url: string) => void): Component {
  const port = plan.ports.nats;
  const logFile = getLogFile(folder, natsName);
  let monitorUrl: string | null = null;
  return {
    ...server(natsName, port, logFile),
    launch: async (signal, startDeadlineMs) => {
      const dataDir = join(folder.data, natsName);
      const running = await startNats({
        dataDir,
        port,
        logFile,
        signal,
        startDeadlineMs,
        syncsAlways: plan.natsSyncsAlways,
      });
      monitorUrl = running.monitorUrl;
      reachedAt(running.url);
      return toInstance(running.process);
    },
    probe: (signal) => probeHttp(`${required(monitorUrl, 'the monitor of NATS')}/healthz`, signal),
  };
}
