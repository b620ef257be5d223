/** One worker of our library, and one of each KCL, keep running, and read backlogs in turns. */
import { required } from '@windlass/base';
import { cpuSeconds, processMemory } from '../parts/process-usage.ts';
import { printResult } from '../parts/report.ts';
import { alternate, compare } from '../parts/rounds.ts';
import { type Fleet, openFleet } from './fleet.ts';
import type { LeaseOptions } from './lease-options.ts';
import { workerNames } from './sides.ts';
import type { LeaseStack } from './stack.ts';

/** For the JIT compilers. */
const warmUps = 4;
/** The memory limit in the lease consumer's chart. */
const tunedHeap = '-Xmx640m';
const [workerName] = workerNames;

export async function measureRead(stack: LeaseStack, options: LeaseOptions): Promise<void> {
  const { records, rounds, shards } = options;
  await using library = await openFleet(stack, 'library', shards);
  await using kcl = await openFleet(stack, 'kcl', shards);
  await using tuned = await openFleet(stack, 'kcl-tuned', shards);
  // Polling would take CPU from the other sides' turns. Ours must poll: slow reads make it back off.
  for (const { kinesis } of [kcl, tuned]) kinesis.holdsEmptyReads = true;
  // Before the JVMs, whose start can make its first requests time out.
  await library.start(workerName);
  await library.untilAssigned();
  await Promise.all([kcl.start(workerName), tuned.start(workerName, [tunedHeap])]);
  for (const fleet of [library, tuned, kcl]) await warmUp(fleet, records);
  const turns = await alternate(
    {
      library: () => readBacklog(library, records),
      kcl: () => readBacklog(kcl, records),
      'kcl-tuned': () => readBacklog(tuned, records),
    },
    { warmUps: 0, rounds },
  );
  for (const peer of ['kcl', 'kcl-tuned'] as const) {
    printResult(compare(`leases.rate.${peer}`, turns.library, turns[peer]));
    for (const figure of ['cpu', 'memory'] as const) {
      const select = (side: keyof typeof turns) =>
        turns[side].map((turn) => ({ value: turn[figure] }));
      printResult(compare(`leases.${figure}.${peer}`, select('library'), select(peer)));
    }
  }
}

async function warmUp(fleet: Fleet, records: number): Promise<void> {
  for (let round = 0; round < warmUps; round += 1) await readBacklog(fleet, records);
}

/** `value`: records per second. `cpu`: the worker's µs per record. `memory`: its resident MiB. */
async function readBacklog(fleet: Fleet, records: number) {
  const { deliveries, kinesis, members, side } = fleet;
  const { pid } = required(members.get(workerName), 'a worker');
  const operations = kinesis.append(records);
  const startedMs = Date.now();
  const beforeSeconds = cpuSeconds([pid]);
  await fleet.untilDelivered();
  const cpu = ((cpuSeconds([pid]) - beforeSeconds) * 1e6) / operations;
  const endMs = Math.max(...kinesis.shardIds.map((id) => deliveries.list(id).at(-1)?.atMs ?? 0));
  const value = (operations * 1_000) / (endMs - startedMs);
  const memory = processMemory(pid).mebibytes;
  console.log(`${side}: ${value.toFixed()}/s, ${cpu.toFixed(1)} µs each, ${memory.toFixed()} MiB`);
  return { operations, value, cpu, memory };
}
