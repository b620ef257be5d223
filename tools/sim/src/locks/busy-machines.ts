/**
 * As many nodes are down as a quorum can spare. The others run on busy machines, with little CPU
 * time and slow disks. No other node could lead better, so the leader must stay.
 */
import type { Host } from '../world/host.ts';
import { mustHold, type World } from '../world/world.ts';
import type { LockCluster } from './cluster.ts';
import type { SimulatedNode } from './node.ts';

const lastsMs = 10_000;
/** Time for an election, in case the leader was stopped, and its connections stay open. */
const electionMs = 3_000;
/** A stall can precede the first slow response. None of 2,000 runs lost more than two leaders. */
const leadersLostMax = 2;

/**
 * How long a process runs at a time, and how long it then stalls. Measured on nodes next to
 * processes that compute and write (`npm run bench -- failover --parts=busy`).
 */
const runMaxMs = 10;
const stallMaxMs = 60;
const longStallMaxMs = 250;
const longStallShare = 0.05;
const diskSlowFactor = 100;

/** A full garbage collection under a CPU limit. */
const collectionMs = 700;

/** Call this while there are no faults. */
export async function mustKeepPausedLeader(
  { scheduler, trace }: World,
  cluster: LockCluster,
): Promise<void> {
  const leader = cluster.members.find(({ replica }) => replica?.isServing === true);
  if (leader === undefined) return;
  const term = leader.replica?.raft.term;
  trace.add('the leader collects garbage');
  leader.host.pause();
  await scheduler.passUntil(scheduler.nowMs + collectionMs);
  leader.host.resume();
  await scheduler.passUntil(scheduler.nowMs + collectionMs);
  mustHold(
    leader.replica?.raft.term === term,
    'a paused leader stays',
    () => `node ${leader.id} was replaced after a pause of ${collectionMs} ms`,
  );
}

/** @param leaderships returns the number of leaderships since the start of the run */
export async function mustKeepLeader(
  { random: root, scheduler, trace }: World,
  cluster: LockCluster,
  leaderships: () => number,
): Promise<void> {
  const random = root.child('busy machines');
  const down = cluster.members.reduce<readonly SimulatedNode[]>(
    (some, node) => (cluster.canSpare([...some, node]) ? [...some, node] : some),
    [],
  );
  const left = cluster.members.filter((node) => !down.includes(node));
  for (const node of down) node.crash();
  await scheduler.passUntil(scheduler.nowMs + electionMs);
  trace.add('machines are busy, and', down.length, 'nodes are down');
  const before = leaderships();
  const untilMs = scheduler.nowMs + lastsMs;

  function stall(host: Host): void {
    host.resume();
    if (scheduler.nowMs >= untilMs) return;
    scheduler.after(random.next() * runMaxMs, () => {
      host.pause();
      const mostMs = random.chance(longStallShare) ? longStallMaxMs : stallMaxMs;
      scheduler.after(random.next() * mostMs, () => stall(host));
    });
  }

  for (const { disk, host } of left) {
    disk.slowFactor = diskSlowFactor;
    stall(host);
  }
  await scheduler.passUntil(untilMs + longStallMaxMs);
  const lost = leaderships() - before;
  for (const { disk } of left) disk.slowFactor = 1;
  for (const node of down) node.start();
  mustHold(
    lost <= leadersLostMax,
    'busy machines keep their leader',
    () => `${lost} new leaders in ${lastsMs} ms`,
  );
}
