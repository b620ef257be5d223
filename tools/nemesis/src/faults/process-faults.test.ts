import { seededRandom } from '@windlass/base';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { processFaults } from './process-faults.ts';
import type { StackProcesses } from './stack-processes.ts';

const outageMs = { min: 60_000, max: 180_000 };
const servers = ['postgres', 'nats', 'etcd', 'kube-apiserver'];

const find = (own: readonly string[], name: string) =>
  processFaults(own, outageMs).find((fault) => fault.name === name);

describe('processFaults', () => {
  it('freezes one of two workers, without an outage', () => {
    const name = 'freeze worker past its lease';
    expect(find([...servers, 'worker'], name)).toMatchObject({ isOutage: true });
    const several = [...servers, 'worker', 'worker-2'];
    for (const each of [name, 'freeze worker-2 past its lease']) {
      expect(find(several, each)).toMatchObject({
        isOutage: false,
        holdMs: { min: 32_000, max: 180_000 },
      });
    }
  });

  it('treats the single pod like a worker, and the reconciler like the other apps', () => {
    const names = (own: readonly string[]) => processFaults(own, outageMs).map(({ name }) => name);
    const late = 'freeze app past its lease';
    expect(names(['app'])).toEqual(['kill app', 'freeze app', late]);
    expect(find(['app'], late)).toMatchObject({ isOutage: true });
    expect(find(['app', 'app-2'], late)).toMatchObject({ isOutage: false });
    expect(names(['reconciler'])).toEqual(['kill reconciler', 'freeze reconciler']);
  });

  it('keeps the given duration of outages', () => {
    for (const server of ['postgres', 'nats', 'kube-apiserver']) {
      expect(find(servers, `freeze ${server}`)).toMatchObject({ holdMs: outageMs, isOutage: true });
      expect(find(servers, `keep ${server} down`)).toMatchObject({
        holdMs: outageMs,
        isOutage: true,
      });
    }
  });

  it("has no faults for the user's own servers", () => {
    const names = processFaults(['api', 'worker-2'], outageMs).map((fault) => fault.name);
    expect(names).toEqual([
      'kill api',
      'freeze api',
      'kill worker-2',
      'freeze worker-2',
      'freeze worker-2 past its lease',
    ]);
  });
});

describe('a server that is kept down', () => {
  beforeEach(() => {
    vi.useFakeTimers();
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it('is killed after each restart, until the fault is over', async () => {
    let isRunning = true;
    let kills = 0;
    const processes: StackProcesses = {
      own: () => servers,
      signal: (component, signal) => {
        expect([component, signal]).toEqual(['nats', 'SIGKILL']);
        if (!isRunning) return null;
        isRunning = false;
        kills += 1;
        return { pid: 7, killIfAlive: () => false };
      },
      freeze: () => null,
      thawAll: () => undefined,
      unready: () => null,
    };
    const notes: string[] = [];
    const note = (text: string) => void notes.push(text);
    const context = { processes, note, burst: () => undefined };
    const undo = await find(servers, 'keep nats down')?.inject(context, seededRandom(1));
    await vi.advanceTimersByTimeAsync(10_000);
    expect(kills).toBe(1);
    isRunning = true;
    await vi.advanceTimersByTimeAsync(1_000);
    expect([kills, isRunning]).toEqual([2, false]);
    await undo?.();
    isRunning = true;
    await vi.advanceTimersByTimeAsync(10_000);
    expect(isRunning).toBe(true);
    expect(notes.at(-1)).toBe('nats may start again, after 2 kills');
  });
});
