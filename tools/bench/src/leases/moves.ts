/**
 * How long shards deliver nothing when workers leave and join. In each cycle, one of three workers
 * gets SIGTERM, another one SIGKILL, and both come back. Our workers are then killed more often, and
 * some of the app's lose their connection to NATS. Two sides run at a time. If they slowed each
 * other down, the shards that don't move would show it.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { createDistance } from '@windlass/testkit';
import { printResult, printTable, type Row } from '../parts/report.ts';
import { median, sum } from '../parts/statistics.ts';
import { type Assignment, type Fleet, openFleet } from './fleet.ts';
import { countRecords, findDeliveredMs, findLongestGapMs } from './gaps.ts';
import type { LeaseOptions } from './lease-options.ts';
import { type Side, startApp, workerNames } from './sides.ts';
import type { LeaseStack } from './stack.ts';

/** A signal comes at a random time between two renewals. */
const renewalMs = 3_333;
/** With 30 shards and the optimizing compiler, six new JVMs overload two cores. */
const shards = 12;
const jvmOptions = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
const events = ['SIGKILL', 'SIGTERM', 'join', 'disconnect'] as const;
type Event = (typeof events)[number];

type Move = {
  readonly side: Side;
  readonly event: Event;
  /** The longest gap of a shard with a new owner. */
  readonly gapMs: number;
  /** From the event until each of these shards has delivered a record that was put after it. */
  readonly resumedMs: number;
  readonly othersGapMs: number;
  readonly repeated: number;
};

export async function measureMoves(stack: LeaseStack, options: LeaseOptions): Promise<void> {
  const moves = [...(await measureOurs(stack, options)), ...(await measureKcl(stack, options))];
  printMoves(moves);
  printOurResults(moves);
}

async function measureOurs(stack: LeaseStack, { cycles, kills, ratePerSecond }: LeaseOptions) {
  await using app = await openFleet(stack, 'app', shards);
  await using library = await openFleet(stack, 'library', shards);
  const fleets = [app, library];
  for (const { kinesis } of fleets) kinesis.produce(ratePerSecond);
  const moves = [...(await runCycles(fleets, cycles))];
  for (let killed = cycles; killed < kills; killed += 1) {
    for (const fleet of fleets) await fill(fleet);
    moves.push(...(await Promise.all(fleets.map((fleet) => remove(fleet, 'SIGKILL')))));
  }
  for (let cycle = 0; cycle < cycles; cycle += 1) moves.push(await disconnect(app));
  return moves;
}

async function measureKcl(stack: LeaseStack, { kclCycles, ratePerSecond }: LeaseOptions) {
  if (kclCycles === 0) return [];
  await using tuned = await openFleet(stack, 'kcl-tuned', shards);
  await using kcl = await openFleet(stack, 'kcl', shards);
  for (const { kinesis } of [tuned, kcl]) kinesis.produce(ratePerSecond);
  // With its defaults, KCL needs minutes for one cycle.
  return (await Promise.all([runCycles([tuned], kclCycles), runCycles([kcl], 1)])).flat();
}

async function runCycles(fleets: readonly Fleet[], cycles: number): Promise<readonly Move[]> {
  const moves: Move[] = [];
  await Promise.all(fleets.map(fill));
  for (let cycle = 1; ; cycle += 1) {
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      moves.push(...(await Promise.all(fleets.map((fleet) => remove(fleet, signal)))));
    }
    if (cycle === cycles) return moves;
    // One after the other, because starting processes takes all of the CPU.
    for (const fleet of fleets) moves.push(await measure(fleet, 'join', () => fill(fleet)));
  }
}

/** Starts the missing workers, and waits until they deliver. */
async function fill(fleet: Fleet): Promise<void> {
  for (const name of workerNames) {
    if (!fleet.members.has(name)) await fleet.start(name, jvmOptions);
    await fleet.untilTableIsSetUp();
  }
  await fleet.untilAssigned();
  await fleet.untilDelivered();
}

/** Spares KCL's leader, whose loss takes longer. We have no leader. */
async function remove(fleet: Fleet, signal: 'SIGKILL' | 'SIGTERM'): Promise<Move> {
  await sleep(Math.random() * renewalMs);
  return measure(fleet, signal, ({ leader }) => {
    const followers = [...fleet.members.values()].filter(({ name }) => name !== leader);
    const worker = required(followers[0], 'a worker to remove');
    fleet.members.delete(worker.name);
    return signal === 'SIGKILL' ? worker.kill() : worker.stop();
  });
}

