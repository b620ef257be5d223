/** Workers that can list the shards, but not read them. */
import { describe, expect, it } from 'vitest';
import { FleetModel } from '../testing/fleet.ts';
import { type ReadFault, readFaults } from '../testing/read-faults.ts';

const firstShardId = 'shardId-000000000000';

describe.each(Object.entries(readFaults))('with the fault "%s"', (_name, fault) => {
  it('a worker hands over its leases and is unready, until the fault ends', async () => {
    const { fleet, workers } = await startPair(4);
    workers[0].links.stream.trouble.readFault = fault;
    putIntoEachShard(fleet);
    await fleet.time.until(() => fleet.stored().length === 4, 60_000);
    await fleet.time.pass(30_000);
    expect(describeFleet(fleet)).toBe('unready 0, ready 4');
    expect(workers[0].events.filter(({ kind }) => kind === 'ability-changed')).toMatchObject([
      { away: ['records'], reason: expect.stringMatching(/Exception|timed out/) },
    ]);
    workers[0].links.stream.heal();
    await fleet.time.until(() => describeFleet(fleet) === 'ready 2, ready 2', 20_000);
  });

  it('a new worker is unready and takes no lease, even if only one shard has an old record', async () => {
    const fleet = new FleetModel(4, 1, { settings: { initialPosition: { kind: 'latest' } } });
    fleet.stream.put(0n, 'old');
    await fleet.time.pass(3_600_000);
    const { events, links } = fleet.start('worker-0');
    links.stream.trouble.readFault = fault;
    await fleet.time.pass(60_000);
    expect(describeFleet(fleet)).toBe('unready 0');
    expect(events).toMatchObject([{ kind: 'ability-changed', away: ['records'] }]);
    links.stream.heal();
    await fleet.time.until(() => describeFleet(fleet) === 'ready 4', 30_000);
  });

  it('in all workers, the leases come to rest, and all workers recover', async () => {
    const { fleet, workers } = await startPair(4);
    for (const { links } of workers) links.stream.trouble.readFault = fault;
    fleet.stream.put(0n, 'the other shards are idle');
    await fleet.time.pass(70_000);
    const moves = countMoves(fleet);
    await fleet.time.pass(90_000);
    expect(countMoves(fleet)).toBe(moves);
    expect(describeFleet(fleet)).toBe('unready 2, unready 2');
    for (const { links } of workers) links.stream.heal();
    await fleet.time.pass(30_000);
    expect(describeFleet(fleet)).toBe('ready 2, ready 2');
    expect(fleet.stored()).toHaveLength(1);
  });

  it('in a single shard, its owner stays ready, although it has no other shard', async () => {
    await expectNoEffect((shardId, records) =>
      shardId === firstShardId ? fault(shardId, records) : null,
    );
  });
});

it('throttling makes no worker unready', async () => {
  await expectNoEffect(() => ({ kind: 'throttled', refusals: 1, message: 'slow down' }));
});

it('old records do not hide that a worker lacks the new key of the stream', async () => {
  const { fleet, workers } = await startPair(2);
  putIntoEachShard(fleet);
  await fleet.time.pass(2_000);
  workers[0].links.stream.trouble.readFault = (shardId, records) => {
    const [old] = fleet.stream.recordsOf(shardId);
    return readFaults.key(
      shardId,
      records.filter((record) => record !== old),
    );
  };
  for (let seconds = 0; seconds < 30; seconds += 1) {
    putIntoEachShard(fleet);
    await fleet.time.pass(1_000);
  }
  expect(describeFleet(fleet)).toBe('unready 0, ready 2');
});

it('a worker that only lacks the key of old records starts with the first new record', async () => {
  const fleet = new FleetModel(1, 1, { settings: { initialPosition: { kind: 'latest' } } });
  fleet.stream.put(0n, 'old');
  const [old] = fleet.stream.recordsOf(firstShardId);
  await fleet.time.pass(3_600_000);
  fleet.start('worker-0').links.stream.trouble.readFault = (shardId, records) =>
    records[0] === old ? readFaults.key(shardId, records) : null;
  await fleet.time.pass(5_000);
  fleet.stream.put(0n, 'new');
  await fleet.time.pass(15_000);
  expect(describeFleet(fleet)).toBe('ready 1');
});

it('trials leave most reads of a shard to its owner', async () => {
  const fleet = new FleetModel(2, 1);
  fleet.stream.put(0n, 'a');
  const reads: string[] = [];
  fleet.start('worker-0').links.stream.trouble.readFault = (shardId, records) => {
    reads.push(shardId);
    return readFaults.key(shardId, records);
  };
  await fleet.time.pass(30_000);
  for (const ofShard of Map.groupBy(reads, String).values())
    expect(ofShard.length).toBeLessThan(30);
});

async function expectNoEffect(fault: ReadFault): Promise<void> {
  const { fleet, workers } = await startPair(2);
  const moves = countMoves(fleet);
  for (const { links } of workers) links.stream.trouble.readFault = fault;
  putIntoEachShard(fleet);
  await fleet.time.pass(90_000);
  expect(describeFleet(fleet)).toBe('ready 1, ready 1');
  expect(countMoves(fleet)).toBe(moves);
}

/** The stream is empty. */
async function startPair(shardCount: number) {
  const fleet = new FleetModel(shardCount, 2);
  fleet.stream.idleMs = 1_000;
  const workers = [fleet.start('worker-0'), fleet.start('worker-1')] as const;
  await fleet.time.pass(10_000);
  expect(describeFleet(fleet)).toBe(`ready ${shardCount / 2}, ready ${shardCount / 2}`);
  return { fleet, workers };
}

function putIntoEachShard({ stream }: FleetModel): void {
  for (const { startingHashKey } of stream.open) stream.put(BigInt(startingHashKey), 'a');
}

/** The state of each worker, and the number of its leases. */
function describeFleet({ workers }: FleetModel): string {
  return [...workers.values()]
    .map(({ consumer }) => `${consumer.isReady ? 'ready' : 'unready'} ${consumer.holdings.length}`)
    .join(', ');
}

function countMoves({ workers }: FleetModel): number {
  const events = [...workers.values()].flatMap((worker) => worker.events);
  return events.filter(({ kind }) => kind === 'lease-taken').length;
}
