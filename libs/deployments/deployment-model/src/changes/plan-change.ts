/**
 * Plans the Kubernetes calls for one revision of a deployment: the Deployment and its
 * dependent objects, including their deletion. The worker sends the calls, and a dry run
 * validates them. No other code changes these objects.
 *
 * A call only changes the fields that the revision sets. Outside edits are preserved, such as a
 * rollback, a replica count or an environment variable that was set with kubectl.
 */

import { isObject } from '@windlass/base';
import { type Deployment, isManaged, type KubeObject } from '@windlass/kube-model';
import type { RevisionCode } from '../requests/revision-codes.ts';
import {
  belongsTo,
  clampReplicas,
  type DeploymentIdentity,
  isFromOtherInstallation,
  objectName,
  toDeployment,
} from '../spec/index.ts';
import { toDeleteCall } from './calls.ts';
import { findRestoredAccess } from './node-access.ts';
import type {
  ClusterState,
  DependentRow,
  DesiredChange,
  PlannedCall,
  PlannedKind,
} from './objects.ts';
import { canWrite, canWriteDependent, isShared } from './ownership.ts';
import { addDefaultsToNew } from './plan-defaults.ts';
import {
  type Dependent,
  listDependents,
  planDependents,
  toMergedDeployment,
} from './plan-dependents.ts';
import { findBaseline, planDeployment } from './plan-deployment.ts';
import { findDoomedVolumeClaim, findVolumeClaimConflict } from './volume-claim-row.ts';

export const Obstacle = {
  /** An object with this name exists, and this installation didn't create it. */
  Foreign: 'foreign',
  /** An autoscaler would undo the change. */
  Autoscaled: 'autoscaled',
  /** An object is still being deleted. */
  Terminating: 'terminating',
  /** A rollback would restore privileges that were removed outside of Windlass. */
  NodeAccess: 'node-access',
  /**
   * The adopted Deployment was deleted. It can't be recreated, because its spec has no selector.
   */
  Missing: 'missing',
  /** The pod template has changed since it was checked for adoption. */
  Unchecked: 'unchecked',
  /** An existing volume claim can't be changed as requested. */
  VolumeClaim: 'volume-claim',
} as const;
export type Obstacle = (typeof Obstacle)[keyof typeof Obstacle];

/** The values are public: as `error.code` of a request, and in the problems of a dry run. */
export const obstacleCodes: Readonly<Record<Obstacle, RevisionCode>> = {
  [Obstacle.Foreign]: 'foreign-object',
  [Obstacle.Autoscaled]: 'autoscaled',
  [Obstacle.NodeAccess]: 'policy-violation',
  [Obstacle.VolumeClaim]: 'volume-claim-conflict',
  [Obstacle.Missing]: 'object-missing',
  [Obstacle.Unchecked]: 'object-changed',
  [Obstacle.Terminating]: 'object-terminating',
};

export type Plan =
  | { readonly kind: 'calls'; readonly calls: readonly PlannedCall[] }
  | { readonly kind: 'obstacle'; readonly obstacle: Obstacle; readonly message: string };

export function planChange(change: DesiredChange, state: ClusterState): Plan {
  const { deployment } = state;
  const foreign = deployment && findObstacle(deployment, change);
  if (foreign !== null) return foreign;
  const former = findPrivilegeObstacle(change, state);
  if (former !== null) return former;
  const baseline = findBaseline(change, state);
  const call =
    deployment === null
      ? planCreation(change)
      : planDeployment(change, baseline, deployment, state, findAutoscaledReplicas(change, state));
  const merged = toMergedDeployment(deployment, [call]);
  const message =
    findDoomedVolumeClaim(change, state, merged) ?? findVolumeClaimConflict(change, state);
  if (message !== null) return { kind: 'obstacle', obstacle: Obstacle.VolumeClaim, message };
  const dependents = listDependents(change, state, merged);
  const isPaused = merged.spec?.paused === true;
  const calls = planDependents(dependents, call, {
    change,
    state,
    baseline,
    isPaused,
    next: merged,
  });
  const written = dependents.filter(({ row }) => calls.some((each) => each?.kind === row.kind));
  return (
    dependents.map((each) => findDependentObstacle(each, change)).find(Boolean) ??
    findAutoscalerObstacle(change, state, call) ??
    written.map(({ row }) => findRivalObstacle(row, state, merged)).find(Boolean) ??
    toPlan(calls)
  );
}

