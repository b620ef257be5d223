/**
 * The runner of all comparisons. The speed of a shared machine changes from minute to minute, so
 * the sides take short turns, and only figures of the same round are compared.
 */
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BenchResult } from './report.ts';
import { findInterval, median, sum } from './statistics.ts';

/** What a side did in one turn. `value` is the figure to compare, such as a rate or a latency. */
export type Turn = { readonly operations: number; readonly value: number };
/** With the CPU time per operation of the whole machine: clients, apps and servers. */
export type Sample = { readonly value: number; readonly cpuUs?: number };

type Schedule<Name extends string> = {
  readonly warmUps: number;
  readonly rounds: number;
  /** Runs before each turn. Its CPU time isn't counted. */
  readonly prepare?: (side: Name, round: number) => Promise<void>;
};

const settlePollMs = 50;
/** A machine with other work never gets quiet. */
const settlePollsMax = 20;

/** Each side gets the number of the round. Returns their turns, without those of the warm-up. */
export async function alternate<Name extends string, Done extends Turn>(
  sides: Readonly<Record<Name, (round: number) => Promise<Done>>>,
  { warmUps, rounds, prepare }: Schedule<NoInfer<Name>>,
) {
  const names = Object.keys(sides) as Name[];
  const samples = {} as Record<Name, (Done & Sample)[]>;
  for (const name of names) samples[name] = [];
  for (let round = 0; round < warmUps + rounds; round += 1) {
    // In this order, a machine that slows down favours no side.
    for (const name of round % 2 === 0 ? names : names.toReversed()) {
      if (prepare !== undefined) {
        await prepare(name, round);
        await settle();
      }
      const beforeMs = readBusyMs();
      const turn = await sides[name](round);
      await settle();
      const cpuUs = ((readBusyMs() - beforeMs) * 1_000) / turn.operations;
      if (round >= warmUps) samples[name].push({ ...turn, cpuUs });
    }
  }
  return samples;
}

function readBusyMs(): number {
  return sum(cpus().map(({ times }) => times.user + times.nice + times.sys));
}

/** Work that a side has put off must not slow down the next one. */
async function settle(): Promise<void> {
  for (let polls = 0; polls < settlePollsMax; polls += 1) {
    const beforeMs = readBusyMs();
    await sleep(settlePollMs);
    if (readBusyMs() - beforeMs < settlePollMs * 0.7) return;
  }
}

/** A turn whose value is the number of operations per second. */
export async function measureRate(operations: number, work: () => Promise<unknown>): Promise<Turn> {
  const startedMs = performance.now();
  await work();
  return { operations, value: (operations * 1_000) / (performance.now() - startedMs) };
}

/** The medians of both sides, and the median of the rounds' ratios with its confidence interval. */
export function compare(
  name: string,
  ours: readonly Sample[],
  peer: readonly Sample[] = [],
): BenchResult {
  const get = (samples: readonly Sample[], field: keyof Sample) =>
    median(samples.flatMap((sample) => sample[field] ?? []));
  const own = { name, ours: get(ours, 'value'), peer: null, cpuUs: get(ours, 'cpuUs') };
  if (peer.length === 0) return own;
  const ratios = ours.map(({ value }, round) => value / (peer[round]?.value ?? Number.NaN));
  const other = { peer: get(peer, 'value'), peerCpuUs: get(peer, 'cpuUs') };
  return { ...own, ...other, ratio: median(ratios), ...findInterval(ratios) };
}
