/** Worker processes with their own source stream and output, for one test. */
import { recordStreamName } from '@windlass/nats';
import { eventually, type TestNats, temporaryFolder, testNats } from '@windlass/testkit';
import {
  type LeaseConsumer,
  openRecordLog,
  type RecordLog,
  standInEnv,
  startLeaseConsumer,
} from '@windlass/testkit/streams';
import { expect, onTestFinished } from 'vitest';
import { expectExactlyOnce } from './exactly-once.ts';
import { newName, type Row, type TestServers } from './servers.ts';
import { createSourceStream, type SourceStream } from './source-stream.ts';

const testSettings = {
  // Long, so that no lease expires and no handover times out. On a busy machine, processes can
  // stall for seconds.
  FAILOVER_MS: '5m',
  SHUTDOWN_GRACE_MS: '2m',
  SURVEY_MS: '400',
  SHARD_SYNC_MS: '500',
  READS_PER_SECOND_MAX: '2',
  WORKER_COUNT: '2',
  OUTPUT_BYTES_MAX: '67108864',
} as const;

/** For tests in which leases expire. */
export const quickFailover = { FAILOVER_MS: '5s' } as const;

/** Most waits take 1 to 2 s, but far longer on a busy machine. */
export const longWait = { deadlineMs: 120_000 } as const;

type Env = Readonly<Record<string, string>>;

export type TestFleet = {
  readonly application: string;
  readonly source: SourceStream;
  readonly reader: RecordLog;
  readonly nats: Pick<TestNats, 'prefix' | 'url'>;
  /** The settings that all workers have. */
  readonly env: Env;
  /** Starts a worker process, and waits until it is ready. `env` overrides the common settings. */
  readonly start: (worker: string, env?: Env) => Promise<LeaseConsumer>;
  /** Like `start`, but doesn't wait. */
  readonly launch: (worker: string, env?: Env) => Promise<LeaseConsumer>;
  /** Starts consumer-0 and consumer-1. */
  readonly startPair: (env?: Env) => Promise<readonly [LeaseConsumer, LeaseConsumer]>;
  /** The rows of the leases, by key. */
  readonly leases: () => Promise<ReadonlyMap<string, Row>>;
  /** Rows of the metadata table, by worker. */
  readonly workers: () => Promise<ReadonlyMap<string, Row>>;
  /** How many leases each owner has. */
  readonly owners: () => Promise<Readonly<Record<string, number>>>;
  /** Waits until each owner has this many leases. */
  readonly expectOwners: (counts: Readonly<Record<string, number>>) => Promise<void>;
  /** Waits until at least this many records are stored. */
  readonly expectStored: (countMin: number) => Promise<void>;
  /** Waits until all records after the first `afterCount` are stored, and checks them. */
  readonly expectAllStored: (afterCount?: number) => Promise<void>;
};

export type FleetOptions = {
  readonly env?: Env;
  /** Default: the shared server. */
  readonly nats?: Pick<TestNats, 'prefix' | 'url'>;
} & (
  | { readonly shards: number }
  /** For another application that reads the same stream. */
  | { readonly source: SourceStream }
);

export async function testFleet(servers: TestServers, options: FleetOptions): Promise<TestFleet> {
  const application = newName();
  const nats = options.nats ?? (await ownPrefix());
  const source =
    'source' in options
      ? options.source
      : await createSourceStream(servers.kinesis().url, application, options.shards);
  const reader = await openRecordLog(
    nats.url,
    recordStreamName(nats.prefix, application, source.name),
  );
  const folder = temporaryFolder();
  const workers: LeaseConsumer[] = [];
  onTestFinished(async () => {
    await Promise.all(workers.map((worker) => worker.kill()));
    await source.close();
    await reader.close();
    folder.remove();
  });
  const common = {
    ...testSettings,
    ...standInEnv({
      dynamodbUrl: servers.dynamodb().current().url,
      kinesisUrl: servers.kinesis().url,
      natsUrl: nats.url,
    }),
    APPLICATION_NAME: application,
    STREAM_NAME: source.name,
    NATS_SUBJECT_PREFIX: nats.prefix,
    ...options.env,
  };
  // KCL stores other rows in the same table.
  const leases = async () => byKey((await servers.rows(application)).filter(isLease), 'leaseKey');
  const owners = async () => countByOwner(await leases());
  const launch = async (worker: string, env: Env = {}) => {
    const ownEnv = { ...common, ...env };
    const launched = await startLeaseConsumer({ worker, folder: folder.path, env: ownEnv });
    workers.push(launched);
    return launched;
  };
  const start = async (worker: string, env?: Env) => {
    const started = await launch(worker, env);
    await started.whenReady();
    return started;
  };
  const expectStored = (countMin: number) =>
    eventually(async () => expect(await reader.count()).toBeGreaterThanOrEqual(countMin), longWait);
  return {
    application,
    source,
    reader,
    nats,
    env: common,
    start,
    launch,
    startPair: (env) => Promise.all([start('consumer-0', env), start('consumer-1', env)]),
    leases,
    workers: async () => byKey(await servers.rows(`${application}-metadata`), 'worker_id'),
    owners,
    expectOwners: (counts) =>
      eventually(async () => expect(await owners()).toEqual(counts), longWait),
    expectStored,
    expectAllStored: async (afterCount = 0) => {
      const puts = source.puts(afterCount);
      await expectStored(puts.length).catch(() => undefined);
      expectExactlyOnce(await reader.all(), puts, await source.shards());
    },
  };
}

/** Waits until a worker reads this many shards. That is shortly after it became their owner. */
export async function expectHeld(worker: LeaseConsumer, count: number): Promise<void> {
  await eventually(
    async () => expect(await worker.metric('stream_leases_held')).toBe(count),
    longWait,
  );
}

async function ownPrefix(): Promise<TestNats> {
  const nats = await testNats();
  onTestFinished(nats.drop);
  return nats;
}

function isLease({ entityType }: Row): boolean {
  return entityType === undefined || entityType.S === 'LEASE';
}

function countByOwner(leases: ReadonlyMap<string, Row>): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const { leaseOwner } of leases.values()) {
    const owner = leaseOwner?.S ?? '';
    counts[owner] = (counts[owner] ?? 0) + 1;
  }
  return counts;
}

function byKey(rows: readonly Row[], key: string): ReadonlyMap<string, Row> {
  return new Map(rows.map((row) => [String(row[key]?.S), row]));
}
