import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createHealth, healthCheckDeadlineMs } from './health.ts';

describe('createHealth', () => {
  it('is live and ready without any checks', async () => {
    const health = createHealth();
    expect(await health.live()).toEqual({ ok: true, components: {} });
    expect(await health.ready()).toEqual({ ok: true, components: {} });
  });

  it('keeps liveness and readiness checks separate', async () => {
    const health = createHealth();
    const outage = new Error('connection refused');
    health.liveness('relay', () => undefined);
    health.readiness('postgres', () => Promise.reject(outage));
    expect(await health.live()).toEqual({ ok: true, components: { relay: { ok: true } } });
    expect(await health.ready()).toEqual({
      ok: false,
      components: { postgres: { ok: false, error: outage } },
    });
  });

  it('lists all components, sorted, and fails if one of them does', async () => {
    const health = createHealth();
    health.readiness('postgres', async () => 'PONG');
    health.readiness('nats', () => {
      throw new Error('closed');
    });
    const report = await health.ready();
    expect(Object.keys(report.components)).toEqual(['nats', 'postgres']);
    expect(report).toMatchObject({ ok: false, components: { postgres: { ok: true } } });
  });

  it('recovers when the check recovers, whether it threw or rejected', async () => {
    const health = createHealth();
    let isDown = true;
    health.readiness('postgres', () => (isDown ? Promise.reject(new Error('down')) : null));
    health.readiness('nats', () => {
      if (isDown) throw new Error('down');
    });
    expect((await health.ready()).ok).toBe(false);
    isDown = false;
    expect(await health.ready()).toEqual({
      ok: true,
      components: { nats: { ok: true }, postgres: { ok: true } },
    });
  });

  it('is ready even if an optional component fails, and shows that', async () => {
    const health = createHealth();
    const outage = new Error('connection refused');
    health.optional('nats', () => Promise.reject(outage));
    health.readiness('postgres', () => undefined);
    expect(await health.ready()).toEqual({
      ok: true,
      components: { nats: { ok: false, error: outage }, postgres: { ok: true } },
    });
    health.readiness('cluster', () => Promise.reject(outage));
    expect((await health.ready()).ok).toBe(false);
  });

  it('needs a shared dependency only until it has worked once, but still shows it', async () => {
    const health = createHealth();
    let isUp = false;
    health.requiredOnce('postgres', () => (isUp ? null : Promise.reject(new Error('down'))));
    const seen = [];
    for (isUp of [false, false, true, false]) {
      const { ok, components } = await health.ready();
      seen.push(`${ok} ${components['postgres']?.ok}`);
    }
    expect(seen).toEqual(['false false', 'false false', 'true true', 'true false']);
  });

  it('is live, but not ready, until the start has finished', async () => {
    const health = createHealth();
    const started = health.starting();
    health.readiness('postgres', () => undefined);
    expect(await health.ready()).toMatchObject({
      ok: false,
      components: { start: { ok: false }, postgres: { ok: true } },
    });
    expect((await health.live()).ok).toBe(true);
    started();
    expect(await health.ready()).toEqual({ ok: true, components: { postgres: { ok: true } } });
  });

  it('rejects two checks with the same name', () => {
    const health = createHealth();
    health.readiness('nats', () => undefined);
    expect(() => health.optional('nats', () => undefined)).toThrow('registered twice');
    health.liveness('relay', () => undefined);
    expect(() => health.liveness('relay', () => undefined)).toThrow('registered twice');
  });
});

describe('a check that hangs', () => {
  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it('fails at its deadline, and runs only once at a time', async () => {
    const health = createHealth();
    let started = 0;
    const hanging: (() => void)[] = [];
    health.readiness('postgres', () => {
      started += 1;
      return new Promise<void>((resolve) => hanging.push(resolve));
    });
    const reports = [health.ready(), health.ready(), health.ready()];
    await vi.advanceTimersByTimeAsync(healthCheckDeadlineMs);
    for (const report of await Promise.all(reports)) {
      expect(report.components['postgres']).toMatchObject({
        ok: false,
        error: { code: 'deadline' },
      });
    }
    const again = health.ready();
    await vi.advanceTimersByTimeAsync(healthCheckDeadlineMs);
    expect(await again).toMatchObject({ ok: false });
    expect(started).toBe(1);

    hanging[0]?.();
    await vi.advanceTimersByTimeAsync(0);
    const afterwards = health.ready();
    await vi.advanceTimersByTimeAsync(0);
    expect(started).toBe(2);
    hanging[1]?.();
    expect(await afterwards).toMatchObject({ ok: true });
  });
});
