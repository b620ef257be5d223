/** For the integration tests here: inputs for the store, and functions to fill it. */
import {
  type DatabaseSpec,
  defaultSpec,
  type OperationType,
  toResourceKey,
} from '@windlass/database-model';
import type { DatabaseUpdate } from '@windlass/database-model/planner';
import { alice, type TestDatabase } from '@windlass/postgres/testing';
import { expect } from 'vitest';
import { enqueueOperation, lockDatabase, readQueue } from '../accept-operation.ts';
import type { DatabaseLease, DatabaseRecord } from '../contract.ts';
import type { DatabaseStore } from '../store.ts';

/** Without its namespace, only the database's creator would see an entry. */
export async function checkAndClose(db: TestDatabase): Promise<void> {
  const unplaced = await db.rows(`
    SELECT type FROM activity WHERE namespace IS NULL
    UNION SELECT action FROM audit_log WHERE namespace IS NULL`);
  await db.close();
  expect(unplaced).toEqual([]);
}

export const spec: DatabaseSpec = { ...defaultSpec, version: '17.2', storage: '1Gi' };
export const accepting = {
  scope: { userId: alice.userId },
  actor: alice,
  key: null,
  payloadHash: '',
  quota: { databasesMax: 0, storageBytesMax: 0 },
  deadlineMs: 60_000,
  traceparent: null,
};
export const leaseMs = 60_000;
export const settled = { kind: 'settled', status: 'done', reason: '' } as const;

export function toKey({ resourceName: name, namespace }: DatabaseRecord): string {
  return toResourceKey({ name, namespace });
}

/** What a worker records about a healthy database. */
export function result(operation: DatabaseUpdate['operation']): DatabaseUpdate {
  const reading = {
    health: 'healthy',
    reason: 'Ready',
    message: '',
    resourceVersion: '7',
  } as const;
  return { reading, operator: 'kubedb', operation, spec: null, status: 'present' };
}

/** @param getStore is called for each step, so the store can be opened later, in `beforeAll` */
export function createStoreCalls(getStore: () => DatabaseStore) {
  async function create(name: string): Promise<DatabaseRecord> {
    const outcome = await getStore().createDatabase({
      ...accepting,
      name,
      namespace: 'default',
      resourceName: `${name}-abc12`,
      engine: 'postgres',
      operator: 'kubedb',
      spec,
      deletionProtection: false,
    });
    if (outcome.kind !== 'accepted') throw new Error(outcome.kind);
    return outcome.database;
  }

  function requestOperation(
    target: string,
    type: OperationType,
    deadlineMs = accepting.deadlineMs,
  ) {
    return getStore().transaction(async (tx) => {
      const database = await lockDatabase(tx, accepting.scope, target);
      if (database === null) throw new Error(`no database ${target}`);
      const context = { ...accepting, deadlineMs, openOperationsMax: 5 };
      const queue = await readQueue(tx, database);
      const outcome = await enqueueOperation(tx, context, queue, { type, change: {} });
      if (!('operation' in outcome)) throw new Error(outcome.kind);
      return outcome.operation;
    });
  }

  async function lease(database: DatabaseRecord, ms = leaseMs): Promise<DatabaseLease> {
    const outcome = await getStore().leaseDatabase(toKey(database), ms);
    if (outcome.kind !== 'leased') throw new Error(outcome.kind);
    return outcome.lease;
  }

  /** A created database with nothing left to do. */
  async function settledDatabase(name: string): Promise<DatabaseRecord> {
    const database = await create(name);
    await getStore().recordAndRelease(await lease(database), result(settled));
    return required(name);
  }

  async function required(name: string): Promise<DatabaseRecord> {
    const database = await getStore().getDatabase({ userId: null }, name);
    if (database === null) throw new Error(`no database ${name}`);
    return database;
  }

  return { create, requestOperation, lease, settledDatabase, required };
}
