/** The operations that change the number and the size of a database's pods. */

import { ok } from '@windlass/base';
import { attempt } from '../../cluster/snapshot.ts';
import type { ClusterWrite } from '../../cluster/writes.ts';
import { checkDeferred } from '../steps/checks.ts';
import type { OperationContext } from '../steps/context.ts';
import { checkQuotas } from '../steps/quotas.ts';
import { addSynchronousChange } from '../steps/replication.ts';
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
    complete: (context) => ok(addSynchronousChange(context)),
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

/** @param replicas undefined if the operation doesn't change their number */
function planSurplusRemoval(
  { cluster, driver, resource }: OperationContext,
  replicas: number | undefined,
): readonly ClusterWrite[] {
  if (resource === null || replicas === undefined) return [];
  return driver.changes.removeSurplus(resource, replicas, cluster);
}
