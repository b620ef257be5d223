/** Takes over a resource that already runs, or gives it back. Both only change its metadata, with one patch. */

import { required } from '@windlass/base';
import { isManaged } from '@windlass/kube-model';
import { toMergePatch } from '../../cluster/writes.ts';
import { toAdvice } from '../../diagnosis/advice.ts';
import type { ClusterObject } from '../../spec/index.ts';
import { toAdoptedMetadata, toUnadoptedMetadata } from '../adoption.ts';
import type { Problem } from '../operation-codes.ts';
import { readMark, toMarkAnnotations } from '../operation-mark.ts';
import { type Action, toProgressing } from '../steps/action.ts';
import { checkCombination } from '../steps/checks.ts';
import { type OperationContext, toIdentity } from '../steps/context.ts';
import { toInstantProgress } from '../steps/observe.ts';
import { type OperationRules, type RowChange, usual, whenDeleted } from './rules.ts';

/** The row gives up its name and its resource. */
const unadopted: RowChange = { status: 'gone', isUnadopted: true };

const adopt: OperationRules = {
  ...usual,
  pastTense: 'adopted',
  disruption: null,
  choosesSchedule: true,
  // Its own patch has the annotation.
  marksResource: false,
  // A repair could change the resource, and `checkUnchanged` would then fail.
  allowsRepairs: false,
  conflicts: [whenDeleted, () => toAdvice('The database is already adopted.')],
  checks: [checkUnchanged, checkCombination],
  queue: {
    stoppable: 'never',
    onStop: 'leave',
    isCorrectable: false,
    holdsDeletion: false,
    onFullDisk: 'hold',
    dependsOn: [],
  },
  steps: {
    ...usual.steps,
    observe: ({ operation, resource }) =>
      toInstantProgress(resource !== null && readMark(resource)?.id === operation.id),
    submit: (context) => {
      const mark = toMarkAnnotations(context.operation, context.spec);
      return patchMetadata(context, (live) => toAdoptedMetadata(live, toIdentity(context), mark));
    },
    record: (_context, hasTakenEffect) => (hasTakenEffect ? {} : unadopted),
  },
};

const unadopt: OperationRules = {
  ...usual,
  pastTense: 'unadopted',
  disruption: null,
  isRemoval: true,
  marksResource: false,
  conflicts: [whenDeleted],
  queue: {
    stoppable: 'never',
    onStop: 'leave',
    isCorrectable: false,
    holdsDeletion: false,
    onFullDisk: 'hold',
    dependsOn: [],
  },
  steps: {
    ...usual.steps,
    observe: ({ resource }) =>
      toInstantProgress(resource === null || !isManaged(resource.metadata)),
    submit: (context) => patchMetadata(context, toUnadoptedMetadata),
    record: (_context, hasTakenEffect) => (hasTakenEffect ? unadopted : {}),
  },
};

export const adoptionRules = { adopt, unadopt };

/** Otherwise, the spec would be outdated, and a drift repair would undo the change. */
function checkUnchanged({ database: { adopted }, resource }: OperationContext): Problem | null {
  if (adopted === null) return null;
  const { uid, generation } = resource?.metadata ?? {};
  const isUnchanged = uid === adopted.uid && generation === adopted.generation;
  const reason = 'The resource was changed after it was checked. Adopt it again.';
  return isUnchanged ? null : { code: 'precondition-failed', reason };
}

function patchMetadata(
  context: OperationContext,
  toMetadata: (resource: ClusterObject) => object,
): Action {
  const resource = required(context.resource, 'the resource');
  const patch = { metadata: toMetadata(resource) };
  return toProgressing([toMergePatch(context.driver.resource, resource, patch)]);
}