export function toPlan(calls: readonly (PlannedCall | null)[]): Plan {
  return { kind: 'calls', calls: calls.filter((call) => call !== null) };
}

/**
 * Blocks a rollback that would restore removed privileges, which the owner could then use with any
 * image.
 */
function findPrivilegeObstacle(change: DesiredChange, state: ClusterState): Plan | null {
  const { deployment, formerTemplate } = state;
  if (formerTemplate === null) return null;
  const removed = findRestoredAccess(change, formerTemplate, deployment?.spec?.template ?? {});
  if (removed.length === 0) return null;
  const rules = removed.map(({ field, message }) => `${field} ${message}`);
  const message =
    'This version has privileges that were later removed outside of Windlass, so a rollback cannot restore it. ' +
    `To run it without them, deploy its image. (${rules.join('; ')})`;
  return { kind: 'obstacle', obstacle: Obstacle.NodeAccess, message };
}

/** The plan has no calls if the Deployment is gone, or isn't ours. */
export function planDeletion(
  change: Pick<DesiredChange, 'identity' | 'uid' | 'applied'>,
  live: Deployment | null,
): Plan {
  const { identity, applied } = change;
  if (live === null) return toPlan([]);
  if (!canWrite(live, change)) {
    if (identity.adopted || !belongsTo(live.metadata, identity)) return toPlan([]);
    // The selector is immutable, so it still shows whether Windlass created the Deployment.
    const wasOurs = applied !== null && isManaged({ labels: live.spec?.selector?.matchLabels });
    if (!wasOurs || isFromOtherInstallation(live.metadata, identity)) return toPlan([]);
    const message =
      `The Deployment ${identity.namespace}/${objectName(identity)} has lost the labels and annotations of Windlass. ` +
      'Delete it with kubectl, then delete it here again.';
    return { kind: 'obstacle', obstacle: Obstacle.Foreign, message };
  }
  return (
    findTerminatingObstacle('Deployment', live, identity) ??
    toPlan([toDeleteCall('Deployment', live)])
  );
}

/**
 * A paused Deployment gets no pods, so a deleted one is recreated unpaused, unless this change
 * pauses it.
 */
function planCreation(change: DesiredChange): PlannedCall {
  const { identity, applied, patch, spec } = change;
  const keepsPause = applied === null || patch === null || 'paused' in patch;
  const replicas = spec.replicas && (spec.autoscale?.min ?? spec.replicas);
  const paused = keepsPause ? {} : { paused: false };
  const object = addDefaultsToNew(toDeployment({ ...spec, replicas, ...paused }, identity), change);
  return { kind: 'Deployment', name: objectName(identity), verb: 'create', object };
}

function findObstacle(live: Deployment, change: DesiredChange): Plan | null {
  const { identity } = change;
  if (canWrite(live, change)) return findTerminatingObstacle('Deployment', live, identity);
  const remedy = isFromOtherInstallation(live.metadata, identity)
    ? 'Use that installation, ask an admin to take it over if that one is lost'
    : 'Adopt it (outside a team, that needs an admin)';
  return toForeignObstacle('Deployment', live, identity, `${remedy}, or choose another identifier`);
}

