/** The scope in SQL and its lists, on the audit trail. */

import type { PageInput } from '@windlass/postgres';
import { connectForTest, openTestDatabase, type TestDatabase } from '@windlass/postgres/testing';
import type { Scope } from '@windlass/team-model';
import { isInScope } from '@windlass/team-model';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AuditFilter } from './journal/contract.ts';
import { createJournal, type Journal } from './journal/journal.ts';

let db: TestDatabase;
let journal: Journal;
beforeAll(async () => {
  db = await openTestDatabase();
  journal = createJournal(db.postgres);
  await db.rows(`
    INSERT INTO audit_log (user_id, role, action, target, namespace, outcome)
    SELECT user_id, 'user', 'test', user_id || ' in ' || coalesce(namespace, 'none'), namespace, ''
      FROM unnest(ARRAY['alice', 'bob']) user_id,
           unnest(ARRAY['shop', 'blog', 'default', NULL]) namespace`);
});
afterAll(() => db.close());

const createMemberScope = (...own: string[]): Scope => ({
  userId: 'alice',
  teams: { own, all: ['shop', 'blog', 'busy'] },
});

describe('a scope', () => {
  const outsideTeams = ['alice in default', 'alice in none'];
  const inShop = ['alice in shop', 'bob in shop'];
  const inBlog = ['alice in blog', 'bob in blog'];

  it.each([
    ['without teams', { userId: 'alice' }, [...outsideTeams, 'alice in shop', 'alice in blog']],
    ['of a member', createMemberScope('shop'), [...outsideTeams, ...inShop]],
    [
      'of a member of two teams',
      createMemberScope('shop', 'blog'),
      [...outsideTeams, ...inShop, ...inBlog],
    ],
    ['of a former member', createMemberScope(), outsideTeams],
  ])('%s has the same rows in SQL and in TypeScript, on any page', async (_who, scope, targets) => {
    const all = await journal.listAudit({ userId: null }, {}, { limit: 100, after: null });
    const expected = all.items.filter((row) => isInScope(scope, row));
    expect(expected.map(({ target }) => target).sort()).toEqual(targets.toSorted());
    const listed: unknown[] = [];
    let after: PageInput['after'] = null;
    do {
      const page = await journal.listAudit(scope, {}, { limit: 2, after });
      listed.push(...page.items);
      after = page.next;
    } while (after !== null);
    expect(listed).toEqual(expected);
  });
});

describe('a list', () => {
  it('is filtered within the scope', async () => {
    // IDs and times in different orders.
    await db.rows(`
      INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, at)
      SELECT 'carol', 'user', 'test', 'at ' || second, 'shop', '', '2100-01-01Z'::timestamptz + second * interval '1 s'
        FROM unnest(ARRAY[3, 1, 2]) second`);
    const listTargets = async (filter: AuditFilter) => {
      const page = await journal.listAudit(createMemberScope('shop'), filter, {
        limit: 10,
        after: null,
      });
      return page.items.map(({ target }) => target);
    };
    expect(await listTargets({ user: 'bob' })).toEqual(['bob in shop']);
    expect(await listTargets({ target: 'bob in shop' })).toEqual(['bob in shop']);
    expect(await listTargets({ target: 'bob in shop', user: 'alice' })).toEqual([]);
    expect(await listTargets({ target: 'bob in blog' })).toEqual([]);
    expect(await listTargets({ since: new Date('2100-01-01T00:00:02Z') })).toEqual([
      'at 2',
      'at 3',
    ]);
    expect(await listTargets({ since: new Date('2100-01-01T00:00:04Z') })).toEqual([]);
  });

  it('reads few rows, even if nearly all are in other namespaces', async () => {
    await db.rows(`
      INSERT INTO audit_log (user_id, role, action, target, namespace, outcome)
      SELECT 'pipeline', 'user', 'test', repeat('x', 250), (ARRAY['busy', 'b', 'c'])[n % 3 + 1], ''
        FROM generate_series(1, 10000) n`);
    const since = new Date('2200-01-01T00:00:00Z');
    await db.rows(
      `INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, at)
       VALUES ('pipeline', 'user', 'test', 'newest', 'busy', '', $1)`,
      [since],
    );
    const filters = [{ user: 'bob' }, { target: 'newest', user: 'pipeline' }, { since }];
    await db.rows('ANALYZE audit_log');
    const single = await connectForTest(db.url, 1);
    try {
      // The counters of a transaction are up to date immediately.
      await single.pool.query('BEGIN');
      const journal = createJournal(single);
      const pipeline = { ...createMemberScope('busy'), userId: 'pipeline' };
      for (const mode of ['force_custom_plan', 'force_generic_plan']) {
        await single.pool.query(`SET plan_cache_mode = ${mode}`);
        for (const scope of [createMemberScope('shop', 'blog'), pipeline, { userId: null }]) {
          await journal.listAudit(scope, {}, { limit: 10, after: null });
          await journal.listAudit(scope, {}, { limit: 10, after: { after: '99', id: '99' } });
          for (const filter of filters) {
            await journal.listAudit(scope, filter, { limit: 10, after: null });
          }
        }
      }
      const { rows } = await single.pool.query<{ readonly read: number }>(`
        SELECT (seq_tup_read + idx_tup_fetch)::int AS read
          FROM pg_stat_xact_user_tables WHERE relname = 'audit_log'`);
      expect(rows[0]?.read).toBeGreaterThan(0);
      expect(rows[0]?.read).toBeLessThan(1_000);
    } finally {
      await single.close();
    }
  });
});
