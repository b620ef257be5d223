/** Fleets whose workers probe each other. All times are virtual. */
import { required } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import type { ConsumerEvent } from '../ports/index.ts';
import { FleetModel, type FleetOptions, type FleetWorker } from '../testing/fleet.ts';

const shardCount = 12;
const failoverMs = 10_000;
const takeoverMs = 1_000;
const leaseTaken = expect.objectContaining({ kind: 'lease-taken' });

describe.each(['lease', 'worker'] as const)('with renewal by %s', (renewal) => {
  it.each([
    { workers: 2, killed: [0] },
    { workers: 3, killed: [1] },
    { workers: 3, killed: [1, 2] },
    { workers: 6, killed: [5, 0, 1] },
  ])('$workers workers take over at once from $killed', async ({ killed, workers }) => {
    const { fleet, getWorker } = await startFleet(workers, { settings: { renewal } });
    for (const ordinal of killed) getWorker(ordinal).kill();
    await fleet.time.until(() => countHeld(fleet) === shardCount, 1.5 * takeoverMs);
    const counts = fleet.counts();
    await fleet.time.pass(2 * failoverMs);
    expect(fleet.counts()).toEqual(counts);
    await expectStoredOnce(fleet);
  });

  it('a worker without a connection loses its leases at once, until it reconnects', async () => {
    const { fleet, getWorker } = await startFleet(3, { settings: { renewal } });
    const reconnect = fleet.broker.disconnect(getWorker(0).links.output);
    await fleet.time.until(() => listCounts(fleet).endsWith('6,6'), 3_000);
    await fleet.time.pass(3 * failoverMs);
    expect(listEvents(fleet, 'lease-handed-over')).toEqual([]);
    expect(listEvents(fleet, 'worker-suspected')).toHaveLength(2);
    reconnect();
    await fleet.time.until(() => listCounts(fleet) === '4,4,4', failoverMs);
    await expectStoredOnce(fleet);
  });

  it('a wrong suspicion loses and repeats nothing, and the worker regains its share', async () => {
    const { fleet, getWorker } = await startFleet(3, { settings: { renewal } });
    fleet.broker.report(getWorker(0).incarnation);
    await fleet.time.until(() => listCounts(fleet) === '0,6,6', 3_000);
    await fleet.time.until(() => listCounts(fleet) === '4,4,4', failoverMs);
    await expectStoredOnce(fleet);
  });
});

it('a worker that restarts at once keeps its leases, despite a late report', async () => {
  const { fleet, getWorker } = await startFleet(3);
  const killed = getWorker(0);
  killed.kill();
  fleet.start(killed.name);
  await fleet.time.pass(100);
  fleet.broker.report(killed.incarnation);
  await fleet.time.pass(2 * failoverMs);
  expect(listEvents(fleet, 'lease-taken')).toMatchObject(
    Array.from({ length: 4 }, () => ({ from: killed.name, reason: 'adopted' })),
  );
  await expectStoredOnce(fleet);
});

it('a worker that restarts after the takeover is not suspected', async () => {
  const { fleet, getWorker } = await startFleet(3);
  getWorker(0).kill();
  await fleet.time.until(() => listCounts(fleet) === '6,6', takeoverMs);
  fleet.start('worker-0');
  await fleet.time.pass(2_000);
  expect(listCounts(fleet)).toBe('4,4,4');
});

describe('no lease returns to a worker without a connection', () => {
  async function startWithAbsentWorker() {
    const started = await startFleet(3);
    const { fleet, getWorker } = started;
    fleet.broker.disconnect(getWorker(0).links.output);
    await fleet.time.until(() => listCounts(fleet).endsWith('6,6'), 3_000);
    return started;
  }

  it('if the broker restarts', async () => {
    const { fleet, getWorker } = await startWithAbsentWorker();
    for (const ordinal of [1, 2])
      fleet.time.after(6_000, fleet.broker.disconnect(getWorker(ordinal).links.output));
    await fleet.time.pass(2 * failoverMs);
    expect(getWorker(0).events).not.toContainEqual(leaseTaken);
  });

  it('if the other workers restart', async () => {
    const { fleet, getWorker } = await startWithAbsentWorker();
    for (const ordinal of [1, 2]) {
      getWorker(ordinal).kill();
      fleet.start(`worker-${ordinal}`);
    }
    await fleet.time.pass(2 * failoverMs);
    expect(getWorker(0).events).not.toContainEqual(leaseTaken);
  });
});

it('a worker that stays away after a restart of the broker loses its leases', async () => {
  const { fleet, getWorker } = await startFleet(2);
  fleet.broker.disconnect(getWorker(0).links.output);
  fleet.time.after(1_000, fleet.broker.disconnect(getWorker(1).links.output));
  await fleet.time.until(() => listCounts(fleet).endsWith(',12'), failoverMs);
  await expectStoredOnce(fleet);
});

it('a new process hands nothing to a worker that died before it started', async () => {
  const { fleet, getWorker } = await startFleet(2);
  getWorker(0).kill();
  await fleet.time.pass(2 * failoverMs);
  getWorker(1).kill();
  fleet.start('worker-1');
  await fleet.time.pass(2 * failoverMs);
  expect(listEvents(fleet, 'lease-handed-over')).toEqual([]);
});

