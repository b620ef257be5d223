/**
 * Writes to Kubernetes, as data. Each one has the object as it was read, and only succeeds if that
 * object is unchanged. So a worker that was paused can't undo what another worker has done since.
 * The plan's own earlier writes don't count as changes: the executor passes their versions on.
 */
import type { Problem } from '../operations/operation-codes.ts';
import type { ClusterObject, ObjectKind } from '../spec/types.ts';

/** RFC 6902 */
export type PatchOperation =
  | { readonly op: 'add'; readonly path: string; readonly value: unknown }
  | { readonly op: 'remove'; readonly path: string };

/** RFC 7396, in which null removes a field. */
export type MergePatch = { readonly metadata?: object; readonly [field: string]: unknown };

type Request =
  | { readonly verb: 'create'; readonly manifest: ClusterObject }
  /** Server-side apply. If `object` is null, the object must still be missing. */
  | {
      readonly verb: 'apply';
      readonly object: ClusterObject | null;
      readonly manifest: ClusterObject;
    }
  | { readonly verb: 'merge-patch'; readonly object: ClusterObject; readonly patch: MergePatch }
  | {
      readonly verb: 'json-patch';
      readonly object: ClusterObject;
      readonly operations: readonly PatchOperation[];
    }
  | { readonly verb: 'delete'; readonly object: ClusterObject };

/** By default, the check ends if the write fails, and a later check tries again. */
export type ClusterWrite = Request & {
  readonly kind: ObjectKind;
  /** If Kubernetes rejects the write, the operation fails, and this says why. */
  readonly explainRejection?: (message: string) => Problem;
  /**
   * If the write fails, the check logs that, and continues. With `unless-outdated`, a conflict still
   * makes the check plan again.
   */
  readonly skipOnFailure?: 'always' | 'unless-outdated';
};

export function toDeletion(kind: ObjectKind, object: ClusterObject): ClusterWrite {
  return { verb: 'delete', kind, object };
}

export function toMergePatch(
  kind: ObjectKind,
  object: ClusterObject,
  patch: MergePatch,
): ClusterWrite {
  return { verb: 'merge-patch', kind, object, patch };
}

/** Empty if there are no operations. */
export function toJsonPatch(
  kind: ObjectKind,
  object: ClusterObject,
  operations: readonly PatchOperation[],
): readonly ClusterWrite[] {
  return operations.length === 0 ? [] : [{ verb: 'json-patch', kind, object, operations }];
}

/** Makes a rejection of these writes fail the operation. A write with its own explanation keeps it. */
export function failOnRejection(
  writes: readonly ClusterWrite[],
  explainRejection: (message: string) => Problem,
): readonly ClusterWrite[] {
  return writes.map((write) => ({ explainRejection, ...write }));
}
