/** Converts rows of databases and operations to the records of the contract. */

import {
  creationTypes,
  DatabaseHealth,
  Engine,
  OperationType,
  Operator,
} from '@windlass/database-model';
import { isOperationCode, type OperationCode } from '@windlass/database-model/operation-codes';
import { fromJson, type Model, oneOf, sql, toInterval } from '@windlass/postgres/sql';
import {
  type DatabaseOperation,
  type DatabaseRecord,
  DatabaseStatus,
  OperationOrigin,
  OperationStatus,
  OperationStep,
} from './contract.ts';

export type DatabaseRow = Omit<
  Model.Database,
  | 'storageBytes'
  | 'resourceVersion'
  | 'readAt'
  | 'leases'
  | 'leasedUntil'
  | 'checkAt'
  | 'downSince'
  | 'downUntil'
> &
  Pick<DatabaseRecord, 'unreadSince'>;

/**
 * SQL on databases as d: when the cluster was last read, if that is too long ago. Otherwise null,
 * also for a database without a resource in the cluster.
 */
export const unreadSince = sql`(
  SELECT greatest(r.read_at, d.read_at)
    FROM cluster_readings r
   WHERE r.engine = d.engine AND r.operator = d.operator
     AND d.status = 'present' AND d.resource_version > 0
     AND greatest(r.read_at, d.read_at) < now() - r.valid_ms * interval '1 millisecond')`;

/** `wasCreated` of a lease, for SQL on databases as d. */
export const wasCreated = sql`(d.adopted IS NOT NULL OR EXISTS (
  SELECT FROM database_operations o
   WHERE o.database_id = d.id AND o.type = ANY(${creationTypes}) AND o.settled
     AND o.status NOT IN ('cancelled', 'failed')))`;

/** The columns of DatabaseRow, for SQL on databases as d. */
export const databaseColumns = sql`
  d.id, d.name, d.namespace, d.resource_name AS "resourceName", d.user_id AS "userId", d.engine,
  d.adopted, d.operator, d.spec, d.status, d.deletion_protection AS "deletionProtection",
  d.drift_policy AS "driftPolicy", d.health, d.health_reason AS "healthReason",
  d.health_message AS "healthMessage", ${unreadSince} AS "unreadSince", d.version,
  d.health_since AS "healthSince", d.last_backup_at AS "lastBackupAt",
  d.backups_read_at AS "backupsReadAt", d.backup_schedule_since AS "backupScheduleSince",
  d.backup_store AS "backupStore", d.backup_store_missing AS "backupStoreMissing",
  d.archiving_fails_since AS "archivingFailsSince", d.last_restored_at AS "lastRestoredAt",
  d.restore_failed_at AS "restoreFailedAt", d.restore_failure AS "restoreFailure",
  d.archive_mark AS "archiveMark", d.backup_result AS "backupResult", d.usage,
  d.verify_every_days AS "verifyEveryDays", d.verify_since AS "verifySince",
  d.verify_at AS "verifyAt", d.restore_test AS "restoreTest", d.test_of AS "testOf",
  d.created_at AS "createdAt", d.updated_at AS "updatedAt", d.hidden_from AS "hiddenFrom"`;

export function toDatabaseRecord(row: DatabaseRow): DatabaseRecord {
  return {
    ...row,
    archiveMark: fromJson(row.archiveMark),
    backupResult: fromJson(row.backupResult),
    usage: fromJson(row.usage),
    restoreTest: fromJson(row.restoreTest),
    adopted: fromJson(row.adopted),
    engine: oneOf(Engine, row.engine),
    operator: row.operator === null ? null : oneOf(Operator, row.operator),
    spec: fromJson(row.spec),
    status: oneOf(DatabaseStatus, row.status),
    driftPolicy: fromJson(row.driftPolicy),
    health: oneOf(DatabaseHealth, row.health),
  };
}

/** For `include`: what an operation shows of its database, and what its scope depends on. */
export const withDatabase = {
  database: {
    select: {
      name: true,
      resourceName: true,
      engine: true,
      operator: true,
      userId: true,
      namespace: true,
      hiddenFrom: true,
    },
  },
} as const;

export type OperationRow = Omit<
  Model.Prisma.DatabaseOperationGetPayload<{ include: typeof withDatabase }>,
  'traceparent' | 'recheckAt'
>;

/**
 * How long an accepted operation waits for its turn, and for the cluster to be reachable.
 * Deployments wait as long.
 */
const waitHoursMax = 24;
export const waitMax = toInterval(waitHoursMax * 3_600_000);

/** Until an operation starts, its time limit is stored as a deadline after its creation. */
function getDeadline({ startedAt, createdAt, deadline }: OperationRow): Date {
  return startedAt === null ? new Date(createdAt.getTime() + waitHoursMax * 3_600_000) : deadline;
}

function getTimeLeftMs({ startedAt, createdAt, deadline }: OperationRow): number | null {
  return startedAt === null ? deadline.getTime() - createdAt.getTime() : null;
}

/** Like `getDeadline`, for SQL on database_operations as o. */
export const operationDeadline = sql`CASE WHEN o.started_at IS NULL THEN o.created_at + ${waitMax} ELSE o.deadline END`;

/** The columns of OperationRow, for SQL on database_operations as o and databases as d. */
export const operationColumns = sql`
  o.id, o.database_id AS "databaseId", o.type, o.change, o.removes_data AS "removesData", o.origin,
  o.status, o.step, o.reason, o.settled, o.cancelled, o.failures, o.created_by AS "createdBy",
  o.created_at AS "createdAt", o.started_at AS "startedAt", o.ended_at AS "endedAt", o.deadline,
  o.last_step AS "lastStep", o.code, o.parameters,
  jsonb_build_object('name', d.name, 'resourceName', d.resource_name, 'engine', d.engine,
                     'operator', d.operator, 'userId', d.user_id, 'namespace', d.namespace,
                     'hiddenFrom', d.hidden_from) AS database`;

/** After a downgrade, a row can have the code of a later version. */
function getCode({ code }: OperationRow): OperationCode | null {
  return code === null || isOperationCode(code) ? code : 'unknown';
}

export function toOperationRecord(stored: OperationRow): DatabaseOperation {
  const { database, settled, cancelled, ...row } = stored;
  const { name, namespace, resourceName, engine, operator, userId } = database;
  return {
    ...row,
    database: name,
    namespace,
    resourceName,
    engine: oneOf(Engine, engine),
    operator: operator === null ? null : oneOf(Operator, operator),
    userId,
    type: oneOf(OperationType, row.type),
    change: fromJson(row.change),
    lastStep: fromJson(row.lastStep),
    code: getCode(stored),
    parameters: fromJson(row.parameters),
    origin: oneOf(OperationOrigin, row.origin),
    status: oneOf(OperationStatus, row.status),
    step: oneOf(OperationStep, row.step),
    isSettled: settled,
    isCancelled: cancelled,
    deadline: getDeadline(stored),
    timeLeftMs: getTimeLeftMs(stored),
  };
}
