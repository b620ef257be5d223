/** The operations that change the number and the size of a database's pods. */

import { attempt } from '../../cluster/snapshot.ts';
import { type ClusterWrite, toJsonPatch } from '../../cluster/writes.ts';
import { describeRejectedWrite } from '../../drivers/cloudnative-pg/scaling.ts';
import type { Problem } from '../operation-codes.ts';
import { failIfDenied, toWriteProblem } from '../steps/checks.ts';
import { type OperationContext, toChangeInput } from '../steps/context.ts';
import { checkQuotas } from '../steps/quotas.ts';
import { undoChange } from '../steps/submit.ts';
import { creation, parametersForLessMemory, resumption } from './dependencies.ts';
import { type OperationRules, usual } from './rules.ts';

/** Changes the number of replicas, and whether they are synchronous. */
const scale: OperationRules = {
  ...usual,
  fields: ['replicas', 'synchronous'],
  pastTense: 'scaled',
  disruption: 'scaling',
  checks: [...usual.checks, checkQuotas, checkDeferred],
  queue: {
    stoppable: 'when-stuck',
    onStop: 'undo',
    isCorrectable: true,
    holdsDeletion: false,
    onFullDisk: 'continue',
    dependsOn: [creation, resumption],
  },
  steps: {
    ...usual.steps,
    wait: (context, outcome) => {
      const writes = planSurplusRemoval(context, context.operation.change.replicas);
      return { writes, outcome };
    },
    undo: (context) => {
      const removal = attempt(() => planSurplusRemoval(context, context.spec.replicas), ['denied']);
      // A missing permission must not keep the old values from returning.
      return [...undoChange(context), ...(removal.ok ? removal.value : [])];
    },
  },
};

/** Changes CPU and memory. */
const resize: OperationRules = {
  ...usual,
  fields: ['cpu', 'memory'],
  pastTense: 'resized',
  disruption: 'resize',
  checks: [...usual.checks, checkQuotas],
  queue: {
    stoppable: 'when-stuck',
    onStop: 'undo',
    isCorrectable: true,
    holdsDeletion: false,
    onFullDisk: 'continue',
    dependsOn: [creation, resumption, parametersForLessMemory],
  },
};

export const scalingRules = { scale, resize };

/** If the driver defers a part of the change, that part must not fail after the first one was written. */
function checkDeferred(context: OperationContext): Problem | null {
  const { cluster, driver, operation, resource } = context;
  if (resource === null || driver.getMethod(operation.type) !== 'change') return null;
  const { operations, deferred } = driver.changes.make(toChangeInput(context), resource);
  if (deferred === undefined) return null;
  const [whole] = toJsonPatch(driver.resource, resource, [...operations, ...deferred]);
  const rejection = whole === undefined ? null : failIfDenied(() => cluster.findRejection(whole));
  return rejection === null ? null : toWriteProblem(context, describeRejectedWrite(rejection));
}

/** @param replicas undefined if the operation doesn't change their number */
function planSurplusRemoval(
  { cluster, driver, resource }: OperationContext,
  replicas: number | undefined,
): readonly ClusterWrite[] {
  if (resource === null || replicas === undefined) return [];
  return driver.changes.removeSurplus(resource, replicas, cluster);
}
