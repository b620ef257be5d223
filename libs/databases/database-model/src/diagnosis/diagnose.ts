/** The only rule for what counts as a problem of a database. The store only preselects candidates. */
import { canonicalJson, formatCount } from '@windlass/base';
import {
  addCause,
  capitalize,
  type Diagnosis,
  type Finding,
  formatSince,
  formatTotals,
  namespaceDeletedState,
  type PartSummary,
  problemThresholds,
  runbook,
  type Suspect,
  toDiagnosis,
  toTile,
} from '@windlass/diagnosis';
import { describeSchedule, namespaceDeletedReason } from '@windlass/kube-model';
import { databaseOperationRoles, formatIdentifier, shortenUserName } from '@windlass/team-model';
import { repairsPerHourMax } from '../drift/index.ts';
import { adviseWhileRunning } from '../operations/explain-wait.ts';
import { type Database, type Operation } from '../operations/records.ts';
import {
  backupGraceMs,
  countMissedBackups,
  describeStops,
  isCreation,
  missedBackupsMax,
} from '../spec/index.ts';
import { type Advice, steps, suggestAfter } from './advice.ts';
import {
  checkArchiving,
  checkBackupStore,
  checkFailedBackup,
  checkFirstBackup,
  checkSchedule,
  checkUploadBacklog,
  findLastBackupAt,
} from './backup-findings.ts';
import { canSuggestBackup, mayHaveLackedBackup, needsRepairFirst } from './can-suggest.ts';
import { describeOperation, summarizeOperation } from './describe-operation.ts';
import { checkHealth, suggestEvents, suggestResume } from './health-finding.ts';
import { checkReplication } from './replication-finding.ts';
import { checkRestore, checkRestoreOverdue, toCopyFinding } from './restore-findings.ts';
import { type Context, type DatabaseFacts } from './types.ts';
import { checkConnections, checkDiskFilling } from './usage-findings.ts';

const hourMs = 3_600_000;
/** A single missed backup may have a transient cause, such as a restart. */
const missedBackupsMin = 2;

export function diagnoseDatabase(facts: DatabaseFacts, nowMs: number): Diagnosis {
  const { database } = facts;
  const { name, namespace, userId } = database;
  const identity = { kind: 'database', name, namespace, userId } as const;
  if (database.testOf !== null)
    return toDiagnosis({ ...identity, stillWorks: null }, toCopyFinding(database), []);
  const context = { ...facts, nowMs };
  const health = checkHealth(context);
  const [main = health, ...others] = [
    health.severity === 'critical' ? health : null,
    checkConnections(context),
    checkDiskFilling(context),
    health.severity === 'warning' ? health : null,
    checkStuckOperation(context),
    // Without its namespace, nothing else can be repaired.
    ...(database.healthReason === namespaceDeletedReason
      ? []
      : [
          checkBackupStore(database),
          checkArchiving(database, nowMs) ?? checkUploadBacklog(database, nowMs),
          checkRestore(context),
          ...listFailedOperations(context),
          checkFailedBackup(context) ?? checkBackups(context) ?? checkFirstBackup(context),
          checkRestoreOverdue(context),
          checkDrift(context),
        ]),
    // These would hide any other health, and a halted database can't be changed.
    ...(health.state === 'healthy' ? [checkSchedule(context), checkReplication(context)] : []),
  ].filter((finding) => finding !== null);
  const stillWorks = main.severity === 'none' ? null : describeAvailability(database, main);
  const subject = { ...identity, stillWorks };
  const needsSpace = main.state === 'disk-full' || main.state === 'disk-filling';
  // Whatever else would help has to wait behind a stuck operation, except for more space.
  const wayOut = needsSpace ? null : adviseOnStuckOperation(context);
  const next = [...suggestResume(context), ...(main.next ?? []), ...(wayOut?.next ?? [])];
  const advice = wayOut !== null && { advice: wayOut.text };
  const diagnosis = toDiagnosis(subject, { ...main, ...advice, next }, others);
  return listRestoreNotes(context).reduce(addCause, diagnosis);
}

