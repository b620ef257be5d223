/** Says what is wrong with a database. Pure. The store's `listSuspects` must find all of these. */
import { canonicalJson, formatAge, formatCount, namespaceDeletedReason } from '@windlass/base';
import {
  countMissedBackups,
  describeSchedule,
  isCreation,
  missedBackupsMax,
  repairsPerHourMax,
} from '@windlass/database-model';
import type {
  DatabaseOperation,
  DatabaseRecord,
  DatabaseWithOperations,
} from '@windlass/database-store';
import {
  type Diagnosis,
  type Finding,
  type NextStep,
  namespaceDeletedFinding,
  problemThresholds,
  runbook,
  toDiagnosis,
} from '../overview/diagnosis.ts';
import { canRetry } from './check-operation.ts';
import { adviseCreateAgain } from './errors.ts';

type Context = DatabaseWithOperations & {
  readonly nowMs: number;
  readonly age: (since: Date) => string;
};

const hourMs = 3_600_000;
/** One missed backup can be bad luck, such as a restart at that moment. */
const missedBackupsMin = 2;

export function diagnoseDatabase(found: DatabaseWithOperations, nowMs: number): Diagnosis {
  const { database } = found;
  const context = { ...found, nowMs, age: (since: Date) => formatAge(nowMs - since.getTime()) };
  const health = healthFinding(context);
  // Without its namespace, nothing else can be repaired.
  const [first = health, ...others] = [
    health.severity === 'none' ? null : health,
    stuckFinding(context),
    ...(database.healthReason === namespaceDeletedReason
      ? []
      : [...failureFindings(context), backupFinding(context), driftFinding(context)]),
  ].filter((finding) => finding !== null);
  const { name, namespace, userId } = database;
  const stillWorks = first.severity === 'none' ? null : describeAvailability(database);
  return toDiagnosis({ kind: 'database', name, namespace, userId, stillWorks }, first, others);
}

/** Such as `resize to cpu 4`, or `restart`. It has no values of the engine's configuration. */
export function describeOperation({ type, change, origin }: DatabaseOperation): string {
  const fields = Object.entries(change)
    .filter(([field]) => field !== 'config' && field !== 'halted')
    .map(
      ([field, value]) => `${field} ${typeof value === 'string' ? value : JSON.stringify(value)}`,
    );
  const what = fields.length === 0 ? type : `${type} (${fields.join(', ')})`;
  return origin === 'drift' ? `${what}, to undo a direct edit` : what;
}

function describeAvailability({ health, status, unreadSince }: DatabaseRecord): string | null {
  if (status !== 'present' || unreadSince !== null) return null;
  if (health === 'degraded') return 'it still accepts connections';
  return health === 'healthy' ? 'the database is healthy' : null;
}

function healthFinding({ database, operations, nowMs, age }: Context): Finding {
  const { health, healthSince: since, healthMessage, unreadSince } = database;
  if (database.status === 'deleted') {
    const summary = 'deleted; its data is kept, and is used if you create it again';
    const causes = [adviseCreateAgain(database)];
    return { severity: 'none', state: 'deleted', since: null, summary, causes };
  }
  if (unreadSince !== null) {
    const summary = `unknown: the cluster has not been read for ${age(unreadSince)}; it was ${health} before`;
    const next = [runbook('watcher-stale')];
    return { severity: 'none', state: 'unknown', since: unreadSince, summary, next };
  }
  if (database.healthReason === namespaceDeletedReason) {
    const finding = namespaceDeletedFinding(database.namespace, since, nowMs);
    const causes = [
      'its volumes were in that namespace; backups that are stored elsewhere are kept',
      'if you have restored the namespace with its volumes, recreate the database instead of deleting it',
    ];
    return { ...finding, causes, ...(database.deletionProtection && { next: [] }) };
  }
  const running = operations.find(({ status }) => status === 'running');
  const plain = {
    state: health,
    since,
    summary: `${health} for ${age(since)}${healthMessage === '' ? '' : `: ${healthMessage}`}`,
    causes:
      running === undefined
        ? []
        : [
            `${describeOperation(running)} by ${running.createdBy} has run for ${age(running.startedAt ?? running.createdAt)}`,
          ],
  };
  // An operation restarts pods one by one. Its deadline says when that takes too long.
  const isExpected = running !== undefined && health !== 'unhealthy';
  const isLongUnknown =
    health === 'unknown' && nowMs - since.getTime() >= problemThresholds.waitingMs;
  const isDown = health === 'unhealthy' || health === 'missing';
  if (isExpected || !(isDown || isLongUnknown || health === 'degraded')) {
    return { ...plain, severity: 'none' };
  }
  // If its creation has failed, or its volumes are gone, the failure says what to do.
  const [newest] = operations;
  const hasFailedCreation =
    newest !== undefined && isCreation(newest.type) && newest.status !== 'done';
  const recreate: NextStep[] = hasFailedCreation
    ? []
    : [{ action: 'recreate', label: 'recreate it, with its data' }];
  const next: NextStep[] = [
    ...showEvents(database),
    ...(health === 'missing' ? recreate : [{ action: 'logs', label: 'log' } as const]),
    runbook('database-unhealthy'),
  ];
  return { ...plain, severity: isDown ? 'critical' : 'warning', next };
}

