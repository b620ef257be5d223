/** The operations that create a database's resource. An empty database must never replace a lost one. */

import { fail, ok, type Result } from '@windlass/base';
import { labelNames, managerName } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { attempt } from '../../cluster/snapshot.ts';
import { type Advice, adviseRecreate, toAdvice } from '../../diagnosis/advice.ts';
import { chooseSchedule, type Manifest, restoreTestLabel } from '../../spec/index.ts';
import type { Problem } from '../operation-codes.ts';
import type { Database } from '../records.ts';
import { type Action, type Completion, toFailure, toProgressing } from '../steps/action.ts';
import { checkCombination, checkSameResource, checkVolumes, toProblem } from '../steps/checks.ts';
import { type OperationContext, toIdentity } from '../steps/context.ts';
import { checkLogin, listRotatedLogin, planLogin } from '../steps/login.ts';
import { checkDefaults, readDefaults } from '../steps/namespace-defaults.ts';
import { observeProgress, type Progress } from '../steps/observe.ts';
import { checkQuotas } from '../steps/quotas.ts';
import { addSynchronousSpec } from '../steps/replication.ts';
import { checkRestoreTarget, followRestore, hasAbandonedRestore } from '../steps/restore.ts';
import { planBackupObjects } from '../steps/submit.ts';
import { checkOffered, completeVersion, withVersion } from '../steps/version.ts';
import { type OperationRules, usual, whenDeleted } from './rules.ts';

const create: OperationRules = {
  ...usual,
  pastTense: 'created',
  disruption: null,
  writesSchedule: true,
  choosesSchedule: true,
  conflicts: [whenDeleted],
  checks: [
    checkNotForeign,
    checkSameResource,
    checkLostRecord,
    checkCombination,
    checkFirstVersion,
    checkLogin,
    checkQuotas,
    checkRestoreTarget,
    checkDefaults,
  ],
  // Its first Job and volumes keep their values. They may have data, so only the user removes them.
  queue: {
    stoppable: 'never',
    onStop: 'leave',
    isCorrectable: false,
    holdsDeletion: false,
    onFullDisk: 'continue',
    dependsOn: [],
  },
  steps: {
    ...usual.steps,
    complete: (context) => addDefaultSchedule(addSynchronousSpec(addVersion(context))),
    observe: observeCreation,
    revise: followRestore,
    submit: (context) =>
      submitCreation(context, context.driver.toResource(toIdentity(context), context.spec)),
    record: (_context, hasTakenEffect) => (hasTakenEffect ? { status: 'present' } : {}),
  },
};

/** Restores a deleted resource, with the volumes that it has left. */
const recreate: OperationRules = {
  ...usual,
  pastTense: 'recreated',
  disruption: null,
  writesSchedule: true,
  conflicts: [whenDeleted, whenNotMissing, whenForeign],
  checks: [
    checkNotForeign,
    ...usual.checks,
    (context) => (context.wasCreated ? null : checkOffered(context, null)),
    checkLogin,
    checkQuotas,
    checkKeptData,
    checkDefaults,
  ],
  queue: {
    stoppable: 'when-stuck',
    onStop: 'leave',
    isCorrectable: false,
    holdsDeletion: false,
    onFullDisk: 'continue',
    dependsOn: [],
  },
  steps: {
    ...usual.steps,
    complete: (context) => ok(addSynchronousSpec(context)),
    submit: (context) => {
      // It has its data already, and must not wait for a restore.
      const spec = { ...context.spec, restoredFrom: null };
      const manifest = context.driver.toResource(toIdentity(context), spec, context.now);
      return submitCreation(context, manifest);
    },
    finish: reportUnfinishedRestore,
    listRotated: listRotatedLogin,
  },
};

export const creationRules = { create, recreate };

function whenNotMissing({ health }: Database): Advice | null {
  return health === 'missing' ? null : toAdvice("The database's resource is not missing.");
}

function whenForeign(database: Database): Advice | null {
  return database.adopted?.isForeign ? adviseRecreate(database) : null;
}

function checkNotForeign({ database }: OperationContext): Problem | null {
  return toProblem('manifest-needed', whenForeign(database)?.text ?? null);
}

