import { required } from '@windlass/base';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { memoryPreview } from '../../testing/previews.ts';
import { testCaller } from '../../testing/teams.ts';
import { createWaitSlots } from './wait-slots.ts';

type Listener = (changes: readonly { readonly identifier: string }[]) => void;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** The waits never end by themselves. `checks` has the identifier of each check. */
function createWaits() {
  const listeners = new Set<Listener>();
  const checks: string[] = [];
  const slots = createWaitSlots({
    previews: memoryPreview(),
    feed: {
      listen: (listener) => {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
    },
    waitsMax: 1_000,
    timeoutMaxMs: 120_000,
    stopping: new AbortController().signal,
    monotonicMs: Date.now,
    nowMs: Date.now,
  });
  const open = async (identifier: string, timeoutSeconds = 120) => {
    const reserved = slots.reserve({
      caller: testCaller(`user-of-${identifier}`),
      wait: {
        until: 'rollout',
        timeoutSeconds,
        signal: new AbortController().signal,
        namespace: null,
        idleDuring: (idle) => idle,
      },
    });
    using slot = required(reserved, 'a slot');
    const isAwaited = (name: string) => name === identifier;
    return await slot.wait(isAwaited, async () => {
      checks.push(identifier);
      return false;
    });
  };
  const change = (identifier: string) => {
    for (const listener of listeners) listener([{ identifier }]);
  };
  const checksDuring = async (durationMs: number) => {
    checks.length = 0;
    await vi.advanceTimersByTimeAsync(durationMs);
    return checks;
  };
  return { open, change, checksDuring };
}

it('polls 100 times a second for 500 waits together, but checks a change at once', async () => {
  const { open, change, checksDuring } = createWaits();
  for (let index = 0; index < 500; index += 1) void open(`web-${index}`);
  expect((await checksDuring(21_000)).length).toBe(2_000);
  change('web-7');
  expect(await checksDuring(20)).toEqual(['web-7']);
});

it('polls every second again when the other waits have ended', async () => {
  const { open, checksDuring } = createWaits();
  const others = Array.from({ length: 500 }, (_, index) => open(`web-${index}`, 2));
  await checksDuring(2_100);
  expect(new Set(await Promise.all(others))).toEqual(new Set(['timeout']));
  void open('last');
  expect(await checksDuring(3_500)).toEqual(['last', 'last', 'last']);
});
