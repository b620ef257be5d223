/** Workers that reach the tables, but not the stream or the output. */
import { describe, expect, it } from 'vitest';
import { FleetModel, type FleetWorker } from './testing/fleet.ts';

const failoverMs = 10_000;

describe.each(['stream', 'output'] as const)('a worker that cannot reach the %s', (what) => {
  it.each(['lease', 'worker'] as const)(
    'loses its shards to others after the failover time, and gets some back later (renewal: %s)',
    async (renewal) => {
      const { fleet, workers } = await balanced(renewal);
      workers[0].links[what].trouble.isCut = true;
      await fleet.time.until(() => fleet.counts()['worker-0'] === 0, 2 * failoverMs + 5_000);
      await fleet.time.until(() => countLeases(fleet).join() === '0,3,3', failoverMs + 5_000);
      workers[0].links[what].heal();
      await fleet.time.until(() => countLeases(fleet).join() === '2,2,2', 15_000);
      expect(fleet.failures).toEqual([]);
    },
  );

  it('keeps its shards if the outage is brief', async () => {
    const { fleet, workers } = await balanced('lease');
    workers[0].links[what].trouble.isCut = true;
    await fleet.time.pass(failoverMs - 3_000);
    workers[0].links[what].heal();
    await fleet.time.pass(2 * failoverMs);
    expect(listMoves(workers)).toEqual([]);
  });

  it('keeps its shards if no other worker can reach it either', async () => {
    const { fleet, workers } = await balanced('lease');
    for (const { links } of workers) links[what].trouble.isCut = true;
    await fleet.time.pass(4 * failoverMs);
    expect(listMoves(workers)).toEqual([]);
  });
});

it('a worker that cannot reach the tables keeps its last survey, and other workers take its leases', async () => {
  const { fleet, workers } = await balanced('lease');
  const [cut] = workers;
  const ownersFor = ({ consumer }: FleetWorker) =>
    new Set(consumer.survey?.shards.map(({ owner }) => owner));
  await fleet.time.pass(failoverMs);
  cut.links.tables.trouble.isCut = true;
  await fleet.time.pass(3 * failoverMs);
  expect(workers.map((worker) => ownersFor(worker).has(cut.name))).toEqual([true, false, false]);
  expect(ownersFor(cut)).not.toContain(null);
  expect(workers.flatMap(({ events }) => events)).toContainEqual(
    expect.objectContaining({ kind: 'lease-taken', from: cut.name, reason: 'expired' }),
  );
});

function listMoves(workers: readonly FleetWorker[]): readonly unknown[] {
  const events = workers.flatMap((worker) => worker.events);
  return events.filter(({ kind }) => kind === 'lease-handed-over' || kind === 'lease-lost');
}

function countLeases(fleet: FleetModel): readonly number[] {
  const counts = fleet.counts();
  return ['worker-0', 'worker-1', 'worker-2'].map((name) => counts[name] ?? 0);
}

async function balanced(renewal: 'lease' | 'worker') {
  const fleet = new FleetModel(6, 3, { settings: { failoverMs, renewal } });
  // The workers check at different times.
  const start = async (name: string) => {
    await fleet.time.pass(900);
    return fleet.start(name);
  };
  const workers = [
    await start('worker-0'),
    await start('worker-1'),
    await start('worker-2'),
  ] as const;
  await fleet.time.until(() => countLeases(fleet).join() === '2,2,2', 20_000);
  // All moves after the start are done.
  await fleet.time.pass(5_000);
  for (const { events } of workers) events.length = 0;
  return { fleet, workers };
}
