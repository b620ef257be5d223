/**
 * Plans the Kubernetes calls for one revision of a deployment: first the Deployment, then its Service and its Ingress,
 * even if they are deleted. The worker sends the calls, and a dry run tries them. Nothing else changes these objects.
 *
 * A call only changes the fields that the revision contains. Edits by others stay, such as a rollback, a new number of
 * replicas or an environment variable that somebody set with kubectl.
 */

import { isObject } from '@windlass/base';
import type { Deployment, KubeObject, PodTemplate } from '@windlass/kube-types';
import type { ClusterState, PlannedCall, PlannedKind, WantedChange } from '../../objects.ts';
import { isOursHere } from '../../ownership.ts';
import { podSelector } from '../../pod-selector.ts';
import { nobody, patchCall, unmarked } from './calls.ts';
import { withForeignItems } from './foreign-items.ts';
import { withForeignInit } from './init-containers.ts';
import { exactPatch, mergePatch } from './merge-patch.ts';
import { keepMountedVolumes } from './mounted-volumes.ts';
import { contraryOfAll, contrarySpec, withoutUnchanged } from './named-fields.ts';
import { planIngress } from './plan-ingress.ts';
import { planService } from './plan-service.ts';
import {
  containerName,
  containerOf,
  type DeploymentIdentity,
  type DeploymentManifest,
  type DeploymentSpec,
  foreignParts,
  isMadeElsewhere,
  keptMount,
  keptVolume,
  objectName,
  type RunningFields,
  readOwnership,
  readRunningFields,
  toDeployment,
} from './spec.ts';

export const Obstacle = {
  /** An object with this name exists, and this installation didn't create it. */
  Foreign: 'foreign',
  /** An autoscaler would undo the change. */
  Autoscaled: 'autoscaled',
  /** An object is still being deleted. */
  Terminating: 'terminating',
  /** A rollback would give the pods access to their node, which somebody has removed. */
  NodeAccess: 'node-access',
  /** The adopted Deployment is gone. A spec can't hold all its fields, so we can't create it again. */
  Missing: 'missing',
  /** The Deployment has other pods than those that were checked for its adoption. */
  Unchecked: 'unchecked',
} as const;
export type Obstacle = (typeof Obstacle)[keyof typeof Obstacle];

export type Plan =
  | { readonly kind: 'calls'; readonly calls: readonly PlannedCall[] }
  | { readonly kind: 'obstacle'; readonly obstacle: Obstacle; readonly message: string };

export function planChange(change: WantedChange, state: ClusterState): Plan {
  const { deployment, service, ingress } = state;
  const { spec } = change;
  const foreign =
    obstacleIn('Deployment', deployment, change) ??
    (spec.service === undefined ? null : obstacleIn('Service', service, change)) ??
    (spec.ingress === undefined ? null : obstacleIn('Ingress', ingress, change));
  if (foreign !== null) return foreign;
  const named = contraryOf(change, state);
  const calls = [
    planDeployment(change, state),
    planService(change, state, named),
    planIngress(change, state, named),
  ];
  return (
    autoscaled(change, state, calls[0] ?? null) ?? {
      kind: 'calls',
      calls: calls.filter((call) => call !== null),
    }
  );
}

function planDeployment(change: WantedChange, state: ClusterState): PlannedCall | null {
  const { identity, spec } = change;
  const { deployment: live } = state;
  if (live === null) {
    return { kind: 'Deployment', verb: 'create', object: toDeployment(newSpec(change), identity) };
  }
  const selector = podSelector(live);
  const wanted = toDeployment(spec, identity, selector);
  // The same number on both sides, so that the autoscaler's stays.
  const isAutoscaled = activeAutoscaler(change, state) !== null && !namesReplicas(change);
  const same = isAutoscaled ? { replicas: spec.replicas } : {};
  const contrary = withoutUnchanged({ ...contraryOf(change, state), ...same }, change, live);
  if (state.formerTemplate !== null) {
    // Outside of the pods, labels and annotations only change if the two specs differ.
    const { labels = {}, annotations = {} } = change.applied?.spec ?? {};
    const before = unmarked(
      toDeployment({ ...contrary, labels, annotations }, nobody(identity), selector),
    );
    const patch = withTemplate(live, [before, wanted], state.formerTemplate);
    return patchCall('Deployment', live, patch);
  }
  const before = unmarked(toDeployment(contrary, nobody(identity), selector));
  // On both sides, so that they stay if a list is replaced, and aren't a difference otherwise.
  const initNames = new Set([contrary, spec].flatMap(initNamesOf));
  const [left, right] = [before, wanted].map((manifest) =>
    withForeign(manifest, live, initNames, identity),
  );
  return patchCall('Deployment', live, keepMountedVolumes(live, mergePatch(live, left, right)));
}

/** The patch for everything but the pods, and these pods. */
function withTemplate(
  live: Deployment,
  manifests: readonly DeploymentManifest[],
  template: PodTemplate,
): unknown {
  const [left, right] = manifests.map(({ spec: { template: _template, ...spec }, ...rest }) => {
    return { ...rest, spec };
  });
  const patch = mergePatch(live, left, right);
  const pods = exactPatch(live.spec?.template, template);
  if (pods === undefined || !isObject(patch)) return patch;
  const spec = isObject(patch['spec']) ? patch['spec'] : {};
  return { ...patch, spec: { ...spec, template: pods } };
}

/**
 * The spec of a Deployment that doesn't exist. If somebody has deleted it, it only starts paused if this change pauses
 * it, because it would get no pods.
 */
function newSpec({ applied, patch, spec }: WantedChange): DeploymentSpec {
  const keepsPause = applied === null || patch === null || 'paused' in patch;
  return keepsPause ? spec : { ...spec, paused: false };
}

