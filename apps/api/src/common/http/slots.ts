/** Limits long-running requests, such as waits and streams: per user, and for the whole process. */
import { fail, ok, type Result } from '@windlass/base';

export type Slots = {
  /** Returns an idempotent function that releases the slot, or which limit was reached. */
  readonly take: (userId: string) => Result<() => void, 'user' | 'process'>;
};

export function createSlots(limits: { readonly max: number; readonly perUserMax: number }): Slots {
  const perUser = new Map<string, number>();
  let taken = 0;
  return {
    take: (userId) => {
      const own = perUser.get(userId) ?? 0;
      if (own >= limits.perUserMax) return fail('user');
      if (taken >= limits.max) return fail('process');
      taken += 1;
      perUser.set(userId, own + 1);
      let held = true;
      return ok(() => {
        if (!held) return;
        held = false;
        taken -= 1;
        const left = (perUser.get(userId) ?? 1) - 1;
        if (left === 0) perUser.delete(userId);
        else perUser.set(userId, left);
      });
    },
  };
}
