import { describe, expect, it } from 'vitest';
import { pause } from './pause.ts';

describe('pause', () => {
  it('waits', async () => {
    const startedMs = performance.now();
    await pause(20, new AbortController().signal);
    expect(performance.now() - startedMs).toBeGreaterThan(15);
  });

  it('returns when its signal aborts, or immediately if it is already aborted', async () => {
    const controller = new AbortController();
    const long = pause(60_000, controller.signal);
    controller.abort();
    await long;
    await pause(60_000, controller.signal);
    expect(controller.signal.aborted).toBe(true);
  });

  it('leaves no listener behind', async () => {
    const { signal } = new AbortController();
    let listeners = 0;
    const add = signal.addEventListener.bind(signal);
    const remove = signal.removeEventListener.bind(signal);
    signal.addEventListener = (...parameters: Parameters<typeof add>) => {
      listeners += 1;
      add(...parameters);
    };
    signal.removeEventListener = (...parameters: Parameters<typeof remove>) => {
      listeners -= 1;
      remove(...parameters);
    };
    await Promise.all([pause(1, signal), pause(2, signal)]);
    expect(listeners).toBe(0);
  });
});
