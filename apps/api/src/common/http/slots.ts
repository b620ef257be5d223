/**
 * Divides a limited resource of this process, such as waits or streams, among users, namespaces and
 * teams. A namespace gets another slot only while it holds fewer than are free. So one that is alone
 * gets half of them, two busy ones get a third each, and some stay free for the next one.
 *
 * Source: Choudhury and Hahne, "Dynamic queue length thresholds for shared-memory packet switches".
 */
import { fail, ok, type Result } from '@windlass/base';
import type { Claimant } from './claimant.ts';

/** A team may hold three times as many slots as are free: 3/4 of all, in any number of namespaces. */
const teamSlotsPerFreeSlot = 3;

const levels = ['user', 'share', 'team'] as const;

export type SlotLimits = { readonly max: number; readonly perUserMax: number };
export type ReachedLimit = keyof Claimant | 'process';

export type Slots = {
  /** Returns an idempotent function that releases the slot, or which limit was reached. */
  readonly take: (claimant: Claimant) => Result<() => void, ReachedLimit>;
};

export function createSlots(limits: SlotLimits): Slots {
  const held: Record<keyof Claimant, Map<string, number>> = {
    user: new Map(),
    share: new Map(),
    team: new Map(),
  };
  let free = limits.max;

  const countHeld = (claimant: Claimant, level: keyof Claimant) =>
    held[level].get(claimant[level]) ?? 0;

  function findReachedLimit(claimant: Claimant): ReachedLimit | null {
    if (countHeld(claimant, 'user') >= limits.perUserMax) return 'user';
    if (free === 0) return 'process';
    if (countHeld(claimant, 'share') >= free) return 'share';
    if (countHeld(claimant, 'team') >= free * teamSlotsPerFreeSlot) return 'team';
    return null;
  }

  function changeHeld(claimant: Claimant, change: 1 | -1): void {
    free -= change;
    for (const level of levels) {
      const count = countHeld(claimant, level) + change;
      if (count === 0) held[level].delete(claimant[level]);
      else held[level].set(claimant[level], count);
    }
  }

  return {
    take: (claimant) => {
      const reached = findReachedLimit(claimant);
      if (reached !== null) return fail(reached);
      changeHeld(claimant, 1);
      let isHeld = true;
      return ok(() => {
        if (isHeld) changeHeld(claimant, -1);
        isHeld = false;
      });
    },
  };
}

/** A sentence for the message of a 429, after one that names the resource. */
export function describeLimit(reached: ReachedLimit, { max, perUserMax }: SlotLimits): string {
  const sentences = {
    user: `The limit is ${perUserMax} for each user.`,
    share: `Your namespace has used its share of the server's ${max}.`,
    team: `Your team has used its share of the server's ${max}.`,
    process: `The limit is ${max} for the server.`,
  };
  return sentences[reached];
}
