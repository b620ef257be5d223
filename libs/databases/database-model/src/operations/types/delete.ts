/** Deletes a database's resource. Its volumes and credentials are only deleted on request. */

import { listIfServed } from '../../cluster/snapshot.ts';
import { type ClusterWrite, toDeletion, toJsonPatch } from '../../cluster/writes.ts';
import { type Advice, advise, steps, toAdvice } from '../../diagnosis/advice.ts';
import { canKeepData } from '../../drivers/registry.ts';
import type { Problem } from '../operation-codes.ts';
import type { Database } from '../records.ts';
import { type Action, type Completion, toProgressing } from '../steps/action.ts';
import { describeKeptBackups } from '../steps/backups.ts';
import { type OperationContext, toChangeInput } from '../steps/context.ts';
import { findData, hasVolumes } from '../steps/observe.ts';
import { planResourceDeletion } from '../steps/submit.ts';
import { backupBeforeDataLoss } from './dependencies.ts';
import { type OperationRules, type RowChange, usual } from './rules.ts';

export const deletion: OperationRules = {
  ...usual,
  pastTense: 'deleted',
  disruption: 'deletion',
  isRemoval: true,
  stopsPods: true,
  marksResource: false,
  allowsRepairs: false,
  conflicts: [whenProtected, whenDataCantBeKept],
  checks: [...usual.checks, checkDataIsKept],
  queue: {
    stoppable: 'never',
    onStop: 'leave',
    isCorrectable: false,
    holdsDeletion: false,
    onFullDisk: 'hold',
    dependsOn: [backupBeforeDataLoss],
  },
  steps: { ...usual.steps, submit, wait: (context) => proceed(context, []), finish, record },
};

function whenProtected(database: Database): Advice | null {
  if (!database.deletionProtection) return null;
  const text = 'The database is protected from deletion. Turn off the protection first.';
  return advise(database, text, [steps.unprotect]);
}

function whenDataCantBeKept(database: Database, removesData: boolean): Advice | null {
  const { status, spec, engine, operator, adopted } = database;
  if (removesData) return null;
  if (status === 'deleted') return toAdvice('The database is deleted, and its data is kept.');
  if (canKeepData(engine, operator) && !adopted?.isForeign) return null;
  const reason = canKeepData(engine, operator)
    ? "Windlass can't create an adopted resource again"
    : `${operator} removes the volumes of a deleted database`;
  const keep = spec.halted ? 'leave it halted' : 'halt it instead';
  const text = `${reason}. To keep the data, ${keep}. ${howToRemove}`;
  return advise(database, text, [spec.halted ? steps.showBackups : steps.halt, steps.deleteData]);
}

/** When the API accepted the operation, the operator may not have been known yet. */
function checkDataIsKept({ driver, operation }: OperationContext): Problem | null {
  if (operation.removesData || driver.keepData !== null) return null;
  const reason = `${driver.operator} can't keep the data. ${howToRemove}`;
  return { code: 'data-not-kept', reason };
}

const howToRemove = 'To remove the database permanently, delete it with its data.';

const uploading = 'Its last writes are being uploaded to the archive.';
const notUploaded = 'Its last writes could not be uploaded, so its backups may lack them.';

/** The data comes last, because the operator would replace it while the resource exists. */
function submit(context: OperationContext): Action {
  const { driver, operation, resource } = context;
  const keepsData = !operation.removesData;
  if (resource === null) {
    const data = keepsData ? [] : findData(context);
    return proceed(
      context,
      data.map(({ kind, object }) => toDeletion(kind, object)),
    );
  }
  const lastWrites = driver.readLastWrites?.(toChangeInput(context), resource);
  if (lastWrites?.state === 'due')
    return withReason(toJsonPatch(driver.resource, resource, lastWrites.operations), uploading);
  if (lastWrites?.state === 'uploading') return withReason([], uploading);
  const writes = planResourceDeletion(driver, resource, { keepsData });
  return lastWrites?.state === 'incomplete'
    ? withReason(writes, notUploaded)
    : toProgressing(writes);
}

/** Once the resource is gone, only the operation's reason shows that writes are missing. */
function proceed({ operation }: OperationContext, writes: readonly ClusterWrite[]): Action {
  return operation.reason === notUploaded ? withReason(writes, notUploaded) : toProgressing(writes);
}

function withReason(writes: readonly ClusterWrite[], reason: string): Action {
  return { writes, outcome: { kind: 'progressing', reason } };
}

function finish(context: OperationContext): Completion {
  const { kind, backupSelector } = context.driver.backups;
  const labelSelector = backupSelector(context.database.resourceName);
  const listBackups = () => listIfServed(context.cluster, kind, labelSelector);
  const loss = context.operation.reason === notUploaded ? notUploaded : '';
  return { writes: [], reason: `${describeKeptBackups(context, listBackups)} ${loss}`.trim() };
}

function record(context: OperationContext, hasTakenEffect: boolean): RowChange {
  if (!hasTakenEffect) return {};
  const { database, operation, wasCreated } = context;
  if (operation.removesData || database.status === 'gone') return { status: 'gone' };
  // Even a creation that has never finished can leave volumes. Without any, the name is free again.
  const hasData = wasCreated || hasVolumes(context);
  return { status: hasData ? 'deleted' : 'gone' };
}
