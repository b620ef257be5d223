/** The edits of others that a change undoes: its repairs, and the list items that it drops. */
import { canonicalJson, formatNames } from '@windlass/base';
import type { Deployment, KubeObject } from '@windlass/kube-model';
import { type Drift, findDrift, listEditedFields } from '../changes/drift.ts';
import type { DesiredChange, PlannedCall } from '../changes/objects.ts';
import { type Dependent, listDependents } from '../changes/plan-dependents.ts';
import { find } from '../policy/paths.ts';
import { applyCall } from './apply-call.ts';
import type { Proposal } from './types.ts';

export type UndoneEdit = Pick<PlannedCall, 'kind' | 'name'> & {
  /** What was changed, as a sentence without its period. Null: the object was deleted. */
  readonly edit: string | null;
};

type Context = {
  /** The change, but with the spec that was applied last. */
  readonly applied: DesiredChange;
  readonly change: DesiredChange;
  readonly live: Deployment | null;
  readonly next: Deployment;
  readonly drift: readonly Drift[];
  readonly dependents: readonly Dependent[];
};

/** @param next the Deployment after the change */
export function listUndoneEdits(
  { change, state, calls }: Proposal,
  next: Deployment,
): UndoneEdit[] {
  if (change.applied === null) return [];
  const applied = { ...change, spec: change.applied.spec };
  const live = state.deployment;
  const drift = findDrift(applied, state);
  const dependents = listDependents(applied, state, live);
  const context = { applied, change, live, next, drift, dependents };
  return calls.flatMap((call) =>
    call.kind === 'Deployment' ? findInDeployment(call, context) : findInDependent(call, context),
  );
}

function findInDeployment(
  call: PlannedCall,
  { applied, change, live, next }: Context,
): UndoneEdit[] {
  if (live === null) return [{ kind: call.kind, name: call.name, edit: null }];
  return findDropped(call, listEditedFields(applied, live), listEditedFields(change, next));
}

function findInDependent(call: PlannedCall, context: Context): UndoneEdit[] {
  const { kind, name, verb } = call;
  const drift = context.drift.find((each) => each.kind === kind && each.name === name);
  // Beside an Ingress, a route is created at an admin's request.
  const isRequested = kind === 'HTTPRoute' && drift?.isCritical === false;
  if (verb === 'create' && drift && !isRequested) return [{ kind, name, edit: null }];

  const dependent = context.dependents.find((each) => each.row.kind === kind && each.name === name);
  if (verb !== 'patch' || dependent === undefined) return [];
  const patched = applyCall(dependent.live, call);
  if (drift !== undefined && isRepaired(drift, patched, context))
    return [{ kind, name, edit: drift.message }];

  const ownOrKept = [...listItems(dependent.desired), ...listItems(patched)];
  return findDropped(call, listItems(dependent.live), ownOrKept);
}

function isRepaired(drift: Drift, patched: KubeObject | null, { change, next }: Context): boolean {
  const afterwards = { deployment: next, dependents: { [drift.kind]: [patched] } };
  return !findDrift(change, afterwards).map(toKey).includes(toKey(drift));
}

function toKey({ reason, kind, name, fields = [] }: Drift): string {
  return canonicalJson([reason, kind, name, fields]);
}

function findDropped(
  { kind, name }: PlannedCall,
  present: readonly string[],
  kept: readonly string[],
): UndoneEdit[] {
  const dropped = new Set(present.filter((each) => !kept.includes(each)));
  if (dropped.size === 0) return [];
  const edit = `The ${kind} ${name} was changed outside of Windlass: ${formatNames([...dropped])}`;
  return [{ kind, name, edit }];
}

/** A patch replaces these lists of a Service, an Ingress or an HTTPRoute as a whole. */
const itemNouns = {
  'spec.ports.*.port': 'port',
  'spec.rules.*.host': 'host',
  'spec.rules.*.http.paths.*.path': 'path',
  'spec.hostnames.*': 'host',
};

/** Such as `port 9090`. */
function listItems(object: KubeObject | null): string[] {
  return Object.entries(itemNouns).flatMap(([path, noun]) =>
    find({ path: [], value: object }, path).map(({ value }) => `${noun} ${String(value)}`),
  );
}
