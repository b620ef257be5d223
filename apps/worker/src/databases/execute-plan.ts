/**
 * Sends the writes of a plan. No other file writes to Kubernetes for a database's operations.
 *
 * Two things protect against a worker that was paused for longer than its lease. The worker renews
 * the lease before each write to Kubernetes, and the write names the version that the plan has read.
 */

import { type Clock, required, unreachable } from '@windlass/base';
import { drivers } from '@windlass/database-model';
import type { Problem } from '@windlass/database-model/operation-codes';
import type { ClusterWrite, EarlyStart, Failure, Plan } from '@windlass/database-model/planner';
import type { DatabaseLease, DatabaseStore } from '@windlass/database-store';
import type { SecretUserStore } from '@windlass/deployment-store';
import { classifyKubeError, fieldManager, isDenied, KubeError } from '@windlass/kube';
import type { KubeObject, ObjectMeta } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { currentTraceparent, type Log } from '@windlass/telemetry';
import type { Cluster } from '../cluster.ts';

export type ExecuteDeps = Cluster & {
  readonly store: Pick<
    DatabaseStore,
    'renewLease' | 'getOperation' | 'setDeadlineClock' | 'recordEarlyStart' | 'catchUp'
  >;
  readonly secretUsers: Pick<SecretUserStore, 'restart'>;
  readonly clock: Clock;
  readonly log: Log;
};

/** A check takes milliseconds. A worker that holds the lease for longer counts as crashed. */
export const leaseMs = 15_000;

/** Why the rest of a plan wasn't written. */
type Interruption =
  /** An object has changed since it was read, so the plan must be made again. */
  | { readonly kind: 'outdated' }
  /** The operation fails. */
  | { readonly kind: 'rejected'; readonly problem: Problem }
  /** A later check tries again. */
  | { readonly kind: 'failed'; readonly failure: Failure }
  | { readonly kind: 'lease-lost' };

/** restarted: the identifiers of the deployments that `restart-users` has restarted. */
type Written = { readonly kind: 'written'; readonly restarted: readonly string[] };

/** One execution of a plan. */
type Run = ExecuteDeps & {
  readonly lease: DatabaseLease;
  readonly plan: Plan;
  /** By UID, the resource versions that the plan's own writes have made. Its later writes build on them. */
  readonly versions: Map<string | undefined, string | undefined>;
};

/** @throws if PostgreSQL fails */
export async function executePlan(
  deps: ExecuteDeps,
  lease: DatabaseLease,
  plan: Plan,
): Promise<Written | Interruption> {
  const run: Run = { ...deps, lease, plan, versions: new Map() };
  const early = plan.earlyStart === undefined ? null : await startEarly(run, plan.earlyStart);
  if (early !== null) return early;
  let restarted: readonly string[] = [];
  for (const write of plan.writes) {
    if (write.verb === 'set-clock') {
      await deps.store.setDeadlineClock(lease, write.isRunning);
    } else if (write.verb === 'catch-up') {
      if (!(await deps.store.catchUp(lease, write.mark, write.spec))) return { kind: 'lease-lost' };
      const fields = { database: lease.database.name, operation: write.mark.id };
      deps.log.warn('records_caught_up', fields);
    } else if (write.verb === 'restart-users') {
      restarted = await restartUsers(run, write.secrets);
    } else {
      const interruption = await writeToCluster(run, write);
      if (interruption !== null) return interruption;
    }
  }
  return { kind: 'written', restarted };
}

/** The running operation must still take its step, so a failure is only logged. */
async function startEarly(run: Run, early: EarlyStart): Promise<Interruption | null> {
  const { lease, log, store } = run;
  if ('error' in early) {
    const fields = { database: lease.database.name, id: early.id, reason: early.error };
    log.warn('operation_check_failed', fields);
    return null;
  }
  const isWanted = await store.recordEarlyStart(lease, early.id, early.progress);
  for (const write of isWanted ? early.writes : []) {
    const interruption = await writeToCluster(run, { ...write, skipOnFailure: 'unless-outdated' });
    if (interruption !== null) return interruption;
  }
  return null;
}

async function restartUsers(
  { clock, lease, secretUsers }: Run,
  secrets: readonly string[],
): Promise<readonly string[]> {
  const restarts = await secretUsers.restart({
    namespace: lease.database.namespace,
    secrets,
    cause: { kind: 'database', name: shortName(lease.database.name) },
    unless: { id: required(lease.operation, 'an operation').id },
    // The old password no longer works, so a full queue must not drop the restart.
    openRevisionsMax: Number.POSITIVE_INFINITY,
    nowMs: clock.nowMs(),
    traceparent: currentTraceparent(),
  });
  return restarts.map(({ identifier }) => identifier);
}

