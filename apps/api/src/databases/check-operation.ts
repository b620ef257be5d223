/** Checks an operation: its fields, and whether the state of the database allows it. */

import {
  type DatabaseSpec,
  describeStuck,
  findConflict,
  hasDeclinedBackups,
  operationRules,
  type SpecChange,
} from '@windlass/database-model';
import {
  type DatabaseOperation,
  type DatabaseRecord,
  type PlannedOperation,
} from '@windlass/database-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { type DatabaseDeps } from './dependencies.ts';
import { invalidChange, toConflict } from './errors.ts';
import type { StartOperationBody } from './schemas/operation.ts';

/** @throws WindlassError if the body lacks a field of its type, or has one of another type */
export function toSpecChange({ type, ...given }: StartOperationBody): SpecChange {
  const { fields: taken, sets } = operationRules[type];
  const problems: FieldProblem[] = Object.keys(given)
    .filter((field) => !taken.some((each) => each === field))
    .map((field) => ({ field, message: `must be left out, because ${type} doesn't change it` }));
  const [first] = taken;
  if (first !== undefined && taken.every((field) => !(field in given))) {
    problems.push({ field: first, message: `is required for ${type}` });
  }
  if (problems.length > 0) {
    const detail = 'The fields do not match the type of the operation.';
    throw new WindlassError('validation-failed', detail, { fields: problems });
  }
  return sets ?? given;
}

/** @param database as it will be after the `open` operations. @throws `conflict` */
export function requireNoConflict(
  operation: PlannedOperation,
  database: DatabaseRecord,
  open: readonly DatabaseOperation[],
): void {
  const conflict = findConflict(operation, database);
  if (conflict === null) return;
  // No open operation is the reason why a deletion is rejected, except for an earlier removal.
  const isIndependent = operation.type === 'delete' && database.status === 'present';
  const stuck = isIndependent ? null : describeStuck(open, database, Date.now());
  if (stuck === null) throw toConflict(conflict);
  const next = [...conflict.next, ...stuck.next];
  throw toConflict({ text: `${conflict.text} ${stuck.text}`, next });
}

/** A database and its copies keep the extensions that were allowed earlier. */
export function requireAllowedExtensions(
  { allowedExtensions }: DatabaseDeps,
  spec: DatabaseSpec,
  { extensions = [] }: SpecChange,
): void {
  const name = extensions.find(
    (each) => ![...allowedExtensions, ...spec.extensions].includes(each),
  );
  if (name === undefined) return;
  const message = `must not contain ${name}. DATABASE_EXTENSIONS allows: ${allowedExtensions.join(', ') || 'none'}`;
  throw invalidChange([{ field: 'extensions', message }]);
}

/** An interval that is already set can stay: its tests pause while backups are off. */
export function requireBackupsForTests(
  spec: DatabaseSpec,
  currentDays: number | null,
  requestedDays: number | null = null,
): void {
  if (requestedDays === null || requestedDays === currentDays || !hasDeclinedBackups(spec)) return;
  throw new WindlassError('validation-failed', 'Restore tests need backups.', {
    fields: [
      { field: 'verifyEveryDays', message: 'must be left out while backups are turned off' },
    ],
  });
}