/** Starts a missing worker behind a proxy, and closes the proxy. The worker still reaches AWS. */
async function disconnect(fleet: Fleet): Promise<Move> {
  const { members, options } = fleet;
  const name = required(
    workerNames.find((each) => !members.has(each)),
    'a missing worker',
  );
  const proxy = createDistance(0);
  try {
    const port = await proxy.to(Number(new URL(options.endpoints.natsUrl).port));
    const endpoints = { ...options.endpoints, natsUrl: `nats://127.0.0.1:${port}` };
    const worker = fleet.add(await startApp(name, { ...options, endpoints }));
    await fill(fleet);
    await sleep(Math.random() * renewalMs);
    const move = await measure(fleet, 'disconnect', async () => {
      members.delete(name);
      proxy.close();
    });
    await worker.kill();
    return move;
  } finally {
    proxy.close();
  }
}

/** @throws if a record is lost, or if the app stores one twice */
async function measure(
  fleet: Fleet,
  event: Event,
  cause: (before: Assignment) => Promise<unknown>,
): Promise<Move> {
  const { deliveries, kinesis, side } = fleet;
  const countRepeated = () =>
    sum(kinesis.shardIds.map((id) => countRecords(deliveries.list(id)).repeated));
  const before = await fleet.untilAssigned();
  const repeatedBefore = countRepeated();
  const startedMs = Date.now();
  await cause(before);
  const { recordsPerShard } = kinesis;
  const after = await fleet.untilAssigned();
  // No earlier owner can have read this record.
  kinesis.append(1);
  await fleet.untilDelivered();
  if (side === 'app' && countRepeated() > 0) throw new Error('the app has stored records twice');
  const hasMoved = (id: string) => before.owners.get(id) !== after.owners.get(id);
  const findGapMs = (id: string) => findLongestGapMs(deliveries.list(id), startedMs);
  // Not the end of the longest gap: a takeover can be shorter than the pause between two reads.
  const findResumedMs = (id: string) => findDeliveredMs(deliveries.list(id), recordsPerShard);
  const moved = kinesis.shardIds.filter(hasMoved);
  const others = kinesis.shardIds.filter((id) => !hasMoved(id));
  const gapMs = Math.max(...moved.map(findGapMs));
  console.log(
    `${side}, ${event}: ${moved.length} shards moved, with a gap of ${gapMs.toFixed()} ms`,
  );
  return {
    side,
    event,
    gapMs,
    resumedMs: Math.max(...moved.map(findResumedMs)) - startedMs,
    othersGapMs: Math.max(0, ...others.map(findGapMs)),
    repeated: countRepeated() - repeatedBefore,
  };
}

function printMoves(moves: readonly Move[]): void {
  const rows: Row[] = [];
  for (const event of events) {
    const ofEvent = moves.filter((move) => move.event === event);
    for (const [side, samples] of Map.groupBy(ofEvent, (move) => move.side)) {
      const gaps = samples.map(({ gapMs }) => gapMs / 1_000);
      rows.push({
        event,
        side,
        samples: samples.length,
        'median gap s': median(gaps),
        'longest gap s': Math.max(...gaps),
        'other shards s': Math.max(...samples.map(({ othersGapMs }) => othersGapMs / 1_000)),
        'repeated records': sum(samples.map(({ repeated }) => repeated)),
      });
    }
  }
  printTable('Leases: workers that join and leave', rows);
}

function printOurResults(moves: readonly Move[]): void {
  const ours = moves.filter(({ side }) => side === 'app' || side === 'library');
  const printSeconds = (name: string, ms: number) =>
    printResult({ name, ours: ms / 1_000, peer: null });
  const kills = ours.filter(({ event }) => event === 'SIGKILL');
  for (const [side, samples] of Map.groupBy(kills, (move) => move.side)) {
    const timesMs = samples.map(({ resumedMs }) => resumedMs);
    printSeconds(`leases.killed.${side}.median-s`, median(timesMs));
    printSeconds(`leases.killed.${side}.worst-s`, Math.max(...timesMs));
  }
  const findLongestMs = (...wanted: readonly Event[]) =>
    Math.max(...ours.filter(({ event }) => wanted.includes(event)).map(({ gapMs }) => gapMs));
  printSeconds('leases.disconnected-s', findLongestMs('disconnect'));
  printSeconds('leases.handover-s', findLongestMs('SIGTERM', 'join'));
}
