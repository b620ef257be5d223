/** Sends the calls of a plan to Kubernetes. */

import { type DeploymentState, sendPlanned } from '@windlass/deployment-cluster';
import { type PlannedCall, planDeletion } from '@windlass/deployment-model';
import { deployments } from '@windlass/kube';
import type { Deployment, KubeObject } from '@windlass/kube-model';
import { type AttemptOutcome, nothingToDo, toObstacleOutcome } from './outcome.ts';
import type { Planned } from './prepare-change.ts';
import type { JobDeps } from './release-jobs.ts';
import { type SendDeps, sendCall } from './send-call.ts';

/** The objects in the cluster after all calls. */
export type Sent = {
  readonly kind: 'sent';
  /** Null unless a call has created or changed the Deployment. */
  readonly written: Deployment | null;
  readonly dependents: DeploymentState['dependents'];
};

/**
 * A plan should be applied completely or not at all, but Kubernetes has no transactions. So the
 * calls are first sent as dry runs. The first call needs none: if it is rejected, nothing has been
 * written.
 *
 * @returns an outcome if the lease is lost, or if a finalizer keeps a deleted Deployment
 * @throws KubeError
 */
export async function sendCalls(deps: SendDeps, planned: Planned): Promise<Sent | AttemptOutcome> {
  const { change, calls, state } = planned;
  await sendDryRuns(deps, planned, calls.slice(1));

  const dependents = { ...state.dependents };
  // The Deployment owns the other objects. A new one is only known after its own call.
  let owner: KubeObject | null = state.deployment;
  let written: Deployment | null = null;
  for (const call of calls) {
    const result = await sendCall(deps, call, { identity: change.identity, owner });
    if (result.kind === 'lease-lost') return nothingToDo;
    const { object } = result;
    if (call.kind !== 'Deployment') {
      dependents[call.kind] = replaceObject(dependents[call.kind] ?? [], call.name, object);
    } else if (call.verb === 'delete') {
      // This is the last call of a deletion. Planning it again shows whether it is complete.
      const remaining = planDeletion(change, object);
      if (remaining.kind === 'obstacle') return toObstacleOutcome(remaining);
    } else {
      owner = object;
      written = isDeployment(object) ? object : null;
    }
  }
  return { kind: 'sent', written, dependents };
}

/** @throws KubeError if Kubernetes would reject one of the calls */
export async function sendDryRuns(
  { kube, signal }: JobDeps,
  { change, state }: Planned,
  calls: readonly PlannedCall[],
): Promise<void> {
  const target = { identity: change.identity, owner: state.deployment };
  for (const call of calls) await sendPlanned(kube, call, target, { signal, dryRun: true });
}

/** @param replacement null if the object with this name is gone */
function replaceObject(
  objects: readonly KubeObject[],
  name: string,
  replacement: KubeObject | null,
): readonly KubeObject[] {
  const others = objects.filter(({ metadata }) => metadata.name !== name);
  return replacement === null ? others : [...others, replacement];
}

function isDeployment(object: KubeObject | null): object is Deployment {
  return object?.kind === deployments.kind;
}
