import { WindlassError } from '@windlass/errors';
import { createLog } from '@windlass/telemetry';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { createTimedReader } from './timed-reader.ts';

describe('a part that hangs', () => {
  afterEach(() => vi.useRealTimers());

  it('is distinguished from a slow part, which a caller can wait for', async () => {
    vi.useFakeTimers();
    const log = createLog({ app: 'api', level: 'error', format: 'json' });
    const slow = () => new Promise((resolve) => setTimeout(resolve, 2_000, 'late'));
    const reader = createTimedReader(slow, { nowMs: Date.now, log });
    const readPart = async (waitMs?: number) => {
      const reading = reader({ userId: 'alice' }, waitMs);
      await vi.advanceTimersByTimeAsync(6_000);
      return reading;
    };
    await readPart();
    expect(await readPart()).toMatchObject({ failure: { isCertain: false } });
    expect(await readPart(6_000)).toEqual({ value: 'late', failure: null });
  });

  it('is called once, times out after 500 ms, and falls back to its last result for viewers only', async () => {
    vi.useFakeTimers();
    const isUp = [Promise.resolve('first'), new Promise<string>(() => undefined)];
    const read = vi.fn<() => Promise<string>>(
      () => isUp.shift() ?? Promise.reject(new WindlassError('unavailable', 'down')),
    );
    const log = createLog({ app: 'api', level: 'error', format: 'json' });
    const reader = createTimedReader(read, { nowMs: Date.now, log });
    const readPart = async (userId: string | null) => {
      const reading = reader({ userId });
      await vi.advanceTimersByTimeAsync(500);
      return reading;
    };
    expect(await readPart(null)).toEqual({ value: 'first', failure: null });
    expect(await readPart(null)).toMatchObject({ value: 'first', failure: { isCertain: false } });
    await vi.advanceTimersByTimeAsync(5_000);
    expect(await readPart(null)).toMatchObject({ value: 'first', failure: { isCertain: true } });
    expect(read).toHaveBeenCalledTimes(2);
    expect(await readPart('alice')).toMatchObject({ value: null, failure: { reason: 'down' } });
  });
});