/** What users should know about restores, although it is no problem. */
function listRestoreNotes({ database, nowMs }: Context): readonly string[] {
  const { spec, lastRestoredAt, restoreFailedAt } = database;
  const isProven = lastRestoredAt !== null && restoreFailedAt === null;
  const proof = isProven ? `Last proven restore: ${formatSince(lastRestoredAt, nowMs)} ago` : null;
  return [describeStops(spec), proof].filter((note) => note !== null);
}

/** The states that the overview counts, each with its key in `counts` and its label. */
const countedStates = [
  ['unhealthy', 'unhealthy', 'unhealthy'],
  ['disk-full', 'diskFull', 'with a full disk'],
  ['missing', 'missing', 'missing'],
  [namespaceDeletedState, 'namespaceDeleted', 'in a deleted namespace'],
  ['connections-exhausted', 'connectionsExhausted', 'without free connections'],
  ['disk-filling', 'diskFilling', 'low on disk space'],
  ['degraded', 'degraded', 'degraded'],
  ['unknown', 'unknown', 'unknown'],
  ['operation-stuck', 'operationStuck', 'with a stuck operation'],
  ['backup-store-missing', 'backupStoreMissing', 'without its backup store'],
  ['archiving-fails', 'archivingFails', 'with failing uploads'],
  ['restore-failed', 'restoreFailed', 'with a failed restore'],
  ['operation-failed', 'operationFailed', 'with a failed operation'],
  ['backups-missing', 'backupsMissing', 'without a recent backup'],
  ['restore-overdue', 'restoreOverdue', 'with an overdue restore test'],
  ['repairs-held-back', 'repairsHeldBack', 'with repeated drift'],
  ['no-backups', 'noBackups', 'without backups'],
  ['asynchronous', 'asynchronous', 'with asynchronous replication'],
] as const;

const tones: Partial<Record<string, 'critical' | 'quiet'>> = {
  unhealthy: 'critical',
  'disk-full': 'critical',
  missing: 'critical',
  'connections-exhausted': 'critical',
  unknown: 'quiet',
};

/** The summary line and the tile for databases in the overview. */
export function summarizeDatabases(
  total: number,
  diagnoses: readonly Diagnosis[],
  moreWithoutBackups: number,
): PartSummary {
  const count = (state: string) =>
    diagnoses.filter((each) => each.state === state).length +
    (state === 'no-backups' ? moreWithoutBackups : 0);
  const byLabel = countedStates.map(([state, , label]) => [label, count(state)] as const);
  const byKey = countedStates.map(([state, key]) => [key, count(state)] as const);
  const groups = countedStates.map(
    ([state, , label]) => [count(state), tones[state] ?? 'warning', label] as const,
  );
  const others = groups.reduce((rest, [each]) => rest - each, total);
  return {
    tile: toTile('without issues', [[others, 'healthy', 'without issues'], ...groups]),
    summary: formatTotals(total, byLabel, 'no issues'),
    counts: { total, ...Object.fromEntries(byKey) },
  };
}

/** Such as `; last proven restore: orders, 2 h ago`, for the end of that line. Empty if there is none. */
export function describeLastRestore(databases: readonly Database[], nowMs: number): string {
  const [last] = databases
    .flatMap(({ name, lastRestoredAt: at }) => (at === null ? [] : { name, at }))
    .toSorted((left, right) => right.at.getTime() - left.at.getTime());
  if (last === undefined) return '';
  return `; last proven restore: ${formatIdentifier(last.name)}, ${formatSince(last.at, nowMs)} ago`;
}

function describeAvailability(database: Database, main: Finding): string | null {
  const { health, status, unreadSince } = database;
  if (status !== 'present' || unreadSince !== null) return null;
  if (main.state === 'connections-exhausted') return 'Open connections stay open';
  if (health === 'degraded') return 'Its primary is still ready';
  return health === 'healthy' ? 'The database is healthy' : null;
}

