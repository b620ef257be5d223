/** The finding about a database's health: whether it is a problem, and what the user can do. */
import {
  capitalize,
  describeDeletedNamespace,
  describeUnknownHealth,
  type Finding,
  formatSince,
  type NextStep,
  problemThresholds,
  runbook,
  showEvents,
  showLogs,
  toRestoredName,
} from '@windlass/diagnosis';
import { isNodeReason, namespaceDeletedReason } from '@windlass/kube-model';
import { shortenUserName } from '@windlass/team-model';
import { noQuorumReason, noStandbyReason, unschedulableReason } from '../drivers/instances.ts';
import type { Database, Operation } from '../operations/records.ts';
import { isCreation } from '../spec/index.ts';
import { adviseCreateAgain, adviseRecreate, steps } from './advice.ts';
import { canSuggest } from './can-suggest.ts';
import { describeOperation } from './describe-operation.ts';
import { checkDiskFull } from './disk-full-finding.ts';
import type { Context } from './types.ts';
import { explainDiskUsage } from './usage-findings.ts';

/** Every database has this finding. Its severity is `none` if the health is no problem. */
export function checkHealth(context: Context): Finding {
  const { database, operations, nowMs } = context;
  const { health, healthSince: since, unreadSince } = database;
  if (database.status === 'deleted') return describeDeleted(database);
  if (unreadSince !== null) return describeUnknownHealth(health, unreadSince, nowMs);
  if (database.healthReason === namespaceDeletedReason) return describeWithoutNamespace(context);
  const diskFull = checkDiskFull(context, explainDiskUsage(database, nowMs));
  if (diskFull !== null) return diskFull;

  const running = operations.find(({ status }) => status === 'running');
  const finding = {
    state: health,
    since,
    title: `${capitalize(health)} for ${formatSince(since, nowMs)}`,
    ...(database.healthMessage !== '' && { summary: database.healthMessage }),
    causes: running === undefined ? [] : [describeRunning(running, nowMs)],
  };
  const isExpected = running !== undefined && isExpectedDuring(running, context);
  if (isExpected || !isBadHealth(context)) return { ...finding, severity: 'none' };
  const severity = isDown(database) ? 'critical' : 'warning';
  return { ...finding, severity, ...chooseRemedy(context, running) };
}

function describeDeleted(database: Database): Finding {
  const { text, next } = adviseCreateAgain(database);
  return {
    severity: 'none',
    state: 'deleted',
    since: null,
    title: 'Deleted',
    summary: 'Its data is retained, and is reused if you create the database again',
    advice: text,
    next,
  };
}

function describeWithoutNamespace(context: Context): Finding {
  const { database, nowMs } = context;
  const isRecent = getHealthAgeMs(context) < problemThresholds.namespaceDeletedMs;
  return {
    ...describeDeletedNamespace(database.namespace, database.healthSince, nowMs),
    severity: isRecent ? 'warning' : 'none',
    causes: [
      'Its volumes were in that namespace. Backups that are stored elsewhere are retained.',
      'If you have restored the namespace with its volumes, recreate the database instead of deleting it',
    ],
    ...(database.deletionProtection && {
      advice: 'Before you can delete it, turn off its deletion protection',
      next: [steps.unprotect],
    }),
  };
}

function describeRunning(operation: Operation, nowMs: number): string {
  const age = formatSince(operation.startedAt ?? operation.createdAt, nowMs);
  return `The operation ${describeOperation(operation)}, requested by ${shortenUserName(operation.createdBy)}, has been running for ${age}`;
}

/**
 * Whether a running operation explains the health. An operation restarts the pods one by one, and
 * its deadline detects if that takes too long.
 */
function isExpectedDuring(running: Operation, context: Context): boolean {
  const { health, healthReason } = context.database;
  if (isNodeReason(healthReason)) return false;
  if (health !== 'unhealthy') return true;
  // The standbys of a new database are still copying its data.
  if (healthReason === noStandbyReason && running.type === 'create') return true;
  // CloudNativePG reports the first start of an instance like an outage.
  return running.type === 'create' && getHealthAgeMs(context) < problemThresholds.pendingMs;
}

/** Whether the database is down or degraded, or its health has been unclear for too long. */
function isBadHealth(context: Context): boolean {
  const { database, operations } = context;
  const { health } = database;
  if (isDown(database) || health === 'degraded') return true;
  // KubeDB also reports provisioning until its operator has seen an edit, whatever the pods do.
  const [newest] = operations;
  const isIdle = newest === undefined || newest.status === 'done';
  const isUnclear = health === 'unknown' || (health === 'provisioning' && isIdle);
  return isUnclear && getHealthAgeMs(context) >= problemThresholds.pendingMs;
}

