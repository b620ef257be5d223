/** Findings about a database that has no backups, or can't write them. */

import { formatBytes } from '@windlass/base';
import { type Finding, formatSince, runbook } from '@windlass/diagnosis';
import { archiveDelayMs } from '../drivers/cloudnative-pg/archive.ts';
import type { Database } from '../operations/records.ts';
import { operationRules } from '../operations/types/index.ts';
import { Operator } from '../spec/index.ts';
import { isMeasured } from '../usage/current-usage.ts';
import { type Advice, steps } from './advice.ts';
import { canSuggest, canSuggestBackup } from './can-suggest.ts';
import type { DatabaseFacts } from './types.ts';

/** The first uploads of a new pod can fail for a few seconds. */
export const archivingGraceMs = 20_000;

export function checkBackupStore(database: Database): Finding | null {
  const { status, namespace, backupStore, backupStoreMissing } = database;
  if (status !== 'present' || backupStore === null || !backupStoreMissing) return null;
  return {
    severity: 'warning',
    state: 'backup-store-missing',
    since: null,
    title: 'The backup store is missing',
    sharedIssue: `The backup store is missing (ObjectStore ${backupStore})`,
    summary: `The ObjectStore ${backupStore} does not exist in the namespace ${namespace}`,
    causes: [
      'Until an admin creates it again, nothing is backed up, and lost pods are not replaced',
    ],
    next: [runbook('archiving-fails')],
  };
}

export function checkArchiving(database: Database, nowMs: number): Finding | null {
  const { status, namespace, resourceName, spec, archivingFailsSince: since } = database;
  if (status !== 'present' || since === null) return null;
  // A halted database doesn't retry.
  if (!spec.halted && nowMs - since.getTime() < archivingGraceMs) return null;
  // The operator's message is only an exit status.
  const logs = `kubectl logs -n ${namespace} -l cnpg.io/cluster=${resourceName} -c plugin-barman-cloud`;
  return {
    severity: 'warning',
    state: 'archiving-fails',
    since,
    title: 'Changes are not being backed up',
    summary: `Uploads to the backup store have been failing for ${formatSince(since, nowMs)}`,
    ...(!spec.halted && { sharedIssue: `Uploads to the backup store of ${namespace} are failing` }),
    causes: spec.halted
      ? ['Its last changes are only on its volume. To upload them, resume the database.']
      : ['The changes pile up on its volume, which will fill up', `For the error, run \`${logs}\``],
    next: [runbook('archiving-fails')],
  };
}

/** Uploads that are too slow never fail, but the archive lacks ever more writes. */
export function checkUploadBacklog(database: Database, nowMs: number): Finding | null {
  const backlog = database.usage?.backlog;
  if (backlog === undefined || database.backupStore === null || !isMeasured(database)) return null;
  const since = new Date(backlog.since);
  if (nowMs - since.getTime() < archiveDelayMs) return null;
  return {
    severity: 'warning',
    state: 'archiving-fails',
    since,
    title: 'Uploads to the backup store are falling behind',
    summary: `The backlog has lasted for ${formatSince(since, nowMs)}. ${formatBytes(backlog.bytes)} of changes are not backed up yet`,
    advice: "Ask an admin to check the bucket's speed, or write less at a time",
    next: [runbook('archiving-fails')],
  };
}

/** The reconciler may have replaced the time of a manual backup with an older reading. */
export function findLastBackupAt({ database, operations }: DatabaseFacts): Date | null {
  const { backupsReadAt, lastBackupAt } = database;
  const manualAt = operations.find(
    (each) => each.type === 'backup' && each.status === 'done',
  )?.endedAt;
  if (!manualAt) return lastBackupAt;
  return backupsReadAt === null || manualAt > backupsReadAt ? manualAt : lastBackupAt;
}