/** An operation that doesn't start, or that has run for minutes. */
function findStuckOperation({ operations, nowMs }: Context) {
  const open = operations.filter(({ isSettled }) => !isSettled);
  const oldest = open.findLast(({ status }) => status !== 'queued') ?? open.at(-1);
  if (oldest === undefined) return null;
  const hasStarted = oldest.startedAt !== null;
  const isOverdue = hasStarted && oldest.deadline.getTime() <= nowMs;
  const since = isOverdue ? oldest.deadline : (oldest.startedAt ?? oldest.createdAt);
  if (!isOverdue && nowMs - since.getTime() < problemThresholds.pendingMs) return null;
  return { oldest, hasStarted, isOverdue, since, queuedCount: open.length - 1 };
}

function adviseOnStuckOperation(context: Context): Advice | null {
  const stuck = findStuckOperation(context);
  if (stuck === null || !stuck.hasStarted) return null;
  return adviseWhileRunning(stuck.oldest, context.database, context.nowMs);
}

function checkStuckOperation(context: Context): Finding | null {
  const { database, nowMs } = context;
  const stuck = findStuckOperation(context);
  if (stuck === null) return null;
  const { oldest, hasStarted, isOverdue, since, queuedCount } = stuck;
  const age = formatSince(since, nowMs);
  const activity = hasStarted ? 'running' : 'waiting to start';
  const delay = isOverdue ? `is ${age} past its deadline` : `has been ${activity} for ${age}`;
  const reason = oldest.reason === '' ? '' : `: ${oldest.reason}`;
  const suspect = toSuspect(oldest, nowMs);
  const queued = formatCount(queuedCount, 'operation is', 'operations are');
  return {
    severity: 'warning',
    state: 'operation-stuck',
    since,
    title: `The ${oldest.type} operation ${hasStarted && !isOverdue ? 'may be' : 'is'} stuck`,
    summary: `It ${delay}${reason}`,
    causes: [suspect.text, ...(queuedCount > 0 ? [`${queued} queued behind it`] : [])],
    suspect,
    next: [...suggestEvents(database), runbook('operation-stuck')],
  };
}

/** A later operation of the same type resolves a failure. So does a successful `recreate`. */
function listFailedOperations(context: Context): readonly Finding[] {
  const { database, operations, nowMs } = context;
  const recreated = operations.findIndex(
    ({ type, status }) => type === 'recreate' && status === 'done',
  );
  const byType = Map.groupBy(
    operations
      .slice(0, recreated < 0 ? undefined : recreated)
      .filter(({ status }) => status !== 'cancelled'),
    ({ type }) => type,
  );
  return [...byType.values()]
    .flatMap((ofType) => ofType.slice(0, 1))
    .filter((operation) => hasFailed(operation, database))
    .map((operation) => {
      const { type, id, reason, canRetry } = operation;
      const since = operation.endedAt ?? operation.createdAt;
      const hasTarget = database.health !== 'missing' || isCreation(type) || type === 'delete';
      const accepts = type === 'create' && database.spec.restoredFrom?.isIncomplete;
      const label = accepts ? 'Accept the incomplete data' : `Retry ${type}`;
      const requiredRole = databaseOperationRoles[type];
      const retry = { action: 'retry', label, id, requiredRole } as const;
      const isRetryable = hasTarget && canRetry;
      const advice = isRetryable && !accepts ? adviseBeforeRetry(operation, context) : null;
      const suspect = toSuspect(operation, nowMs);
      return {
        severity: 'warning',
        state: 'operation-failed',
        since,
        title: `The ${type} operation failed`,
        summary: capitalize(reason),
        causes: [suspect.text, ...(accepts ? ['A retry accepts the incomplete data'] : [])],
        suspect,
        ...(advice !== null && { advice }),
        next: [
          ...suggestEvents(database),
          ...suggestAfter(operation.code, database),
          ...(isRetryable && advice === null ? [retry] : []),
          runbook('operation-failed'),
        ],
      };
    });
}

/** Null if a retry is the next step. */
function adviseBeforeRetry(operation: Operation, context: Context): string | null {
  const { id, type, code } = operation;
  // A retry would do what the stop has prevented, such as deleting data that has no backup.
  if (code === 'dependency-failed')
    return `Request the ${type} again only after the operation that it depends on has succeeded.`;
  if (mayHaveLackedBackup(operation))
    return `Before you request the ${type} again, check that any backup before it has succeeded.`;
  if (!needsRepairFirst(operation, context)) return null;
  return `Fix the cause first. Then retry the operation ${id}.`;
}

