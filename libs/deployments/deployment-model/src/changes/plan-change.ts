/**
 * Plans the Kubernetes calls for one revision of a deployment: first the Deployment, then its
 * Service and its Ingress, including their deletion. The worker sends the calls, and a dry run
 * validates them. No other code changes these objects.
 *
 * A call only changes the fields that the revision sets. Outside edits are preserved, such as a
 * rollback, a replica count or an environment variable that was set with kubectl.
 */

import { isManaged, isObject, shortName } from '@windlass/base';
import type { Deployment, KubeObject } from '@windlass/kube-types';
import {
  belongsTo,
  type DeploymentIdentity,
  isFromOtherInstallation,
  objectName,
  toDeployment,
} from '../spec/index.ts';
import { toDeleteCall } from './calls.ts';
import { findRestoredAccess } from './node-access.ts';
import type { ClusterState, DesiredChange, PlannedCall, PlannedKind } from './objects.ts';
import { canWrite } from './ownership.ts';
import { findBaseline, planDeployment } from './plan-deployment.ts';
import { planIngress, planService } from './plan-service.ts';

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
} as const;
export type Obstacle = (typeof Obstacle)[keyof typeof Obstacle];

/** The values are public: as `error.code` of a request, and in the problems of a dry run. */
export const obstacleCodes: Readonly<Record<Obstacle, string>> = {
  [Obstacle.Foreign]: 'foreign-object',
  [Obstacle.Autoscaled]: 'autoscaled',
  [Obstacle.NodeAccess]: 'policy-violation',
  [Obstacle.Missing]: 'object-missing',
  [Obstacle.Unchecked]: 'object-changed',
  [Obstacle.Terminating]: 'object-terminating',
};

export type Plan =
  | { readonly kind: 'calls'; readonly calls: readonly PlannedCall[] }
  | { readonly kind: 'obstacle'; readonly obstacle: Obstacle; readonly message: string };

export function planChange(change: DesiredChange, state: ClusterState): Plan {
  const { deployment, service, ingress } = state;
  const { spec } = change;
  const foreign =
    findObstacle('Deployment', deployment, change) ??
    (spec.service === undefined ? null : findObstacle('Service', service, change)) ??
    (spec.ingress === undefined ? null : findObstacle('Ingress', ingress, change));
  if (foreign !== null) return foreign;
  const former = findPrivilegeObstacle(change, state);
  if (former !== null) return former;
  const baseline = findBaseline(change, state);
  const keepsReplicas =
    findActiveAutoscaler(change, state) !== null && !('replicas' in (change.patch ?? {}));
  const calls = [
    deployment === null
      ? planCreation(change)
      : planDeployment(change, baseline, deployment, { ...state, keepsReplicas }),
    planService(change, state, baseline),
    planIngress(change, state, baseline),
  ];
  return findAutoscalerObstacle(change, state, calls[0] ?? null) ?? toPlan(calls);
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
  if (!canWrite('Deployment', live, change)) {
    if (identity.adopted || !belongsTo(live.metadata, identity)) return toPlan([]);
    // The selector is immutable, so it still shows whether Windlass created the Deployment.
    const wasOurs = applied !== null && isManaged({ labels: live.spec?.selector?.matchLabels });
    if (!wasOurs || isFromOtherInstallation(live.metadata, identity)) return toPlan([]);
    const message =
      `The Deployment ${identity.namespace}/${objectName(identity)} has lost the labels and annotations of Windlass. ` +
      'Delete it with kubectl, then delete it here again.';
    return { kind: 'obstacle', obstacle: Obstacle.Foreign, message };
  }
  if (live.metadata.deletionTimestamp !== undefined)
    return toTerminatingObstacle('Deployment', live, identity);
  return toPlan([toDeleteCall('Deployment', live)]);
}

/**
 * A paused Deployment gets no pods, so a deleted one is recreated unpaused, unless this change
 * pauses it.
 */
function planCreation({ identity, applied, patch, spec }: DesiredChange): PlannedCall {
  const keepsPause = applied === null || patch === null || 'paused' in patch;
  const object = toDeployment(keepsPause ? spec : { ...spec, paused: false }, identity);
  return { kind: 'Deployment', verb: 'create', object };
}

function findObstacle(
  kind: PlannedKind,
  live: KubeObject | null,
  change: DesiredChange,
): Plan | null {
  if (live === null) return null;
  const { identity } = change;
  if (canWrite(kind, live, change)) {
    return live.metadata.deletionTimestamp === undefined
      ? null
      : toTerminatingObstacle(kind, live, identity);
  }
  const elsewhere = isFromOtherInstallation(live.metadata, identity);
  const creator = elsewhere
    ? 'another installation of Windlass created it'
    : "Windlass didn't create it";
  const remedy =
    kind === 'Deployment'
      ? `${elsewhere ? 'Use that installation, ask an admin to take it over if that one is lost' : 'Adopt it (outside a team, that needs an admin)'}, or choose another identifier.`
      : `Choose another identifier, or remove the ${kind.toLowerCase()} from the spec.`;
  const message =
    `The ${kind} ${identity.namespace}/${shortName(identity.identifier)} already exists, but ${creator}. ` +
    remedy;
  return { kind: 'obstacle', obstacle: Obstacle.Foreign, message };
}

function toTerminatingObstacle(
  kind: PlannedKind,
  { metadata }: KubeObject,
  identity: DeploymentIdentity,
): Plan {
  const name = kind === 'Deployment' ? objectName(identity) : shortName(identity.identifier);
  const finalizers = metadata.finalizers ?? [];
  const held = finalizers.length === 0 ? '' : `; finalizers block this: ${finalizers.join(', ')}`;
  const message = `The ${kind} ${identity.namespace}/${name} is being deleted${held}.`;
  return { kind: 'obstacle', obstacle: Obstacle.Terminating, message };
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