/** A schedule that has never worked gets no grace period, because its setup is probably wrong. */
export function checkFailedBackup(facts: DatabaseFacts): Finding | null {
  const { status, spec, backupResult, backupScheduleSince: since } = facts.database;
  if (status !== 'present' || spec.halted || since === null) return null;
  const lastAt = findLastBackupAt(facts);
  const hasWorked = lastAt !== null && lastAt > since;
  if (backupResult?.status !== 'failed' || hasWorked) return null;
  const backUp = { ...steps.backUp, condition: 'after the cause is fixed' };
  return {
    severity: 'warning',
    state: 'backups-missing',
    since,
    title: lastAt === null ? 'The first backup failed' : 'The last backup failed',
    summary: "Check the backup store's address and credentials",
    causes: [`The operator reports: ${backupResult.message}`],
    next: [
      steps.showBackups,
      ...(canSuggestBackup(facts) ? [backUp] : []),
      runbook('backups-missing'),
    ],
  };
}

/** A schedule only counts once a backup has succeeded. The operator starts the first one at once. */
export function checkFirstBackup(facts: DatabaseFacts): Finding | null {
  const { status, health, spec, operator, backupStore, backupResult } = facts.database;
  if (status !== 'present' || health !== 'healthy' || spec.backupSchedule === null) return null;
  const hasSucceeded = backupResult?.status === 'done' || findLastBackupAt(facts) !== null;
  // `checkSchedule` reports that.
  const wasTurnedOff = operator === Operator.CloudNativePg && backupStore === null;
  if (hasSucceeded || wasTurnedOff) return null;
  const title = 'No backup has succeeded yet';
  return {
    severity: 'warning',
    state: 'no-backups',
    since: null,
    title,
    sharedIssue: title,
    summary: 'Until one succeeds, all data is lost if its volumes are lost',
    next: [steps.showBackups, runbook('backups-missing')],
  };
}

const declineBackups = {
  action: 'decline-backups',
  label: 'Decline backups',
  condition: 'if it needs none',
} as const;

export function checkSchedule(facts: DatabaseFacts): Finding | null {
  const { database, operations } = facts;
  const { spec, operator, backupStore } = database;
  const needsStore = operator === Operator.CloudNativePg;
  const isScheduled = spec.backupSchedule !== null;
  if (isScheduled ? !needsStore || backupStore !== null : spec.backupsDeclined) return null;
  const isBeingSet = operations.some(
    ({ type, isSettled }) => !isSettled && operationRules[type].choosesSchedule,
  );
  if (isBeingSet) return null;
  const advice = facts.accepts('schedule-backups') ? adviseOnSchedule(facts) : null;
  const title = isScheduled
    ? 'Backups were turned off outside Windlass'
    : 'No backups are scheduled';
  return {
    severity: 'warning',
    state: 'no-backups',
    since: null,
    title,
    sharedIssue: title,
    summary: 'If its volumes are lost, so is all data that was not backed up by hand',
    causes: isScheduled
      ? [
          'Its Cluster lacks the plugin. Or it has cnpg.io/skipWalArchiving or an archive_timeout above 5min, which you must remove first.',
        ]
      : [],
    ...(advice !== null && { advice: advice.text }),
    next: [...(advice?.next ?? []), runbook('backups-missing')],
  };
}

function adviseOnSchedule(facts: DatabaseFacts): Advice {
  const { database, backupObstacle } = facts;
  // The overview doesn't read the cluster, so it can't know whether a schedule would be accepted.
  if (backupObstacle === undefined) {
    const text = "The database's own diagnosis shows how to turn backups on, or decline them";
    return { text, next: [{ action: 'why', label: 'View the database' }] };
  }
  const canTurnOn = backupObstacle === null && canSuggest('schedule-backups', facts);
  const decline = 'If it needs no backups, decline them.';
  if (!canTurnOn) {
    const obstacle = backupObstacle ?? 'The last attempt to set a schedule has failed.';
    return { text: `${obstacle} ${decline}`, next: [declineBackups] };
  }
  const restart =
    database.operator === Operator.CloudNativePg ? ', which restarts the database' : '';
  const turnOn =
    database.spec.backupSchedule === null
      ? steps.scheduleBackups
      : {
          ...steps.scheduleBackups,
          condition: 'after you have removed any setting that turns them off',
        };
  return { text: `Turn backups on${restart}. ${decline}`, next: [turnOn, declineBackups] };
}
