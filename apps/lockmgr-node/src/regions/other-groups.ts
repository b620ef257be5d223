/**
 * Detects a split brain: a second global group over the same regions. During a network partition,
 * operators can force a recovery on both sides (commands/reset-regions.ts). Both groups then
 * grant the same locks, and neither has the other side in its log.
 *
 * So each node probes all regions that it has ever known. If one is in a conflicting group, the
 * node suspends itself until that group is deleted, even across restarts. Both groups lose their
 * quorum, and an operator decides which one to keep (docs/runbooks/two-groups.md). If one group has
 * replaced the other, only the replaced one stops.
 */

import type { Loop } from '@windlass/lifecycle';
import { LockCode } from '@windlass/lock-wire';
import type { RegionDescription } from '@windlass/proto/lock/internal/v1/raft';
import type { Log } from '@windlass/telemetry';
import { LockFailure } from '../base/lock-failure.ts';
import { parsePeers } from '../base/settings.ts';
import type { RaftGroup } from '../group/raft-group.ts';
import { type GroupHistory, withGroup, writeHistory } from './group-history.ts';
import { memberName } from './region-routes.ts';

/** After the partition heals, both groups can still grant the same lock for this long. */
const roundMs = 2_000;

/** Enough for distant regions. A running node responds immediately. */
const probeDeadlineMs = 3_000;

/** A region, the other regions in its settings, and its groups as in GroupHistory. */
type RegionGroups = {
  readonly id: string;
  readonly peers: readonly string[];
  readonly groups: readonly number[];
};

/** True if the other region's group may grant the same locks, and wasn't replaced by this one. */
export function isConflicting(own: RegionGroups, other: RegionGroups): boolean {
  const group = other.groups.at(-1) ?? 0;
  if (group === 0 || own.groups.includes(group)) return false;
  return other.peers.includes(own.id) || own.groups.some((id) => other.groups.includes(id));
}

type OtherGroupsDeps = {
  readonly dataFolder: string;
  readonly history: GroupHistory;
  readonly region: Omit<RegionGroups, 'groups'>;
  readonly group: RaftGroup;
  readonly log: Log;
  /** Called if the disk fails. The node must then stop, because it would forget a conflict. */
  readonly fail: (error: unknown) => void;
};

type OtherGroups = {
  /** This node's groups, as in GroupHistory. */
  readonly groups: () => readonly number[];
  /** Probes the other regions. The caller runs it. */
  readonly loop: Loop;
};

export function createOtherGroups(deps: OtherGroupsDeps): OtherGroups {
  const { dataFolder, group, log, region } = deps;
  const { peerCalls } = group.network;
  let { history } = deps;
  group.suspend(toSuspensionError(history.rivals));

  /** Probes any node of the region. If it is unreachable, the previous result stands. */
  async function checkConflict(id: string, own: RegionGroups): Promise<boolean> {
    const probed = await peerCalls.probe(memberName(id, ''), {}, probeDeadlineMs);
    const response = probed.ok ? probed.value.region : undefined;
    return response === undefined
      ? history.rivals.includes(id)
      : isConflicting(own, toRegionGroups(response));
  }

  async function findConflicts(groups: readonly number[]): Promise<readonly string[]> {
    // Without a forced recovery, all regions of the group are in the settings.
    const earlier = groups.length > 1 ? parsePeers(history.peers).map(({ name }) => name) : [];
    const known = [...new Set([...region.peers, ...history.rivals, ...earlier])].toSorted();
    const own = { ...region, groups };
    const found = await Promise.all(known.map((id) => checkConflict(id, own)));
    return known.filter((_, index) => found[index] === true);
  }

  async function round(): Promise<void> {
    if (group.runner === null) return;
    const next = withGroup(history, group.runner.clusterId);
    const conflicts = await findConflicts(next.groups);
    const isChanged = conflicts.join() !== history.rivals.join();
    if (!isChanged && next === history) return;
    history = { ...next, rivals: conflicts };
    await writeHistory(dataFolder, history);
    if (!isChanged) return;
    const failure = toSuspensionError(conflicts);
    if (failure === null) log.info('other_group_gone');
    else log.error('other_group_found', { regions: conflicts, problem: failure.message });
    group.suspend(failure);
  }

  return {
    groups: () => history.groups,
    loop: {
      name: 'other groups',
      intervalMs: roundMs,
      run: async () => {
        await round().catch(deps.fail);
        return true;
      },
    },
  };
}

function toRegionGroups({ groups, id, peers }: RegionDescription): RegionGroups {
  return { id, peers, groups: groups.map(Number) };
}

function toSuspensionError(regions: readonly string[]): LockFailure | null {
  if (regions.length === 0) return null;
  const message =
    `GLOBAL locks are stopped: a second global group (${regions.join(', ')}) could grant the same locks. ` +
    'Choose the group to delete, and run reset-regions in its regions: docs/runbooks/two-groups.md';
  return new LockFailure(LockCode.Unavailable, message);
}
