/** Plans the calls for the objects that belong to a Deployment, from the table in dependents.ts. */

import type { Deployment, KubeObject } from '@windlass/kube-model';
import { toFields } from '../pod/fields.ts';
import { listVolumeClaimNames } from '../policy/references.ts';
import { applyMergePatch, isEquivalent, readOwnership, toDeployment } from '../spec/index.ts';
import { issuerAnnotation } from '../spec/service-manifest.ts';
import { toDeleteCall, toPatchCall, withOwnMetadata } from './calls.ts';
import { dependentRows, isInput } from './dependents.ts';
import { merge, toMergePatch } from './merge.ts';
import type { ClusterState, DependentRow, DesiredChange, PlannedCall } from './objects.ts';
import { canWriteDependent } from './ownership.ts';
import type { Baseline } from './plan-deployment.ts';
import { choosePublication } from './route-row.ts';
import { planVolumeClaim, setsVolumeClaims } from './volume-claim-row.ts';

/** One object that is desired, or live, or both. */
export type Dependent = {
  readonly row: DependentRow;
  readonly name: string;
  readonly desired: KubeObject | null;
  readonly live: KubeObject | null;
};

/** @param deployment the Deployment after the change; null only lists the live objects */
export function listDependents(
  change: Omit<DesiredChange, 'operation' | 'patch'>,
  { dependents }: Pick<ClusterState, 'dependents'>,
  deployment: Deployment | null,
): readonly Dependent[] {
  const { spec, identity, applied } = change;
  const { unusedKind, gateway } = choosePublication(change, dependents);
  const settings = { ...change.settings, gateway };
  return dependentRows.flatMap((row) => {
    const live = dependents[row.kind] ?? [];
    // Another class or certificate could take an existing Ingress offline, unless it loses its own certificate.
    const certificateIssuer =
      (applied?.spec.ingress?.tlsSecret && settings.certificateIssuer) || null;
    const used =
      live.length === 0 ? settings : { ...settings, ingressClass: null, certificateIssuer };
    const isUnused = deployment === null || row.kind === unusedKind;
    const desired = isUnused ? [] : row.render(spec, identity, deployment, used);
    const names = new Set([...desired, ...live].map(({ metadata }) => metadata.name ?? ''));
    return [...names].map((name) => ({
      row,
      name,
      desired: findByName(desired, name),
      live: findByName(live, name),
    }));
  });
}

/** The live object that a call writes to. Null if there is none. */
export function findLive(state: ClusterState, { kind, name }: PlannedCall): KubeObject | null {
  return kind === 'Deployment' ? state.deployment : findByName(state.dependents[kind] ?? [], name);
}

function findByName(objects: readonly KubeObject[], name: string): KubeObject | null {
  return objects.find(({ metadata }) => metadata.name === name) ?? null;
}

/** The Deployment as it will be after these calls, with the fields that others have set. */
export function toMergedDeployment(
  live: Deployment | null,
  calls: readonly (PlannedCall | null)[],
): Deployment {
  const call = calls.find((each) => each?.kind === 'Deployment');
  const patch = call?.verb === 'patch' ? call.patch : {};
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a call keeps the shape
  return (call?.verb === 'create' ? call.object : applyMergePatch(live, patch)) as Deployment;
}

type PlanInput = {
  readonly change: DesiredChange;
  readonly state: ClusterState;
  readonly baseline: Baseline;
  /** Whether the Deployment is paused after the change. */
  readonly isPaused: boolean;
  /** The Deployment after the change. */
  readonly next: Deployment;
};

/** All calls in their order: the pods' inputs, the Deployment, the other objects, the deletions. */
export function planDependents(
  dependents: readonly Dependent[],
  deploymentCall: PlannedCall | null,
  input: PlanInput,
): readonly (PlannedCall | null)[] {
  const early = dependents.filter(({ row, desired }) => isInput(row) && desired !== null);
  const isOrphan = ({ row, live }: Dependent) =>
    row.role === 'input' && (!input.state.deployment || (live && !live.metadata.ownerReferences));
  return [
    ...early
      .map((each) => planWrite(each, null, input))
      .map((call) => call && { ...call, isEarly: true }),
    deploymentCall,
    ...early
      .filter(isOrphan)
      .map(({ row: { kind }, name }) => ({ kind, name, verb: 'own' as const })),
    ...dependentRows
      .filter((row) => !isInput(row))
      .flatMap((row) => planKind(row, dependents, input)),
    ...dependents.map((each) => planRemoval(each, input)),
  ];
}

