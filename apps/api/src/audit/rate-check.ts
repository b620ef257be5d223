/** Limits what rejected requests can write to the audit trail and the log. */

/** Entries per second: at most about 4 million a day. */
const perSecondMax = 50;

/** @returns a function that counts its calls, and is true while they are within the limit */
export function createRateCheck(nowMs: () => number): () => boolean {
  let second = 0;
  let inSecond = 0;
  return () => {
    const now = Math.floor(nowMs() / 1_000);
    if (now !== second) {
      second = now;
      inSecond = 0;
    }
    inSecond += 1;
    return inSecond <= perSecondMax;
  };
}
