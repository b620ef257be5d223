/** Creates a database: its row, and the operation that creates or adopts its resource. */

import { newUuid } from '@windlass/base';
import { type DatabaseSpec, OperationType, storageBytes } from '@windlass/database-model';
import { type Postgres } from '@windlass/postgres';
import { oneOf, type Queryable, retryRaces, sql, toStrictJson } from '@windlass/postgres/sql';
import { isInScope } from '@windlass/team-model';
import {
  type AcceptContext,
  type CreateDatabaseInput,
  type CreateDatabaseOutcome,
  type DatabaseRecord,
  DatabaseStatus,
} from './contract.ts';
import { findCreationRetry } from './idempotency-keys.ts';
import { openOperation } from './open-operation.ts';
import { findExceededQuota } from './quota.ts';
import { matchName, queryDatabase } from './read-databases.ts';
import { type DatabaseRow, toDatabaseRecord } from './records.ts';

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
  const { actor, name, namespace, resourceName, adoption } = input;
  // Waits for any transaction that is taking the name, such as an earlier attempt of this request.
  // A namespace can't have both `orders` and `orders.shop`.
  const lockByName = sql`d.status <> 'gone' AND ${matchName(name, namespace)} FOR UPDATE`;
  const holder = await queryDatabase(client, lockByName);
  const retry = await findCreationRetry(client, input);
  if (retry !== null) return retry;
  const resourceHolder = adoption
    ? await client.database.findFirst({ where: { resourceName, namespace } })
    : null;
  if (resourceHolder !== null) {
    const status = oneOf(DatabaseStatus, resourceHolder.status);
    return { kind: 'resource-taken', holder: { name: resourceHolder.name, status } };
  }
  if (holder !== null) {
    return { kind: 'name-taken', own: isOwn(holder, input) ? holder : null };
  }
  const creator = adoption?.ownerId ?? input.testOf?.userId ?? actor.userId;
  const more = { databases: 1, storageBytes: storageBytes(input.spec) };
  const exceeded = await findExceededQuota(client, input, { namespace, userId: creator }, more);
  if (exceeded !== null) return exceeded;
  const database = toDatabaseRecord(await insert(client, input, creator, more.storageBytes));
  const planned = { type: adoption ? OperationType.Adopt : OperationType.Create, change: {} };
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
  const { verifyEveryDays = null, testOf } = input;
  const verifySince = verifyEveryDays === null ? null : new Date();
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
      verifyEveryDays,
      verifySince,
      verifyAt: verifySince,
      testOf: testOf?.id ?? null,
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
): Promise<void> {
  // A worker may still hold a lease of the deleted database. Increasing `leases` stops it from
  // writing back what it has read. `leased_until` stays, so that other workers wait until the lease
  // expires: the first one may still delete the resource.
  await client.$executeRaw`
    UPDATE databases d
       SET spec = ${toStrictJson(spec)}::jsonb, storage_bytes = ${bytes}, status = 'present',
           health = 'provisioning', health_reason = '', health_message = '', version = version + 1,
           updated_at = now(), leases = leases + 1
     WHERE id = ${id}`;
}

/** Owned by the caller or a team. An admin doesn't get a user's data by choosing the same name. */
export function isOwn(holder: DatabaseRecord, { scope, actor }: AcceptContext): boolean {
  const isInTeam = scope.teams?.all.includes(holder.namespace) ?? false;
  return isInScope(scope, holder) && (isInTeam || holder.userId === actor.userId);
}
