/**
 * Starts clusters of the lock manager. Each node is a real process with its own data folder. Tests
 * can kill, stop, pause and restart each node.
 *
 * Below dataDir: `<node>/data` and `<node>/node.log`.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '@windlass/base';
import { getAppProgram } from '../run/app-programs.ts';
import { temporaryFolder } from '../run/folder.ts';
import { plainEnv, startProcess } from './keeper.ts';
import { freePorts } from './ports.ts';
import { logSize, probe, retryTakenPort, whenReady } from './starting.ts';
import type { ProcessExit, ServerProcess } from './types.ts';

/** A node is usually ready within a second, but has taken 25 s on two overloaded cores. */
const startDeadlineMs = 75_000;
const leaderDeadlineMs = 45_000;
const leaderPollMs = 50;
/** Longer than the node's own grace period of 20 s. */
const stopDeadlineMs = 25_000;
/** If a probe on loopback takes longer, it is retried. */
const probeDeadlineMs = 1_000;

/**
 * Settings for tests whose calls aren't retried. By default, a leader that pauses for 1 s can be
 * replaced, which fails its calls and resets what it only keeps in memory.
 */
export const stableLeaderEnv = { RAFT_ELECTION_TIMEOUT_MS: '1500' } as const;

export type LockmgrOptions = {
  /** 1, 3 or 5. */
  readonly nodes: number;
  /**
   * A folder for this cluster only. A later start with the same folder restores the locks. By
   * default, a temporary one, which `stop` deletes.
   */
  readonly dataDir?: string;
  /** gRPC ports on 127.0.0.1, one for each node. By default, free ones are chosen. */
  readonly ports?: readonly number[];
  /** More settings for all nodes. */
  readonly env?: Readonly<Record<string, string>>;
  /** More settings for one node. They override all others. */
  readonly nodeEnv?: (name: string) => Readonly<Record<string, string>>;
  /** A module to run instead of the app's main.ts. In a test run, this is a bundle of main.ts. */
  readonly program?: string;
  readonly signal?: AbortSignal;
};

export type LockmgrNode = {
  readonly name: string;
  /** host:port of its gRPC server. */
  readonly address: string;
  /** The folder of its log and its snapshots. */
  readonly dataFolder: string;
  /** Its output, from all of its starts. */
  readonly logFile: string;
  /** Base URL of /health, /ready and /metrics. It changes with each `start`. */
  readonly httpUrl: () => string;
  /** The current process. It changes with each `start`. */
  readonly process: () => ServerProcess;
  /** SIGTERM: hands over its work and exits. */
  readonly stop: () => Promise<ProcessExit>;
  /** SIGKILL, like a crash. */
  readonly kill: () => Promise<ProcessExit>;
  /** SIGSTOP, and SIGCONT. */
  readonly pause: () => Promise<void>;
  readonly resume: () => Promise<void>;
  /** Starts a stopped node with the same port and data, and waits until it is ready. */
  readonly start: () => Promise<void>;
  /** Like `start`, but doesn't wait. For nodes that should not become ready. */
  readonly launch: () => Promise<void>;
  /** True if it is ready, which means that it knows a leader. */
  readonly isReady: () => Promise<boolean>;
  /** True if its own metrics report that it is the leader. */
  readonly leads: () => Promise<boolean>;
};

export type LockmgrCluster = {
  readonly addresses: readonly string[];
  readonly nodes: readonly LockmgrNode[];
  /** The current leader. Rejects if there is none within 45 s. */
  readonly leader: () => Promise<LockmgrNode>;
  /** The current leader together with the other nodes, for a cluster of three or more. */
  readonly roles: () => Promise<LockmgrRoles>;
  /**
   * Starts an additional node. It knows the other nodes, but isn't a member: it waits until an
   * operator adds it. It isn't in `nodes`, but `stop` stops it too.
   */
  readonly launchExtra: () => Promise<LockmgrNode>;
  /** Stops all nodes. */
  readonly stop: () => Promise<void>;
  readonly [Symbol.asyncDispose]: () => Promise<void>;
};

type LockmgrRoles = {
  readonly leader: LockmgrNode;
  readonly followers: readonly [LockmgrNode, LockmgrNode, ...LockmgrNode[]];
};

/** @throws ServerStartError with the end of the log, if a node doesn't start */
export async function startLockmgr(options: LockmgrOptions): Promise<LockmgrCluster> {
  const own = options.dataDir === undefined ? temporaryFolder() : null;
  const dataDir = options.dataDir ?? own?.path ?? '';
  const cluster = await retryTakenPort(options.ports === undefined ? 0 : 1, () =>
    startOnce({ ...options, dataDir }),
  );
  const stop = async () => {
    await cluster.stop();
    own?.remove();
  };
  return { ...cluster, stop, [Symbol.asyncDispose]: stop };
}