/** Returns null if the plan continues. */
async function writeToCluster(run: Run, write: ClusterWrite): Promise<Interruption | null> {
  const { lease, log, plan, store, versions } = run;
  if (!(await store.renewLease(lease, leaseMs, plan.evidence))) return { kind: 'lease-lost' };
  const { metadata } = getTarget(write);
  const resourceVersion = versions.get(metadata.uid) ?? metadata.resourceVersion;
  try {
    const written = await send(run, write, { resourceVersion, dryRun: false });
    if (written === null) return null;
    versions.set(written.metadata.uid, written.metadata.resourceVersion);
    return isNew(write) ? await deleteIfLate(run, write, written) : null;
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    const failure = toFailure(error);
    const interruption = toInterruption(write, failure);
    const isExpected = failure.kind === 'outdated';
    if (interruption === null && !isExpected)
      log.warn('write_skipped', { database: lease.database.name, error });
    return interruption;
  }
}

function isNew(write: ClusterWrite): boolean {
  return write.verb === 'create' || (write.verb === 'apply' && write.object === null);
}

/**
 * A new object has no version that Kubernetes could check. If another worker has finished the
 * operation meanwhile, the object was deleted on purpose, and this write has brought it back.
 */
async function deleteIfLate(
  run: Run,
  { kind }: ClusterWrite,
  created: KubeObject,
): Promise<Interruption | null> {
  const { operation } = run.lease;
  if (operation === null) return null;
  const current = await run.store.getOperation({ userId: null }, operation.id);
  if (current?.isSettled !== true) return null;
  // A resource may have taken over volumes with data. The planner deletes that of a deleted database.
  const isResource = drivers.some(({ resource }) => resource.kind === kind.kind);
  const isFailedCreation = current.type === 'create' && current.status === 'failed';
  if (isResource && !isFailedCreation) return null;
  // Without the version, because the operator changes a new object's status right away.
  const deletion = { verb: 'delete', kind, object: created } as const;
  await send(run, deletion, { resourceVersion: undefined, dryRun: false });
  return { kind: 'lease-lost' };
}

/** Null if the write is skipped. */
function toInterruption(write: ClusterWrite, failure: Failure): Interruption | null {
  const { explainRejection, skipOnFailure } = write;
  if (skipOnFailure === 'always') return null;
  if (failure.kind === 'outdated') return { kind: 'outdated' };
  if (skipOnFailure === 'unless-outdated') return null;
  const isPermanent = failure.kind === 'rejected' || failure.kind === 'denied';
  if (!isPermanent || explainRejection === undefined) return { kind: 'failed', failure };
  return { kind: 'rejected', problem: explainRejection(failure.message) };
}

/** Classifies the errors of both reads and writes. */
export function toFailure(error: KubeError): Failure {
  const { message } = error;
  if (isDenied(error)) return { kind: 'denied', message };
  const kind = classifyKubeError(error);
  if (kind === 'permanent') return { kind: 'rejected', message };
  if (kind !== 'transient') return { kind: 'outdated', message };
  return { kind: error.status === 404 ? 'unserved' : 'unavailable', message };
}

/** It changes nothing, so it needs neither the lease nor a precondition. @throws KubeError */
export async function sendDryRun(cluster: Cluster, write: ClusterWrite): Promise<void> {
  await send(cluster, write, { resourceVersion: undefined, dryRun: true });
}

/** The object as it was read, or else the one that the write creates. */
function getTarget(write: ClusterWrite): KubeObject {
  if (write.verb === 'create') return write.manifest;
  if (write.verb === 'apply') return write.object ?? write.manifest;
  return write.object;
}

/** Returns the object after the write; null if it is gone. @throws KubeError */
function send(
  { kube, signal }: Cluster,
  write: ClusterWrite,
  { resourceVersion, dryRun }: { resourceVersion: string | undefined; dryRun: boolean },
): Promise<KubeObject | null> {
  const { name = '', namespace = null, uid } = getTarget(write).metadata;
  const key = { namespace, name };
  const options = { fieldManager, dryRun, signal };
  const version: ObjectMeta = resourceVersion === undefined ? {} : { resourceVersion };
  const preconditions = uid === undefined ? version : { uid, ...version };
  switch (write.verb) {
    case 'create':
      return kube.create(write.kind, write.manifest, options);
    case 'apply': {
      const metadata = { ...write.manifest.metadata, ...preconditions };
      const applying = { ...options, force: true, mustNotExist: write.object === null };
      return kube.apply(write.kind, { ...write.manifest, metadata }, applying);
    }
    case 'merge-patch': {
      const metadata = { ...write.patch.metadata, ...version };
      return kube.mergePatch(write.kind, key, { ...write.patch, metadata }, options);
    }
    case 'json-patch': {
      const guard = {
        op: 'add',
        path: '/metadata/resourceVersion',
        value: resourceVersion,
      } as const;
      const guards = resourceVersion === undefined ? [] : [guard];
      return kube.jsonPatch(write.kind, key, [...write.operations, ...guards], options);
    }
    case 'delete':
      return kube.delete(write.kind, key, { preconditions, dryRun, signal });
    default:
      return unreachable(write);
  }
}
