/**
 * Runs clients during random faults, and checks whether what they saw is possible. The seed
 * defines the faults, but the reaction of real processes isn't reproducible.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Random, seededRandom } from '@windlass/base';
import { checkLockHistory, explainLockHistory } from '@windlass/linearizability';
import { lockNodes, runHostileClients } from '@windlass/lock-client/testing';
import { LockScope } from '@windlass/proto/lock/v1';
import { eventually } from '@windlass/testkit';
import type { Credentials } from './client-auth.ts';
import { HistoryRecorder } from './history-recorder.ts';
import type { Fault } from './process-faults.ts';
import { runReader, runUser, type UserOptions } from './recorded-user.ts';
import { runStallingUser } from './stalling-user.ts';

export type FaultRunOptions = {
  readonly addresses: readonly string[];
  readonly credentials?: Credentials;
  /** Default: regional. */
  readonly scope?: UserOptions['scope'];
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

const usersCount = 5;
const readersCount = 9;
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
  const recorder = new HistoryRecorder();
  const done = new AbortController();
  const common = {
    addresses,
    credentials,
    scope,
    recorder,
    signal: done.signal,
    ttlMs: ttlsMs[scope],
  };
  const users = Array.from({ length: usersCount }, (_none, index) =>
    runUser({ ...common, random: random.child(`user ${index}`) }),
  );
  // Each reader uses one node. A deposed leader must not serve reads, but it steps down within an
  // election timeout. With several readers, at least one sends a read in that window.
  const readers = addresses.flatMap((address) =>
    Array.from({ length: readersCount / addresses.length }, (_none, index) => {
      const child = random.child(`reader ${index} of ${address}`);
      return runReader({ ...common, addresses: [address], random: child });
    }),
  );
  const stalling = runStallingUser({ ...common, random: random.child('vanishing') });
  const untrue: string[] = [];
  const nodes = lockNodes(addresses, credentials.token);
  const hostile = runHostileClients({
    ...common,
    nodes,
    prefix: 'test/hostile-',
    scope: scope === 'global' ? LockScope.GLOBAL : LockScope.REGIONAL,
    random: random.child('hostile'),
    report: (problem) => untrue.push(problem),
  }).finally(nodes.close);
  const working = Promise.all([...users, ...readers, stalling, hostile]);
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
  await working;
  const { all, known } = recorder.counts();
  const check = checkLockHistory(recorder.history());
  return {
    faults: await injected,
    operations: all,
    known,
    stepsMost: Math.max(0, ...check.keys.map(({ verdict }) => verdict.steps)),
    hostile: await hostile,
    problem: untrue[0] ?? explainLockHistory(check),
  };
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
