/** The feed of events that the store writes, and the audit trail, as the journal returns them. */
import { bob, firstPage } from '@windlass/postgres/testing';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { accept, finish, openTestStore, type TestStore } from './testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

describe('readActivity', () => {
  it('starts from now, then returns newer entries, oldest first', async () => {
    const start = await db.journal.readActivity({ userId: 'alice' }, {}, null, 10);
    expect(start).toEqual({ items: [], lastId: expect.any(String), gap: false });
    const request = await accept(db.store, 'feed');
    await finish(db.store, 'feed');
    await accept(db.store, 'feed-bob', { actor: bob });
    const read = (limit: number, after: string, filter = {}) =>
      db.journal.readActivity({ userId: 'alice' }, filter, after, limit);
    const all = await eventually(async () => {
      const feed = await read(10, start.lastId);
      expect(feed.items).toHaveLength(2);
      return feed;
    });
    expect(all).toMatchObject({
      gap: false,
      items: [
        {
          type: 'request.created',
          userId: 'alice',
          identifier: 'feed',
          request: request.id,
          data: { revision: 1, status: 'CREATED' },
        },
        { type: 'request.succeeded', data: { revision: 1, newest: true } },
      ],
    });
    const first = await read(1, start.lastId);
    expect(first.items).toEqual(all.items.slice(0, 1));
    expect((await read(10, first.lastId)).items).toEqual(all.items.slice(1));
    expect((await read(10, all.lastId)).items).toEqual([]);
    const filtered = await read(10, start.lastId, { request: request.id, identifier: 'feed' });
    expect(filtered.items).toEqual(all.items);
    for (const filter of [{ request: 'other' }, { identifier: 'feed-bob' }]) {
      expect((await read(10, start.lastId, filter)).items).toEqual([]);
    }
  });
});

describe('the audit trail', () => {
  it('includes rejections', async () => {
    const entry = {
      userId: 'carol',
      role: 'user',
      action: 'request.create',
      target: 'x',
      namespace: null,
      revision: null,
      outcome: 'refused: policy-violation',
      remoteAddress: '10.0.0.1',
    } as const;
    await db.journal.audit(entry);
    expect((await db.journal.listAudit({ userId: 'carol' }, {}, firstPage)).items).toEqual([
      { ...entry, detail: null, id: expect.any(String), at: expect.any(Date) },
    ]);
  });

  it('is append-only', async () => {
    for (const statement of [
      `UPDATE audit_log SET outcome = 'x'`,
      'DELETE FROM audit_log',
      'TRUNCATE audit_log',
    ]) {
      await expect(db.rows(statement)).rejects.toMatchObject({ code: '42501' });
    }
  });
});
