/**
 * Plans one check of a database: what to write, and what to record. Pure.
 *
 *     1. Choose the operator, if the API couldn't.                choose-operator.ts
 *     2. Catch up, if the cluster is newer than the records.      this file
 *     3. Expand the volumes early, if a queued `grow` can't wait. plan-early-start.ts
 *     4. Repair what an earlier operation has left behind.        the driver's `planRepairs`
 *     5. Take the next step of the current operation.             plan-operation.ts
 *     6. Correct the health with what the pods show.              health.ts
 *
 * A check never waits for the operator, and keeps nothing in memory. The next change in the cluster
 * starts the next check, on any worker. cluster/snapshot.ts explains how pure code reads the cluster.
 *
 * Read next: plan-operation.ts, and then one type of operation, such as operations/types/grow.ts.
 */
import type { Result } from '@windlass/base';
import {
  attempt,
  type Cluster,
  decideFrom,
  type Failure,
  type Read,
  type Snapshot,
} from '../cluster/snapshot.ts';
import { readMark, readMarkedSpec } from '../operations/operation-mark.ts';
import type { CheckInput, DatabaseContext, OperationContext } from '../operations/steps/context.ts';
import { findRequest } from '../operations/steps/observe.ts';
import { planResourceDeletion } from '../operations/steps/submit.ts';
import { operationRules } from '../operations/types/index.ts';
import { chooseOperator } from './choose-operator.ts';
import { correctHealth } from './health.ts';
import type { Plan } from './plan.ts';
import { planEarlyStart } from './plan-early-start.ts';
import { planOperation } from './plan-operation.ts';
import { planClock, updateAfterFailure, updateHealth, updateWithoutOperator } from './update.ts';

/** Returns the plan, or the reads that the snapshot lacks. With their results, call it again. */
export function planCheck(input: CheckInput, snapshot: Snapshot): Result<Plan, readonly Read[]> {
  return decideFrom(snapshot, (cluster) => {
    const planned = attempt(() => planDatabase(input, cluster));
    if (!planned.ok) return planRetry(input, planned.error);
    const plan = planned.value;
    const corrected = attempt(() => correctHealth(input, cluster, plan));
    if (corrected.ok) return corrected.value;
    // The writes don't depend on the health, so they go ahead.
    return { ...plan, update: updateAfterFailure(input, corrected.error.message) };
  });
}

/** Ends a check whose read or write has failed. A later check tries again. */
export function planRetry(input: CheckInput, { kind, message }: Failure): Plan {
  return {
    writes: planClock(input, { isRunning: kind !== 'unavailable' }),
    update: updateAfterFailure(input, message),
  };
}

function planDatabase(input: CheckInput, cluster: Cluster): Plan {
  const { database, operation } = input;
  const chosen = chooseOperator(database, cluster);
  if (!chosen.ok) {
    const writes = planClock(input, { isRunning: true });
    return { writes, update: updateWithoutOperator(input, chosen.error) };
  }
  const { driver, spec } = chosen.value;
  const resource = cluster.get(driver.resource, database.resourceName);
  const context = { ...input, cluster, driver, spec, resource };
  const catchUp = planCatchUp(context);
  if (catchUp !== null) return catchUp;
  return operation === null ? planIdle(context) : planBusy({ ...context, operation });
}

/**
 * The resource's annotation names its last operation. If the records lack that operation, or still
 * have it queued, they were restored from a backup. Null if the records are up to date.
 */
function planCatchUp(context: DatabaseContext): Plan | null {
  const { cluster, database, driver, operation, resource } = context;
  const mark = resource === null ? null : readMark(resource);
  if (resource === null || mark === null || mark.id === operation?.id) return null;
  // An adoption replaces the annotation that a lost record has left.
  if (database.status === 'gone' || operation?.type === 'adopt') return null;
  const recorded = cluster.getOperation(mark.id);
  if (recorded !== null && (recorded.isSettled || recorded.databaseId !== database.id)) return null;
  const request = findRequest(context, mark);
  const spec = { ...database.spec, ...readMarkedSpec(driver, mark, resource, request) };
  return {
    writes: [{ verb: 'catch-up', mark, spec }],
    update: { ...updateHealth(context), spec, status: 'present' },
  };
}

/**
 * A deleted database can get a resource again: from a worker that was paused during the creation,
 * or from a user who restores a manifest. That resource is deleted, and the volumes are kept.
 */
function planIdle(context: DatabaseContext): Plan {
  const { database, driver, resource } = context;
  const update = updateHealth(context);
  if (resource === null) return { writes: [], update };
  // Windlass never creates an adopted resource, so one with its name is somebody else's.
  const isStray = database.status !== 'present' && !database.adopted?.isForeign;
  const deletion = isStray ? planResourceDeletion(driver, resource, { keepsData: true }) : [];
  return { writes: [...driver.planRepairs(resource), ...deletion], update };
}

/** The early start and the repairs go ahead even if a read for the current operation fails. */
function planBusy(context: OperationContext): Plan {
  const { driver, operation, resource } = context;
  const earlyStart = planEarlyStart(context);
  const canRepair = resource !== null && operationRules[operation.type].allowsRepairs;
  const repairs = canRepair ? driver.planRepairs(resource) : [];
  const step = attempt(() => planOperation(context));
  const { writes, update } = step.ok ? step.value : planRetry(context, step.error);
  return { ...(earlyStart !== null && { earlyStart }), writes: [...repairs, ...writes], update };
}
