import { describe, expect, it } from 'vitest';
import { SubscribePacing, type SubscribePacingSettings } from './subscribe-pacing.ts';

const settings: SubscribePacingSettings = {
  callIntervalMs: 1_000,
  heldMs: 5_000,
  retryDelays: { initialMs: 1_000, maxMs: 10_000 },
};

/** The maximum jitter. */
const random = { next: () => 1 };

function pacing(): SubscribePacing {
  return new SubscribePacing(settings, random, 0);
}

describe('the next SubscribeToShard', () => {
  it('is allowed immediately, and then once per second', () => {
    const paced = pacing();
    expect(paced.waitMs(0)).toBe(0);
    paced.onCall(0);
    expect(paced.waitMs(0)).toBe(1_000);
    expect(paced.waitMs(999)).toBe(1);
    expect(paced.waitMs(1_000)).toBe(0);
  });

  it('waits until 5 s after a successful call, even if the subscription broke earlier', () => {
    const paced = pacing();
    paced.onCall(0);
    paced.onSubscribed(100);
    paced.onEvent();
    expect(paced.waitMs(200)).toBe(4_900);
    expect(paced.waitMs(300_000)).toBe(0);
  });

  it('waits for 5 s when another owner has taken the shard over', () => {
    const paced = pacing();
    paced.onCall(0);
    paced.onSubscribed(0);
    paced.onTakenOver(60_000);
    expect(paced.waitMs(60_000)).toBe(5_000);
    expect(paced.failuresInRow).toBe(1);
  });

  it('is made every second while it is rejected, without increasing delays', () => {
    const paced = pacing();
    for (let second = 0; second < 10; second += 1) {
      const nowMs = second * 1_000;
      expect(paced.waitMs(nowMs)).toBe(0);
      paced.onCall(nowMs);
      paced.onRejected();
      expect(paced.waitMs(nowMs)).toBe(1_000);
    }
    expect(paced.failuresInRow).toBe(10);
  });

  it('waits longer after each failure, up to a limit, until there is an event', () => {
    const paced = pacing();
    const waits = [];
    let nowMs = 0;
    for (let failures = 0; failures < 6; failures += 1) {
      paced.onCall(nowMs);
      paced.onFailure(nowMs);
      const waitMs = paced.waitMs(nowMs);
      waits.push(waitMs);
      nowMs += waitMs;
    }
    expect(waits).toEqual([1_000, 2_000, 4_000, 8_000, 10_000, 10_000]);
    paced.onEvent();
    paced.onCall(nowMs);
    paced.onFailure(nowMs);
    expect(paced.waitMs(nowMs)).toBe(1_000);
  });
});
