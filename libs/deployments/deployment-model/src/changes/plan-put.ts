/**
 * Decides what a PUT changes. Like `kubectl apply`, it compares the body with the last spec and
 * with the cluster:
 *
 * - A field of the body is set, even if it was changed or removed with kubectl.
 * - A field that only the last spec has is removed.
 * - All other fields stay.
 *
 * It treats the spec as JSON, so a new field of the spec needs no code here. Its default belongs in
 * ../spec/same-spec.ts.
 */

import { isObject } from '@windlass/base';
import { getMember, split } from '../pod/fields.ts';
import { type DeploymentSpec, isSameSpec, type SpecChange } from '../spec/index.ts';
import {
  isChangedByOthers,
  type ObservedState,
  wasDeletedOrReverted,
  wasEdited,
} from './changed-by-others.ts';

/** The body of a PUT. Only operations set `paused` and `restartedAt`. */
export type PutSpec = Omit<DeploymentSpec, 'replicas' | 'paused' | 'restartedAt'> & {
  /** If omitted, the replica count doesn't change. */
  readonly replicas?: number;
};

export type PutState = {
  /** The newest spec that wasn't rejected. */
  readonly last: DeploymentSpec;
  /** Whether the newest revision has failed. */
  readonly hasFailed: boolean;
  /** Whether a revision waits for other documents of its file. Only a later revision cancels it. */
  readonly isWaiting?: boolean;
  /** The `restartedAt` of a restart for a changed secret that has failed since the last success. */
  readonly failedRestart?: string | undefined;
  /** Whether the cluster is known to differ from that spec. See drift.ts. */
  readonly hasDrifted?: boolean;
  /** The spec that was applied last; null if there is none. */
  readonly applied: DeploymentSpec | null;
  /** The revisions that are accepted, but haven't finished. */
  readonly open: readonly SpecChange[];
  /** Null if the cluster hasn't been read since a revision was last applied. */
  readonly seen: ObservedState | null;
};

const operated: ReadonlySet<string> = new Set(['paused', 'restartedAt']);

/** Null if the deployment already matches the body, or will after its open revisions. */
export function planPut(body: PutSpec, state: PutState): SpecChange | null {
  const { last, applied, open } = state;
  const { replicas = last.replicas, ...fields } = body;
  const spec = { ...fields, replicas, ...split(last, operated)[0] };
  const isSame = isSameSpec(spec, last);
  const needsRevision = state.hasFailed || state.hasDrifted || state.isWaiting;
  if (isSame && !needsRevision && !differsInCluster(fields, state)) return null;
  // An open revision may fail and leave its removed fields in place, so remove those here too.
  const earlier = [last, applied, ...open.map((each) => each.spec)];
  const [, patch] = split(withRemovals(fields, earlier), new Set(['replicas', ...operated]));
  // Omit an unchanged replica count, which would overwrite that of somebody else's autoscaler.
  const isNamed = last.autoscale ? 'replicas' in body : replicas !== last.replicas;
  // The same body retries what has failed. Otherwise, pods with an old password would count as healthy.
  const { failedRestart } = state;
  const restart = isSame && failedRestart !== undefined ? { restartedAt: failedRestart } : {};
  return {
    spec: { ...spec, ...restart },
    patch: { ...patch, ...restart, ...(isNamed && { replicas }) },
  };
}

/** Fields that an open revision sets don't count: the cluster will get them anyway. */
function differsInCluster(fields: object, { open, seen }: PutState): boolean {
  if (seen === null) return false;
  if (open.length === 0 && wasDeletedOrReverted(seen)) return true;
  const notInOpenRevisions = Object.entries(fields).filter(([name]) =>
    open.every(({ patch }) => patch !== null && !(name in patch)),
  );
  const compared = Object.fromEntries(notInOpenRevisions);
  return wasEdited(compared, seen) || isChangedByOthers(compared, seen);
}

/** The JSON Merge Patch that turns each of the earlier values into the desired one. */
function withRemovals(desired: object, earlier: readonly unknown[]): Record<string, unknown> {
  const objects = earlier.filter(isObject);
  const patch = new Map<string, unknown>(objects.flatMap(Object.keys).map((name) => [name, null]));
  for (const [name, value] of Object.entries(desired)) {
    const former = objects.map((each) => getMember(each, name));
    patch.set(name, isObject(value) ? withRemovals(value, former) : value);
  }
  return Object.fromEntries(patch);
}
