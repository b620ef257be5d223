/** Findings about a database that has no backups, or can't write them. */
import { toNameArguments } from '@windlass/base';
import { type Finding, formatSince, runbook } from '@windlass/diagnosis';
import { operationRules } from '../operations/types/index.ts';
import { Operator } from '../spec/index.ts';
import { canSuggest } from './can-suggest.ts';
import type { Database, DatabaseFacts } from './types.ts';

/** PostgreSQL retries a failed upload, so a short outage of the bucket does no harm. */
export const archivingGraceMs = 300_000;

export const showBackups = { action: 'backups', label: 'View backups' } as const;
export const backUp = { action: 'backup', label: 'Back up now' } as const;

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

const scheduleBackups = { action: 'schedule-backups', label: 'Turn on backups' } as const;

export function checkSchedule(facts: DatabaseFacts): Finding | null {
  const { database, operations, backupObstacle } = facts;
  const { spec, operator, backupStore } = database;
  const needsStore = operator === Operator.CloudNativePg;
  const isScheduled = spec.backupSchedule !== null;
  if (isScheduled ? !needsStore || backupStore !== null : spec.backupsDeclined) return null;
  const isBeingSet = operations.some(
    ({ type, isSettled }) => !isSettled && operationRules[type].choosesSchedule,
  );
  if (isBeingSet) return null;
  const canTurnOn = backupObstacle === null && canSuggest('schedule-backups', facts);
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
    ...(facts.accepts('schedule-backups') && { advice: adviseOnSchedule(facts, canTurnOn) }),
    next: [...(canTurnOn && !isScheduled ? [scheduleBackups] : []), runbook('backups-missing')],
  };
}

function adviseOnSchedule({ database, backupObstacle }: DatabaseFacts, canTurnOn: boolean): string {
  const name = toNameArguments(database.name);
  // The overview doesn't read the cluster, so it can't know whether a schedule would be accepted.
  if (backupObstacle === undefined)
    return `To see how to turn backups on, or decline them, run \`windlass why database/${name}\``;
  const decline = `If it needs no backups, run \`windlass db schedule-backups ${name} --backup-schedule none\`.`;
  if (!canTurnOn)
    return `${backupObstacle ?? 'The last attempt to set a schedule has failed.'} ${decline}`;
  const restart =
    database.operator === Operator.CloudNativePg ? ', which restarts the database' : '';
  return `To turn backups on${restart}, run \`windlass db schedule-backups ${name} --backup-schedule '0 3 * * *'\`. ${decline}`;
}