function hasFailed(operation: Operation, database: Database): boolean {
  const { status, code, type, isSettled, change, createdAt } = operation;
  // Nobody wants it any more: it was cancelled, or a newer file has withdrawn it.
  if (operation.isCancelled && code !== 'stop-rejected') return false;
  // A scheduled backup has succeeded since.
  if (type === 'backup' && database.lastBackupAt !== null && database.lastBackupAt > createdAt)
    return false;
  if (database.status === 'deleted' && type !== 'delete') return false;
  if (status !== 'deadline') return status === 'failed';
  // It may have succeeded after its deadline. Then its change is in the spec.
  return (
    isSettled && canonicalJson({ ...database.spec, ...change }) !== canonicalJson(database.spec)
  );
}

function checkBackups(context: Context): Finding | null {
  const { database, nowMs } = context;
  const { spec, status, health, backupsReadAt, backupScheduleSince } = database;
  const schedule = spec.backupSchedule;
  if (schedule === null || backupsReadAt === null || backupScheduleSince === null) return null;
  if (status !== 'present' || spec.halted || health === 'provisioning') return null;
  const lastAt = findLastBackupAt(context);
  const since = lastAt !== null && lastAt > backupScheduleSince ? lastAt : backupScheduleSince;
  const missed = countMissedBackups({
    schedule,
    sinceMs: since.getTime(),
    nowMs: backupsReadAt.getTime(),
  });
  // An archive can't be restored without a backup, and the first one starts immediately.
  const lacksFirst =
    database.backupStore !== null &&
    lastAt === null &&
    backupsReadAt.getTime() - since.getTime() >= backupGraceMs;
  if (missed < missedBackupsMin && !lacksFirst) return null;
  const last =
    lastAt === null
      ? 'No backup has succeeded yet'
      : `The last successful backup was ${formatSince(lastAt, nowMs)} ago`;
  // Otherwise, the cause is unknown, and may differ between databases.
  const hasStoreProblem = database.backupStoreMissing || database.archivingFailsSince !== null;
  const count = missed === missedBackupsMax ? `${missed} or more` : missed;
  return {
    severity: 'warning',
    state: 'backups-missing',
    since,
    title: 'Scheduled backups are missing',
    ...(hasStoreProblem && { sharedIssue: 'Scheduled backups are missing' }),
    summary: `${last} (scheduled ${describeSchedule(schedule)})`,
    causes: [
      `${missed < missedBackupsMin ? 'The first backup' : `${count} backups in a row`} failed or did not start`,
    ],
    next: [
      steps.showBackups,
      ...(canSuggestBackup(context) ? [steps.backUp] : []),
      runbook('backups-missing'),
    ],
  };
}

function checkDrift({ operations, nowMs }: Context): Finding | null {
  const repairs = operations.filter(
    ({ origin, createdAt }) => origin === 'drift' && nowMs - createdAt.getTime() < hourMs,
  );
  const [newest] = repairs;
  if (newest === undefined || repairs.length < repairsPerHourMax) return null;
  return {
    severity: 'warning',
    state: 'repairs-held-back',
    since: newest.createdAt,
    title: 'Another tool keeps changing the database',
    summary: `Windlass has repaired drift ${repairs.length} times in the last hour, so further repairs are paused`,
    causes: [`Last repair: ${describeOperation({ ...newest, origin: 'user' })}`],
    next: [runbook('drift-storm')],
  };
}

function toSuspect(operation: Operation, nowMs: number): Suspect {
  const { createdBy: userId, createdAt } = operation;
  return {
    ...summarizeOperation(operation),
    label: 'Requested',
    revision: null,
    userId,
    at: createdAt.toISOString(),
    text: `Requested by ${shortenUserName(userId)} ${formatSince(createdAt, nowMs)} ago: ${describeOperation(operation)}`,
  };
}
