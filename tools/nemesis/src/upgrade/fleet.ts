/** The apps as processes of either version. Nothing restarts them, so no crash stays hidden. */
import { readFileSync } from 'node:fs';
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
import type { Observed, Version } from './check-versions.ts';
import { type Member, members } from './plan.ts';
import { recordsSource } from './records.ts';
import type { Servers } from './servers.ts';
import { getNodePath } from './versions.ts';

export type Fleet = {
  readonly apiUrls: readonly string[];
  readonly lockAddresses: readonly string[];
  /**
   * Stops the member if it runs, and starts it with the same ports and data.
   *
   * @throws ServerStartError with the end of its log, if it doesn't become ready
   */
  readonly replace: (member: Member, version: Version) => Promise<void>;
  readonly modules: () => Observed['modules'];
  /** Processes that have exited unexpectedly, or with an error after SIGTERM. */
  readonly crashes: () => readonly Violation[];
};

/** Ten apps start in parallel. */
const readyDeadlineMs = 120_000;
/** Longer than the grace periods of the apps. */
const stopDeadlineMs = 60_000;
const listModules = new URL('list-modules.ts', import.meta.url).href;

const listMembers = (...apps: readonly Member['app'][]) =>
  members.filter(({ app }) => apps.includes(app));

export async function createFleet(servers: Servers, data: string, logs: string): Promise<Fleet> {
  const ports = await choosePorts();
  const running = new Map<Member['name'], ServerProcess>();
  const crashes: Violation[] = [];

  const watch = async (name: Member['name'], started: ServerProcess) => {
    const exit = await started.exited;
    const wasStopped = running.get(name) !== started;
    if (wasStopped && exit.code === 0) return;
    const detail = wasStopped ? 'it failed after SIGTERM' : 'it exited unexpectedly';
    crashes.push({ rule: 'crashed', subject: name, detail, fields: exit });
  };
  const replace = async (member: Member, version: Version) => {
    const { app, name } = member;
    const before = running.get(name);
    running.delete(name);
    await before?.stop();
    const logFile = join(logs, `${name}.log`);
    const logOffset = logSize(logFile);
    const started = await startProcess({
      name,
      command: getNodePath(version),
      args: ['--import', listModules, join(version.folder, 'apps', app, 'src/main.ts')],
      env: { ...plainEnv(), ...buildSettings(member, servers, ports, data), MODULES_FOLDER: data },
      workDir: data,
      logFile,
      pidFile: join(data, `${name}.pid`),
      stopSignal: 'SIGTERM',
      stopDeadlineMs,
    });
    running.set(name, started);
    void watch(name, started);
    const check = () => isHealthy(`http://127.0.0.1:${ports.http(member)}/ready`);
    await whenReady({ process: started, logOffset, deadlineMs: readyDeadlineMs, check });
  };
  const readModules = ({ pid }: ServerProcess) =>
    readFileSync(join(data, `${pid}.modules`), 'utf8')
      .split('\n')
      .slice(0, -1);
  return {
    apiUrls: listMembers('api', 'single-pod').map((each) => `http://127.0.0.1:${ports.http(each)}`),
    lockAddresses: listMembers('lockmgr-node').map((each) => `127.0.0.1:${ports.grpc(each)}`),
    replace,
    modules: () => new Map([...running].map(([name, each]) => [name, readModules(each)])),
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
