/**
 * Sends one call of a plan. A patch or a deletion has a precondition, so Kubernetes rejects it if
 * the worker was paused for too long. A creation can't have one: it would bring back an object that
 * a later revision has deleted. So the worker confirms its lease again after each creation.
 */

import { sendPlanned } from '@windlass/deployment-cluster';
import {
  type DeploymentIdentity,
  dependentRows,
  type PlannedCall,
  planLateCreation,
} from '@windlass/deployment-model';
import type { RevisionQueue } from '@windlass/deployment-store';
import type { KubeObject } from '@windlass/kube-model';
import type { JobDeps } from './release-jobs.ts';

export type SendDeps = JobDeps & {
  readonly revisions: Pick<RevisionQueue, 'listSpecs' | 'listCurrentSpecs'>;
  /** Confirms that this worker still holds the lease on the revision. */
  readonly holdsLease: () => Promise<boolean>;
};

type Target = { readonly identity: DeploymentIdentity; readonly owner: KubeObject | null };

type CallResult =
  /** `object` is null if it no longer exists. */
  { readonly kind: 'sent'; readonly object: KubeObject | null } | { readonly kind: 'lease-lost' };

/** @throws KubeError */
export async function sendCall(
  deps: SendDeps,
  call: PlannedCall,
  target: Target,
): Promise<CallResult> {
  const object = await sendPlanned(deps.kube, call, target, { signal: deps.signal });
  const isCreated = call.verb === 'create' && object !== null;
  if (!isCreated || (await deps.holdsLease())) return { kind: 'sent', object };
  await deleteIfSurplus(deps, call, target, object);
  return { kind: 'lease-lost' };
}

async function deleteIfSurplus(
  { kube, revisions, signal }: SendDeps,
  { kind, name }: PlannedCall,
  target: Target,
  created: KubeObject,
): Promise<void> {
  const { identity } = target;
  const row = dependentRows.find((each) => each.kind === kind);
  // The watcher reports a late Deployment, and the sync then repeats the deletion.
  if (row === undefined) return;
  // Any deployment in the namespace may list a volume claim. Other objects belong to one request.
  const found =
    row.role === 'storage'
      ? await revisions.listSpecs([identity.namespace], [name])
      : await revisions.listCurrentSpecs(identity.identifier, identity.requestId);
  const specs = found.map(({ spec }) => spec);
  const deletion = planLateCreation(row, created, identity, specs);
  if (deletion !== null) await sendPlanned(kube, deletion, target, { signal });
}
