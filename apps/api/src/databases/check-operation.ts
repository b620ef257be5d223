/** Checks an operation against the state that the database will have when its turn comes. */
import { fail, ok, type Result } from '@windlass/base';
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
  type OperationInput,
  type PlannedOperation,
} from '@windlass/database-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { requireBackupDriver, scheduleProblem } from './backups.ts';
import { adviseCreateAgain } from './errors.ts';

/** Deleting a deleted database only makes sense if its data is to be removed too. */
export function plannedDeletion(removesData: boolean): OperationInput['plan'] {
  return (database) => {
    const conflict = deletionConflict(database, removesData);
    if (conflict !== null) return fail(new WindlassError('conflict', conflict));
    return ok({ type: OperationType.Delete, change: {}, removesData });
  };
}

const beingDeletedMessage = 'The database is being deleted, with its data.';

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

/** Checks all other operations against the state that the database will have. */
export function plannedOperation(
  type: OperationType,
  change: SpecChange,
  offers: readonly Offer[] | null,
): OperationInput['plan'] {
  return (database): Result<PlannedOperation, unknown> => {
    const conflict = findConflict(type, database);
    if (conflict !== null) return fail(new WindlassError('conflict', conflict));
    if (type === OperationType.Backup || type === OperationType.ScheduleBackups) {
      requireBackupDriver(database);
    }
    const problems = changeProblems(database, change, offers);
    if (problems.length === 0) return ok({ type, change });
    return fail(
      new WindlassError('validation-failed', 'This change of the database is not possible.', {
        fields: problems,
      }),
    );
  };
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

/** Null if the version is fine, or the cluster can't be asked. The operator also checks it. */
function findVersionProblem(
  spec: DatabaseSpec,
  { version }: SpecChange,
  offers: readonly Offer[] | null,
): string | null {
  if (version === undefined || version === null || offers === null) return null;
  return versionProblem(offers, version, spec.version);
}
