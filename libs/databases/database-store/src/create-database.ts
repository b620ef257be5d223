/**
 * Creates a database: its row, and the operation that creates it in the cluster. If data was kept
 * under this name, the new database uses it.
 */

import { newUuid } from '@windlass/base';
import {
  type DatabaseSpec,
  OperationType,
  type SpecChange,
  storageBytes,
} from '@windlass/database-model';
import { isInScope, type Postgres } from '@windlass/postgres';
import {
  lockUsers,
  oneOf,
  type Queryable,
  retryRaces,
  sql,
  toStrictJson,
} from '@windlass/postgres/sql';
import {
  type AcceptContext,
  type CreateDatabaseInput,
  type CreateDatabaseOutcome,
  type DatabaseRecord,
  DatabaseStatus,
} from './contract.ts';
import { findRetry } from './idempotency-keys.ts';
import { listUnsettled, openOperation } from './open-operation.ts';
import { findExceededQuota } from './quota.ts';
import { matchName, queryDatabase } from './read-databases.ts';
import { type DatabaseRow, databaseColumns, toDatabaseRecord } from './records.ts';

/** If another transaction takes the name or key in between, the next attempt finds its row. */
export function createDatabase(
  { prisma }: Postgres,
  input: CreateDatabaseInput,
): Promise<CreateDatabaseOutcome> {
  return retryRaces(() => prisma.$transaction((client) => create(client, input)));
}

export async function create(
  client: Queryable,
  input: CreateDatabaseInput,
): Promise<CreateDatabaseOutcome> {
  const { actor, quota, name, namespace, resourceName, adoption } = input;
  // Waits for any transaction that is taking the name, such as an earlier attempt of this request.
  // A namespace can't have both `orders` and `orders.shop`.
  const rest = sql`d.status <> 'gone' AND ${matchName(name, namespace)} FOR UPDATE`;
  const holder = await queryDatabase(client, rest);
  const retry = await findRetry(client, input);
  if (retry?.kind === 'replayed' && retry.database.status !== DatabaseStatus.Present) {
    return { kind: 'deleted-since' };
  }
  if (retry !== null) return retry;
  const user =
    adoption && (await client.database.findFirst({ where: { resourceName, namespace } }));
  if (user) {
    const status = oneOf(DatabaseStatus, user.status);
    return { kind: 'resource-taken', holder: { name: user.name, status } };
  }
  if (holder !== null && !canReuse(holder, input)) {
    return { kind: 'name-taken', own: isOwn(holder, input) ? holder : null };
  }
  if (holder !== null && (await listUnsettled(client, holder.id)).length > 0) {
    return { kind: 'busy', name: holder.name };
  }
  // Retained data still counts for the user who created the database.
  const creator = holder?.userId ?? adoption?.ownerId ?? actor.userId;
  await lockUsers(client, [creator]);
  const spec = holder === null ? input.spec : buildReusedSpec(holder.spec, input.requested);
  const bytes = storageBytes(spec);
  const exceeded = await findExceededQuota(client, creator, quota, {
    databases: holder === null ? 1 : 0,
    storageBytes: bytes - (holder === null ? 0 : storageBytes(holder.spec)),
  });
  if (exceeded !== null) return exceeded;
  const row =
    holder === null
      ? await insert(client, input, creator, bytes)
      : await reuseDatabase(client, holder, spec, bytes, input.deletionProtection);
  const database = toDatabaseRecord(row);
  const planned =
    holder === null
      ? { type: adoption ? OperationType.Adopt : OperationType.Create, change: {} }
      : { type: OperationType.Recreate, change: toRequestedChange(spec, input.requested) };
  const operation = await openOperation(client, { ...input, database, planned, origin: 'user' });
  return { kind: 'accepted', database, operation };
}

async function insert(
  client: Queryable,
  input: CreateDatabaseInput,
  userId: string,
  bytes: number,
): Promise<DatabaseRow> {
  const { name, namespace, resourceName, engine, operator, deletionProtection } = input;
  const row = await client.database.create({
    omit: {
      storageBytes: true,
      resourceVersion: true,
      readAt: true,
      leases: true,
      leasedUntil: true,
    },
    data: {
      id: newUuid(),
      name,
      namespace,
      resourceName,
      engine,
      operator,
      deletionProtection,
      userId,
      ...(input.adoption && { adopted: input.adoption.adopted }),
      spec: JSON.parse(toStrictJson(input.spec)),
      storageBytes: bytes,
      status: DatabaseStatus.Present,
      health: 'provisioning',
    },
  });
  return { ...row, unreadSince: null };
}

/** Prepares a locked database that has no resource for being created again. */
export async function reuseDatabase(
  client: Queryable,
  { id }: DatabaseRecord,
  spec: DatabaseSpec,
  bytes: number,
  deletionProtection: boolean,
): Promise<DatabaseRow> {
  // A worker may still hold a lease of the deleted database. Increasing `leases` stops it from
  // writing back what it has read. `leased_until` stays, so that other workers wait until the lease
  // expires: the first one may still delete the resource. /
  const [row] = await client.$queryRaw<[DatabaseRow]>`
    UPDATE databases d
       SET spec = ${toStrictJson(spec)}::jsonb, storage_bytes = ${bytes},
           deletion_protection = ${deletionProtection}, status = 'present',
           health = 'provisioning', health_reason = '', health_message = '', version = version + 1,
           updated_at = now(), leases = leases + 1
     WHERE id = ${id}
    RETURNING ${databaseColumns}`;
  return row;
}

/** Owned by the caller or a team. An admin doesn't get a user's data by choosing the same name. */
export function isOwn(holder: DatabaseRecord, { scope, actor }: AcceptContext): boolean {
  const isInTeam = scope.teams?.all.includes(holder.namespace) ?? false;
  return isInScope(scope, holder) && (isInTeam || holder.userId === actor.userId);
}

/** Retained data is reused if it is the caller's, and name, namespace, engine and version match. */
function canReuse(holder: DatabaseRecord, input: CreateDatabaseInput): boolean {
  return (
    holder.status === DatabaseStatus.Deleted &&
    input.adoption === undefined &&
    isOwn(holder, input) &&
    holder.name === input.name &&
    holder.namespace === input.namespace &&
    holder.engine === input.engine &&
    input.spec.restoredFrom === null &&
    (input.requested.version ?? holder.spec.version) === holder.spec.version
  );
}

/** The retained spec with the requested changes. The volumes only grow with an operation. */
function buildReusedSpec(retained: DatabaseSpec, requested: SpecChange): DatabaseSpec {
  return { ...retained, halted: false, ...requested, storage: retained.storage };
}

/** The requested changes, with the values that the database gets. */
function toRequestedChange(spec: DatabaseSpec, requested: SpecChange): SpecChange {
  const fields = new Set<string>(['halted', ...Object.keys(requested)]);
  return Object.fromEntries(Object.entries(spec).filter(([field]) => fields.has(field)));
}
