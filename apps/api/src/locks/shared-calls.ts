/** Deduplicates calls by key. Callers share a call in progress, and then its result or failure. */
import { WindlassError } from '@windlass/errors';

/** The same call is made at most once in this time. */
const sharedMs = 2_000;
/** Maximum distinct keys within `sharedMs`. For each page, the leader reads all its keys. */
const keysMax = 50;

type Call<Value> = {
  readonly result: Promise<Value>;
  readonly startMs: number;
  isSettled: boolean;
};

export type SharedCalls<Value> = {
  /** Rejects with `rate-limited` if there are too many different keys. */
  readonly get: (key: string, load: () => Promise<Value>) => Promise<Value>;
  /** Use this after a change. Calls in flight are no longer shared either. */
  readonly clear: () => void;
};

export function createSharedCalls<Value>(monotonicMs: () => number): SharedCalls<Value> {
  const calls = new Map<string, Call<Value>>();
  return {
    get: (key, load) => {
      const nowMs = monotonicMs();
      for (const [each, { isSettled, startMs }] of calls) {
        if (isSettled && nowMs - startMs >= sharedMs) calls.delete(each);
      }
      const known = calls.get(key);
      if (known !== undefined) return known.result;
      if (calls.size >= keysMax) {
        const detail = `More than ${keysMax} different pages of locks were requested in 2 s.`;
        return Promise.reject(
          new WindlassError('rate-limited', detail, { retryAfterMs: sharedMs }),
        );
      }
      const result = load().finally(() => {
        call.isSettled = true;
      });
      const call: Call<Value> = { result, startMs: nowMs, isSettled: false };
      calls.set(key, call);
      return result;
    },
    clear: () => calls.clear(),
  };
}
