import { describe, expect, it } from 'vitest';
import { settleWithin } from './waiting.ts';

describe('settleWithin', () => {
  it('returns the value, the rejection or the deadline', async () => {
    expect(await settleWithin(Promise.resolve(7), 1_000)).toEqual({ ok: true, value: 7 });
    const error = new Error('no');
    expect(await settleWithin(Promise.reject(error), 1_000)).toEqual({
      ok: false,
      error: { kind: 'rejected', error },
    });
    const { promise, reject } = Promise.withResolvers<never>();
    expect(await settleWithin(promise, 5)).toEqual({ ok: false, error: { kind: 'deadline' } });
    // Nothing awaits it any more, but this must not be reported as an unhandled rejection.
    reject(error);
  });
});