function initNamesOf({ initContainers = [] }: DeploymentSpec): readonly string[] {
  return initContainers.map(({ name }) => name);
}

/** The manifest, with what others have added to our containers and a spec can't have. */
function withForeign(
  { metadata, spec, ...rest }: DeploymentManifest,
  live: Deployment,
  initNames: ReadonlySet<string>,
  identity: DeploymentIdentity,
) {
  const { template } = spec;
  const [container] = template.spec.containers;
  const pod = live.spec?.template?.spec ?? { containers: [] };
  const foreign = foreignParts(pod, container.name);
  const running = containerOf(pod, container.name);
  const { env = [], volumeMounts = [] } = container;
  const added = {
    env: withForeignItems<{ readonly name: string }>(
      env,
      foreign.env,
      running.env ?? [],
      ({ name }) => name,
    ),
    volumeMounts: withForeignItems(
      volumeMounts.map((mount) => keptMount(mount, running.volumeMounts)),
      foreign.volumeMounts,
      running.volumeMounts ?? [],
      ({ mountPath }) => mountPath,
    ),
  };
  const filled = Object.entries(added).filter(([, items]) => items.length > 0);
  const containers = [{ ...container, ...Object.fromEntries(filled) }];
  const init = withForeignInit(template.spec.initContainers ?? [], initNames, pod, identity);
  const initContainers = init.length === 0 ? undefined : init;
  const volumes = template.spec.volumes?.map((volume) => keptVolume(volume, pod));
  const pods = { ...template, spec: { ...template.spec, containers, initContainers, volumes } };
  return { ...rest, metadata, spec: { ...spec, template: pods } };
}

/**
 * The spec to compare with (see `contrarySpec`). If the cluster has an unexpected revision of ours, the differences are
 * unknown, so the change sets all fields. This happens if a revision was given up, but still reached the cluster.
 */
function contraryOf(change: WantedChange, state: ClusterState): DeploymentSpec {
  const { identity, patch, applied, operation } = change;
  const shown = readOwnership(state.deployment?.metadata ?? {}).revision;
  const isExpected = shown === applied?.revision || shown === identity.revision;
  const isKnown = applied !== null && (isExpected || !state.isRevisionOurs);
  if (!isKnown || patch === null) return contraryOfAll(change);
  const running = readRunningFields(
    state.deployment?.spec?.template ?? {},
    containerName(identity),
  );
  const { spec } = applied;
  const before = operation === 'ROLLBACK' ? withRunningNames(spec, running) : spec;
  return contrarySpec(before, patch, running);
}

/** A rollback also removes the labels, annotations and node selectors of the pods that others have added. */
function withRunningNames(spec: DeploymentSpec, running: RunningFields): DeploymentSpec {
  const labels = { ...running.labels, ...spec.labels };
  const annotations = { ...running.annotations, ...spec.annotations };
  const nodeSelector = { ...running.nodeSelector, ...spec.nodeSelector };
  return { ...spec, labels, annotations, nodeSelector };
}

function namesReplicas({ patch }: WantedChange): boolean {
  return patch !== null && 'replicas' in patch;
}

function obstacleIn(kind: PlannedKind, live: KubeObject | null, change: WantedChange): Plan | null {
  if (live === null) return null;
  const { identity } = change;
  if (isOursHere(kind, live, change)) {
    return live.metadata.deletionTimestamp === undefined ? null : terminating(kind, live, identity);
  }
  const elsewhere = isMadeElsewhere(live.metadata, identity);
  const maker = elsewhere
    ? 'another installation of Windlass created it'
    : "Windlass didn't create it";
  const remedy =
    kind === 'Deployment'
      ? `${elsewhere ? 'Use that installation, ask an admin to take it over if that one is lost' : 'Adopt it (outside a team, that needs an admin)'}, or choose another identifier.`
      : `Choose another identifier, or remove the ${kind.toLowerCase()} from the spec.`;
  const message =
    `The ${kind} ${identity.namespace}/${identity.identifier} already exists, but ${maker}. ` +
    remedy;
  return { kind: 'obstacle', obstacle: Obstacle.Foreign, message };
}

function terminating(
  kind: PlannedKind,
  { metadata }: KubeObject,
  identity: DeploymentIdentity,
): Plan {
  const name = kind === 'Deployment' ? objectName(identity) : identity.identifier;
  const finalizers = metadata.finalizers ?? [];
  const held = finalizers.length === 0 ? '' : `; finalizers block this: ${finalizers.join(', ')}`;
  const message = `The ${kind} ${identity.namespace}/${name} is being deleted${held}.`;
  return { kind: 'obstacle', obstacle: Obstacle.Terminating, message };
}

/** Scaling to 0 turns an autoscaler off, and scaling from 0 turns it on again. Both are allowed. */
function activeAutoscaler(
  { spec }: WantedChange,
  { autoscaler, deployment }: ClusterState,
): string | null {
  return deployment?.spec?.replicas === 0 || spec.replicas === 0 ? null : autoscaler;
}

function autoscaled(
  change: WantedChange,
  state: ClusterState,
  call: PlannedCall | null,
): Plan | null {
  const autoscaler = activeAutoscaler(change, state);
  const changed = call?.verb === 'patch' && 'spec' in call.patch ? call.patch.spec : null;
  const changesReplicas = isObject(changed) && 'replicas' in changed;
  if (autoscaler === null || !changesReplicas) return null;
  const message =
    `The HorizontalPodAutoscaler ${autoscaler} sets the number of replicas, and would undo this change. ` +
    "Change the autoscaler's limits instead.";
  return { kind: 'obstacle', obstacle: Obstacle.Autoscaled, message };
}
