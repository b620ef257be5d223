/**
 * The streams part of the tour: while records arrive, the lease limit follows the numbers of
 * shards and workers, and each record is stored in JetStream once. At the end, there are 30 shards
 * and 3 workers again, as in a new stack.
 */
import { formatCount, newUuid } from '@windlass/base';
import { connectNats, recordStreamName, toNatsOptions } from '@windlass/nats';
import { maxLeasesPerWorker } from '@windlass/stream-model';
import { createLog, createMetrics, LogLevel } from '@windlass/telemetry';
import { checkStored } from '@windlass/testkit/streams';
import { readRun } from '../fleet/read-run.ts';
import { type Fleet, scaleShards, scaleWorkers, untilAgreed } from '../fleet/scenarios.ts';
import { produce } from '../producer/produce.ts';
import { recordNames } from '../producer/produced-records.ts';
import { runWithFleet } from './open.ts';
import { print, seconds } from './print.ts';

/** 80 / 1 also gives 80, and is easier for the stand-in for Kinesis than 300 / 3. */
const steps = [
  { shards: 30, workers: 3 },
  { shards: 60, workers: 3 },
  { shards: 30, workers: 5 },
  { shards: 80, workers: 1 },
] as const;
const recordsPerSecond = 100;
/** Reduces the load on the stand-in, and tests aggregated records. */
const aggregateCount = 10;
/** Long, because each generation of shards is read after the one before it. */
const storedDeadlineMs = 120_000;

await runWithFleet(tour);

async function tour(fleet: Fleet): Promise<number> {
  const { settings } = fleet;
  const quiet = { write: () => undefined };
  const log = createLog({ app: 'tour', level: LogLevel.Error, format: 'json', destination: quiet });
  const metrics = createMetrics('tour');
  const bus = await connectNats({ ...toNatsOptions(settings), name: 'tour', log, metrics });
  try {
    const [first, ...allOthers] = steps;
    // Without Kubernetes, another number of workers would restart them all.
    const canScale = settings.replicasFile === null;
    const others = allOthers.filter(({ workers }) => canScale || workers === first.workers);
    await step(fleet, first);
    const { applicationName, natsSubjectPrefix, streamName } = settings;
    const stream = recordStreamName(natsSubjectPrefix, applicationName, streamName);
    const { connection } = bus;
    const manager = await connection.jetstreamManager();
    const fromSequence = (await manager.streams.info(stream)).state.last_seq + 1;
    const written = new AbortController();
    const writing = produce(
      fleet.kinesis,
      {
        streamName,
        runId: newUuid().slice(-8),
        keysCount: 200,
        ratePerSecond: recordsPerSecond,
        aggregateCount,
        payloadBytes: 200,
        recordsMax: null,
        lanesCount: 2,
      },
      written.signal,
    );
    try {
      for (const each of others) await step(fleet, each);
    } finally {
      written.abort();
    }
    const produced = await writing;
    if (!produced.ok) throw new Error(`writing: ${produced.error.message}`);
    const startedMs = performance.now();
    const { counts, records } = produced.value;
    const names = recordNames(counts);
    const run = { connection, stream, fromSequence, deadlineMs: storedDeadlineMs };
    const stored = await readRun({ ...run, written: names });
    const { doubled, missing, outOfOrder } = checkStored(stored, names, []);
    if (missing + doubled + outOfOrder > 0) {
      throw new Error(
        `${records - missing} of ${records} records are in JetStream, ${doubled} twice, ` +
          `${outOfOrder} out of order`,
      );
    }
    const took = seconds(performance.now() - startedMs);
    show(took, `all ${records} records from this time are in JetStream, each one once`);
  } finally {
    // Always close the connection, even if scaling fails. Otherwise, the process wouldn't exit.
    await Promise.all([
      bus.close(),
      scaleShards(fleet, steps[0].shards),
      scaleWorkers(fleet, steps[0].workers),
    ]);
  }
  // Otherwise, `make status` would fail right after `make run`.
  await untilAgreed(fleet, steps[0].shards, steps[0].workers);
  return 0;
}

async function step(
  fleet: Fleet,
  { shards, workers }: { readonly shards: number; readonly workers: number },
): Promise<void> {
  const startedMs = performance.now();
  await Promise.all([scaleWorkers(fleet, workers), scaleShards(fleet, shards)]);
  const agreedMs = await untilAgreed(fleet, shards, workers);
  show(
    seconds(performance.now() - startedMs),
    `${shards} shards, ${formatCount(workers, 'worker')}: ` +
      `at most ${maxLeasesPerWorker(shards, workers)} leases per worker, ${seconds(agreedMs)} after the change`,
  );
}

function show(took: string, line: string): void {
  print(`✓ ${took.padStart(7)}  ${line}`);
}
