/** Starts a restore test. Workers finish it, and delete its copy. Read next: verify-schedule.ts. */

import { type Result } from '@windlass/base';
import { type Backup, Operator, toCopyName } from '@windlass/database-model';
import { type Advice, advise, prepend, steps, toAdvice } from '@windlass/database-model/diagnosis';
import {
  type AcceptContext,
  type AcceptedOperation,
  type CreateDatabaseOutcome,
  type DatabaseRecord,
  findOpenTest,
  findRetry,
  lockDatabase,
  type NewDatabase,
  type OpenTest,
  startTest,
} from '@windlass/database-store';
import type { WindlassError } from '@windlass/errors';
import type { Transaction } from '@windlass/postgres';
import { formatIdentifier } from '@windlass/team-model';
import { requireKube } from '../common/cluster/connection.ts';
import type { Caller } from '../common/http/caller.ts';
import { type Command, toWriteContext } from '../common/use-cases/command.ts';
import { readBackups } from './backups.ts';
import { type ChangeResult, completeOperation } from './complete.ts';
import { prepareCreation, randomSuffix } from './create.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { noDatabase, toConflict, toError, toResult } from './errors.ts';
import { requireDatabase, requireNoCopy } from './find.ts';

/** Returns the copy and its creation. If a test is already running, it returns that one. */
export async function verifyDatabase(
  deps: DatabaseDeps,
  command: Command,
  target: string,
): Promise<ChangeResult> {
  const context = { ...toWriteContext(command, `VERIFY ${target}`, {}), ...deps.limits };
  const original = await requireDatabase(deps, command.caller, target);
  requireNoCopy(original);
  // This reads the cluster, so it runs before any row is locked.
  const copy = await toResult(prepareCopy(deps, command.caller, original));
  const accepted = await deps.databases.transaction((tx) =>
    acceptTest(tx, context, original, copy),
  );
  return completeOperation(deps, command, target, accepted);
}

/** @param copy a retry or a running test needs no new copy, so they ignore its error */
export async function acceptTest(
  tx: Transaction,
  context: AcceptContext,
  { id, name }: DatabaseRecord,
  copy: Result<NewDatabase, unknown>,
): Promise<AcceptedOperation> {
  const original = await lockDatabase(tx, context.scope, id);
  if (original === null) throw noDatabase(name);
  let outcome: OpenTest | CreateDatabaseOutcome | null =
    (await findRetry(tx, context)) ?? (await findOpenTest(tx, original));
  if (outcome === null) {
    if (!copy.ok) throw copy.error;
    outcome = await startTest(tx, original, { ...context, ...copy.value });
  }
  if ('operation' in outcome) return outcome;
  throw toError(outcome, outcome.kind === 'deleting' ? outcome.database.name : name);
}

/** @throws WindlassError if a restore is impossible now, or would prove nothing */
export async function prepareCopy(
  deps: DatabaseDeps,
  caller: Caller,
  original: DatabaseRecord,
): Promise<NewDatabase> {
  const { backups, window } = await readBackups(requireKube(deps.kube), original);
  const newest = backups.find(({ status }) => status === 'done');
  if (newest === undefined)
    throw cannotVerify(
      original,
      prepend('It has no completed backup.', adviseBackup(original, backups)),
    );
  if (window !== null && !window.isArchiving)
    throw cannotVerify(
      original,
      toAdvice('Its changes are not being uploaded, so its backups lack writes.'),
    );
  const copy = await prepareCreation(deps, caller, {
    name: toCopyName(original, randomSuffix()),
    engine: original.engine,
    replicas: 1,
    readOnlyLogin: false,
    backupSchedule: null,
    restore: { database: original.id, ...(window === null && { backup: newest.reference.name }) },
  });
  if (window === null) return copy;
  const mark = copy.spec.restoredFrom?.mark;
  if (mark === undefined || mark.isOutdated) {
    const problem = 'No log shows its last upload, so the check needs a new backup.';
    throw cannotVerify(original, prepend(problem, adviseBackup(original, backups)));
  }
  return copy;
}

function cannotVerify({ name }: DatabaseRecord, reason: Advice): WindlassError {
  return toConflict(prepend(`Database ${formatIdentifier(name)} can't be verified.`, reason));
}

function adviseBackup(database: DatabaseRecord, backups: readonly Backup[]): Advice {
  const { operator, spec } = database;
  if (backups.some(({ status }) => status === 'running'))
    return toAdvice('Wait for the one that is running.');
  if (spec.halted)
    return advise(database, 'It is halted. Resume it before you back it up.', [steps.resume]);
  return operator === Operator.CloudNativePg && spec.backupSchedule === null
    ? advise(database, 'Its backups are off. Turn them on first.', [steps.scheduleBackups])
    : advise(database, 'Back it up first.', [steps.backUp]);
}
