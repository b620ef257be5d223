/**
 * Everything that precedes the writes of a revision: reads the cluster, plans the calls, checks the
 * plan, and confirms the lease. It only writes the Secrets with database URLs, and the ConfigMap for locks.
 */

import {
  createPreflight,
  type DeploymentState,
  type PreflightSources,
} from '@windlass/deployment-cluster';
import {
  type DesiredChange,
  operationProperties,
  type PlannedCall,
  planRevision,
  type Refusal,
  type Warning,
} from '@windlass/deployment-model';
import type { LeasedRevision, RevisionQueue } from '@windlass/deployment-store';
import type { Deployment } from '@windlass/kube-model';
import { type LocksDeps, prepareLocks } from '../locks/config-map.ts';
import { checkRecords, type RecordChecks } from './check-records.ts';
import { type AttemptOutcome, nothingToDo, toObstacleOutcome, toPermanent } from './outcome.ts';
import { addUnexpectedSpec, type ReadDeps, readChange, readState } from './read-change.ts';
import { type UrlSecretDeps, writeUrlSecrets } from './url-secrets.ts';

export type PrepareDeps = ReadDeps &
  RecordChecks &
  LocksDeps &
  PreflightSources & {
    readonly databases: UrlSecretDeps['databases'];
    readonly revisions: Pick<RevisionQueue, 'addWarnings'>;
    /** Records a version of the Deployment without waiting for the watcher. Never rejects. */
    readonly recordFound: (object: Deployment) => Promise<void>;
    /** Saves why the pods are failing, before the change removes them. Never rejects. */
    readonly keepEvidence: (object: Deployment) => Promise<void>;
    /** Confirms that this worker still holds the lease on the revision. */
    readonly holdsLease: () => Promise<boolean>;
  };

/** A change that has passed all checks, and can be sent. */
export type Planned = {
  readonly kind: 'planned';
  readonly change: DesiredChange;
  /** The objects on which the calls are based. */
  readonly state: DeploymentState;
  readonly calls: readonly PlannedCall[];
  /** The warnings whose cause remains after the change. */
  readonly lasting: readonly Warning[];
};

type Proposal = Pick<Planned, 'change' | 'state' | 'calls'>;

/**
 * @param isFirstPass true if nothing can have written this revision to the cluster yet
 * @returns an outcome if the attempt ends here
 * @throws KubeError
 */
export async function prepareChange(
  deps: PrepareDeps,
  lease: LeasedRevision,
  isFirstPass: boolean,
): Promise<Planned | AttemptOutcome> {
  if (!operationProperties[lease.operation].isRemoval) {
    const blocked = (await writeUrlSecrets(deps, lease)) ?? (await prepareLocks(deps, lease));
    if (blocked !== null) return blocked;
  }

  const change = await readChange(deps, lease);
  const found = await readState(deps, change, isFirstPass);
  const outdated = await checkRecords(deps, lease, found, isFirstPass);
  if (outdated !== null) return outdated;
  const state = await addUnexpectedSpec(deps, change, found);

  const plan = planRevision(change, state);
  if (plan.kind === 'obstacle') return toObstacleOutcome(plan);

  const checked = await checkPlan(deps, lease, { change, state, calls: plan.calls });
  if (checked.kind !== 'planned') return checked;

  // The watcher may not have reported the last kubectl edit yet, and a rollback must know the
  // version that this change replaces.
  if (lease.operation !== 'ADOPT' && state.deployment !== null) {
    await deps.recordFound(state.deployment);
    await deps.keepEvidence(state.deployment);
  }
  // This comes last, so that the worker held the lease after all its reads.
  const holdsLease = await deps.holdsLease();
  return holdsLease ? checked : nothingToDo;
}

/** Rejects the plan, or accepts it and saves its warnings on the revision. */
async function checkPlan(
  deps: PrepareDeps,
  lease: LeasedRevision,
  proposal: Proposal,
): Promise<Planned | AttemptOutcome> {
  const check = createPreflight(deps, { namespace: lease.namespace, signal: deps.signal });
  const { refusals, warnings, lasting } = await check(proposal);
  const [firstRefusal] = refusals;
  if (firstRefusal !== undefined) return toRejectedOutcome(firstRefusal.code, refusals);
  if (warnings.length > 0) await deps.revisions.addWarnings(lease, warnings);
  return { kind: 'planned', ...proposal, lasting };
}

function toRejectedOutcome(code: Refusal['code'], refusals: readonly Refusal[]): AttemptOutcome {
  const message = refusals.map(describeRefusal).join(' ');
  // Only the rules for quotas have this code.
  if (code === 'refused-by-kubernetes')
    return { kind: 'permanent', error: { code, message, parameters: { quota: 'exceeded' } } };
  const steps = refusals.flatMap(({ next = [] }) => next);
  return toPermanent(code, message, steps);
}

function describeRefusal({ code, field, message }: Refusal): string {
  return code === 'unsafe-change' ? message : `${field} ${message}.`;
}
