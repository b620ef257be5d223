/** Reshards a stream under load, and checks what real consumer processes have stored. */
import { setTimeout as sleep } from 'node:timers/promises';
import { newUuid, required } from '@windlass/base';
import { connectKinesis, streamDirectory } from '@windlass/kinesis';
import { createStream, must, reshardTo, type Stream } from '@windlass/kinesis/testing';
import { connectDynamodb } from '@windlass/lease-table';
import { recordStreamName } from '@windlass/nats';
import {
  checkStored,
  type LeaseConsumer,
  openRecordLog,
  type StoredProblems,
  type StreamServers,
  standInAws,
  standInEnv,
  startLeaseConsumer,
} from '@windlass/testkit/streams';
import { seconds } from '../commands/print.ts';
import { produce } from '../producer/produce.ts';
import { producedRecords, recordNames } from '../producer/produced-records.ts';
import { pollUntilOk } from './poll.ts';
import { readRun } from './read-run.ts';
import { describeMismatch, toWaitOptions } from './scenarios.ts';
import { type FleetTables, openFleetTables } from './tables.ts';

export type ReshardOptions = {
  /** Numbers of shards, one after the other. At least two. */
  readonly shardCounts: readonly number[];
  readonly workersCount: number;
  readonly recordsPerSecond: number;
  readonly servers: StreamServers & { readonly natsPrefix: string };
  /** Folder for the consumers' logs. */
  readonly folder: string;
  /** For each step, and for storing the remaining records at the end. */
  readonly deadlineMs: number;
  readonly onStep?: (line: string) => void;
};

export type ReshardReport = StoredProblems & {
  /** Records that were put. `stored` is the number in JetStream. */
  readonly records: number;
  readonly stored: number;
  /** All shards that the stream has had. */
  readonly shards: number;
};

/** Keeps the fleet under load before the next reshard. */
const loadMs = 2_000;
/** Well below the failover time, so that the consumer keeps its leases. */
const pauseMs = 4_000;

/** Reduces the load on the stand-in, and tests aggregated records. */
const aggregateCount = 5;
const keysCount = 400;
/** The stand-in takes about 5 ms of CPU time per read of a shard. */
const gentleReads = { READS_PER_SECOND_MAX: '2', IDLE_READ_MS: '3000' };

/** @throws Error if a step takes longer than the deadline, or if a consumer exits unexpectedly */
export async function reshardUnderLoad(options: ReshardOptions): Promise<ReshardReport> {
  const { deadlineMs, servers, shardCounts, workersCount } = options;
  const application = `reshard-${newUuid().slice(-8)}`;
  const streamName = `${application}-stream`;
  const kinesis = connectKinesis({ ...standInAws, endpoint: servers.kinesisUrl });
  const dynamodb = connectDynamodb({ ...standInAws, endpoint: servers.dynamodbUrl });
  const directory = streamDirectory(kinesis, { streamName });
  const stream: Stream = { connection: kinesis, directory };
  const output = recordStreamName(servers.natsPrefix, application, streamName);
  const log = await openRecordLog(servers.natsUrl, output);
  const written = new AbortController();
  const consumers: LeaseConsumer[] = [];
  try {
    const initialShards = required(shardCounts[0], 'a first step');
    must(await createStream(stream, initialShards, toWaitOptions(deadlineMs)));
    for (let ordinal = 0; ordinal < workersCount; ordinal += 1) {
      consumers.push(await startOne(options, application, streamName, ordinal));
    }
    await Promise.all(consumers.map((consumer) => consumer.whenReady()));
    const writing = produce(
      kinesis,
      {
        streamName,
        runId: application,
        keysCount,
        ratePerSecond: options.recordsPerSecond,
        aggregateCount,
        payloadBytes: 200,
        recordsMax: null,
        lanesCount: 2,
      },
      written.signal,
    );
    const tables = openFleetTables(dynamodb, application);
    await makeSteps(options, stream, tables, required(consumers.at(-1), 'a consumer'));
    written.abort();
    const produced = must(await writing);
    const names = recordNames(produced.counts);
    const { connection } = log;
    await readRun({ connection, stream: output, fromSequence: 1, written: names, deadlineMs });
    // Duplicates may still arrive.
    await sleep(loadMs);
    const stored = await log.all();
    const shards = must(await directory.listShards(toWaitOptions(deadlineMs)));
    const problems = checkStored(producedRecords(stored), names, shards);
    const { length } = stored;
    return { ...problems, records: produced.records, stored: length, shards: shards.length };
  } finally {
    written.abort();
    await Promise.all(consumers.map((consumer) => consumer.kill()));
    await log.close();
    dynamodb.close();
    kinesis.close();
  }
}

async function makeSteps(
  options: ReshardOptions,
  stream: Stream,
  { metadata }: FleetTables,
  slowest: LeaseConsumer,
): Promise<void> {
  const { deadlineMs, onStep, shardCounts, workersCount } = options;
  for (const shards of shardCounts) {
    const startedMs = performance.now();
    const [resharded] = await Promise.all([
      reshardTo(stream, shards, toWaitOptions(deadlineMs)),
      pauseFor(slowest, pauseMs),
    ]);
    must(resharded);
    const changedMs = performance.now();
    await pollUntilOk(deadlineMs, async () =>
      describeMismatch(await metadata(), shards, workersCount),
    );
    onStep?.(
      `${shards} shards after ${seconds(performance.now() - startedMs)}, agreed in ${seconds(performance.now() - changedMs)}`,
    );
    await sleep(loadMs);
  }
}

/** Delays the shards of this consumer, to find children that don't wait for both parents. */
async function pauseFor({ pause, resume }: LeaseConsumer, ms: number): Promise<void> {
  await pause();
  await sleep(ms);
  await resume();
}

function startOne(
  { folder, servers, workersCount }: ReshardOptions,
  application: string,
  streamName: string,
  ordinal: number,
): Promise<LeaseConsumer> {
  return startLeaseConsumer({
    worker: `${application}-${ordinal}`,
    folder,
    env: {
      ...standInEnv(servers),
      ...gentleReads,
      NATS_SUBJECT_PREFIX: servers.natsPrefix,
      APPLICATION_NAME: application,
      STREAM_NAME: streamName,
      WORKER_COUNT: String(workersCount),
    },
  });
}
