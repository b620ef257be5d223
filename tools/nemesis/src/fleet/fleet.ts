/** The apps as processes of any checkout. Nothing restarts them, so no crash stays hidden. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import {
  freePorts,
  isHealthy,
  logSize,
  plainEnv,
  type ServerProcess,
  startProcess,
  whenReady,
} from '@windlass/testkit';
import { standInEnv } from '@windlass/testkit/streams';
import type { Violation } from '../workloads/workload.ts';
import { type Member, members } from './members.ts';
import { recordsSource } from './records.ts';
import type { Servers } from './servers.ts';

export type FleetOptions = {
  readonly servers: Servers;
  readonly data: string;
  readonly logs: string;
  /** Loaded into each process. It can write to the file that the variable REPORT_FILE names. */
  readonly preload: URL;
  /** Further environment variables, which override the others. */
  readonly getSettings: (member: Member) => Readonly<Record<string, string>>;
};

export type RunningMember = Member & {
  readonly process: ServerProcess;
  /** Of its probes and metrics. */
  readonly url: string;
  readonly reportFile: string;
};

export type Fleet = {
  readonly apiUrls: readonly string[];
  readonly lockAddresses: readonly string[];
  /**
   * Stops the member if it runs, and starts it with the same ports and data.
   *
   * @throws ServerStartError with the end of its log, if it doesn't become ready
   */
  readonly replace: (member: Member, checkout: string) => Promise<void>;
  readonly list: () => readonly RunningMember[];
  /** Processes that have exited unexpectedly, or with an error after SIGTERM. */
  readonly crashes: () => readonly Violation[];
};

/** Ten apps start in parallel. */
const readyDeadlineMs = 120_000;
/** Longer than the grace periods of the apps. */
const stopDeadlineMs = 60_000;

const listMembers = (...apps: readonly Member['app'][]) =>
  members.filter(({ app }) => apps.includes(app));

export function getNodePath(checkout: string): string {
  return join(checkout, 'node_modules/.bin/node');
}

export async function createFleet(options: FleetOptions): Promise<Fleet> {
  const { servers, data, logs, preload, getSettings } = options;
  const ports = await choosePorts();
  const running = new Map<Member['name'], RunningMember>();
  const crashes: Violation[] = [];

  const watch = async (name: Member['name'], started: ServerProcess) => {
    const exit = await started.exited;
    const wasStopped = running.get(name)?.process !== started;
    if (wasStopped && exit.code === 0) return;
    const detail = wasStopped ? 'it failed after SIGTERM' : 'it exited unexpectedly';
    crashes.push({ rule: 'crashed', subject: name, detail, fields: exit });
  };
  const replace = async (member: Member, checkout: string) => {
    const { app, name } = member;
    const before = running.get(name);
    running.delete(name);
    await before?.process.stop();
    const reportFile = join(data, `${name}.report`);
    rmSync(reportFile, { force: true });
    const url = `http://127.0.0.1:${ports.http(member)}`;
    const logFile = join(logs, `${name}.log`);
    const logOffset = logSize(logFile);
    const started = await startProcess({
      name,
      command: getNodePath(checkout),
      args: ['--import', preload.href, join(checkout, 'apps', app, 'src/main.ts')],
      env: {
        ...plainEnv(),
        ...buildSettings(member, servers, ports, data),
        ...getSettings(member),
        REPORT_FILE: reportFile,
      },
      workDir: data,
      logFile,
      pidFile: join(data, `${name}.pid`),
      stopSignal: 'SIGTERM',
      stopDeadlineMs,
    });
    running.set(name, { ...member, process: started, url, reportFile });
    void watch(name, started);
    const check = () => isHealthy(`${url}/ready`);
    await whenReady({ process: started, logOffset, deadlineMs: readyDeadlineMs, check });
  };
  return {
    apiUrls: listMembers('api', 'single-pod').map((each) => `http://127.0.0.1:${ports.http(each)}`),
    lockAddresses: listMembers('lockmgr-node').map((each) => `127.0.0.1:${ports.grpc(each)}`),
    replace,
    list: () => members.flatMap(({ name }) => running.get(name) ?? []),
    crashes: () => crashes,
  };
}

type Ports = Readonly<Record<'http' | 'grpc', (member: Member) => number>>;

async function choosePorts(): Promise<Ports> {
  const ports = await freePorts(2 * members.length);
  const from = (first: number) => (member: Member) =>
    required(ports[first + members.indexOf(member)], `a port for ${member.name}`);
  return { http: from(0), grpc: from(members.length) };
}

/** The same for both versions, as after `helm upgrade --reuse-values`. */
function buildSettings(member: Member, servers: Servers, ports: Ports, data: string) {
  const { app, name } = member;
  const common = { LOG_FORMAT: 'json', HOSTNAME: name, HTTP_PORT: String(ports.http(member)) };
  if (app === 'lockmgr-node') {
    const peers = listMembers(app).map((each) => `${each.name}=127.0.0.1:${ports.grpc(each)}`);
    return {
      ...common,
      NODE_NAME: name,
      LOCKMGR_PEERS: peers.join(','),
      DATA_FOLDER: join(data, name),
      GRPC_PORT: String(ports.grpc(member)),
    };
  }
  if (app === 'lease-consumer') {
    return {
      ...common,
      ...standInEnv(servers),
      WORKER_ID: name,
      WORKER_COUNT: String(listMembers(app).length),
      APPLICATION_NAME: recordsSource.application,
      STREAM_NAME: recordsSource.stream,
      INITIAL_SHARD_COUNT: String(recordsSource.shardsCount),
      // The stand-in for Kinesis needs much CPU time for each read.
      READS_PER_SECOND_MAX: '2',
    };
  }
  return {
    ...common,
    DATABASE_URL: servers.databaseUrl,
    NATS_URL: servers.natsUrl,
    KUBECONFIG: servers.kubeconfigPath,
    // The checks wait until direct edits of databases are repaired.
    RECONCILE_INTERVAL: '10',
    // The stand-in for KubeStash doesn't read this secret.
    BACKUP_ENCRYPTION_SECRET: 'default/windlass-backups',
  };
}
