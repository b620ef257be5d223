/** `node tools/streams/producer/main.ts`: writes numbered records, and can reshard the stream. */
import { getErrorMessage, newUuid } from '@windlass/base';
import { connectKinesis, streamDirectory, systemTiming } from '@windlass/kinesis';
import { createStream, reshardTo, type Stream } from '@windlass/kinesis/testing';
import { print } from '../commands/print.ts';
import { type Options, parseOptions, usage } from './options.ts';
import { produce } from './produce.ts';

const exitCodes = { ok: 0, failed: 1, usage: 2 } as const;
/** In AWS, a reshard takes minutes. */
const changeDeadlineMs = 30 * 60_000;
/** Records arrive before the first reshard, too. */
const reshardAfterMs = 5_000;
const reportEveryMs = 1_000;
/** Partition keys: enough that each shard gets its part of the rate. */
const keysCount = 2_000;
const lanesCount = 4;
const runId = newUuid().slice(-8);

process.exitCode = await main();

async function main(): Promise<number> {
  let options: Options | 'help';
  try {
    options = parseOptions(process.argv.slice(2));
  } catch (error) {
    print(getErrorMessage(error));
    print(usage);
    return exitCodes.usage;
  }
  if (options === 'help') {
    print(usage);
    return exitCodes.ok;
  }
  const connection = connectKinesis();
  const directory = streamDirectory(connection, { streamName: options.stream });
  try {
    return await run({ connection, directory }, options, watchInterrupts());
  } finally {
    connection.close();
  }
}

async function run(stream: Stream, options: Options, signal: AbortSignal): Promise<number> {
  const wait = { deadlineMs: changeDeadlineMs, signal };
  const ready =
    options.create === null
      ? await stream.directory.whenActive(wait)
      : await createStream(stream, options.create, wait);
  if (!ready.ok) return failed(`stream ${options.stream}`, ready.error.message);
  print(`run ${runId}: ${options.stream}, ${ready.value.openShardCount} shards`);
  const stopping = AbortSignal.any([
    signal,
    ...(options.seconds === null ? [] : [AbortSignal.timeout(options.seconds * 1_000)]),
  ]);
  const written = new AbortController();
  const until = AbortSignal.any([stopping, written.signal]);
  const changing = reshard(stream, options.reshards, until);
  const produced = await produce(
    stream.connection,
    toProduceOptions(options),
    stopping,
    createProgressPrinter(),
  );
  written.abort();
  const changesDone = await changing;
  if (!produced.ok) return failed('writing', produced.error.message);
  const { counts, elapsedMs, kinesisRecords, records, repeated } = produced.value;
  const rate = Math.round((records * 1_000) / Math.max(1, elapsedMs));
  print(
    `stored ${records} records with ${counts.size} keys in ${kinesisRecords} Kinesis records, ` +
      `${rate}/s; ${repeated} sent again`,
  );
  return changesDone ? exitCodes.ok : exitCodes.failed;
}

function toProduceOptions(options: Options) {
  return {
    streamName: options.stream,
    runId,
    keysCount,
    ratePerSecond: options.rate,
    aggregateCount: options.aggregate,
    payloadBytes: options.bytes,
    recordsMax: options.records,
    lanesCount,
  };
}

/** False if a change failed, or wasn't made before the producer stopped. */
async function reshard(
  stream: Stream,
  shardCounts: readonly number[],
  signal: AbortSignal,
): Promise<boolean> {
  if (shardCounts.length === 0) return true;
  await systemTiming.sleep(reshardAfterMs, signal);
  for (const count of shardCounts) {
    const result = await reshardTo(stream, count, {
      deadlineMs: changeDeadlineMs,
      signal,
      onStep: (shardCount) => print(`step: ${shardCount} shards`),
    });
    if (!result.ok) {
      failed(`resharding to ${count}`, result.error.message);
      return false;
    }
    print(`resharded to ${result.value.openShardCount} shards`);
  }
  return true;
}

function createProgressPrinter(): (records: number) => void {
  let nextMs = 0;
  return (records) => {
    const nowMs = systemTiming.clock.monotonicMs();
    if (nowMs < nextMs) return;
    nextMs = nowMs + reportEveryMs;
    print(`${records} records`);
  };
}

/** Aborts at the first SIGINT or SIGTERM; a second one exits immediately. */
function watchInterrupts(): AbortSignal {
  const controller = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM'] as const) {
    process.on(name, () => {
      if (controller.signal.aborted) process.exit(exitCodes.failed);
      controller.abort();
    });
  }
  return controller.signal;
}

function failed(what: string, message: string): number {
  print(`${what} failed: ${message}`);
  return exitCodes.failed;
}
