import type { Deployment, PodTemplate } from '@windlass/kube-model';
import { compact, type Fields, getMember, toFields, toItems, unlessEmpty } from '../pod/fields.ts';
import { withCurrentLocksVolume, withLocksVolumeOf } from '../pod/locks.ts';
import { isUserName } from '../pod/user-names.ts';
import { canGrantPrivileges } from '../policy/allow-lists.ts';
import { withFiles } from '../spec/files.ts';
import {
  applyMergePatch,
  containerName,
  type DeploymentSpec,
  readOwnership,
  specDefaults,
  toDeployment,
  toDeploymentSpec,
} from '../spec/index.ts';
import { needsPreStop, withPreStop } from '../spec/pre-stop.ts';
import { podSelector, toPatchCall, withOwnMetadata } from './calls.ts';
import { inLiveOrder, merge, toMergePatch } from './merge.ts';
import type { ClusterState, DesiredChange, PlannedCall } from './objects.ts';
import { addDefaults, withoutAddedDefaults } from './plan-defaults.ts';

/**
 * `before`: the last applied spec. `named`: the fields that the change sets explicitly (see
 * merge.ts).
 */
export type Baseline = { readonly before: DeploymentSpec; readonly named: Fields };

export function findBaseline(change: DesiredChange, state: ClusterState): Baseline {
  const { spec, patch, applied } = change;
  const isStray = state.isRevisionOurs && findUnexpectedRevision(change, state) !== null;
  if (applied === null || patch === null || isStray) {
    const named = { paused: null, strategy: null, ...patch, ...spec };
    return { before: state.unexpectedSpec ?? applied?.spec ?? spec, named };
  }
  // Preserve a `kubectl rollout undo`. The list items that it restored came from our own spec, so a
  // change that sets the list removes them.
  const lists = Object.entries(state.unexpectedSpec ?? {}).filter(
    ([name, value]) => Array.isArray(value) && name in patch,
  );
  return { before: { ...applied.spec, ...Object.fromEntries(lists) }, named: { ...patch } };
}

/**
 * The revision in the cluster, if it is neither this one nor the last applied one. That happens if
 * a write arrived after its revision had failed, or after `kubectl rollout undo`.
 */
export function findUnexpectedRevision(
  { identity, applied }: DesiredChange,
  { deployment }: ClusterState,
): number | null {
  if (deployment === null) return null;
  const { revision } = readOwnership(deployment.metadata);
  return revision === applied?.revision || revision === identity.revision ? null : revision;
}

/** @param autoscaled the replica count, if an autoscaler decides it */
export function planDeployment(
  change: DesiredChange,
  baseline: Baseline,
  live: Deployment,
  state: ClusterState,
  autoscaled: number | null,
): PlannedCall | null {
  const { before } = baseline;
  const plain = withoutAddedDefaults(live, before, containerName(change.identity));
  const planned = mergeChange(change, baseline, plain, state, autoscaled);
  const isRestored = state.formerTemplate !== null;
  const desired = addDefaults(planned, change, { live, plain, before, isRestored });
  return toPatchCall('Deployment', live, toMergePatch(live, desired));
}

