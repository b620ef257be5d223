import { seededRandom } from '@windlass/base';
import { everything, openTestDatabase, type TestDatabase } from '@windlass/postgres/testing';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ActivityRecord, ActivityType } from './contract.ts';
import { createJournal, type Journal } from './journal.ts';

let db: TestDatabase;
let journal: Journal;
beforeAll(async () => {
  db = await openTestDatabase();
  journal = createJournal(db.postgres);
});
afterAll(() => db.close());

const insert = `INSERT INTO activity (user_id, identifier, type, data)
                VALUES ('feed', $1, 'deployment.changed', '{}')`;

/** The newest ID, once no older transaction is running. */
async function now(): Promise<string> {
  return (await journal.readActivity(everything, {}, null, 10)).lastId;
}

describe('readActivity', () => {
  it('does not skip a transaction that begins earlier and commits later', async () => {
    const start = await now();
    const slow = await db.postgres.pool.connect();
    await slow.query('BEGIN');
    await slow.query(insert, ['slow']);
    await db.rows(insert, ['fast']);
    const before = await journal.readActivity({ userId: 'feed' }, {}, start, 10);
    expect(before.items).toEqual([]);
    await slow.query('COMMIT');
    slow.release();
    const after = await eventually(async () => {
      const feed = await journal.readActivity({ userId: 'feed' }, {}, before.lastId, 10);
      expect(feed.items).toHaveLength(2);
      return feed;
    });
    expect(after.items.map(({ identifier }) => identifier)).toEqual(['slow', 'fast']);
  });

  it('returns every row once and in the same order while eight writers commit at random', async () => {
    const start = await now();
    const writers = 8;
    const perWriter = 20;
    const random = seededRandom('feed');
    let done = false;
    const write = async (writer: number) => {
      const writerRandom = random.child(`writer-${writer}`);
      for (let index = 0; index < perWriter; index += 1) {
        const client = await db.postgres.pool.connect();
        await client.query('BEGIN');
        await client.query(insert, [`writer-${writer}-${index}-a`]);
        for (let wait = writerRandom.integer(0, 4); wait > 0; wait -= 1)
          await client.query('SELECT 1');
        await client.query(insert, [`writer-${writer}-${index}-b`]);
        await client.query('COMMIT');
        client.release();
      }
    };
    const writeAll = async () => {
      await Promise.all(Array.from({ length: writers }, (_, writer) => write(writer)));
      done = true;
    };
    const seen: ActivityRecord[] = [];
    const readAll = async () => {
      let after = start;
      const reader = createJournal(await db.connectAgain());
      for (;;) {
        const last = done;
        const feed = await reader.readActivity({ userId: 'feed' }, {}, after, 7);
        expect(feed.gap).toBe(false);
        seen.push(...feed.items);
        after = feed.lastId;
        if (last && feed.items.length === 0 && seen.length >= writers * perWriter * 2) return;
      }
    };
    await Promise.all([readAll(), writeAll()]);
    const names = seen.map(({ identifier }) => identifier);
    expect(names).toHaveLength(writers * perWriter * 2);
    expect(new Set(names).size).toBe(names.length);
    const stored = await db.rows<{ readonly id: string }>(
      `SELECT txid || '-' || id AS id FROM activity a WHERE identifier LIKE 'writer-%'
        ORDER BY a.txid, a.id`,
    );
    expect(seen.map(({ id }) => id)).toEqual(stored.map(({ id }) => id));
  });

  it('reports a gap for pruned ids, and for ids of another feed', async () => {
    const start = await now();
    for (const name of ['prune-1', 'prune-2', 'prune-3']) await db.rows(insert, [name]);
    const feed = await eventually(async () => {
      const read = await journal.readActivity({ userId: 'feed' }, {}, start, 10);
      expect(read.items).toHaveLength(3);
      return read;
    });
    const [first, second] = feed.items;
    await db.rows(`UPDATE activity SET at = now() - interval '1 h' WHERE identifier <> 'prune-3'`);
    const deleted = await journal.prune(60_000);
    expect(deleted).toBeGreaterThanOrEqual(2);
    const after = (id: string | undefined) =>
      journal.readActivity({ userId: 'feed' }, {}, id ?? '', 10);
    const kept = feed.items.slice(2);
    expect(await after(first?.id)).toMatchObject({ gap: true, items: kept });
    expect(await after(second?.id)).toMatchObject({ gap: false, items: kept });
    expect(await after(feed.lastId)).toMatchObject({ gap: false, items: [] });
    for (const id of ['', 'x', '1-2-3', `${'9'.repeat(30)}-1`, `${'9'.repeat(18)}-1`]) {
      const response = await after(id);
      expect(response).toMatchObject({ gap: true, items: [] });
      expect((await after(response.lastId)).gap).toBe(false);
    }
  });

  it('continues after a dump is restored to a new server, where transaction numbers start again', async () => {
    await db.rows(`UPDATE activity_horizon SET txid = '9000000000', id = 7`);
    const start = await now();
    await db.rows(insert, ['restored']);
    const feed = await eventually(async () => {
      const read = await journal.readActivity({ userId: 'feed' }, {}, start, 10);
      expect(read.items).toHaveLength(1);
      return read;
    });
    expect(feed.gap).toBe(false);
    await db.rows(`UPDATE activity SET at = now() - interval '1 h'`);
    await journal.prune(60_000);
    expect((await journal.readActivity({ userId: 'feed' }, {}, start, 10)).gap).toBe(true);
  });
});

it('has a type for each value that the table allows', async () => {
  expect(await db.allowedBy('activity_type_check')).toEqual(new Set(Object.values(ActivityType)));
});
