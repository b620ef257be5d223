/**
 * Expands the volumes for a queued `grow`, if `findEarlyStart` says that it can't wait. Each check
 * repeats this, which completes the work of a worker that has crashed.
 */
import { attempt } from '../cluster/snapshot.ts';
import { findEarlyStart } from '../operations/early-start.ts';
import { hasStarted } from '../operations/queue.ts';
import { findProblem } from '../operations/steps/checks.ts';
import type { OperationContext } from '../operations/steps/context.ts';
import { checkRaising, explainWait, grow, planClaims } from '../operations/types/grow.ts';
import type { EarlyStart } from './plan.ts';

/** Null if all queued operations wait for their turn. */
export function planEarlyStart(running: OperationContext): EarlyStart | null {
  const { database, later, now, resource } = running;
  const operation = findEarlyStart(running.operation, later, database, now.getTime());
  if (operation === null || resource === null) return null;
  const planned = attempt(() => planExpansion({ ...running, operation }));
  return planned.ok ? planned.value : { id: operation.id, error: planned.error.message };
}

function planExpansion(context: OperationContext): EarlyStart {
  const { operation } = context;
  const { id } = operation;
  const problem = findProblem(context, hasStarted(operation) ? [checkRaising] : grow.checks);
  if (problem !== null)
    return { id, progress: { kind: 'settled', status: 'failed', ...problem }, writes: [] };
  const reason = explainWait(context);
  return {
    id,
    progress: { kind: 'open', step: 'progressing', reason, recheckMs: 0, hasFailed: false },
    writes: planClaims(context),
  };
}
