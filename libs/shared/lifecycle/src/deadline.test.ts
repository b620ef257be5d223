import { pause } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { withDeadline } from './deadline.ts';

const never = new Promise<never>(() => undefined);

describe('withDeadline', () => {
  it('returns the result if the work finishes in time', async () => {
    expect(await withDeadline(Promise.resolve(7), 1_000, 'the sum')).toBe(7);
    const error = new TypeError('bug');
    await expect(withDeadline(Promise.reject(error), 1_000, 'the sum')).rejects.toBe(error);
  });

  it('fails with a deadline error that names the work and the time', async () => {
    await expect(withDeadline(never, 100, 'the ping')).rejects.toMatchObject({
      code: 'deadline',
      detail: 'the ping timed out after 0.1 s',
    });
  });

  it('aborts the signal of a function at the deadline, with the same error', async () => {
    let reason: unknown;
    const work = (signal: AbortSignal) => {
      signal.addEventListener('abort', () => {
        reason = signal.reason;
      });
      return never;
    };
    const error: unknown = await withDeadline(work, 5, 'the read').catch(
      (caught: unknown) => caught,
    );
    expect(error).toMatchObject({ code: 'deadline' });
    expect(reason).toBe(error);
  });

  it("doesn't abort finished work", async () => {
    let workSignal: AbortSignal | null = null;
    const work = (signal: AbortSignal) => {
      workSignal = signal;
      return Promise.resolve('done');
    };
    await withDeadline(work, 5, 'the read');
    await pause(15, new AbortController().signal);
    expect(workSignal).toMatchObject({ aborted: false });
  });

  it('passes on the error of a function that throws synchronously', async () => {
    const late = withDeadline(
      () => {
        throw new RangeError('out of range');
      },
      1_000,
      'the read',
    );
    await expect(late).rejects.toThrow('out of range');
  });
});
