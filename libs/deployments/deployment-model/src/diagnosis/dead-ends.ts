/** Removes the next steps that the API would reject, or that have just failed. */
import type { NextStep } from '@windlass/diagnosis';
import { addCause, type Diagnosis } from '@windlass/diagnosis';
import { isDeleted, type Operation } from '../requests/index.ts';
import type { DeploymentDetails, Revision } from './types.ts';

/** The steps that add a revision. */
const operations: Partial<Record<NextStep['action'], Operation>> = {
  rollback: 'ROLLBACK',
  restart: 'RESTART',
  resume: 'RESUME',
};

export function removeDeadEnds(
  found: Diagnosis,
  { request, revisions }: DeploymentDetails,
): Diagnosis {
  if (isDeleted(request)) {
    const isChange = ({ action }: NextStep) => action in operations || action === 'run-job';
    return { ...found, next: found.next.filter((step) => !isChange(step)) };
  }
  const [newest] = revisions;
  if (newest?.status !== 'FAILURE') return found;
  const failed = found.next.find((step) => wouldRepeat(step, newest));
  if (failed === undefined) return found;
  return addCause(
    { ...found, next: found.next.filter((step) => step !== failed) },
    `The last ${failed.action} has failed. Fix the cause before you try it again.`,
  );
}

function wouldRepeat({ action, revision, acceptRisk }: NextStep, last: Revision): boolean {
  if (acceptRisk !== undefined) return false;
  const hasSameTarget = revision === undefined || revision === last.restoredRevision;
  return operations[action] === last.operation && hasSameTarget;
}