type StartOptions = LockmgrOptions & { readonly dataDir: string };

async function startOnce(
  options: StartOptions,
): Promise<Omit<LockmgrCluster, typeof Symbol.asyncDispose>> {
  const ports = options.ports ?? (await freePorts(options.nodes));
  const peers = ports.map((port, index) => ({
    name: `lockmgr-${index}`,
    address: `127.0.0.1:${port}`,
  }));
  const members = peers.length === 1 ? '' : peers.map(peerSetting).join(',');
  const started: StartedNode[] = [];
  const stop = async () => void (await Promise.all(started.map((node) => node.stop())));
  try {
    for (const peer of peers) started.push(await spawnNode(options, peer, members));
    await Promise.all(started.map((node) => node.whenReady()));
  } catch (error) {
    await Promise.all(started.map((node) => node.kill()));
    throw error;
  }
  const nodes = [...started];
  return {
    addresses: peers.map(({ address }) => address),
    nodes,
    leader: () => findLeader(nodes),
    roles: async () => {
      const leader = await findLeader(nodes);
      const [first, second, ...others] = nodes.filter((node) => node !== leader);
      assert(first !== undefined && second !== undefined, 'there are two followers');
      return { leader, followers: [first, second, ...others] };
    },
    launchExtra: async () => {
      const [port = 0] = await freePorts(1);
      const extra = { name: `lockmgr-${started.length}`, address: `127.0.0.1:${port}` };
      const node = await spawnNode(options, extra, [...peers, extra].map(peerSetting).join(','));
      started.push(node);
      return node;
    },
    stop,
  };
}

type Peer = { readonly name: string; readonly address: string };

type StartedNode = LockmgrNode & { readonly whenReady: () => Promise<void> };

async function spawnNode(
  options: StartOptions,
  { address, name }: Peer,
  members: string,
): Promise<StartedNode> {
  const folder = join(options.dataDir, name);
  const logFile = join(folder, 'node.log');
  const dataFolder = join(folder, 'data');
  let httpUrl = '';
  let logOffset = 0;
  let server = await spawn();

  async function spawn(): Promise<ServerProcess> {
    const [httpPort = 0] = await freePorts(1);
    httpUrl = `http://127.0.0.1:${httpPort}`;
    logOffset = logSize(logFile);
    return startProcess({
      name,
      command: process.execPath,
      args: [options.program ?? (await getAppProgram('lockmgr-node'))],
      env: {
        ...plainEnv(),
        LOG_FORMAT: 'json',
        ...options.env,
        NODE_NAME: name,
        LOCKMGR_PEERS: members,
        DATA_FOLDER: dataFolder,
        GRPC_PORT: address.slice(address.lastIndexOf(':') + 1),
        HTTP_PORT: String(httpPort),
        ...options.nodeEnv?.(name),
      },
      workDir: folder,
      logFile,
      pidFile: join(folder, 'node.pid'),
      stopSignal: 'SIGTERM',
      stopDeadlineMs,
    });
  }

  const isReady = async () => (await probe(`${httpUrl}/ready`, probeDeadlineMs)) !== null;
  const ready = () =>
    whenReady({
      process: server,
      logOffset,
      deadlineMs: startDeadlineMs,
      signal: options.signal,
      check: isReady,
    });
  return {
    name,
    address,
    dataFolder,
    logFile,
    httpUrl: () => httpUrl,
    process: () => server,
    stop: () => server.stop(),
    kill: () => server.kill(),
    pause: () => server.pause(),
    resume: () => server.resume(),
    start: async () => {
      server = await spawn();
      await ready();
    },
    launch: async () => {
      server = await spawn();
    },
    isReady,
    leads: async () => reportsLeader(await probe(`${httpUrl}/metrics`, probeDeadlineMs)),
    whenReady: ready,
  };
}

async function findLeader(nodes: readonly LockmgrNode[]): Promise<LockmgrNode> {
  const deadline = performance.now() + leaderDeadlineMs;
  while (performance.now() < deadline) {
    for (const node of nodes) if (await node.leads()) return node;
    // Without a pause, polling would slow down the nodes that vote.
    await sleep(leaderPollMs);
  }
  throw new Error('the lock manager has no leader');
}

function reportsLeader(metrics: string | null): boolean {
  return metrics !== null && /^windlass_lockmgr_is_leader(?:\{[^}]*\})? 1$/m.test(metrics);
}

function peerSetting({ address, name }: Peer): string {
  return `${name}=${address}`;
}
