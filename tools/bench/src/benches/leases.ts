/**
 * The lease consumer: how many records it stores per second, what this costs, and how soon the
 * leases are balanced after workers join, crash or stop. It runs real processes and a real NATS,
 * with stand-ins for Kinesis and DynamoDB. The peer is a loop of GetRecords without leases and
 * fencing, in the same run.
 */
import { measureDrain } from '../leases/drain.ts';
import { type LeaseOptions, type LeasePart, parseLeaseOptions } from '../leases/lease-options.ts';
import { measureBalance, measureKill, measureTerm } from '../leases/moves.ts';
import { startLeaseStack } from '../leases/stack.ts';
import { measureSteady } from '../leases/steady.ts';
import { imageProgram } from '../parts/image.ts';
import { type BenchResult, printResult, printTable, type Row } from '../parts/report.ts';

const moveParts = { balance: measureBalance, kill: measureKill, term: measureTerm };

type Measured = {
  drained: BenchResult | null;
  readonly steady: Row[];
  readonly moves: Row[];
};

/** @param argv see parseLeaseOptions() */
export async function benchLeases(argv: readonly string[]): Promise<void> {
  const options = parseLeaseOptions(argv);
  await imageProgram('lease-consumer');
  const measured: Measured = { drained: null, steady: [], moves: [] };
  for (const part of options.parts) {
    const counts = options.shardCounts.slice(0, part === 'drain' ? 1 : undefined);
    for (const shards of counts) {
      const startedMs = performance.now();
      await measure(part, shards, options, measured);
      const seconds = Math.round((performance.now() - startedMs) / 1_000);
      console.log(`${part}, ${shards} shards: measured in ${seconds} s`);
    }
  }
  const { drained, moves, steady } = measured;
  if (steady.length > 0) printTable('Leases: three workers under a steady load', steady);
  if (moves.length > 0)
    printTable('Leases: workers that join and leave, under the same load', moves);
  if (drained === null) return;
  printResult(drained);
}

/** New servers for each part, so that no part is affected by the memory of earlier ones. */
async function measure(part: LeasePart, shards: number, options: LeaseOptions, into: Measured) {
  await using stack = await startLeaseStack();
  if (part === 'drain') into.drained = await measureDrain(stack, shards, options);
  else if (part === 'steady') into.steady.push(await measureSteady(stack, shards, options));
  else into.moves.push(...(await moveParts[part](stack, shards, options)));
}
