import { setTimeout as delay } from 'node:timers/promises';
import { newUuid } from '@windlass/base';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openTestDatabase, type TestDatabase } from '../testing/test-database.ts';
import type { OutboxRow } from './contract.ts';
import { createJournal } from './journal.ts';

let db: TestDatabase;
beforeAll(async () => {
  db = await openTestDatabase();
});
afterAll(() => db.close());

/** Adds a row, as a store does when it accepts a request. */
async function accept(identifier: string) {
  const request = { id: newUuid(), createdAt: new Date() };
  await db.rows(
    `INSERT INTO outbox (id, identifier, request_id, revision, created_at) VALUES ($1, $2, $3, 1, $4)`,
    [newUuid(), identifier, request.id, request.createdAt],
  );
  return request;
}

const acceptMany = (prefix: string, count: number) =>
  Promise.all(Array.from({ length: count }, (_, index) => accept(`${prefix}-${index}`)));

const listIds = (rows: readonly OutboxRow[]) => rows.map(({ id }) => id);

async function drain(): Promise<void> {
  await db.journal.relayOutbox(1_000, async (rows) => listIds(rows));
}

describe('relayOutbox', () => {
  it('publishes the oldest rows, and marks those that were sent', async () => {
    expect(await db.journal.outboxLag()).toEqual({ oldestMs: 0, unsent: 0 });
    const first = await accept('first');
    const second = await accept('second');
    expect(await db.journal.outboxLag()).toMatchObject({ unsent: 2 });
    const published: OutboxRow[] = [];
    const result = await db.journal.relayOutbox(10, async (rows) => {
      published.push(...rows);
      return listIds(rows).slice(0, 1);
    });
    expect(result).toEqual({ locked: 2, sent: 1 });
    expect(published).toMatchObject([
      { identifier: 'first', request: first.id, revision: 1, createdAt: first.createdAt },
      { identifier: 'second', request: second.id, revision: 1 },
    ]);
    const rest = await db.journal.relayOutbox(10, async (rows) => listIds(rows));
    expect(rest).toEqual({ locked: 1, sent: 1 });
    const empty = await db.journal.relayOutbox(10, () => Promise.reject(new Error('not called')));
    expect(empty).toEqual({ locked: 0, sent: 0 });
  });

  it('keeps everything unsent when publishing fails, and passes the error on', async () => {
    await acceptMany('failing', 3);
    const broken = new Error('no stream');
    await expect(db.journal.relayOutbox(10, () => Promise.reject(broken))).rejects.toBe(broken);
    expect(await db.journal.outboxLag()).toMatchObject({ unsent: 3 });
    await drain();
  });

  it('survives the loss of its connection while it publishes', async () => {
    await acceptMany('cut', 3);
    const relaying = db.journal.relayOutbox(10, async (rows) => {
      const terminated = await db.rows(
        `SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity
          WHERE datname = current_database() AND state = 'idle in transaction'`,
      );
      expect(terminated).toHaveLength(1);
      // The client notices this a moment later, while it is idle.
      await delay(50);
      return listIds(rows);
    });
    await expect(relaying).rejects.toMatchObject({ code: 'unavailable' });
    expect(await db.journal.outboxLag()).toMatchObject({ unsent: 3 });
    await drain();
  });

  it('never marks a row that it has not locked', async () => {
    await acceptMany('held', 2);
    const [other] = await db.rows<{ readonly id: string }>(
      `SELECT id FROM outbox WHERE sent_at IS NULL ORDER BY id DESC LIMIT 1`,
    );
    const result = await db.journal.relayOutbox(1, async () => [other?.id ?? '', 'nonsense']);
    expect(result).toEqual({ locked: 1, sent: 0 });
    await drain();
  });

  it('sends every row once while four relays run', async () => {
    await acceptMany('relayed', 300);
    const others = [await db.connectAgain(), await db.connectAgain(), await db.connectAgain()];
    const stores = [db.journal, ...others.map(createJournal)];
    const published: string[] = [];
    const relay = async (store: (typeof stores)[number]) => {
      for (;;) {
        const { locked } = await store.relayOutbox(16, async (rows) => {
          // The other relays poll for rows while this one holds its own.
          await delay(2);
          published.push(...listIds(rows));
          return listIds(rows);
        });
        if (locked === 0) return;
      }
    };
    await Promise.all(stores.map(relay));
    expect(published).toHaveLength(300);
    expect(new Set(published).size).toBe(300);
  });

  it('prunes old sent rows, and never unsent rows', async () => {
    await drain();
    await acceptMany('unsent', 2);
    await db.rows(`UPDATE outbox SET sent_at = now() - interval '2 h' WHERE sent_at IS NOT NULL`);
    await db.rows(`UPDATE outbox SET created_at = now() - interval '9 h' WHERE sent_at IS NULL`);
    const before = await db.rows('SELECT 1 FROM outbox');
    const deleted = await db.journal.prune({ outboxMs: 3_600_000, activityMs: 3_600_000 });
    expect(deleted).toBe(before.length - 2);
    const lag = await db.journal.outboxLag();
    expect(lag.unsent).toBe(2);
    expect(lag.oldestMs).toBeGreaterThanOrEqual(9 * 3_600_000);
  });
});
