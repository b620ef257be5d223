/** Which changes of an owner the checker accepts, and which it reports. */
import { required } from '@windlass/base';
import { FleetModel } from '@windlass/kinesis-consumer/testing';
import { describe, expect, it } from 'vitest';
import { LeaseChecker } from './lease-checker.ts';

/** `owner 2` holds the only lease and relies on it, when `writer` gives it to `successor`. */
async function checkerAfterGiving(writer: string, isRowLost: boolean): Promise<LeaseChecker> {
  const fleet = new FleetModel(1, 1);
  const checker = new LeaseChecker(fleet);
  fleet.start('owner').kill();
  const owner = fleet.start('owner');
  checker.started(owner);
  await fleet.time.until(() => owner.consumer.holdings.length === 1, 5_000);
  const successor = fleet.start('successor');
  const { leaseKey } = required(owner.consumer.holdings[0], 'what it holds').held;
  if (isRowLost) fleet.tables.workers.delete('owner');
  const exists = () => true;
  fleet.tables.change(writer, leaseKey, exists, ({ counter }) => ({
    owner: 'successor',
    counter: counter + 1,
  }));
  checker.taken(successor, leaseKey, 'adopted');
  return checker;
}

describe('a lease that another worker takes while its owner relies on it', () => {
  it.each([
    ['its owner', 'owner 2', true],
    ['the other worker', 'successor 3', true],
    ['an earlier process with its name, which could know about the later one,', 'owner 1', false],
  ])('is a violation if %s gave it away', async (_, writer, isRowLost) => {
    const checker = await checkerAfterGiving(writer, isRowLost);
    expect(() => checker.check()).toThrow('successor took shardId-000000000000 from owner');
  });

  it('is allowed if an earlier process gave it away, unaware of the later one', async () => {
    const checker = await checkerAfterGiving('owner 1', true);
    expect(() => checker.check()).not.toThrow();
  });
});
