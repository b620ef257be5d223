/** Workers that stop normally, during startup, while taking leases, or after being replaced. */
import { hashKeyMax } from '@windlass/stream-model';
import { describe, expect, it } from 'vitest';
import { defaultSettings } from './settings.ts';
import { FleetModel } from './testing/fleet.ts';

describe('a worker that stops', () => {
  it('leaves no row behind, even if it was still starting', async () => {
    for (const afterMs of [0, 1, 3, 6, 10, 15, 20]) {
      const fleet = new FleetModel(4, 1);
      const worker = fleet.start('worker-0');
      await fleet.time.pass(afterMs);
      const stopped = worker.stop();
      await fleet.time.pass(10_000);
      await stopped;
      expect([...fleet.tables.workers.keys()], `after ${afterMs} ms`).toEqual([]);
    }
  });

  it('keeps none of the leases that it was in the middle of taking', async () => {
    for (let afterMs = 10; afterMs < 60; afterMs += 5) {
      const fleet = new FleetModel(40, 1);
      const worker = fleet.start('worker-0');
      await fleet.time.pass(afterMs);
      const stopped = worker.stop();
      await fleet.time.pass(5_000);
      await stopped;
      expect(worker.consumer.holdings).toEqual([]);
      const owned = [...fleet.tables.leases.values()].filter(({ owner }) => owner !== null);
      expect(owned, `after ${afterMs} ms`).toEqual([]);
    }
  });

  it('gives no leases to another worker that has just begun to stop', async () => {
    const fleet = new FleetModel(12, 3);
    const [slow, quick] = [fleet.start('worker-0'), fleet.start('worker-1')];
    fleet.start('worker-2');
    await fleet.time.until(() => fleet.counts()['worker-2'] === 4, 5_000);
    await fleet.time.pass(3_000);
    // The other worker is gone before this one has stored its records.
    slow.links.output.trouble.latencyMsMax = 1_000;
    for (let each = 0n; each < 12n; each += 1n) {
      fleet.stream.put((hashKeyMax / 12n) * each + 1n, 'x');
    }
    await fleet.time.pass(300);
    const quickStopped = quick.stop();
    await fleet.time.pass(5);
    const slowStopped = slow.stop();
    await fleet.time.pass(6_000);
    await Promise.all([quickStopped, slowStopped]);
    expect(fleet.counts()['worker-2']).toBe(12);
  });

  it('stops soon even if the tables are unavailable, and leaves its leases to expire', async () => {
    for (const afterMs of [5, 3_000]) {
      const fleet = new FleetModel(4, 1);
      const worker = fleet.start('worker-0');
      await fleet.time.pass(afterMs);
      worker.links.tables.trouble.isCut = true;
      let isOver = false;
      void worker.stop().finally(() => {
        isOver = true;
      });
      await fleet.time.until(() => isOver, defaultSettings.handoverMs + 2_000);
      expect(worker.consumer.holdings).toEqual([]);
      const lost = worker.events.filter(({ kind }) => kind === 'lease-lost');
      const owners = [...fleet.tables.leases.values()].map(({ owner }) => owner);
      expect(lost).toHaveLength(owners.filter((owner) => owner === 'worker-0').length);
    }
  });

  it('hands over normally even if storing takes seconds', async () => {
    const fleet = new FleetModel(8, 2);
    const [leaving, staying] = [fleet.start('worker-0'), fleet.start('worker-1')];
    await fleet.time.until(() => fleet.counts()['worker-1'] === 4, 5_000);
    leaving.links.output.trouble.latencyMsMax = 2_000;
    for (let each = 0n; each < 8n; each += 1n) fleet.stream.put((hashKeyMax / 8n) * each + 1n, 'x');
    await fleet.time.pass(300);
    const stopped = leaving.stop();
    await fleet.time.until(() => staying.consumer.holdings.length === 8, 5_500);
    await fleet.time.pass(2_000);
    await stopped;
    expect(leaving.events.filter(({ kind }) => kind === 'lease-lost')).toEqual([]);
    expect(fleet.stored()).toHaveLength(8);
    expect([...fleet.handed.values()]).toEqual(Array.from({ length: 8 }, () => 1));
  });

  it('stops even if the output never responds', async () => {
    const fleet = new FleetModel(4, 1);
    const worker = fleet.start('worker-0');
    await fleet.time.pass(3_000);
    worker.links.output.trouble.latencyMsMax = 1e9;
    for (let each = 0n; each < 4n; each += 1n) fleet.stream.put((hashKeyMax / 4n) * each + 1n, 'x');
    await fleet.time.pass(500);
    let isOver = false;
    void worker.stop().finally(() => {
      isOver = true;
    });
    const { drainMs, handoverMs } = defaultSettings;
    await fleet.time.until(() => isOver, drainMs + 3 * handoverMs);
    expect(worker.consumer.holdings).toEqual([]);
  });

  it('does not change the leases of a newer process with the same name', async () => {
    const fleet = new FleetModel(4, 1);
    const former = fleet.start('worker-0');
    await fleet.time.pass(3_000);
    const later = fleet.start('worker-0');
    await fleet.time.pass(5_000);
    expect(String(fleet.failures[0])).toContain('another process has the name worker-0');
    const stopped = former.stop();
    await fleet.time.pass(5_000);
    await stopped;
    expect(fleet.tables.workers.get('worker-0')).toMatchObject({
      instanceId: '000002',
      state: 'live',
    });
    expect(later.consumer.holdings).toHaveLength(4);
    expect(former.consumer.holdings).toEqual([]);
  });

  it('does not use a lease that others took during a pause', async () => {
    const fleet = new FleetModel(4, 1);
    const paused = fleet.start('worker-0');
    while (![...fleet.tables.leases.values()].some(({ owner }) => owner === 'worker-0')) {
      await fleet.time.pass(0.1);
    }
    paused.process.pause();
    const before = paused.events.filter(({ kind }) => kind === 'lease-taken').length;
    fleet.scale(2);
    fleet.start('worker-1');
    await fleet.time.until(() => fleet.counts()['worker-1'] === 4, 15_000);
    paused.process.resume();
    await fleet.time.pass(1);
    expect(paused.events.filter(({ kind }) => kind === 'lease-taken')).toHaveLength(before);
  });

  it('has its row deleted after ten times the failover time if it crashed', async () => {
    const fleet = new FleetModel(4, 2);
    fleet.start('worker-0');
    const dead = fleet.start('worker-1');
    await fleet.time.pass(3_000);
    dead.kill();
    await fleet.time.pass(95_000);
    expect(fleet.tables.workers.has('worker-1')).toBe(true);
    await fleet.time.pass(10_000);
    expect([...fleet.tables.workers.keys()]).toEqual(['worker-0']);
  });
});

describe('a shard that was read to its end', () => {
  it('is reported as lost if its lease ends before it can be finished', async () => {
    const fleet = new FleetModel(1, 1);
    const worker = fleet.start('worker-0');
    await fleet.time.pass(3_000);
    const [open] = fleet.stream.open;
    fleet.stream.split(open?.shardId ?? '');
    // No list contains its children.
    fleet.stream.listLacks = 2;
    await fleet.time.pass(3_000);
    worker.links.tables.trouble.isCut = true;
    await fleet.time.pass(10_000);
    expect(worker.consumer.holdings).toEqual([]);
    const lost = worker.events.filter(({ kind }) => kind === 'lease-lost');
    expect(lost).toMatchObject([{ shardId: open?.shardId, reason: 'not renewed in time' }]);
  });
});