function mergeChange(
  { identity, spec }: DesiredChange,
  { before, named }: Baseline,
  live: Deployment,
  { formerTemplate }: ClusterState,
  autoscaled: number | null,
): Deployment {
  const main = containerName(identity);
  // After an adoption or a rollback, the spec's labels and annotations describe the pods. The
  // Deployment's own metadata only gets the entries that changed.
  const describesPods = Boolean(identity.adopted) || formerTemplate !== null;
  const sides = {
    // The default hook isn't merged, so that it never replaces one that others have set.
    before: toDeployment({ ...before, preStopSleep: false }, identity, podSelector(live)),
    after: toDeployment({ ...spec, preStopSleep: false }, identity, podSelector(live)),
    named: {
      metadata: withOwnMetadata(identity, describesPods ? {} : named),
      spec: toNamedSpec(named, main),
    },
  };
  // Adopted containers keep the fields that other tools set. This is safe because only team members
  // and admins can adopt.
  const isMerged = (list: string, { name }: Fields) =>
    isContainerList(list) && (Boolean(identity.adopted) || name === main);
  const merged = toFields(merge(live, sides, isMerged));
  const { template, replicas, ...settings } = toFields(merged['spec']);
  // The files' volume and mounts only fit each other, so a change replaces all of them.
  const pods = 'files' in named ? withFiles(toFields(template), spec.files, identity) : template;
  const next = formerTemplate
    ? withoutRemovedMetadata(formerTemplate, live, spec)
    : withLiveLocks(withMountedVolumes(pods, live), live, spec);
  // If others have removed the hook, a change such as a scale must not replace the pods for it.
  const setsHook = needsPreStop(spec)
    ? !needsPreStop(before) ||
      'service' in named ||
      toMergePatch(live.spec?.template, next) !== undefined
    : needsPreStop(before) || (formerTemplate !== null && spec.preStopSleep !== false);
  const hooked = setsHook ? withPreStop(toFields(next), spec, main) : next;
  const desired = {
    ...settings,
    replicas: autoscaled ?? replicas,
    template: formerTemplate ? hooked : withUpdatedLocks(hooked, live, spec),
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a merge keeps the shape
  return { ...merged, spec: desired } as Deployment;
}

/** An older form of the locks' volume is no reason to replace the pods. */
function withLiveLocks(template: unknown, live: Deployment, spec: DeploymentSpec): unknown {
  return spec.locks ? withLocksVolumeOf(template, live.spec?.template) : template;
}

/** Pods that are replaced anyway get the current form. */
function withUpdatedLocks(template: unknown, live: Deployment, spec: DeploymentSpec): unknown {
  if (!spec.locks) return template;
  const replacesPods = toMergePatch(live.spec?.template, template) !== undefined;
  return replacesPods ? withCurrentLocksVolume(template) : template;
}

/** Returns a Deployment's `spec` after these unchanged fields have been applied again. */
export function reapply(live: Fields, fields: Fields, main: string): Fields {
  const after = toDeploymentSpec({ ...specDefaults, ...fields }, main);
  const sides = { before: after, after, named: toNamedSpec(fields, main) };
  return toFields(merge(live, sides, isContainerList, 'spec'));
}

function toNamedSpec(named: Fields, main: string): Fields {
  // An empty list removes a field, like null.
  const fields = Object.entries(named).map(([name, value]) => [
    name,
    Array.isArray(value) && value.length === 0 ? null : value,
  ]);
  return toDeploymentSpec(Object.fromEntries(fields), main);
}

/**
 * Reserved labels only come back if the pods still have them. With others, they could get a
 * database's connections. The same goes for annotations that can grant privileges: they get the
 * value that the policy has seen in the spec, if there is one.
 */
function withoutRemovedMetadata(
  former: PodTemplate,
  live: Deployment,
  spec: DeploymentSpec,
): Fields {
  type IsHarmless = (name: string, value: string) => boolean;
  const restore = (field: 'labels' | 'annotations', isHarmless: IsHarmless) => {
    const present = live.spec?.template.metadata?.[field] ?? {};
    const entries = Object.entries(former.metadata?.[field] ?? {}).map(([name, value]) => {
      const isRestored = isHarmless(name, value) || present[name] === value;
      return [name, isRestored ? value : spec[field]?.[name]];
    });
    return unlessEmpty(compact(Object.fromEntries(entries)));
  };
  const kept = {
    labels: restore('labels', isUserName),
    annotations: restore('annotations', isHarmlessAnnotation),
  };
  return { ...former, metadata: compact({ ...former.metadata, ...kept }) };
}

function isHarmlessAnnotation(name: string, value: string): boolean {
  return !isUserName(name) || !canGrantPrivileges(name, value);
}

/** A removed volume stays as long as others mount it. */
function withMountedVolumes(template: unknown, live: Deployment): unknown {
  const { containers, initContainers, volumes } = getPod(template);
  const used = toItems([containers, initContainers].flat())
    .flatMap(({ volumeMounts, volumeDevices }) => toItems([volumeMounts, volumeDevices].flat()))
    .map(({ name }) => name);
  const present = toItems(live.spec?.template.spec?.volumes);
  const isMissing = ({ name }: Fields) =>
    used.includes(name) && !toItems(volumes).some((each) => each['name'] === name);
  const all = inLiveOrder([...toItems(volumes), ...present.filter(isMissing)], present);
  return present.some(isMissing) ? applyMergePatch(template, { spec: { volumes: all } }) : template;
}

function isContainerList(list: string): boolean {
  return list === 'containers' || list === 'initContainers';
}

function getPod(template: unknown): Fields {
  return toFields(getMember(template, 'spec'));
}