describe('no lease moves', () => {
  it('if the broker is down for so long that all workers are unable', async () => {
    const { fleet } = await startFleet(3);
    const reconnects = listWorkers(fleet).map(({ links }) => fleet.broker.disconnect(links.output));
    await fleet.time.pass(3 * failoverMs);
    for (const reconnect of reconnects) {
      reconnect();
      await fleet.time.pass(2_000);
    }
    await expectNoMoves(fleet);
  });

  it('if the broker restarts, and the workers reconnect one by one', async () => {
    const { fleet } = await startFleet(3);
    const reconnects = listWorkers(fleet).map(({ links }) => fleet.broker.disconnect(links.output));
    for (const reconnect of reconnects) {
      await fleet.time.pass(2_000);
      reconnect();
    }
    await expectNoMoves(fleet);
  });

  it('if the broker stops its storage, and then closes one connection first', async () => {
    const { fleet, getWorker } = await startFleet(3);
    fleet.broker.isOutputAvailable = false;
    fleet.time.after(5_000, fleet.broker.disconnect(getWorker(0).links.output));
    await expectNoMoves(fleet);
  });

  it('if a worker moves to another server of the broker', async () => {
    const { fleet, getWorker } = await startFleet(3);
    fleet.time.after(300, fleet.broker.disconnect(getWorker(0).links.output));
    await expectNoMoves(fleet);
  });

  it('if a worker is paused for less than the failover time', async () => {
    const { fleet, getWorker } = await startFleet(3);
    const { process } = getWorker(0);
    process.pause();
    fleet.time.after(4_000, () => process.resume());
    await expectNoMoves(fleet);
  });
});

it('without probes, a crashed worker keeps its leases until they expire', async () => {
  const { fleet, getWorker } = await startFleet(3, { watchesCrashes: false });
  getWorker(0).kill();
  await fleet.time.pass(failoverMs / 2);
  expect(listCounts(fleet)).toBe('4,4');
});

it('beside a live KCL worker, nobody is suspected', async () => {
  const { fleet, getWorker } = await startFleet(3);
  fleet.startKcl('kcl-0', '3.x');
  await fleet.time.until(() => listEvents(fleet, 'kcl-workers-changed').length >= 3, 60_000);
  fleet.broker.report(getWorker(0).incarnation);
  getWorker(1).kill();
  await fleet.time.pass(failoverMs);
  expect(listEvents(fleet, 'worker-suspected')).toEqual([]);
});

it('at rest, each worker probes only one other', async () => {
  const { fleet } = await startFleet(6);
  fleet.broker.probes = 0;
  await fleet.time.pass(10_000);
  expect(fleet.broker.probes).toBeLessThanOrEqual(6 * 50);
});

/** Resolves when the workers have equal shares. Records keep arriving. */
async function startFleet(workerCount: number, options: Partial<FleetOptions> = {}) {
  const fleet = new FleetModel(shardCount, workerCount, { watchesCrashes: true, ...options });
  for (let ordinal = 0; ordinal < workerCount; ordinal += 1) fleet.start(`worker-${ordinal}`);
  keepPutting(fleet, 0);
  await fleet.time.pass(failoverMs);
  expect(new Set(Object.values(fleet.counts()))).toEqual(new Set([shardCount / workerCount]));
  for (const { events } of listWorkers(fleet)) events.length = 0;
  const getWorker = (ordinal: number) =>
    required(fleet.workers.get(`worker-${ordinal}`), 'a worker');
  return { fleet, getWorker };
}

function keepPutting(fleet: FleetModel, count: number): void {
  const hashKey = (2n ** 128n / BigInt(shardCount)) * BigInt(count % shardCount) + 100n;
  fleet.stream.put(hashKey, String(count));
  fleet.time.after(100, () => keepPutting(fleet, count + 1));
}

async function expectStoredOnce(fleet: FleetModel): Promise<void> {
  const { output, stream } = fleet;
  const put = stream.shards.map(({ shardId }) => ({
    shardId,
    numbers: stream.recordsOf(shardId).map(({ sequenceNumber }) => sequenceNumber),
  }));
  await fleet.time.pass(3_000);
  for (const { numbers, shardId } of put) {
    const stored = output.entriesOf(shardId).map(({ record }) => record.sequenceNumber);
    expect(stored.slice(0, numbers.length)).toEqual(numbers);
  }
  expect(fleet.failures).toEqual([]);
}

async function expectNoMoves(fleet: FleetModel): Promise<void> {
  await fleet.time.pass(2 * failoverMs);
  expect(listEvents(fleet, 'lease-taken')).toEqual([]);
}

function listWorkers({ workers }: FleetModel): readonly FleetWorker[] {
  return [...workers.values()];
}

function listEvents(fleet: FleetModel, kind: ConsumerEvent['kind']): readonly ConsumerEvent[] {
  return listWorkers(fleet).flatMap(({ events }) => events.filter((event) => event.kind === kind));
}

function listCounts(fleet: FleetModel): string {
  return Object.values(fleet.counts()).join();
}

function countHeld(fleet: FleetModel): number {
  return listWorkers(fleet).flatMap(({ consumer }) => consumer.holdings).length;
}
