/** The operations that change the number and the size of a database's pods. */
import { type ClusterWrite, toJsonPatch } from '../../cluster/writes.ts';
import { describeRejectedWrite } from '../../drivers/cloudnative-pg-scaling.ts';
import { checkQuotas } from '../steps/checks.ts';
import { type OperationContext, toChangeInput } from '../steps/context.ts';
import { undoChange } from '../steps/submit.ts';
import { creation, parametersForLessMemory, resumption } from './dependencies.ts';
import { type OperationRules, usual } from './rules.ts';

/** Changes the number of replicas, and whether they are synchronous. */
export const scale: OperationRules = {
  ...usual,
  fields: ['replicas', 'synchronous'],
  pastTense: 'scaled',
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
    undo: (context) => [
      ...undoChange(context),
      ...planSurplusRemoval(context, context.spec.replicas),
    ],
  },
};

/** Changes CPU and memory. */
export const resize: OperationRules = {
  ...usual,
  fields: ['cpu', 'memory'],
  pastTense: 'resized',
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

/** If the driver defers a part of the change, that part must not fail after the first one was written. */
function checkDeferred(context: OperationContext): string | null {
  const { cluster, driver, operation, resource } = context;
  if (resource === null || driver.getMethod(operation.type) !== 'change') return null;
  const { operations, deferred } = driver.changes.make(toChangeInput(context), resource);
  if (deferred === undefined) return null;
  const [whole] = toJsonPatch(driver.resource, resource, [...operations, ...deferred]);
  const rejection = whole === undefined ? null : cluster.findRejection(whole);
  return rejection === null ? null : describeRejectedWrite(rejection);
}

/** @param replicas undefined if the operation doesn't change their number */
function planSurplusRemoval(
  { cluster, driver, resource }: OperationContext,
  replicas: number | undefined,
): readonly ClusterWrite[] {
  if (resource === null || replicas === undefined) return [];
  return driver.changes.removeSurplus(resource, replicas, cluster);
}
