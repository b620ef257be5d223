/** The operations on a database, and the changes that they make. operations/types has their rules. */
import { parseQuantityNanos } from '@windlass/kube-model';
import { endDefaultSynchronous } from './synchronous.ts';
import { type ComparedField, comparedFields, type DatabaseSpec } from './types.ts';

export const OperationType = {
  Create: 'create',
  Delete: 'delete',
  /** Changes the number of replicas, and whether they are synchronous. */
  Scale: 'scale',
  /** Changes CPU and memory. */
  Resize: 'resize',
  /** Expands the volumes. */
  Grow: 'grow',
  /** Updates the engine. */
  Update: 'update',
  Restart: 'restart',
  Reconfigure: 'reconfigure',
  SetExtensions: 'set-extensions',
  /** Turns the read-only login on or off. */
  SetAccess: 'set-access',
  RotateCredentials: 'rotate-credentials',
  RotateReadOnlyCredentials: 'rotate-read-only-credentials',
  Backup: 'backup',
  ScheduleBackups: 'schedule-backups',
  Halt: 'halt',
  Resume: 'resume',
  /** Restores a deleted resource. */
  Recreate: 'recreate',
  /** Takes over a resource that already runs. */
  Adopt: 'adopt',
  /** Stops managing the resource, and leaves it running. */
  Unadopt: 'unadopt',
} as const;
export type OperationType = (typeof OperationType)[keyof typeof OperationType];

/** The operations that create the database's resource. */
export const creationTypes: readonly OperationType[] = [
  OperationType.Create,
  OperationType.Recreate,
];

export function isCreation(type: OperationType): boolean {
  return creationTypes.includes(type);
}

/** Whether an operation changes the read-only login, and nothing else. */
export function isLoginChange(type: OperationType): boolean {
  return type === OperationType.SetAccess || type === OperationType.RotateReadOnlyCredentials;
}

/** The fields of the spec that an operation changes, with their new values. */
export type SpecChange = Partial<DatabaseSpec>;

export type Operation = { readonly type: OperationType; readonly change: SpecChange };

/** The spec after a change. An explicit `backupSchedule: null` or `synchronous: false` declines that feature. */
export function applyChange(spec: DatabaseSpec, requested: SpecChange): DatabaseSpec {
  const change = endDefaultSynchronous(spec, requested);
  const { backupSchedule, synchronous, synchronousByDefault: isDefault = false } = change;
  return {
    ...spec,
    ...change,
    ...(backupSchedule !== undefined && { backupsDeclined: backupSchedule === null }),
    ...(synchronous !== undefined && { synchronousDeclined: !synchronous && !isDefault }),
    ...(synchronous !== undefined &&
      spec.synchronousByDefault && { synchronousByDefault: isDefault }),
  };
}

/** The spec after these operations, in their order. */
export function planSpec(
  spec: DatabaseSpec,
  open: readonly { readonly change: SpecChange }[],
): DatabaseSpec {
  return open.reduce((sum, { change }) => applyChange(sum, change), spec);
}

/** Whether the resource has all values of a change. False if one of them can't be read from it. */
export function isAppliedTo(change: SpecChange, found: Pick<DatabaseSpec, ComparedField>): boolean {
  const entries = Object.entries(change).filter(([field]) => field !== 'synchronousByDefault');
  return (
    entries.length > 0 &&
    entries.every(
      ([field, value]) =>
        comparedFields.some((each) => each === field) &&
        isSameValue(field, value, Reflect.get(found, field)),
    )
  );
}

/** The storage that counts towards the user's quota, in bytes. */
export function storageBytes({ replicas, storage }: DatabaseSpec): number {
  return replicas * Number((parseQuantityNanos(storage) ?? 0n) / 1_000_000_000n);
}

/** Whether a volume is larger than another one. */
export function isLarger(left: string, right: string): boolean {
  return (parseQuantityNanos(left) ?? 0n) > (parseQuantityNanos(right) ?? 0n);
}

const quantityFields: ReadonlySet<string> = new Set(['cpu', 'memory', 'storage']);

/** Whether two values of a field mean the same, such as `1Gi` and `1024Mi`, but not the versions 17.1 and 17.10. */
export function isSameValue(field: string, left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (!quantityFields.has(field) || typeof left !== 'string' || typeof right !== 'string')
    return false;
  const nanos = parseQuantityNanos(left);
  return nanos !== null && nanos === parseQuantityNanos(right);
}
