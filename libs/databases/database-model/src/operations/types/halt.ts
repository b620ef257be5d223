/** The operations that stop a database's pods while its data is kept, and that start them again. */
import { toAdvice } from '../../diagnosis/advice.ts';
import type { Completion } from '../steps/action.ts';
import { checkVolumes } from '../steps/checks.ts';
import type { OperationContext } from '../steps/context.ts';
import { checkQuotas } from '../steps/quotas.ts';
import { creation } from './dependencies.ts';
import { type OperationRules, type RowChange, usual, whenDeleted } from './rules.ts';

const halt: OperationRules = {
  ...usual,
  sets: { halted: true },
  pastTense: 'halted',
  disruption: 'halt',
  stopsPods: true,
  conflicts: [
    whenDeleted,
    ({ spec }) => (spec.halted ? toAdvice('The database is already halted.') : null),
  ],
  queue: {
    stoppable: 'when-stuck',
    onStop: 'undo',
    isCorrectable: false,
    holdsDeletion: false,
    onFullDisk: 'continue',
    dependsOn: [creation],
  },
  steps: { ...usual.steps, finish: reportUnarchivedData },
};

const resume: OperationRules = {
  ...usual,
  sets: { halted: false },
  pastTense: 'resumed',
  disruption: null,
  conflicts: [
    whenDeleted,
    ({ spec }) => (spec.halted ? null : toAdvice('The database is not halted.')),
  ],
  checks: [...usual.checks, checkQuotas, checkVolumes],
  // If it were halted again, it would reject the `resize` or `grow` that its pods need to start.
  queue: {
    stoppable: 'when-stuck',
    onStop: 'keep',
    isCorrectable: false,
    holdsDeletion: false,
    onFullDisk: 'continue',
    dependsOn: [creation],
  },
  steps: { ...usual.steps, record: outdateArchiveMark },
};

export const haltingRules = { halt, resume };

function reportUnarchivedData({ driver, resource }: OperationContext): Completion {
  const failsSince = resource === null ? null : driver.read(resource).archiving?.failsSince;
  const reason = failsSince
    ? 'Its last changes could not be uploaded, so they are only on its volume.'
    : '';
  return { writes: [], reason };
}

/** The archive grows again, so the mark no longer shows where it ends. */
function outdateArchiveMark({ database }: OperationContext, hasTakenEffect: boolean): RowChange {
  const { archiveMark } = database;
  if (!hasTakenEffect || archiveMark === null) return {};
  return { archiveMark: { ...archiveMark, isOutdated: true } };
}
