/** A new worker of the app forwards a backlog to JetStream. The peer is load/plain-loop.ts. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { openRecordLog, type RecordLog, standInEnv } from '@windlass/testkit/streams';
import { processMemory } from '../parts/process-usage.ts';
import { printResult } from '../parts/report.ts';
import { alternate, compare, type Turn } from '../parts/rounds.ts';
import { FastKinesis, streamName } from './fast-kinesis.ts';
import { openFleet } from './fleet.ts';
import type { LeaseOptions } from './lease-options.ts';
import { workerNames } from './sides.ts';
import type { LeaseStack } from './stack.ts';

const loopDeadlineMs = 300_000;

export async function measureForward(stack: LeaseStack, options: LeaseOptions): Promise<void> {
  let highest = 0;
  const { ours, peer } = await alternate(
    {
      ours: async () => {
        const turn = await forwardWithApp(stack, options);
        highest = Math.max(highest, turn.highestMebibytes);
        return turn;
      },
      peer: (round) => forwardWithLoop(stack, options, `loop-${round}`),
    },
    { warmUps: 0, rounds: options.rounds },
  );
  printResult(compare('leases', ours, peer));
  printResult({ name: 'leases.memory.app', ours: highest, peer: null });
}

async function forwardWithApp(stack: LeaseStack, { forwarded, shards }: LeaseOptions) {
  await using fleet = await openFleet(stack, 'app', shards);
  const records = fleet.kinesis.append(forwarded);
  const worker = await fleet.start(workerNames[0]);
  await fleet.untilStored(records);
  return { ...(await readRate(fleet.log, records)), ...processMemory(worker.pid) };
}

async function forwardWithLoop(stack: LeaseStack, options: LeaseOptions, name: string) {
  using kinesis = new FastKinesis(options.shards);
  const records = kinesis.append(options.forwarded);
  const env = standInEnv({ ...stack, kinesisUrl: await kinesis.listen() });
  const log = await openRecordLog(stack.natsUrl, name);
  try {
    // The settings of apps/lease-consumer/src/output/record-stream.ts.
    const stream = { name, subjects: [`${name}.*`], duplicate_window: 1e9, allow_atomic: true };
    const manager = await log.connection.jetstreamManager();
    await manager.streams.add(stream);
    const args = [
      join(import.meta.dirname, '../load/plain-loop.ts'),
      `--stream=${streamName}`,
      `--records=${records}`,
      `--nats=${stack.natsUrl}`,
      `--subject=${name}`,
    ];
    await promisify(execFile)(process.execPath, args, { env, timeout: loopDeadlineMs });
    return await readRate(log, records);
  } finally {
    await log.close();
  }
}

/** By the server's clock, so the start of the process doesn't count. */
async function readRate(log: RecordLog, records: number): Promise<Turn> {
  const count = await log.count();
  if (count !== records) throw new Error(`${count} of ${records} records are stored`);
  const { firstMs, lastMs } = await log.span();
  return { operations: records, value: (records * 1_000) / (lastMs - firstMs) };
}
