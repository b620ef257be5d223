/**
 * Runs clients during random faults, and checks whether what they saw is possible. The seed
 * defines the faults, but the reaction of real processes isn't reproducible.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { type Random, seededRandom } from '@windlass/base';
import { startLockWorkload } from '@windlass/lock-client/testing';
import { eventually } from '@windlass/testkit';
import type { Credentials } from './client-auth.ts';
import type { Fault } from './process-faults.ts';

export type FaultRunOptions = {
  readonly addresses: readonly string[];
  readonly credentials?: Credentials;
  /** Default: regional. */
  readonly scope?: 'regional' | 'global';
  readonly faults: readonly Fault[];
  readonly seed: number;
  /** No fault starts after this time, but the last one can take longer. */
  readonly durationMs: number;
};

export type FaultRun = {
  /** The injected faults, in order. */
  readonly faults: readonly string[];
  readonly operations: number;
  /** Operations with a known outcome. */
  readonly known: number;
  /**
   * Steps of the check, for the most expensive key. At the limit, the verdict is `unknown`, which
   * counts as a problem.
   */
  readonly stepsMost: number;
  /** Operations of hostile clients that got a result. They aren't part of the history. */
  readonly hostile: number;
  /** Null: the history is linearizable, and hostile clients were told the truth. */
  readonly problem: string | null;
};

/** Longer than an election on a busy machine, shorter than the longest pause of a node. */
const ttlsMs = { regional: 2_500, global: 10_000 };
const calmMs = { min: 200, max: 1_000 };
/** Time for the last responses after the faults are over. */
const drainMs = 500;

/** A shorter history proves nothing. A run on an idle machine produces 20 times as much. */
const knownMin = 100;
const knownDeadlineMs = 75_000;

export async function runUnderFaults(options: FaultRunOptions): Promise<FaultRun> {
  const { addresses, credentials = {}, durationMs, faults, scope = 'regional', seed } = options;
  const random = seededRandom(seed);
  const done = new AbortController();
  const {
    recorder,
    finished: working,
    check,
  } = startLockWorkload({
    addresses,
    credentials,
    scope,
    random,
    prefix: 'test/',
    slowdown: 1,
    signal: done.signal,
    ttlMs: ttlsMs[scope],
  });
  const inject = async () => {
    const names = await injectFaults(faults, random.child('faults'), durationMs, done.signal);
    const isEnough = () => done.signal.aborted || recorder.counts().known > knownMin;
    await eventually(isEnough, { deadlineMs: knownDeadlineMs });
    return names;
  };
  const injected = inject();
  try {
    // Simulated users run until the signal aborts, so one that stops earlier has failed.
    await Promise.race([injected, working]);
  } finally {
    done.abort();
    await Promise.allSettled([injected, working]);
  }
  const hostile = await working;
  const { all, known } = recorder.counts();
  return { faults: await injected, operations: all, known, hostile, ...check() };
}

/** All faults in random order, then all of them again. */
async function injectFaults(
  faults: readonly Fault[],
  random: Random,
  durationMs: number,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const untilMs = performance.now() + durationMs;
  const names: string[] = [];
  let deck: Fault[] = [];
  while (performance.now() < untilMs && !signal.aborted) {
    if (deck.length === 0) deck = [...faults];
    const fault = random.pick(deck);
    deck = deck.filter((other) => other !== fault);
    await sleep(random.integer(calmMs.min, calmMs.max));
    names.push(fault.name);
    await fault.inject(random);
  }
  await sleep(drainMs);
  return names;
}
