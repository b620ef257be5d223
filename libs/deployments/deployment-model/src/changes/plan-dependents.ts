/** Plans the calls for the objects that belong to a Deployment, from the table in dependents.ts. */

import type { Deployment, KubeObject } from '@windlass/kube-types';
import { toFields } from '../pod/fields.ts';
import { applyMergePatch, readOwnership, toDeployment } from '../spec/index.ts';
import { toDeleteCall, toPatchCall, withOwnMetadata } from './calls.ts';
import { dependentRows } from './dependents.ts';
import { merge, toMergePatch } from './merge.ts';
import type {
  ClusterState,
  DependentRow,
  DesiredChange,
  PlannedCall,
  PlannedKind,
} from './objects.ts';
import { canWriteDependent } from './ownership.ts';
import type { Baseline } from './plan-deployment.ts';

/** One object that is desired, or live, or both. */
export type Dependent = {
  readonly row: DependentRow;
  readonly name: string;
  readonly desired: KubeObject | null;
  readonly live: KubeObject | null;
};

/** @param deployment the Deployment after the change; null only lists the live objects */
export function listDependents(
  { spec, identity }: DesiredChange,
  { dependents }: ClusterState,
  deployment: Deployment | null,
): readonly Dependent[] {
  return dependentRows.flatMap((row) => {
    const desired = deployment === null ? [] : row.render(spec, identity, deployment);
    const live = dependents[row.kind] ?? [];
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
export function findLive(
  { deployment, dependents }: ClusterState,
  { kind, name }: { readonly kind: PlannedKind; readonly name: string },
): KubeObject | null {
  return kind === 'Deployment' ? deployment : findByName(dependents[kind] ?? [], name);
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

/** All calls in their order: the early objects, the Deployment, the other objects, the deletions. */
export function planDependents(
  dependents: readonly Dependent[],
  deploymentCall: PlannedCall | null,
  { change, state, baseline }: PlanInput,
): readonly (PlannedCall | null)[] {
  const isPaused = toMergedDeployment(state.deployment, [deploymentCall]).spec?.paused === true;
  const write = (each: Dependent) => planWrite(each, { change, state, baseline }, isPaused);
  const early = dependents.filter(({ row, desired }) => row.isEarly && desired !== null);
  const isOrphan = ({ row, live }: Dependent) =>
    !row.isShared && (live === null ? state.deployment === null : !live.metadata.ownerReferences);
  return [
    ...early.map(write).map((call) => call && { ...call, isEarly: true }),
    deploymentCall,
    ...early.filter(isOrphan).map(({ row, name }) => ({ kind: row.kind, name, ...own })),
    ...dependents.filter(({ row }) => !row.isEarly).map(write),
    ...dependents.map((each) => planRemoval(each, change, state)),
  ];
}

const own = { verb: 'own' } as const;

type PlanInput = {
  readonly change: DesiredChange;
  readonly state: ClusterState;
  readonly baseline: Baseline;
};

function planWrite(
  { row, name, desired, live }: Dependent,
  { change, state, baseline: { before, named } }: PlanInput,
  isPaused: boolean,
): PlannedCall | null {
  const { kind, field, keep = (manifest) => manifest } = row;
  if (desired === null) return null;
  if (live === null) {
    return (row.hasPods ? isPaused : staysDeleted(row, change, state))
      ? null
      : { kind, name, verb: 'create', object: row.toNew?.(desired, change) ?? desired };
  }
  if (row.isEarly) return null;
  const { identity } = change;
  const deployment = state.deployment ?? toDeployment(before, identity);
  const old = findByName(row.render(before, identity, deployment), name);
  const sides = {
    before: old && keep(old, live, isPaused),
    after: keep(desired, live, isPaused),
    named: {
      metadata: withOwnMetadata(identity, { labels: named['labels'] }),
      spec: row.toNamed?.(desired, named) ?? (named[field] && toFields(desired)['spec']),
    },
  };
  return toPatchCall(kind, live, toMergePatch(live, merge(live, sides)));
}

/** An object that was deleted outside of Windlass is only recreated by a change that sets its field. */
function staysDeleted(
  { field, isEarly }: DependentRow,
  { patch, applied }: DesiredChange,
  { deployment }: ClusterState,
): boolean {
  const wasRemoved =
    deployment !== null &&
    applied?.spec[field] !== undefined &&
    readOwnership(deployment.metadata).revision === applied.revision;
  return wasRemoved && !isEarly && patch !== null && !(field in patch);
}

/** Deletes an object that is no longer in the spec, but only if Windlass owns it. */
function planRemoval(
  { row, desired, live }: Dependent,
  change: DesiredChange,
  state: ClusterState,
): PlannedCall | null {
  if (desired !== null || live === null || !canWriteDependent(row, live, change)) return null;
  const isKept = live.metadata.deletionTimestamp !== undefined || row.isInUse?.(live, state);
  return isKept ? null : toDeleteCall(row.kind, live);
}
