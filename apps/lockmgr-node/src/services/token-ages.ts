/**
 * Estimates how long a lock has been held. The log has no timestamps, and adding them would slow
 * down grants. But tokens only increase, so each node samples the newest one every minute. A hold
 * began between the two samples around its token. Samples are kept only in memory.
 */
import { systemClock } from '@windlass/base';
import type { Loop } from '@windlass/lifecycle';
import type { Log } from '@windlass/telemetry';
import type { ReplicaRunner } from '../replica/replica-runner.ts';
import type { CatchUp } from './catch-up.ts';
import { createInternalContext } from './stream-context.ts';

const sampleIntervalMs = 60_000;
/** At most 43,200 samples, which take about 4 MB. */
const retentionMs = 30 * 24 * 3_600_000;
/** Enough for an election, and for a leader on another continent. */
const catchUpDeadlineMs = 5_000;
/** Without a leader, nothing is granted, so there is no hurry. */
const retryMs = 5_000;

/** All tokens up to this one existed at `fromMs`. No higher one existed at `untilMs`. */
type Sample = { readonly token: number; readonly fromMs: number; untilMs: number };

/** Whole milliseconds. `maxMs` is at least 1, or null if the token is older than all samples. */
type TokenAge = { readonly minMs: number; readonly maxMs: number | null };

export class TokenAges {
  readonly #monotonicMs: () => number;
  /** Sorted by token, and so by time. */
  readonly #samples: Sample[] = [];

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /** @param requestedMs this node has applied all that was committed before this time */
  record(newestToken: number, requestedMs: number): void {
    const samples = this.#samples;
    const nowMs = this.#monotonicMs();
    const last = samples.at(-1);
    if (last?.token === newestToken) last.untilMs = requestedMs;
    else samples.push({ token: newestToken, fromMs: nowMs, untilMs: requestedMs });
    while ((samples[0]?.untilMs ?? nowMs) < nowMs - retentionMs) samples.shift();
  }

  getAge(token: number): TokenAge {
    const nowMs = this.#monotonicMs();
    const index = this.#findFirstSample(token);
    const [before, after] = [this.#samples[index - 1], this.#samples[index]];
    return {
      minMs: after === undefined ? 0 : Math.floor(nowMs - after.fromMs),
      maxMs: before === undefined ? null : Math.floor(nowMs - before.untilMs) + 1,
    };
  }

  /** Index of the first sample from after the grant; the number of samples if there is none yet. */
  #findFirstSample(token: number): number {
    let [low, high] = [0, this.#samples.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#samples[middle]?.token ?? token) < token) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

type SamplingDeps = {
  readonly ages: TokenAges;
  readonly runner: ReplicaRunner;
  readonly catchUp: CatchUp;
  readonly log: Log;
};

/**
 * Catches up before each sample: a node that replays its log or was partitioned would otherwise
 * mistake old holds for new ones.
 */
export function createSamplingLoop(name: string, deps: SamplingDeps): Loop {
  const { ages, runner, catchUp, log } = deps;
  const run = async () => {
    const requestedMs = systemClock.monotonicMs();
    const context = createInternalContext(catchUpDeadlineMs);
    try {
      await catchUp('any', context);
      context.signal.throwIfAborted();
      ages.record(runner.replica.machine.counts().lastToken, requestedMs);
      return true;
    } catch (error) {
      log.debug('token_not_noted', { error });
      return false;
    }
  };
  return { name, intervalMs: sampleIntervalMs, retryMs, run };
}