/** Without an operator, it has no objects in the cluster. */
function showEvents({ operator }: DatabaseRecord): readonly NextStep[] {
  return operator === null ? [] : [{ action: 'events', label: 'Kubernetes events' }];
}

/** An operation that is past its deadline and blocks the others, or that doesn't start. */
function stuckFinding({ database, operations, nowMs, age }: Context): Finding | null {
  const open = operations.filter(({ isSettled }) => !isSettled);
  const oldest = open.at(-1);
  if (oldest === undefined) return null;
  const since = oldest.startedAt === null ? oldest.createdAt : oldest.deadline;
  const gracePeriodMs = oldest.startedAt === null ? problemThresholds.waitingMs : 0;
  if (nowMs - since.getTime() < gracePeriodMs) return null;
  const what = oldest.startedAt === null ? 'has not started for' : 'is past its deadline by';
  const reason = oldest.reason === '' ? '' : `: ${oldest.reason}`;
  const behind = formatCount(open.length - 1, 'operation waits', 'operations wait');
  return {
    severity: 'warning',
    state: 'operation-stuck',
    since,
    summary: `${describeOperation(oldest)} ${what} ${age(since)}${reason}`,
    causes: [describeRequester(oldest, age), ...(open.length > 1 ? [`${behind} behind it`] : [])],
    next: [...showEvents(database), runbook('operation-stuck')],
  };
}

/** Of each type, only the newest operation counts: another try ends the problem. So does a new resource. */
function failureFindings({ database, operations, age }: Context): readonly Finding[] {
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
      const { type, id } = operation;
      const since = operation.endedAt ?? operation.createdAt;
      const hasTarget = database.health !== 'missing' || isCreation(type) || type === 'delete';
      const retry = { action: 'retry', label: `retry the ${type}`, id } as const;
      return {
        severity: 'warning',
        state: 'operation-failed',
        since,
        summary: `${describeOperation(operation)} failed ${age(since)} ago: ${operation.reason}`,
        causes: [describeRequester(operation, age)],
        next: [
          ...showEvents(database),
          ...(hasTarget && canRetry(operation, database) ? [retry] : []),
          runbook('operation-failed'),
        ],
      };
    });
}

function hasFailed(operation: DatabaseOperation, database: DatabaseRecord): boolean {
  const { status, type, isSettled, change } = operation;
  if (database.status === 'deleted' && type !== 'delete') return false;
  if (status !== 'deadline') return status === 'failed';
  // It may have succeeded after its deadline. Then its change is in the spec.
  return (
    isSettled && canonicalJson({ ...database.spec, ...change }) !== canonicalJson(database.spec)
  );
}

function backupFinding({ database, operations, age }: Context): Finding | null {
  const { spec, backupsReadAt, backupScheduleSince } = database;
  const schedule = spec.backupSchedule;
  if (schedule === null || backupsReadAt === null || backupScheduleSince === null) return null;
  if (database.status !== 'present' || spec.halted || database.health === 'provisioning')
    return null;
  // The reconciler only sees a new backup at its next comparison.
  const made = operations.find(
    ({ type, status }) => type === 'backup' && status === 'done',
  )?.endedAt;
  const lastBackupAt = made && made > backupsReadAt ? made : database.lastBackupAt;
  const sinceMs = Math.max(backupScheduleSince.getTime(), lastBackupAt?.getTime() ?? 0);
  const missed = countMissedBackups({ schedule, sinceMs, nowMs: backupsReadAt.getTime() });
  if (missed < missedBackupsMin) return null;
  const last = lastBackupAt === null ? 'at all' : `for ${age(lastBackupAt)}`;
  const count = missed === missedBackupsMax ? `${missed} or more` : missed;
  return {
    severity: 'warning',
    state: 'backups-missing',
    since: new Date(sinceMs),
    summary: `no good backup ${last}, planned ${describeSchedule(schedule)}`,
    causes: [`${count} scheduled backups in a row have failed or didn't start`],
    next: [
      { action: 'backups', label: 'backups' },
      ...(describeAvailability(database) === null
        ? []
        : [{ action: 'backup', label: 'back up now' } as const]),
      runbook('backups-missing'),
    ],
  };
}

function driftFinding({ operations, nowMs }: Context): Finding | null {
  const repairs = operations.filter(
    ({ origin, createdAt }) => origin === 'drift' && nowMs - createdAt.getTime() < hourMs,
  );
  const [newest] = repairs;
  if (newest === undefined || repairs.length < repairsPerHourMax) return null;
  return {
    severity: 'warning',
    state: 'repairs-held-back',
    since: newest.createdAt,
    summary: `repaired ${repairs.length} times in an hour, so further repairs are held back`,
    causes: [`another tool keeps changing it; the last repair was ${describeOperation(newest)}`],
    next: [runbook('drift-storm')],
  };
}

function describeRequester(
  { createdBy, createdAt }: DatabaseOperation,
  age: Context['age'],
): string {
  return `${createdBy} asked for it ${age(createdAt)} ago`;
}