/** Renders the earlier objects once for the whole kind, because each CronJob has a copy of the pod. */
function planKind(row: DependentRow, dependents: readonly Dependent[], input: PlanInput) {
  const ofKind = dependents.filter((each) => each.row === row);
  const { identity } = input.change;
  const { before } = input.baseline;
  const hasLive = ofKind.some(({ live }) => live !== null);
  const earlier = hasLive
    ? row.render(before, identity, input.state.deployment ?? toDeployment(before, identity))
    : [];
  return ofKind.map((each) => planWrite(each, findByName(earlier, each.name), input));
}

/** @param old the object according to the spec that was applied last */
function planWrite(
  { row, name, desired, live }: Dependent,
  old: KubeObject | null,
  input: PlanInput,
): PlannedCall | null {
  const { kind, field, keep = (manifest) => manifest } = row;
  if (desired === null) return null;
  if (live === null)
    return staysMissing(row, name, input) ? null : { kind, name, verb: 'create', object: desired };
  if (isInput(row))
    return row.role === 'storage' ? planVolumeClaim(input.change, desired, live) : null;
  const { change, baseline, isPaused } = input;
  const { named } = baseline;
  const { identity } = change;
  const { labels, annotations } = named[field] ? desired.metadata : {};
  // cert-manager would overwrite the user's Secret.
  const issuer = kind === 'Ingress' &&
    change.spec.ingress?.tlsSecret && { [issuerAnnotation]: null };
  const sides = {
    before: old && keep(old, live, isPaused, old),
    after: keep(desired, live, isPaused, old),
    named: {
      metadata: withOwnMetadata(identity, {
        labels: { ...toFields(named['labels']), ...labels },
        annotations: { ...issuer, ...annotations },
      }),
      spec: row.toNamed?.(desired, named, live) ?? (named[field] && toFields(desired)['spec']),
    },
  };
  return toPatchCall(kind, live, toMergePatch(live, merge(live, sides)));
}

/**
 * An object that others have deleted is only recreated by a change that sets its field: an Ingress
 * would lack the authentication that they had added. A new Deployment gets all its objects.
 */
function staysMissing({ field, role }: DependentRow, name: string, input: PlanInput): boolean {
  if (role === 'storage') return !setsVolumeClaims(input.change) && !needsLostClaim(name, input);
  if (role !== undefined) return role === 'pods' && input.isPaused;
  const { patch, applied } = input.change;
  const { metadata = {} } = input.state.deployment ?? {};
  const isOld =
    readOwnership(metadata).revision === applied?.revision || (metadata.generation ?? 0) > 1;
  const wasRemoved = applied?.spec[field] !== undefined && isOld;
  return wasRemoved && patch !== null && !(field in patch);
}

/**
 * New pods can't start without their claim, so a change such as `deploy` plans an empty one. The
 * preflight check refuses that until the user accepts the loss of the data.
 */
function needsLostClaim(name: string, { change, state, next }: PlanInput): boolean {
  const live = state.deployment?.spec;
  const { template = {}, replicas = 1 } = next.spec ?? {};
  const wasListed = change.applied?.spec.volumeClaims?.some((each) => each.name === name) ?? false;
  const isNeeded = listVolumeClaimNames(template).includes(name);
  const addsPods = replicas > (live?.replicas ?? 0);
  const replacesPods = !isEquivalent(live?.template, template, 'template');
  return wasListed && isNeeded && (addsPods || replacesPods);
}

/** Deletes an object that is no longer in the spec, but only if Windlass owns it. */
function planRemoval({ row, name, desired, live }: Dependent, { change, state }: PlanInput) {
  if (desired !== null || live === null || !canWriteDependent(row, live, change)) return null;
  const isUsed = isInput(row) && (state.usedFiles?.includes(name) ?? true);
  return isUsed || live.metadata.deletionTimestamp ? null : toDeleteCall(row.kind, live);
}
