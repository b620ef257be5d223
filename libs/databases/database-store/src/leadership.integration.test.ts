/** The reconciler's terms: PostgreSQL only accepts the writes of the current leader. */

import { setTimeout as sleep } from 'node:timers/promises';
import { OperationType } from '@windlass/database-model';
import { alice, openTestDatabase, type TestDatabase } from '@windlass/postgres/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { writeSettings } from './change-settings.ts';
import { createReconcilerStore, type ReconcilerStore } from './leadership.ts';
import { createDatabaseStore, type DatabaseStore } from './store.ts';
import { checkAndClose, createStoreCalls, leaseMs, result } from './testing/test-store.ts';

let db: TestDatabase;
let databases: DatabaseStore;
let reconciler: ReconcilerStore;
beforeAll(async () => {
  db = await openTestDatabase();
  databases = createDatabaseStore(db.postgres);
  reconciler = createReconcilerStore(db.postgres);
});
afterAll(() => checkAndClose(db));

const { create, lease, required, settledDatabase } = createStoreCalls(() => databases);

const fix = { type: OperationType.Scale, change: { replicas: 1 } };

describe('a term', () => {
  it('has one leader, and rejects all writes of the previous one', async () => {
    const database = await settledDatabase('fenced');
    const old = await reconciler.elect('pod-a', 1);
    if (old === null) throw new Error('no leader');
    await sleep(10);
    const now = await reconciler.elect('pod-b', leaseMs);
    expect(await reconciler.elect('pod-a', leaseMs)).toBeNull();
    expect(await reconciler.renew(old, leaseMs)).toBe(false);
    expect(await reconciler.startFix(old, database, fix, leaseMs)).toBeNull();
    expect(await reconciler.acceptDrift(old, database, { replicas: 9 }, '')).toBe(false);
    expect(await reconciler.startFix(now ?? '', database, fix, leaseMs)).toMatchObject({
      origin: 'drift',
      createdBy: 'windlass',
    });
  });

  it('records the backups of its operators, without a new version', async () => {
    const before = await settledDatabase('saved');
    const { namespace, resourceName } = before;
    const backup = { namespace, resourceName, at: new Date(1_000) };
    const old = await reconciler.begin('pod-h', leaseMs);
    const term = await reconciler.begin('pod-i', leaseMs);
    await reconciler.recordBackups(old, ['kubedb'], [backup], null);
    await reconciler.recordBackups(term, ['cloudnative-pg'], [backup], null);
    expect(await required('saved')).toMatchObject({ lastBackupAt: null, backupsReadAt: null });
    const read = { ...before, backupsReadAt: expect.any(Date) };
    // Anyone can create a backup, with any text as the name of its resource.
    const unstorable = { ...backup, resourceName: 'a\0' };
    await reconciler.recordBackups(term, ['kubedb'], [backup, unstorable], null);
    expect(await required('saved')).toEqual({ ...read, lastBackupAt: backup.at });
    await reconciler.recordBackups(term, ['kubedb'], [{ ...backup, namespace: 'other' }], null);
    expect(await required('saved')).toEqual(read);
  });

  it('counts an archive as failing until its uploads work, and its store exists', async () => {
    const database = await settledDatabase('archived');
    const read = async (failsSince: Date | null) => {
      const update = result(null);
      const reading = update.reading && {
        ...update.reading,
        archiving: { store: 'store', failsSince },
      };
      await databases.recordAndRelease(await lease(database), { ...update, reading });
      // The cluster is unreachable at the next check.
      await databases.recordAndRelease(await lease(database), { ...update, reading: null });
      return databases.countArchiveFailures();
    };
    expect([await read(new Date()), await read(new Date(0)), await read(null)]).toEqual([0, 1, 0]);
    const term = await reconciler.begin('pod-j', leaseMs);
    const counts = [];
    for (const stores of [null, ['other/store'], null, ['default/store'], []]) {
      await reconciler.recordBackups(term, ['kubedb'], [], stores);
      counts.push(await databases.countArchiveFailures());
    }
    expect(counts).toEqual([0, 1, 1, 0, 1]);
  });

  it("keeps the result of the operator's latest backup, until the next one starts", async () => {
    const database = await settledDatabase('unsaved');
    const update = result(null);
    const backupResult = { status: 'failed', message: 'exit status 4' } as const;
    const failed = update.reading && { ...update.reading, backupResult };
    const results = [];
    for (const reading of [failed, null, update.reading]) {
      await databases.recordAndRelease(await lease(database), { ...update, reading });
      results.push((await required('unsaved')).backupResult);
    }
    expect(results).toEqual([backupResult, backupResult, null]);
  });

  it("starts one repair for concurrent callers, and none during a user's operation", async () => {
    const database = await settledDatabase('once');
    const term = await reconciler.begin('pod-c', leaseMs);
    const started = await Promise.all(
      Array.from({ length: 8 }, () => reconciler.startFix(term, database, fix, leaseMs)),
    );
    expect(started.filter((operation) => operation !== null)).toHaveLength(1);
    const busy = await create('busy');
    expect(await reconciler.startFix(term, busy, fix, leaseMs)).toBeNull();
  });

  it('writes nothing about a database that has changed since it was read', async () => {
    const stale = await settledDatabase('changed');
    await databases.transaction((tx) =>
      writeSettings(tx, stale, alice, { deletionProtection: true }),
    );
    const term = await reconciler.begin('pod-d', leaseMs);
    expect(await reconciler.startFix(term, stale, fix, leaseMs)).toBeNull();
    expect(await reconciler.acceptDrift(term, stale, { replicas: 2 }, '')).toBe(false);
    expect(await reconciler.acceptDrift(term, await required('changed'), { replicas: 2 }, '')).toBe(
      true,
    );
    expect((await required('changed')).spec.replicas).toBe(2);
  });

  it('starts no repair while a user is adding an operation', async () => {
    const database = await settledDatabase('contended');
    const term = await reconciler.begin('pod-g', leaseMs);
    const client = await db.postgres.pool.connect();
    await client.query('BEGIN');
    await client.query('UPDATE databases SET version = version + 1 WHERE id = $1', [database.id]);
    const fixing = reconciler.startFix(term, database, fix, leaseMs);
    // Without the lock, the repair is added before the user's transaction ends.
    await Promise.race([fixing, sleep(200)]);
    await client.query('COMMIT');
    client.release();
    expect(await fixing).toBeNull();
  });

  it('ends when the leader resigns or an operator revokes it, allowing a new leader', async () => {
    const term = await reconciler.begin('pod-e', leaseMs);
    expect((await reconciler.leader()).instanceId).toBe('pod-e');
    await reconciler.resign(term);
    const next = await reconciler.elect('pod-f', leaseMs);
    await reconciler.depose();
    expect(await reconciler.renew(next ?? '', leaseMs)).toBe(false);
    expect((await reconciler.leader()).instanceId).toBeNull();
  });
});
