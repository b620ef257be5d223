import { describe, expect, it } from 'vitest';
import { decide } from './verdict.ts';

const policy = { deliveriesMax: 4, backoff: { initialMs: 100, maxMs: 350 } };
const random = { next: () => 1 };

describe('decide', () => {
  it('passes ack and dead through', () => {
    expect(decide({ kind: 'ack' }, 9, policy, random)).toEqual({ kind: 'ack' });
    const dead = { kind: 'dead', reason: 'no' } as const;
    expect(decide(dead, 1, policy, random)).toEqual(dead);
  });

  it('delays retries longer after each delivery, up to a maximum', () => {
    const delays = [1, 2, 3].map((deliveries) =>
      decide({ kind: 'retry', reason: 'later' }, deliveries, policy, random),
    );
    expect(delays).toEqual(
      [100, 200, 350].map((delayMs) => ({ kind: 'retry', reason: 'later', delayMs })),
    );
  });

  it('uses the delay that the handler requests', () => {
    const verdict = { kind: 'retry', reason: 'later', delayMs: 0 } as const;
    expect(decide(verdict, 3, policy, random)).toEqual(verdict);
  });

  it('turns a retry into a dead letter after the last delivery', () => {
    for (const deliveries of [4, 5]) {
      expect(decide({ kind: 'retry', reason: 'later' }, deliveries, policy, random)).toEqual({
        kind: 'dead',
        reason: `failed after ${deliveries} deliveries: later`,
      });
    }
  });
});
