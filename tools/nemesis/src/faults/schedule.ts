/**
 * Plans which fault happens when. The same seed and faults give the same schedule. Each outage
 * happens once (or as often as its weight says) before any outage is repeated, and so does each
 * other fault. So short runs include all faults, and other faults also happen during a long outage.
 * Two outages never overlap, and a process never has two faults at once. Pure.
 */
import type { Random } from '@windlass/base';
import type { Fault } from './fault.ts';

export type ScheduledFault = {
  /** From 1. */
  readonly number: number;
  /** Milliseconds since the start of the run. */
  readonly atMs: number;
  readonly holdMs: number;
  readonly fault: Fault;
};

/** No faults start in the last seconds, because they would hardly have an effect. */
const quietEndMs = 5_000;

/**
 * @param averageGapMs between two faults. Short gaps hit recoveries, and long gaps let work resume.
 *   After an outage, the next outage waits for the longest gap.
 */
export function planSchedule(
  faults: readonly Fault[],
  durationMs: number,
  averageGapMs: number,
  random: Random,
): readonly ScheduledFault[] {
  const gapMs = { min: averageGapMs * 0.5, max: averageGapMs * 1.5 };
  const schedule: ScheduledFault[] = [];
  const outages = createBag(faults.filter((fault) => fault.isOutage));
  const others = createBag(faults.filter((fault) => !fault.isOutage));
  const outageShare = outages.weight / (outages.weight + others.weight);
  const freeAtMs = new Map<string | null, number>();
  let outageFreeAtMs = 0;
  let atMs = random.integer(gapMs.min, gapMs.max);
  while (faults.length > 0 && atMs < durationMs - quietEndMs) {
    const isOutageNext = atMs >= outageFreeAtMs && random.chance(outageShare);
    const nowMs = atMs;
    const isFree = ({ component }: Fault) => (freeAtMs.get(component) ?? 0) <= nowMs;
    const fault = (isOutageNext ? outages : others).draw(isFree, random);
    if (fault === null) {
      atMs += gapMs.min;
      continue;
    }
    const plannedMs = random.integer(fault.holdMs.min, fault.holdMs.max);
    const holdMs = Math.min(plannedMs, durationMs - atMs);
    schedule.push({ number: schedule.length + 1, atMs, holdMs, fault });
    if (fault.isOutage) outageFreeAtMs = atMs + holdMs + gapMs.max;
    if (fault.component !== null) freeAtMs.set(fault.component, atMs + holdMs);
    atMs += random.integer(gapMs.min, gapMs.max);
  }
  return schedule;
}

/** Returns the next fault of the round that is possible now, or null. Then a new round starts. */
function createBag(faults: readonly Fault[]) {
  let left: readonly Fault[] = [];
  return {
    weight: faults.reduce((sum, { weight }) => sum + weight, 0),
    draw: (isFree: (fault: Fault) => boolean, random: Random): Fault | null => {
      if (left.length === 0) left = shuffled(faults, random);
      const at = left.findIndex(isFree);
      if (at === -1) return null;
      const fault = left[at] ?? null;
      left = left.toSpliced(at, 1);
      return fault;
    },
  };
}

function shuffled(faults: readonly Fault[], random: Random): readonly Fault[] {
  return faults
    .flatMap((fault) => Array.from({ length: fault.weight }, () => fault))
    .map((fault) => ({ fault, rank: random.next() }))
    .toSorted((left, right) => left.rank - right.rank)
    .map(({ fault }) => fault);
}