/**
 * Prevents an empty database beside one whose record was lost. The API checks this too, but a new
 * installation can accept requests before it has listed the cluster.
 */
function checkLostRecord(context: OperationContext): Problem | null {
  const { cluster, database, driver, hasOtherInstallations, resource } = context;
  if (resource !== null || hasOtherInstallations) return null;
  const { name, namespace } = database;
  const labelSelector = `${labelNames.managedBy}=${managerName},${labelNames.name}=${shortName(name)}`;
  const found = cluster.listMetadata(driver.resource, labelSelector);
  const resourceNames = found.map(({ metadata }) => metadata.name ?? '');
  const recorded = cluster.listRecorded(resourceNames);
  const lost = resourceNames.find((each) => !recorded.includes(each));
  if (lost === undefined) return null;
  const reason = `It already runs as ${namespace}/${lost}, but Windlass has no record of that. Delete the new database with its data, which doesn't touch that resource. Then adopt it.`;
  return { code: 'record-lost', reason };
}

/** The API has checked the version of an archive. It may be the original's image. */
function checkFirstVersion(context: OperationContext): Problem | null {
  const restoresArchive = context.spec.restoredFrom?.archive !== undefined;
  return context.wasCreated || restoresArchive ? null : checkOffered(context, null);
}

function checkKeptData(context: OperationContext): Problem | null {
  const { resource, spec, wasCreated } = context;
  const hadData = wasCreated || spec.restoredFrom !== null;
  return resource === null && hadData ? checkVolumes(context) : null;
}

function reportUnfinishedRestore({ spec, wasCreated }: OperationContext): Completion {
  const isUnfinished = spec.restoredFrom !== null && !wasCreated;
  const reason = isUnfinished ? 'Its restore has never finished, so data may be missing.' : '';
  return { writes: [], reason };
}

/** The resource is made from the spec, so the spec gets the version too. */
function addVersion(context: OperationContext): OperationContext {
  const version = completeVersion(context);
  if (version === null) return context;
  return { ...withVersion(context, version), spec: { ...context.spec, version } };
}

/** Fails if the worker may not look for the namespace's backup store. */
function addDefaultSchedule(context: OperationContext): Result<OperationContext, string> {
  const wanted = attempt(() => getsDefaultSchedule(context), ['denied']);
  if (!wanted.ok) return fail(wanted.error.message);
  if (!wanted.value) return ok(context);
  const backupSchedule = chooseSchedule(context.database.resourceName);
  return ok({ ...context, spec: { ...context.spec, backupSchedule } });
}

/** Never true for a resource that runs without backups, because turning them on restarts it. */
function getsDefaultSchedule({ cluster, driver, resource, spec }: OperationContext): boolean {
  const { store } = driver.backups;
  const hasChosen = spec.backupSchedule !== null || spec.backupsDeclined;
  if (store === null || hasChosen) return false;
  // An earlier check may have created the resource, and crashed before it recorded the schedule.
  if (resource !== null) return store.findArchive(resource) !== null;
  // `serves` needs no permission if the plugin isn't installed.
  if (!cluster.serves(store.kind, 'namespace')) return false;
  return cluster.get(store.kind, store.defaultName) !== null;
}

function observeCreation(context: OperationContext): Progress {
  const progress = observeProgress(context);
  return hasAbandonedRestore(context) ? { ...progress, resource: 'terminating' } : progress;
}

/** The resource comes first, because it owns the other objects, and they need its UID. */
function submitCreation(context: OperationContext, manifest: Manifest): Action {
  const { database, driver, operation, resource, spec } = context;
  if (resource !== null) {
    const backupObjects = planBackupObjects(context, { ...spec, ...operation.change });
    return toProgressing([...backupObjects, ...planLogin(context)]);
  }
  const defaults = readDefaults(context);
  if (!defaults.ok) return toFailure(defaults.error);
  const testLabels = database.testOf === null ? {} : { [restoreTestLabel]: database.testOf };
  const metadata = { ...manifest.metadata, labels: { ...manifest.metadata.labels, ...testLabels } };
  const complete = { ...manifest, metadata, spec: { ...manifest.spec, ...defaults.value } };
  return { writes: [{ verb: 'create', kind: driver.resource, manifest: complete }], outcome: null };
}
