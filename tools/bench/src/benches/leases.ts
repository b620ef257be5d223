/**
 * The lease consumer: how many records it stores per second, what this costs, and how soon the
 * leases are balanced after workers join, crash or stop. It runs real processes and a real NATS,
 * with stand-ins for Kinesis and DynamoDB. The peer is a loop of GetRecords without leases and
 * fencing, in the same run. Results of KCL are printed next to it.
 */
import { type Drained, measureDrain } from '../leases/drain.ts';
import { type LeaseOptions, type LeasePart, parseLeaseOptions } from '../leases/lease-options.ts';
import { measureBalance, measureKill, measureTerm } from '../leases/moves.ts';
import { startLeaseStack } from '../leases/stack.ts';
import { measureSteady } from '../leases/steady.ts';
import { imageProgram } from '../parts/image.ts';
import { printResult, printTable, type Row } from '../parts/report.ts';

/**
 * Results of the Kinesis Client Library, to print next to ours. They aren't measured in this run,
 * but in November 2026, when the consumer was designed. That was on 2 cores, with KCL 3.5.1, its
 * defaults and the same stand-ins.
 */
const kclFigures: readonly Row[] = [
  { what: 'a new application, all leases owned / all delivering', KCL: '54 s / 105 s' },
  { what: '1 → 3 workers, balanced', KCL: '285 s (160 shards: not within 300 s)' },
  { what: 'delivery gap of a moved shard', KCL: '10 to 15 s' },
  { what: 'SIGKILL of a worker, its leases owned', KCL: '52 s' },
  { what: 'SIGKILL of the leader, its leases owned', KCL: '176 s' },
  { what: 'SIGTERM of a worker, owned / delivering', KCL: '54 s / 63 s' },
  { what: 'DynamoDB writes per lease and minute, idle / at 2,000/s', KCL: '18 / 58' },
  { what: 'memory of a worker, idle / at 2,000/s', KCL: '213 / 363 MiB' },
  { what: 'CPU of a worker at 2,000/s', KCL: '9.3 % of a core' },
  { what: 'drain of 1,000,000 records of 200 bytes into a counter', KCL: '191,000/s, 2.3 GiB' },
];

const moveParts = { balance: measureBalance, kill: measureKill, term: measureTerm };

type Measured = {
  drained: Drained | null;
  readonly steady: Row[];
  readonly moves: Row[];
};

/** @param argv see parseLeaseOptions() */
export async function benchLeases(argv: readonly string[]): Promise<void> {
  const options = parseLeaseOptions(argv);
  if (!options.ok) {
    console.error(options.error.join('\n'));
    process.exitCode = 2;
    return;
  }
  await imageProgram('lease-consumer');
  const measured: Measured = { drained: null, steady: [], moves: [] };
  for (const part of options.value.parts) {
    const counts = options.value.shardCounts.slice(0, part === 'drain' ? 1 : undefined);
    for (const shards of counts) {
      const startedMs = performance.now();
      await measure(part, shards, options.value, measured);
      const seconds = Math.round((performance.now() - startedMs) / 1_000);
      console.log(`${part}, ${shards} shards: measured in ${seconds} s`);
    }
  }
  const { drained, moves, steady } = measured;
  if (drained !== null) printTable('Leases: draining a backlog', drained.rows);
  if (steady.length > 0) printTable('Leases: three workers under a steady load', steady);
  if (moves.length > 0)
    printTable('Leases: workers that join and leave, under the same load', moves);
  printTable('KCL 3.5.1, measured in November 2026 on 2 cores, not in this run', kclFigures);
  if (drained === null) return;
  printResult({ name: 'leases', ours: drained.ours, peer: drained.peer });
}

/** New servers for each part, so that no part is affected by the memory of earlier ones. */
async function measure(part: LeasePart, shards: number, options: LeaseOptions, into: Measured) {
  await using stack = await startLeaseStack();
  if (part === 'drain') into.drained = await measureDrain(stack, shards, options);
  else if (part === 'steady') into.steady.push(await measureSteady(stack, shards, options));
  else into.moves.push(...(await moveParts[part](stack, shards, options)));
}
