/** Workers that can list the shards, but not read them. */
import { describe, expect, it } from 'vitest';
import { decodeUtf8, FleetModel } from '../testing/fleet.ts';
import { type ReadFault, readFaults } from '../testing/read-faults.ts';
import { beginningMs } from '../testing/virtual-time.ts';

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
    const fleet = new FleetModel(4, 1);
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

describe('in a quiet stream whose oldest records have a lost key', () => {
  const lacksOldKey: ReadFault = (shardId, records) =>
    readFaults.key(
      shardId,
      records.filter((record) => decodeUtf8(record) === 'old'),
    );

  /** Each shard has the record "old", then "a". Returns a time between the two. */
  async function fill(fleet: FleetModel) {
    for (const { startingHashKey } of fleet.stream.open) {
      fleet.stream.put(BigInt(startingHashKey), 'old');
    }
    await fleet.time.pass(1_000);
    putIntoEachShard(fleet);
    return { kind: 'at-timestamp', timestampMs: beginningMs + fleet.time.nowMs } as const;
  }

  async function startWith(fleet: FleetModel, fault: ReadFault, settings = {}): Promise<string> {
    fleet.start('worker-0', settings).links.stream.trouble.readFault = fault;
    await fleet.time.pass(20_000);
    return describeFleet(fleet);
  }

  it.each([
    { fault: lacksOldKey, state: 'ready 2' },
    { fault: readFaults.key, state: 'unready 0' },
  ])('a worker reads from the checkpoints, if it can: $state', async ({ fault, state }) => {
    const fleet = new FleetModel(2, 1);
    await fill(fleet);
    const former = fleet.start('worker-0');
    await fleet.time.pass(10_000);
    await Promise.all([former.stop(), fleet.time.pass(3_600_000)]);
    expect(await startWith(fleet, fault)).toBe(state);
  });

  it.each(['latest', 'at-timestamp'])('a worker reads from the position %s', async (kind) => {
    const fleet = new FleetModel(2, 1);
    const between = await fill(fleet);
    await fleet.time.pass(5_000);
    const initialPosition = kind === 'latest' ? { kind } : between;
    expect(await startWith(fleet, lacksOldKey, { initialPosition })).toBe('ready 2');
  });

  it('a worker that must read them is unready, until a rewind skips them', async () => {
    const fleet = new FleetModel(2, 1);
    const position = await fill(fleet);
    await fleet.time.pass(3_600_000);
    putIntoEachShard(fleet);
    expect(await startWith(fleet, lacksOldKey)).toBe('unready 0');
    fleet.tables.rewind = { generation: 1, position, isComplete: true, progress: [] };
    await fleet.time.pass(20_000);
    expect(describeFleet(fleet)).toBe('ready 2');
  });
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
