/** The metrics of a group. */
import type { LockReplica } from '@windlass/lock-replica';
import { LockScope } from '@windlass/lock-wire';
import { RaftRole } from '@windlass/raft';
import type { Metrics } from '@windlass/telemetry';
import type { ReplicaRunner } from '../replica/replica-runner.ts';
import type { Placement } from './placement.ts';
import { computeRegionViews } from './region-views.ts';

function getMetricPrefix(scope: LockScope): string {
  return scope === LockScope.Global ? 'lockmgr_regions' : 'lockmgr';
}

/** Returns a function to call for each write that has become durable. */
export function reportWrites(
  metrics: Metrics,
  scope: LockScope,
): (elapsedMs: number, bytes: number) => void {
  const prefix = getMetricPrefix(scope);
  const help = 'Time to write one batch, with fdatasync.';
  const syncSeconds = metrics.histogram(`${prefix}_log_sync_seconds`, help, []);
  const written = metrics.counter(`${prefix}_log_bytes_total`, 'Bytes written to the log.', []);
  return (elapsedMs: number, bytes: number): void => {
    syncSeconds.observe({}, elapsedMs / 1_000);
    written.inc({}, bytes);
  };
}

/**
 * Unlike `is_leader`, this needs no sum over all regions. It also exists on a node that isn't a
 * member yet, so an alert can fire if a cluster never forms.
 */
export function reportLeader(
  metrics: Metrics,
  scope: LockScope,
  runner: () => ReplicaRunner | null,
): void {
  const help = '1 if this node has a leader, otherwise 0.';
  metrics.gauge(`${getMetricPrefix(scope)}_has_leader`, help, [], (made) =>
    made.set(runner()?.replica.raft.status().leader ? 1 : 0),
  );
}

/** Adds the gauges for a replica and its log. */
export function reportReplica(
  metrics: Metrics,
  scope: LockScope,
  runner: ReplicaRunner,
  placement: Placement,
): void {
  const { replica, wal } = runner;
  const gauge = (name: string, help: string, value: () => number) =>
    metrics.gauge(`${getMetricPrefix(scope)}_${name}`, help, [], (made) => made.set(value()));
  gauge('is_leader', '1 on the leader, 0 on other nodes.', () =>
    replica.raft.role === RaftRole.Leader ? 1 : 0,
  );
  if (scope === LockScope.Global) reportRegions(metrics, replica);
  gauge(
    'members_silent',
    "Members that don't respond to the leader; 0 on other nodes.",
    () => replica.raft.status().progress.filter((member) => !member.recentlyActive).length,
  );
  gauge(
    'shared_kubernetes_nodes',
    'Kubernetes nodes with several voters, whose loss would stop all grants; 0 on followers, and if this is allowed.',
    () => (placement.allowsShared ? 0 : placement.findShared(replica.raft.status()).length),
  );
  gauge('term', 'Raft term.', () => replica.raft.term);
  gauge('commit_index', 'Newest committed index.', () => replica.raft.status().commit);
  gauge('applied_index', 'Newest applied index.', () => replica.machine.appliedIndex);
  gauge('sessions', 'Open sessions.', () => replica.machine.counts().sessions);
  gauge('locks', 'Locks held or waited for.', () => replica.machine.counts().locks);
  gauge('waiters', 'Waiting acquires.', () => replica.machine.counts().waiters);
  gauge('last_token', 'Newest fencing token.', () => replica.machine.counts().lastToken);
  gauge('log_segments', 'Segments of the log in use.', () => wal.stats().segments);
  gauge(
    'log_syncs',
    'Batches written since the start, with one fdatasync each. Snapshots and new segments are not included.',
    () => wal.stats().syncs,
  );
}

function reportRegions(metrics: Metrics, { raft }: LockReplica): void {
  const name = 'lockmgr_regions_may_be_lost';
  const help =
    '1 if the other regions have a quorum without this one. Only reported by the leader.';
  metrics.gauge(name, help, ['region'], (made) => {
    made.reset();
    for (const { id, mayBeLost } of computeRegionViews(raft.status())) {
      made.set({ region: id }, mayBeLost ? 1 : 0);
    }
  });
}
