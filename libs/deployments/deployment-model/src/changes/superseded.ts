/**
 * Decides whether a revision is still in effect. If not, the deployment's health isn't about it.
 */
import { type DeploymentSpec, diffSpecs, type SpecChange } from '../spec/index.ts';
import {
  isChangedByOthers,
  type ObservedState,
  wasDeletedOrReverted,
  wasEdited,
} from './changed-by-others.ts';

export type AwaitedRevision = SpecChange & {
  readonly operation: string;
  /** The spec of the last earlier revision that didn't fail. Null if there is none. */
  readonly previousSpec: DeploymentSpec | null;
};

/**
 * The fields of a revision that a later spec changes, removes or restores. Added fields don't
 * count. Nor does scaling, pausing or restarting, unless it undoes the revision.
 */
export function findReplacedFields(own: AwaitedRevision, later: DeploymentSpec): readonly string[] {
  const changed = diffSpecs(own.previousSpec, own.spec).map(({ field }) => field);
  return diffSpecs(own.spec, later)
    .filter(({ field, before, after }) => {
      if (field === 'replicas') return isScaling(own);
      if (field === 'paused') return own.operation === 'PAUSE';
      if (field === 'restartedAt') return (after ?? '') < (before ?? '');
      return before !== null || changed.includes(field);
    })
    .map(({ field }) => field);
}

/** Whether the revision changes the replicas of a deployment that exists. */
export function isScaling({ operation, spec, previousSpec }: AwaitedRevision): boolean {
  return operation === 'SCALE' || (previousSpec ?? spec).replicas !== spec.replicas;
}

/**
 * Whether the revision was undone outside of Windlass. Earlier edits of other fields don't count.
 */
export function isOverwritten({ spec, patch }: AwaitedRevision, seen: ObservedState): boolean {
  const { replicas: _replicas, paused: _paused, restartedAt: _restartedAt, ...fields } = spec;
  const written = Object.entries(fields).filter(([name]) => name in (patch ?? spec));
  return (
    wasDeletedOrReverted(seen) ||
    wasEdited(fields, seen) ||
    isChangedByOthers(Object.fromEntries(written), seen)
  );
}
