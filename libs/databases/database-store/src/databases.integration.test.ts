/** What the store records about a database, and what it returns to whom. */

import { setTimeout as sleep } from 'node:timers/promises';
import { type DatabaseHealth, type DatabaseSpec } from '@windlass/database-model';
import { alice, openTestDatabase, type TestDatabase } from '@windlass/postgres/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDatabaseStore, type DatabaseStore } from './store.ts';
import {
  accepting,
  checkAndClose,
  createStoreCalls,
  leaseMs,
  result,
  spec,
} from './testing/test-store.ts';

let db: TestDatabase;
let databases: DatabaseStore;
beforeAll(async () => {
  db = await openTestDatabase();
  databases = createDatabaseStore(db.postgres);
});
afterAll(() => checkAndClose(db));

const { create, lease, required, settledDatabase } = createStoreCalls(() => databases);

describe('a retry', () => {
  it('returns nothing to a user who has left the team', async () => {
    const target = { name: 'left', namespace: 'shop', resourceName: 'left-abc12', key: 'left' };
    const database = { engine: 'postgres', operator: 'kubedb', spec } as const;
    const input = { ...accepting, ...target, ...database, deletionProtection: false };
    await databases.createDatabase(input);
    expect(await databases.createDatabase(input)).toMatchObject({ kind: 'replayed' });
    const scope = { userId: 'alice', teams: { own: [], all: ['shop'] } };
    const rejection = await databases.createDatabase({ ...input, scope });
    expect(rejection).toEqual({ kind: 'payload-mismatch' });
  });
});

describe('the timestamps of the health and the backup schedule', () => {
  it('change only when those values change, or when backups become possible', async () => {
    expect((await create('unscheduled')).backupScheduleSince).toBeNull();
    const daily: DatabaseSpec = { ...spec, backupSchedule: '@daily' };
    const database = await create('timed');
    const renewedBy = async (health: DatabaseHealth, message: string, next = daily) => {
      await db.rows(`UPDATE databases SET health_since = 'epoch', backup_schedule_since = 'epoch'`);
      const reading = { health, reason: '', message, resourceVersion: '7' };
      const update = { ...result(null), reading, spec: next };
      await databases.recordAndRelease(await lease(database), update);
      const { healthSince, backupScheduleSince } = await required('timed');
      return [healthSince, backupScheduleSince].map((time) => time && time.getTime() > 0);
    };
    expect(await renewedBy('provisioning', 'scheduled')).toEqual([false, true]);
    expect(await renewedBy('healthy', 'provisioned')).toEqual([true, true]);
    expect(await renewedBy('healthy', 'another message')).toEqual([false, false]);
    expect(await renewedBy('halted', 'halted')).toEqual([true, false]);
    expect(await renewedBy('healthy', 'resumed')).toEqual([true, true]);
    expect(await renewedBy('healthy', 'unscheduled', spec)).toEqual([false, null]);
  });
});

describe('the health', () => {
  it('is unknown if the cluster has not been read for too long', async () => {
    const database = await settledDatabase('unread');
    await create('uncreated');
    const namesWith = async (health: DatabaseHealth) => {
      const page = { limit: 100, after: null };
      const { items } = await databases.listDatabases({ userId: null }, { health: [health] }, page);
      return items.map(({ name }) => name);
    };
    await databases.recordReading('postgres', 'kubedb', leaseMs);
    expect(await required('unread')).toMatchObject({ health: 'healthy', unreadSince: null });
    await databases.recordReading('postgres', 'kubedb', 1);
    await databases.recordReading('postgres', 'cloudnative-pg', leaseMs);
    await sleep(10);
    const { unreadSince, health } = await required('unread');
    expect([unreadSince, health]).toEqual([expect.any(Date), 'healthy']);
    expect(await namesWith('unknown')).toContain('unread');
    expect(await namesWith('healthy')).not.toContain('unread');
    expect(await namesWith('provisioning')).toContain('uncreated');
    // A worker that can't read the cluster doesn't change this.
    await databases.recordAndRelease(await lease(database), { ...result(null), reading: null });
    expect(await required('unread')).toMatchObject({ health: 'healthy', unreadSince });
    await databases.recordReading('postgres', 'kubedb', leaseMs);
    expect(await namesWith('healthy')).toContain('unread');
  });

  it('is known after a check of the database, even if the others were not read yet', async () => {
    const database = await settledDatabase('checked');
    await databases.recordReading('postgres', 'kubedb', leaseMs);
    await db.rows(`UPDATE cluster_readings SET read_at = now() - interval '1 hour'`);
    await db.rows(`UPDATE databases SET read_at = now() - interval '1 hour'`);
    expect((await required('checked')).unreadSince).not.toBeNull();
    await databases.recordAndRelease(await lease(database), result(null));
    expect((await required('checked')).unreadSince).toBeNull();
  });
});

it('returns to each concurrent caller only the owners of its own resources', async () => {
  const names = ['first', 'second'].map((name) => `${name}-abc12`);
  const [{ namespace }] = await Promise.all([create('first'), create('second')]);
  const requested = [['unknown'], ...names.map((name) => [name, 'unknown'])];
  const reads = [
    databases.readResourceOwners('elsewhere', names),
    ...requested.map((each) => databases.readResourceOwners(namespace, each)),
  ];
  expect(await Promise.all(reads)).toEqual([
    new Map(),
    new Map(),
    ...names.map((name) => new Map([[name, expect.objectContaining({ userId: alice.userId })]])),
  ]);
});