function findDependentObstacle(
  { row, desired, live }: Dependent,
  change: DesiredChange,
): Plan | null {
  if (desired === null || live === null || isShared(row)) return null;
  const remedy = `${row.isRival || change.applied?.spec[row.field] ? 'Delete it' : 'Choose another identifier'}, or remove \`${row.field}\` from the spec`;
  return canWriteDependent(row, live, change)
    ? findTerminatingObstacle(row.kind, live, change.identity)
    : toForeignObstacle(row.kind, live, change.identity, remedy);
}

function findRivalObstacle(row: DependentRow, state: ClusterState, live: Deployment): Plan | null {
  const rival = state.neighbors?.[row.kind]?.find((other) => row.isRival?.(other, live));
  if (rival === undefined) return null;
  const message =
    `The ${row.kind} ${rival.metadata.namespace}/${rival.metadata.name} already applies to these pods. ` +
    `Delete it, or remove \`${row.field}\` from the spec.`;
  return { kind: 'obstacle', obstacle: Obstacle.Foreign, message };
}

function toForeignObstacle(
  kind: PlannedKind,
  { metadata }: KubeObject,
  identity: DeploymentIdentity,
  remedy: string,
): Plan {
  const creator = isFromOtherInstallation(metadata, identity)
    ? 'another installation of Windlass created it'
    : "Windlass didn't create it";
  const message = `The ${kind} ${identity.namespace}/${metadata.name} already exists, but ${creator}. ${remedy}.`;
  return { kind: 'obstacle', obstacle: Obstacle.Foreign, message };
}

function findTerminatingObstacle(
  kind: PlannedKind,
  { metadata }: KubeObject,
  identity: DeploymentIdentity,
): Plan | null {
  if (metadata.deletionTimestamp === undefined) return null;
  const finalizers = metadata.finalizers ?? [];
  const held = finalizers.length === 0 ? '' : `; finalizers block this: ${finalizers.join(', ')}`;
  const message = `The ${kind} ${identity.namespace}/${metadata.name} is being deleted${held}.`;
  return { kind: 'obstacle', obstacle: Obstacle.Terminating, message };
}

/** The replica count if an autoscaler has a say in it. Null if the merge decides. */
function findAutoscaledReplicas(change: DesiredChange, state: ClusterState): number | null {
  const { spec, patch, applied } = change;
  const live = state.deployment?.spec?.replicas ?? 1;
  const isNamed = 'replicas' in (patch ?? {});
  if (!spec.autoscale) {
    // Without its autoscaler, the deployment gets the number that the quota has counted.
    if (applied?.spec.autoscale) return spec.replicas;
    return isNamed || findActiveAutoscaler(change, state) === null ? null : live;
  }
  if (spec.replicas === 0) return null;
  if (live === 0 && (isNamed || applied?.spec.replicas === 0))
    return clampReplicas(spec, spec.replicas);
  // New limits take effect at once, so that the rollout waits for the right number of pods.
  return 'autoscale' in (patch ?? spec) ? clampReplicas(spec, live) : live;
}

/** Scaling to 0 turns an autoscaler off, and scaling from 0 turns it on again. Both are allowed. */
function findActiveAutoscaler(
  { spec }: DesiredChange,
  { autoscaler, deployment }: ClusterState,
): string | null {
  return deployment?.spec?.replicas === 0 || spec.replicas === 0 ? null : autoscaler;
}

function findAutoscalerObstacle(
  change: DesiredChange,
  state: ClusterState,
  call: PlannedCall | null,
): Plan | null {
  const autoscaler = findActiveAutoscaler(change, state);
  const changed = call?.verb === 'patch' && 'spec' in call.patch ? call.patch.spec : null;
  const changesReplicas = isObject(changed) && 'replicas' in changed;
  if (autoscaler === null || !changesReplicas) return null;
  const message =
    `The HorizontalPodAutoscaler ${autoscaler} sets the number of replicas, and would undo this change. ` +
    "Change the autoscaler's limits instead.";
  return { kind: 'obstacle', obstacle: Obstacle.Autoscaled, message };
}
