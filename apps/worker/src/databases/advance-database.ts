/**
 * Checks one database, and advances its current operation by one step:
 *
 *     1. Lease the database, with its current operation.     database-store
 *     2. Read what the planner asks for, and get its plan.   make-plan.ts
 *     3. Send the plan's writes.                             execute-plan.ts
 *     4. Record the plan's update, and release the lease.    database-store
 *
 * The planner makes all decisions. Read it next: planner/plan-check.ts in database-model.
 */

import { randomBytes } from 'node:crypto';
import { type Clock, systemRandom } from '@windlass/base';
import type { SecretReference } from '@windlass/database-model';
import type { Problem } from '@windlass/database-model/operation-codes';
import {
  type CheckInput,
  type DatabaseUpdate,
  type Failure,
  planRetry,
  reportRestarts,
} from '@windlass/database-model/planner';
import type { DatabaseLease, DatabaseStore } from '@windlass/database-store';
import { toUserLabel } from '@windlass/kube';
import type { Log } from '@windlass/telemetry';
import { type ExecuteDeps, executePlan, leaseMs } from './execute-plan.ts';
import { makePlan, type ReadDeps } from './make-plan.ts';

export type AdvanceDeps = ReadDeps &
  ExecuteDeps & {
    readonly store: Pick<DatabaseStore, 'leaseDatabase' | 'recordAndRelease'>;
    readonly clock: Clock;
    /** Wakes the readers of the activity feed. */
    readonly wakeActivity: (name: string) => void;
    /** Adds a message for the database at the tail of the queue. */
    readonly wake: () => Promise<void>;
    /** The Secret that encrypts backups; null: no backups. */
    readonly backupSecret: SecretReference | null;
    readonly hasOtherInstallations: boolean;
  };

/**
 * An operator often updates a resource's status between our read and our write, which causes a
 * conflict. So a check makes several passes before it leaves the rest to a later one.
 */
const passesMax = 8;

const contended: Failure = {
  kind: 'outdated',
  message: `Another client has changed the database's objects during ${passesMax} attempts in a row. Windlass keeps trying. If this lasts, stop the tool that edits them.`,
};

/** As hexadecimal digits, they need no escaping in any URL. */
const passwordBytes = 32;

/**
 * @param key see `leaseDatabase`
 * @param attempting called before the cluster is called
 */
export async function advanceDatabase(
  deps: AdvanceDeps,
  key: string,
  attempting?: () => void,
): Promise<void> {
  const leased = await deps.store.leaseDatabase(key, leaseMs);
  if (leased.kind !== 'leased') return;
  const { lease } = leased;
  attempting?.();
  const update = await checkDatabase(deps, lease);
  if (update === null) {
    deps.log.warn('database_lease_lost', { database: lease.database.name });
    return;
  }
  const released = await deps.store.recordAndRelease(lease, update);
  logProgress(deps.log, lease, update);
  deps.wakeActivity(lease.database.name);
  if (released?.isDue) await deps.wake();
}

/** Steps 2 and 3. Returns what to record; null if another worker has taken the lease. */
async function checkDatabase(
  deps: AdvanceDeps,
  lease: DatabaseLease,
): Promise<DatabaseUpdate | null> {
  let current = lease;
  for (let pass = 1; pass <= passesMax; pass += 1) {
    const plan = await makePlan(deps, toCheckInput(deps, current, pass));
    const result = await executePlan(deps, lease, plan);
    if (result.kind === 'lease-lost') return null;
    if (result.kind === 'failed') return retryLater(deps, lease, result.failure);
    if (result.kind === 'written' && plan.update !== null)
      return reportRestarts(plan.update, result.restarted);
    const lastStep =
      result.kind === 'rejected' ? toFailedStep(result.problem) : plan.evidence?.lastStep;
    if (lastStep !== undefined && lease.operation !== null)
      current = { ...lease, operation: { ...lease.operation, lastStep } };
  }
  return retryLater(deps, lease, contended);
}

function toFailedStep(problem: Problem) {
  return { kind: 'end', status: 'failed', ...problem } as const;
}

async function retryLater(
  deps: AdvanceDeps,
  lease: DatabaseLease,
  failure: Failure,
): Promise<DatabaseUpdate | null> {
  const plan = planRetry(toCheckInput(deps, lease, passesMax), failure);
  await executePlan(deps, lease, plan);
  return plan.update;
}

function toCheckInput(
  { backupSecret, clock, hasOtherInstallations }: AdvanceDeps,
  lease: DatabaseLease,
  pass: number,
): CheckInput {
  return {
    ...lease,
    isLastPass: pass === passesMax,
    now: new Date(clock.nowMs()),
    jitter: systemRandom.next(),
    newPassword: randomBytes(passwordBytes).toString('hex'),
    userLabel: toUserLabel(lease.database.userId),
    backupSecret,
    hasOtherInstallations,
  };
}

function logProgress(log: Log, lease: DatabaseLease, update: DatabaseUpdate): void {
  const { database, operation } = lease;
  const progress = update.operation;
  if (operation === null || progress === null) return;
  const { kind, reason } = progress;
  const fields = { database: database.name, operation: operation.type, id: operation.id, reason };
  if (kind === 'settled') log.info('operation_settled', { ...fields, status: progress.status });
  else if (kind === 'overdue') log.warn('operation_deadline_passed', fields);
  else if (progress.hasFailed) log.warn('operation_check_failed', fields);
  else log.debug('operation_waits', { ...fields, step: progress.step });
}
