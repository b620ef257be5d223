/**
 * When KCL workers count as alive: if their rows change, by the clock of the observer. If it could
 * be one of our workers, the rows must change twice.
 */
import { type Lease, trimHorizon, unownedLease } from '@windlass/stream-model';
import { describe, expect, it } from 'vitest';
import type { KclRows } from '../ports/index.ts';
import { KclPresence, noKclRows } from './presence.ts';

const failoverMs = 10_000;
const isOurs = (worker: string) => worker.startsWith('ours');

function presence() {
  const seen = new KclPresence({ failoverMs });
  const scan = (nowMs: number, kcl: Partial<KclRows>, leases: readonly Lease[] = []) => {
    seen.saw({ leases, kcl: { ...noKclRows, ...kcl }, isOurs, nowMs });
    return seen.workers;
  };
  return { scan, seen };
}

const row = (workerId: string, lastUpdateSeconds: number) => ({ workerId, lastUpdateSeconds });
const lock = (ownerName: string, recordVersionNumber: string) => ({
  ownerName,
  recordVersionNumber,
  leaseDurationMs: 120_000,
  released: false,
});

describe('worker metrics', () => {
  it('that have not changed since the first scan belong to a dead worker', () => {
    const { scan } = presence();
    for (let nowMs = 0; nowMs < 200_000; nowMs += 1_000) {
      expect(scan(nowMs, { workers: [row('gone', 7)] })).toEqual([]);
    }
  });

  it('that are new or change belong to a live worker', () => {
    const { scan } = presence();
    scan(0, { workers: [row('old', 7)] });
    expect(scan(1_000, { workers: [row('new', 1), row('old', 7)] })).toEqual(['new']);
    expect(scan(2_000, { workers: [row('new', 1), row('old', 8)] })).toEqual(['new', 'old']);
  });

  it('may miss two updates before their worker counts as dead', () => {
    const { scan } = presence();
    scan(0, {});
    scan(1_000, { workers: [row('kcl', 1)] });
    expect(scan(90_999, { workers: [row('kcl', 1)] })).toEqual(['kcl']);
    expect(scan(91_000, { workers: [row('kcl', 1)] })).toEqual([]);
  });

  it('of our own workers do not count as KCL, even after those workers have left', () => {
    const { scan, seen } = presence();
    scan(0, {});
    expect(scan(1_000, { workers: [row('ours-1', 1)] })).toEqual([]);
    expect(scan(2_000, { workers: [row('ours-1', 2)] })).toEqual([]);
    seen.saw({
      leases: [],
      kcl: { ...noKclRows, workers: [row('ours-1', 2)] },
      isOurs: () => false,
      nowMs: 3_000,
    });
    expect(seen.workers).toEqual([]);
  });

  it('that have changed count as alive, even if the scans are far apart', () => {
    const { scan } = presence();
    scan(0, {});
    scan(1_000, { workers: [row('kcl', 1)] });
    expect(scan(500_000, { workers: [row('kcl', 17)] })).toEqual(['kcl']);
  });
});

describe('leases', () => {
  const buildLease = (owner: string, counter: number, more: Partial<Lease> = {}): Lease => ({
    ...unownedLease({
      leaseKey: 'shardId-000000000000',
      checkpoint: trimHorizon,
      parentShardIds: [],
      startingHashKey: '0',
      endingHashKey: '9',
    }),
    owner,
    counter,
    ...more,
  });

  it('whose counters change in two scans have a live owner; one change is not enough', () => {
    const { scan } = presence();
    scan(0, {}, [buildLease('kcl', 5)]);
    expect(scan(1_000, {}, [buildLease('kcl', 6)])).toEqual([]);
    expect(scan(2_000, {}, [buildLease('kcl', 6)])).toEqual([]);
    expect(scan(4_000, {}, [buildLease('kcl', 7)])).toEqual(['kcl']);
    expect(scan(33_999, {}, [buildLease('kcl', 7)])).toEqual(['kcl']);
    expect(scan(34_000, {}, [buildLease('kcl', 7)])).toEqual([]);
  });

  it('that get a new owner, or belong to our own workers, do not count', () => {
    const { scan } = presence();
    for (let at = 0; at < 20; at += 1) {
      const leases = [buildLease(at % 2 === 0 ? 'one' : 'other', at)];
      expect(scan(at * 1_000, {}, leases)).toEqual([]);
    }
    for (let at = 20; at < 40; at += 1) {
      expect(scan(at * 1_000, {}, [buildLease('ours-2', at)])).toEqual([]);
    }
  });

  it('count for their old owner during a handover', () => {
    const { scan } = presence();
    for (let at = 0; at < 3; at += 1) {
      scan(at * 1_000, {}, [buildLease('next', at, { checkpointOwner: 'old' })]);
    }
    expect(scan(3_000, {}, [])).toEqual(['old']);
  });
});

describe('a leader', () => {
  it('leads, and counts as alive, as long as its lock is renewed', () => {
    const { scan, seen } = presence();
    scan(0, { lock: lock('kcl', 'a') });
    expect(seen.isLed).toBe(false);
    expect(scan(30_000, { lock: lock('kcl', 'b') })).toEqual(['kcl']);
    expect(seen.isLed).toBe(true);
    scan(119_000, { lock: lock('kcl', 'b'), workers: [row('other', 1)] });
    expect(seen.isLed).toBe(true);
    scan(151_000, { lock: lock('kcl', 'b'), workers: [row('other', 2)] });
    expect([seen.isLed, seen.isLive]).toEqual([false, true]);
  });

  it('that is one of our own workers assigns no leases', () => {
    const { scan, seen } = presence();
    scan(0, {});
    scan(1_000, { lock: lock('ours-0', 'a'), workers: [row('kcl', 1)] });
    expect([seen.isLive, seen.isLed]).toEqual([true, false]);
  });

  it('has lost its lock if the row says so, or has not changed for its duration', () => {
    const { scan, seen } = presence();
    expect(seen.isLockFree(0)).toBe(true);
    scan(1_000, { lock: lock('kcl', 'a') });
    expect(seen.isLockFree(120_999)).toBe(false);
    expect(seen.isLockFree(121_000)).toBe(true);
    scan(2_000, { lock: { ...lock('kcl', 'b'), released: true } });
    expect(seen.isLockFree(2_000)).toBe(true);
  });
});

describe('receivers', () => {
  it('are live workers with metrics, and only if KCL assigns leases', () => {
    const { scan, seen } = presence();
    scan(0, {});
    const workers = [row('kcl', 1)];
    scan(1_000, { workers });
    expect(seen.receivers).toEqual([]);
    scan(2_000, { workers, assigns: true });
    expect(seen.receivers).toEqual(['kcl']);
  });
});
