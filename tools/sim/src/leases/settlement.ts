/**
 * What a fleet must reach after the faults have ended: all records are stored, every lease has an
 * owner if there is room, all workers have equal shares, and no lease moves.
 */

import type { ConsumerSettings } from '@windlass/kinesis-consumer';
import type { FleetModel } from '@windlass/kinesis-consumer/testing';
import { currentOwner, filterRunnable, type Lease } from '@windlass/stream-model';
import { mustHold } from '../world/world.ts';
import type { StatefulSet } from './stateful-set.ts';

/**
 * Leases of dead workers expire (twice if the worker that took them dies too). Retries are up to 5
 * s apart. Pods start after up to 20 s. Each generation of shards waits for the one before it.
 */
const settleMsMax = 90_000;

/** After KCL workers: ours balance the leases when the rows of KCL are unchanged for 90 s. */
const kclGoneMs = 100_000;

/** Once the fleet has settled, no lease may move for this long. */
const restMs = 15_000;

export type SettlementDeps = {
  readonly fleet: FleetModel;
  readonly pods: StatefulSet;
  readonly settings: Pick<ConsumerSettings, 'maxLeases' | 'policy'>;
  readonly isCalm: boolean;
  readonly hadKcl: boolean;
  readonly step: () => Promise<void>;
};

/** @returns how long it took, in virtual milliseconds. @throws InvariantViolation */
export async function mustSettle(deps: SettlementDeps): Promise<number> {
  const { fleet, step } = deps;
  const startedMs = fleet.time.nowMs;
  const msMax = settleMsMax + (deps.hadKcl ? kclGoneMs : 0);
  let problem = findProblem(deps);
  while (problem !== null && fleet.time.nowMs - startedMs < msMax) {
    await step();
    problem = findProblem(deps);
  }
  mustHold(problem === null, `6, 7 settled within ${msMax} ms`, () => problem ?? '');
  const tookMs = fleet.time.nowMs - startedMs;
  const before = ownersText(fleet);
  for (const endMs = fleet.time.nowMs + restMs; fleet.time.nowMs < endMs;) await step();
  mustHold(ownersText(fleet) === before, '7 no moves at rest', () => {
    return `${before}\nthen ${ownersText(fleet)}`;
  });
  problem = findProblem(deps);
  mustHold(problem === null, '6, 7 stays settled', () => problem ?? '');
  if (deps.isCalm) {
    const twice = [...fleet.handed].find(([, count]) => count > 1);
    mustHold(twice === undefined, '5 planned handovers cause no duplicates', () => String(twice));
  }
  return tookMs;
}

function findProblem(deps: SettlementDeps): string | null {
  const { fleet, pods } = deps;
  const names = pods.running.map(({ name }) => name).toSorted();
  if (names.length !== fleet.replicas || fleet.workers.size !== fleet.replicas) {
    return `${names.join(' ')} of ${fleet.replicas} pods run`;
  }
  const leases = filterRunnable([...fleet.tables.leases.values()]);
  return findBalanceProblem(deps, names, leases) ?? findReadingProblem(fleet, names, leases);
}

function findBalanceProblem(
  { fleet, settings }: SettlementDeps,
  names: readonly string[],
  leases: readonly Lease[],
): string | null {
  const { maxLeases, policy } = settings;
  const isStrict = policy === 'strict' && maxLeases !== 'dynamic';
  const room = isStrict ? maxLeases * names.length : Number.POSITIVE_INFINITY;
  const unowned = leases.filter((lease) => !names.includes(currentOwner(lease) ?? '')).length;
  if (unowned !== Math.max(0, leases.length - room)) return `${unowned} leases are unowned`;
  const counts = names.map((name) => {
    const owned = leases.filter((lease) => currentOwner(lease) === name);
    const held = fleet.workers.get(name)?.consumer.holdings ?? [];
    const isHeld = ({ leaseKey }: Lease) => held.some((each) => each.held.leaseKey === leaseKey);
    return owned.length === held.length && owned.every(isHeld) ? owned.length : -1;
  });
  if (counts.includes(-1)) return 'a worker does not hold all leases that it owns';
  if (Math.max(...counts) - Math.min(...counts) > 1)
    return `the workers have ${counts.join(', ')} leases`;
  return null;
}

/**
 * All shards must be read completely, and only open shards may still have a lease. Shards without a
 * running owner are skipped, and so are their children.
 */
function findReadingProblem(
  { output, stream }: FleetModel,
  names: readonly string[],
  leases: readonly Lease[],
): string | null {
  const unread = new Set<string>();
  for (const lease of leases) {
    if (!names.includes(currentOwner(lease) ?? '')) unread.add(lease.leaseKey);
  }
  // In the order of their IDs, parents come before children.
  for (const {
    adjacentParentShardId,
    endingSequenceNumber,
    parentShardId,
    shardId,
  } of stream.shards) {
    const waits = [parentShardId, adjacentParentShardId].some((id) => unread.has(id ?? ''));
    if (waits) unread.add(shardId);
    if (unread.has(shardId)) continue;
    const stored = output.entriesOf(shardId).length;
    const put = stream.recordsOf(shardId).length;
    if (stored < put && !stream.isGone(shardId))
      return `${stored} of ${put} records of ${shardId} are stored`;
    const isRead = leases.some(({ leaseKey }) => leaseKey === shardId);
    if (isRead !== (endingSequenceNumber === null))
      return `${shardId} is open without a lease, or closed with one`;
  }
  return null;
}

/**
 * Leases without a running owner (policy `strict`) are left out: they can still be deleted, when
 * the newest list shows that their shards are gone.
 */
function ownersText({ tables, workers }: FleetModel): string {
  return filterRunnable([...tables.leases.values()])
    .filter((lease) => workers.has(currentOwner(lease) ?? ''))
    .map((lease) => `${lease.leaseKey} ${currentOwner(lease)}`)
    .toSorted()
    .join(', ');
}
