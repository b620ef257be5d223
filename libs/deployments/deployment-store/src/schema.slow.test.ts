/** Compares the migrated database with what the code expects. */
import { newUuid } from '@windlass/base';
import {
  Health,
  Operation,
  RequestStatus,
  RequestType,
  RevisionStatus,
} from '@windlass/deployment-model';
import { createJournal } from '@windlass/team-store';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  accept,
  allStores,
  finish,
  observing,
  openTestStore,
  type TestStore,
} from './testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

describe('checks', () => {
  it.each([
    ['deployment_requests_type_check', RequestType],
    ['deployment_requests_status_check', RequestStatus],
    ['revisions_operation_check', Operation],
    ['revisions_status_check', RevisionStatus],
    ['deployments_health_check', Health],
  ])('%s allows the values of its type and no others', async (name, values) => {
    expect(await db.allowedBy(name)).toEqual(new Set(Object.values<string>(values)));
  });
});

describe('statements of the hot paths', () => {
  it('read few rows after a burst, although they were planned for empty tables', async () => {
    // One connection, because each one has its own plans.
    const single = await db.connectAgain(1);
    const store = allStores(single);
    const journal = createJournal(single);
    const observe = (name: string) =>
      store.recordObserved(observing(name, 1, { health: 'Healthy', readyReplicas: 1 }));
    const countRowsRead = async () => {
      await single.pool.query('SELECT pg_stat_force_next_flush()');
      const { rows } = await single.pool.query<{ readonly read: number }>(
        'SELECT sum(seq_tup_read + coalesce(idx_tup_fetch, 0))::int AS read FROM pg_stat_user_tables',
      );
      return rows[0]?.read ?? 0;
    };
    const deploy = async () => {
      const name = `plans-${newUuid()}`;
      await accept(store, name);
      const spec = { image: 'nginx:1.27', replicas: 1, ingress: { host: 'plans' } };
      await store.checkAddresses({ userId: null }, newUuid(), spec);
      await finish(store, name);
      await observe(name);
      await store.recordAbsent('default', name, '2');
      await journal.readActivity({ userId: 'alice' }, {}, '1-0', 10);
    };
    await db.rows('VACUUM ANALYZE');
    // Autovacuum would renew the plans too, within a minute.
    const tables = await db.rows<{ name: string }>(
      'SELECT relname AS name FROM pg_stat_user_tables',
    );
    for (const { name } of tables)
      await db.rows(`ALTER TABLE ${name} SET (autovacuum_enabled = off)`);
    // From the sixth call on, PostgreSQL keeps a plan.
    for (let call = 0; call < 7; call += 1) await deploy();
    const burst = Array.from({ length: 5_000 }, (_, index) => `burst-${index}`);
    await Promise.all(burst.map((name) => accept(store, name)));
    await Promise.all(burst.map(observe));
    await eventually(async () => {
      const before = await countRowsRead();
      await deploy();
      expect((await countRowsRead()) - before).toBeLessThan(500);
    });
  });
});
