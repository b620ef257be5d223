/** Tables and streams that are deleted while workers use them. A restart checks them again. */
import { describe, expect, it } from 'vitest';
import { FleetModel } from './testing/fleet.ts';

describe('a worker', () => {
  it('fails if a table was deleted, and its next process continues after the stored records', async () => {
    const fleet = await reading();
    fleet.tables.isMissing = true;
    await fleet.time.until(() => fleet.failures.length > 0, 5_000);
    expect(String(fleet.failures[0])).toContain('a table was deleted');
    const worker = fleet.workers.get('worker-0');
    const stopped = worker?.stop();
    fleet.stream.put(1n, 'after');
    // Doesn't wait for responses about leases that no longer exist.
    await fleet.time.pass(1_000);
    const lost = worker?.events.filter(({ kind }) => kind === 'lease-lost');
    const reason = 'the table was deleted';
    expect(lost).toMatchObject([{ reason }, { reason }]);
    await stopped;
    fleet.tables.leases.clear();
    fleet.tables.isMissing = false;
    fleet.start('worker-0');
    await fleet.time.until(() => fleet.stored().length === 2, 5_000);
    expect(fleet.stored()).toEqual(['before', 'after']);
  });

  it('fails if the stream was deleted, but waits for a stream that never existed', async () => {
    const fleet = new FleetModel(2, 1);
    fleet.stream.isMissing = true;
    fleet.start('worker-0');
    await fleet.time.pass(30_000);
    expect(fleet.failures).toEqual([]);
    fleet.stream.isMissing = false;
    await fleet.time.until(() => fleet.counts()['worker-0'] === 2, 15_000);
    fleet.stream.isMissing = true;
    await fleet.time.until(() => fleet.failures.length > 0, 5_000);
    expect(String(fleet.failures[0])).toContain('the stream was deleted');
  });

  it.each([
    { what: 'the same shards', splits: 0 },
    { what: 'only older shards', splits: 1 },
  ])('fails if there is a new stream with $what', async ({ splits }) => {
    const fleet = await reading();
    for (let done = 0; done < splits; done += 1) {
      for (const { shardId } of fleet.stream.open) fleet.stream.split(shardId);
      await fleet.time.pass(5_000);
      fleet.stream.expire(0);
      await fleet.time.pass(5_000);
    }
    expect(fleet.failures).toEqual([]);
    fleet.stream.create(2);
    await fleet.time.until(() => fleet.failures.length > 0, 5_000);
    expect(String(fleet.failures[0])).toContain('recreated');
  });

  it('continues if all shards have expired since the last list', async () => {
    const fleet = await reading();
    for (const { shardId } of fleet.stream.open) fleet.stream.split(shardId);
    fleet.stream.expire(0);
    await fleet.time.pass(20_000);
    expect(fleet.failures).toEqual([]);
  });
});

async function reading(): Promise<FleetModel> {
  const fleet = new FleetModel(2, 1);
  fleet.stream.put(1n, 'before');
  fleet.start('worker-0');
  await fleet.time.until(() => fleet.stored().length === 1, 5_000);
  return fleet;
}