function isDown({ health }: Database): boolean {
  return health === 'unhealthy' || health === 'missing';
}

function getHealthAgeMs({ database, nowMs }: Context): number {
  return nowMs - database.healthSince.getTime();
}

/** What the user can do about a bad health. */
function chooseRemedy(
  context: Context,
  running: Operation | undefined,
): Pick<Finding, 'advice' | 'next'> {
  const { database } = context;
  const { health, healthReason } = database;
  if (health === 'missing') return chooseRemedyForMissing(context);
  if (healthReason === noStandbyReason || healthReason === noQuorumReason)
    return chooseRemedyWithoutStandbys(database);
  // Logs are read from the node.
  const hasNode = !isNodeReason(healthReason) && healthReason !== unschedulableReason;
  const hasLog = health === 'degraded' || hasNode;
  const next = [
    ...suggestEvents(database),
    ...(hasLog && database.operator !== null ? [showLogs] : []),
    runbook(isNodeReason(healthReason) ? 'node-lost' : 'database-unhealthy'),
  ];
  if (running?.type !== 'resize') return { next };
  return { advice: "If its pod can't start with the new size, send another resize.", next };
}

function chooseRemedyWithoutStandbys({ healthReason }: Database): Pick<Finding, 'advice' | 'next'> {
  const hasPrimary = healthReason === noStandbyReason;
  const advice = hasPrimary
    ? 'Writes continue as soon as one standby is back. To accept them without a second copy, turn off synchronous replication.'
    : 'It recovers when the primary or all standbys are back. As a last resort, turn off synchronous replication. That allows a failover that can lose writes.';
  const turnOff: NextStep = {
    action: 'turn-off-synchronous',
    label: 'Turn off synchronous replication',
    condition: hasPrimary ? 'only if writes need no second copy' : 'only as a last resort',
  };
  return { advice, next: [showEvents, turnOff, runbook('database-unhealthy')] };
}

function chooseRemedyForMissing(context: Context): Pick<Finding, 'advice' | 'next'> {
  const { database, operations } = context;
  const { name, healthReason, operator, spec, adopted, lastBackupAt } = database;
  const page = runbook('database-unhealthy');
  // CloudNativePG deletes the volumes together with the resource.
  const hasLostVolumes = operator === 'cloudnative-pg' && healthReason === 'NotFound';
  const ifKept = adopted?.isForeign ? '' : ' If its volumes were kept, recreate it with them.';
  const recreateIfKept = canSuggest('recreate', context)
    ? [{ ...steps.recreate, condition: 'if its volumes were kept' }]
    : [];
  if (hasLostVolumes && lastBackupAt !== null) {
    const advice = `To get its data from the backups, restore it under another name.${ifKept}`;
    const restore = { action: 'restore', label: 'Restore', copy: toRestoredName(name) } as const;
    return { advice, next: [restore, ...recreateIfKept, page] };
  }
  if (adopted?.isForeign) {
    const { text, next } = adviseRecreate(database);
    return { advice: text, next };
  }

  // After a failed creation, the finding about that operation has the next steps.
  const [newest] = operations;
  const isCreationIncomplete =
    newest !== undefined && isCreation(newest.type) && newest.status !== 'done';
  if (isCreationIncomplete || !canSuggest('recreate', context))
    return { next: [...suggestEvents(database), page] };
  if (hasLostVolumes) {
    const advice = `CloudNativePG deletes the volumes with the resource, and no backup is known.${ifKept} Otherwise, delete the database with its data.`;
    // The reconciler may not have seen the first backup yet.
    const backups = spec.backupSchedule === null ? [] : [steps.showBackups];
    return { advice, next: [...backups, ...recreateIfKept, page] };
  }
  return { next: [...suggestEvents(database), steps.recreate, page] };
}

/** A database without an operator has no objects in the cluster, and so no events. */
export function suggestEvents({ operator }: Database): readonly NextStep[] {
  return operator === null ? [] : [showEvents];
}

/** A halt is intended, so it only needs a remedy if a deployment still uses the database. */
export function suggestResume(context: Context): readonly NextStep[] {
  const isMissed = context.database.health === 'halted' && context.isNeeded === true;
  return isMissed && canSuggest('resume', context) ? [steps.resume] : [];
}
