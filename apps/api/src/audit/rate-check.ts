/** Limits what rejected requests can write to the audit trail and the log. */

/** Entries per second for one user, whose noise must not hide other entries. */
export const perUserMax = 10;
/** For all callers without rights, who can invent names: at most about 4 million entries a day. */
export const outsidersMax = 50;

/** @returns a function that counts the calls with each key, and is true while they are within the limit */
export function createRateCheck(
  nowMs: () => number,
  perSecondMax: number,
): (key?: string) => boolean {
  let second = 0;
  const counts = new Map<string, number>();
  return (key = ''): boolean => {
    const now = Math.floor(nowMs() / 1_000);
    if (now !== second) counts.clear();
    second = now;
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return count <= perSecondMax;
  };
}
