import { createLog } from '@windlass/telemetry';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { startComponent } from './component.ts';
import { createHealth } from './health.ts';
import type { Lifetime } from './lifetime.ts';

const log = createLog({
  app: 'test',
  level: 'error',
  format: 'json',
  destination: { write: () => undefined },
});

/** The lifetime of a process, and a function that ends it. */
function processLifetime() {
  const controller = new AbortController();
  const hooks: (() => unknown)[] = [];
  const lifetime: Lifetime = {
    signal: controller.signal,
    onStop: (_name, hook) => void hooks.push(hook),
    fail: (error) => {
      throw error;
    },
  };
  return {
    lifetime,
    stop: async () => {
      controller.abort();
      for (const hook of hooks.toReversed()) await hook();
    },
  };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('startComponent', () => {
  it('shuts down a failed component in order, and restarts only that one', async () => {
    const { lifetime, stop } = processLifetime();
    const health = createHealth();
    health.liveness('api', () => undefined);
    const seen: string[] = [];
    let fail: Lifetime['fail'] = () => undefined;
    let starts = 0;
    startComponent({
      name: 'worker',
      lifetime,
      health,
      log,
      start: async (part, ownHealth) => {
        starts += 1;
        const id = starts;
        fail = part.fail;
        ownHealth.readiness('consumer', () => undefined);
        part.onStop('first', () => void seen.push(`first ${id}`));
        part.onStop('second', () => void seen.push(`second ${id}`));
      },
    });
    await vi.advanceTimersByTimeAsync(0);
    expect((await health.live()).components).toEqual({ api: { ok: true }, worker: { ok: true } });
    const reason = new Error('the consumer died');
    fail(reason);
    await vi.advanceTimersByTimeAsync(0);
    expect(seen).toEqual(['second 1', 'first 1']);
    expect(await health.live()).toEqual({
      ok: false,
      components: { api: { ok: true }, worker: { ok: false, error: reason } },
    });
    expect((await health.ready()).components).toEqual({});
    await vi.advanceTimersByTimeAsync(1_000);
    expect(starts).toBe(2);
    expect((await health.live()).ok).toBe(true);
    expect((await health.ready()).components).toEqual({ consumer: { ok: true } });
    await stop();
    expect(seen).toEqual(['second 1', 'first 1', 'second 2', 'first 2']);
    expect(starts).toBe(2);
  });

  it('retries a failed start, after stopping what it had started', async () => {
    const { lifetime, stop } = processLifetime();
    const health = createHealth();
    const stopped: number[] = [];
    let starts = 0;
    startComponent({
      name: 'worker',
      lifetime,
      health,
      log,
      start: async (part) => {
        starts += 1;
        const id = starts;
        part.onStop('socket', () => void stopped.push(id));
        if (id < 3) throw new Error('no such stream');
      },
    });
    await vi.advanceTimersByTimeAsync(0);
    expect((await health.live()).ok).toBe(false);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(starts).toBe(3);
    expect(stopped).toEqual([1, 2]);
    expect((await health.live()).ok).toBe(true);
    await stop();
  });

  it('stops with the process even during its start', async () => {
    const { lifetime, stop } = processLifetime();
    const stopped: string[] = [];
    startComponent({
      name: 'worker',
      lifetime,
      health: createHealth(),
      log,
      start: async (part) => {
        part.onStop('socket', () => void stopped.push('socket'));
        await new Promise((resolve) => part.signal.addEventListener('abort', resolve));
      },
    });
    await vi.advanceTimersByTimeAsync(0);
    await stop();
    expect(stopped).toEqual(['socket']);
  });
});
