/** The operations that take a backup, and that change the schedule of backups. */
import { type Advice, advise, steps, toAdvice } from '../../diagnosis/advice.ts';
import { getDriver } from '../../drivers/registry.ts';
import type { Database } from '../records.ts';
import type { Completion } from '../steps/action.ts';
import type { OperationContext } from '../steps/context.ts';
import { backupBeforeArchiveEnds, creation, firstSchedule, resumption } from './dependencies.ts';
import { type OperationRules, usual } from './rules.ts';

const backup: OperationRules = {
  ...usual,
  pastTense: 'backed up',
  disruption: null,
  conflicts: [...usual.conflicts, whenBackupsAreOff],
  queue: {
    stoppable: 'always',
    onStop: 'leave',
    isCorrectable: false,
    holdsDeletion: true,
    onFullDisk: 'continue',
    dependsOn: [creation, resumption, firstSchedule],
  },
  steps: { ...usual.steps, record: ({ now }, isDone) => (isDone ? { backedUpAt: now } : {}) },
};

const scheduleBackups: OperationRules = {
  ...usual,
  fields: ['backupSchedule'],
  pastTense: 'backup schedule changed',
  disruption: 'change of the backup schedule',
  writesSchedule: true,
  choosesSchedule: true,
  queue: {
    stoppable: 'when-stuck',
    onStop: 'undo',
    isCorrectable: true,
    holdsDeletion: false,
    onFullDisk: 'continue',
    dependsOn: [creation, resumption, backupBeforeArchiveEnds],
  },
  steps: { ...usual.steps, finish: describeFirstSchedule },
};

export const backupRules = { backup, 'schedule-backups': scheduleBackups };

/** The first backup can take hours, so the operation doesn't wait for it. */
function describeFirstSchedule({ spec, operation }: OperationContext): Completion {
  const turnsOn = spec.backupSchedule === null && Boolean(operation.change.backupSchedule);
  const reason = 'The schedule is set. The database is only backed up once a backup has succeeded.';
  return { writes: [], reason: turnsOn ? reason : '' };
}

function whenBackupsAreOff(database: Database): Advice | null {
  const { engine, operator, spec } = database;
  if (operator === null) return toAdvice('The database has no operator yet.');
  // A backup in an archive is useless without the WAL, which is only archived with a schedule.
  const usesArchive = getDriver(engine, operator).backups.store !== null;
  if (!usesArchive || spec.backupSchedule !== null) return null;
  const text = 'Backups of this database are off. Turn them on first, which restarts it.';
  return advise(database, text, [steps.scheduleBackups]);
}
