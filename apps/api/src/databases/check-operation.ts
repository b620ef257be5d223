/** Checks an operation: its fields, and whether the state of the database allows it. */

import { toNameArguments } from '@windlass/base';
import {
  canKeepData,
  checkChange,
  checkDatabaseVersion,
  findDrivers,
  type Offer,
  OperationType,
  type SpecChange,
} from '@windlass/database-model';
import { adviseRecreate } from '@windlass/database-model/diagnosis';
import {
  type DatabaseRecord,
  DatabaseStatus,
  type PlannedOperation,
} from '@windlass/database-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { requireBackupDriver, scheduleProblem } from './backups.ts';
import { adviseCreateAgain, invalidChange } from './errors.ts';
import type { StartOperationBody } from './schemas/operation.ts';

type StartedType = StartOperationBody['type'];

/** The fields that each type of operation changes. At least one is required. */
const fieldsByType: Readonly<Record<StartedType, readonly (keyof SpecChange)[]>> = {
  scale: ['replicas'],
  resize: ['cpu', 'memory'],
  grow: ['storage'],
  update: ['version'],
  reconfigure: ['config'],
  'schedule-backups': ['backupSchedule'],
  backup: [],
  restart: [],
  'rotate-credentials': [],
  halt: [],
  resume: [],
  recreate: [],
};

/** @throws WindlassError if the body lacks a field of its type, or has one of another type */
export function toSpecChange({ type, ...given }: StartOperationBody): SpecChange {
  const taken = fieldsByType[type];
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
  if (type === 'halt') return { halted: true };
  if (type === 'resume') return { halted: false };
  return given;
}

/**
 * @param database as it will be when the operation starts
 * @throws WindlassError if the operation isn't possible
 */
export function checkOperation(
  database: DatabaseRecord,
  operation: PlannedOperation,
  offers: readonly Offer[] | null,
): void {
  const { type, change } = operation;
  const conflict = findConflict(operation, database);
  if (conflict !== null) throw new WindlassError('conflict', conflict);
  if (type === OperationType.Delete) return;
  // A backup in an archive is useless without the WAL, which is only archived with a schedule.
  const needsSchedule =
    type === OperationType.Backup && requireBackupDriver(database).store !== null;
  if (needsSchedule && database.spec.backupSchedule === null) {
    const command = `windlass db schedule-backups ${toNameArguments(database.name)} --backup-schedule '0 3 * * *'`;
    throw new WindlassError(
      'conflict',
      `Backups of this database are off. To turn them on, which restarts it, run \`${command}\`.`,
    );
  }
  const problems = findChangeProblems(database, change, offers);
  if (problems.length > 0) throw invalidChange(problems);
}

const beingDeletedMessage = 'The database is being unadopted, or deleted with its data.';

function findDeletionConflict(
  { name, status, deletionProtection, engine, operator, adopted }: DatabaseRecord,
  removesData: boolean,
): string | null {
  if (deletionProtection)
    return `The database is protected from deletion. To allow it, run \`windlass db unprotect ${toNameArguments(name)}\`.`;
  if (status === DatabaseStatus.Gone) return beingDeletedMessage;
  if (removesData) return null;
  if (status === DatabaseStatus.Deleted) return 'The database is deleted, and its data is kept.';
  if (canKeepData(engine, operator) && !adopted?.isForeign) return null;
  const reason = canKeepData(engine, operator)
    ? "Windlass can't create an adopted resource again"
    : `${operator} removes the volumes of a deleted database`;
  return (
    `${reason}. To keep the data, run \`windlass db halt ${toNameArguments(name)}\` instead. ` +
    `To remove it permanently, run \`windlass db delete ${toNameArguments(name)} --delete-data\`.`
  );
}

/** Why the state of the database doesn't allow the operation; null if it does. */
export function findConflict(
  { type, removesData = false }: PlannedOperation,
  database: DatabaseRecord,
): string | null {
  if (type === OperationType.Delete) return findDeletionConflict(database, removesData);
  const { name, status, spec, health } = database;
  if (status === DatabaseStatus.Gone) return beingDeletedMessage;
  if (status !== DatabaseStatus.Present) {
    return `The database is deleted. ${adviseCreateAgain(database)}`;
  }
  switch (type) {
    case OperationType.Resume:
      return spec.halted ? null : 'The database is not halted.';
    case OperationType.Recreate:
      if (health !== 'missing') return "The database's resource is not missing.";
      return database.adopted?.isForeign ? adviseRecreate(database) : null;
    case OperationType.Adopt:
      return 'The database is already adopted.';
    case OperationType.Unadopt:
    case OperationType.Create:
      return null;
    case OperationType.Halt:
      return spec.halted ? 'The database is already halted.' : null;
    default:
      return spec.halted
        ? `The database is halted. Resume it first: \`windlass db resume ${toNameArguments(name)}\``
        : null;
  }
}

function findChangeProblems(
  { engine, operator, spec }: DatabaseRecord,
  change: SpecChange,
  offers: readonly Offer[] | null,
): readonly FieldProblem[] {
  const [driver] = findDrivers(engine, operator);
  const problems: FieldProblem[] =
    driver === undefined ? [] : [...checkChange(driver, spec, change)];
  const schedule = scheduleProblem(change.backupSchedule);
  if (schedule !== null) problems.push(schedule);
  // Without the cluster, the version is accepted. The operator also checks it.
  if (typeof change.version !== 'string' || offers === null) return problems;
  const message = checkDatabaseVersion(offers, change.version, spec.version);
  return message === null ? problems : [...problems, { field: 'version', message }];
}
