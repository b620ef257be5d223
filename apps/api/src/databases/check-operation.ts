/** Checks an operation: its fields, and whether the state of the database allows it. */

import {
  checkChange,
  type DatabaseSpec,
  drivers,
  getDriver,
  type Offer,
  OperationType,
  type SpecChange,
  versionProblem,
} from '@windlass/database-model';
import {
  type DatabaseOperation,
  type DatabaseRecord,
  DatabaseStatus,
  type PlannedOperation,
} from '@windlass/database-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { requireBackupDriver, scheduleProblem } from './backups.ts';
import { adviseCreateAgain, invalidChange } from './errors.ts';
import type { StartOperationBody } from './schemas/operation.ts';

type StartedType = StartOperationBody['type'];

/** The fields that each type changes. It needs at least one of them. */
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
    throw new WindlassError(
      'validation-failed',
      'The fields do not match the type of the operation.',
      {
        fields: problems,
      },
    );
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
  { type, change, removesData = false }: PlannedOperation,
  offers: readonly Offer[] | null,
): void {
  const isDeletion = type === OperationType.Delete;
  const conflict = isDeletion
    ? deletionConflict(database, removesData)
    : findConflict(type, database);
  if (conflict !== null) throw new WindlassError('conflict', conflict);
  if (isDeletion) return;
  if (type === OperationType.Backup || type === OperationType.ScheduleBackups) {
    requireBackupDriver(database);
  }
  const problems = changeProblems(database, change, offers);
  if (problems.length > 0) throw invalidChange(problems);
}

const beingDeletedMessage = 'The database and its data are being deleted.';

function deletionConflict(
  { name, status, deletionProtection, engine, operator }: DatabaseRecord,
  removesData: boolean,
): string | null {
  if (deletionProtection)
    return `The database is protected from deletion. To allow it, run \`windlass db unprotect ${name}\`.`;
  if (status === DatabaseStatus.Gone) return beingDeletedMessage;
  if (removesData) return null;
  if (status === DatabaseStatus.Deleted) return 'The database is deleted, and its data is kept.';
  if (operator === null || getDriver(engine, operator).keepData !== null) return null;
  return (
    `${operator} removes the volumes of a deleted database. To keep the data, run \`windlass db halt ${name}\` instead. ` +
    `To remove it permanently, run \`windlass db delete ${name} --delete-data\`.`
  );
}

/** Whether the API would accept a retry of this operation now. */
export function canRetry(
  { type, removesData }: DatabaseOperation,
  database: DatabaseRecord,
): boolean {
  const conflict =
    type === OperationType.Delete
      ? deletionConflict(database, removesData)
      : findConflict(type, database);
  return conflict === null;
}

function findConflict(type: OperationType, database: DatabaseRecord): string | null {
  const { name, status, spec, health } = database;
  if (status === DatabaseStatus.Gone) return beingDeletedMessage;
  if (status !== DatabaseStatus.Present) {
    return `The database is deleted. ${adviseCreateAgain(database)}`;
  }
  switch (type) {
    case OperationType.Resume:
      return spec.halted ? null : 'The database is not halted.';
    case OperationType.Recreate:
      return health === 'missing' ? null : "The database's resource is not missing.";
    case OperationType.Create:
      return null;
    case OperationType.Halt:
      return spec.halted ? 'The database is already halted.' : null;
    default:
      return spec.halted
        ? `The database is halted. Resume it first: \`windlass db resume ${name}\``
        : null;
  }
}

function changeProblems(
  { engine, operator, spec }: DatabaseRecord,
  change: SpecChange,
  offers: readonly Offer[] | null,
): readonly FieldProblem[] {
  const driver = drivers.find(
    (each) => each.engine === engine && (operator === null || each.operator === operator),
  );
  const problems: FieldProblem[] =
    driver === undefined ? [] : [...checkChange(driver, spec, change)];
  const schedule = scheduleProblem(change.backupSchedule);
  if (schedule !== null) problems.push(schedule);
  const version = findVersionProblem(spec, change, offers);
  return version === null ? problems : [...problems, { field: 'version', message: version }];
}

/** Null if the version is valid, or the cluster is unreachable. The operator also checks it. */
function findVersionProblem(
  spec: DatabaseSpec,
  { version }: SpecChange,
  offers: readonly Offer[] | null,
): string | null {
  if (version === undefined || version === null || offers === null) return null;
  return versionProblem(offers, version, spec.version);
}
