/** The feed of events that the store writes, and the audit trail, as the journal returns them. */
import { alice, bob, firstPage } from '@windlass/postgres/testing';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  accept,
  broken,
  change,
  finish,
  lease,
  openTestStore,
  scaling,
  type TestStore,
  updating,
} from './testing/test-store.ts';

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

/** Oldest first. */
async function readTrail(target: string) {
  const { items } = await db.journal.listAudit({ userId: null }, { target }, firstPage);
  return items.toReversed();
}

describe('the audit trail', () => {
  it('has one entry for a failed revision, with the user who asked', async () => {
    await accept(db.store, 'failing');
    await finish(db.store, 'failing');
    const actor = { userId: 'root', role: 'admin', remoteAddress: '10.0.0.9' } as const;
    await change(db.store, scaling('failing', 2, { actor }));
    const crashed = await lease(db.store, 'failing', { leaseMs: -1_000 });
    const current = await lease(db.store, 'failing');
    const error = { code: 'policy-violation', message: 'The Secret admin is reserved.' };
    const outcome = { kind: 'failure', error, isDeadLetter: false } as const;
    for (const held of [crashed, current, current])
      await db.store.finishRevision({ lease: held, outcome });
    const scale = { ...actor, action: 'request.scale', namespace: 'default', revision: 2 };
    expect(await readTrail('failing')).toMatchObject([
      { userId: 'alice', outcome: 'accepted' },
      { ...scale, outcome: 'accepted' },
      { ...scale, outcome: error.code, detail: error.message },
    ]);
  });

  it('omits a reason that may quote Kubernetes, and so the value of a variable', async () => {
    await accept(db.store, 'quoted');
    const error = { code: 'refused-by-kubernetes', message: 'denied request: bad env hunter2' };
    const outcome = { kind: 'failure', error, isDeadLetter: false } as const;
    await db.store.finishRevision({ lease: await lease(db.store, 'quoted'), outcome });
    expect((await readTrail('quoted')).at(-1)).toMatchObject({ outcome: error.code, detail: null });
  });

  it('has an entry for a revision that a newer cluster has made fail', async () => {
    const { id: requestId, spec } = await accept(db.store, 'outdated');
    const live = { requestId, spec, revision: 5, uid: 'uid-1', podHash: '', lease: null };
    await db.store.catchUp({ identifier: 'outdated', ...live });
    expect(await readTrail('outdated')).toMatchObject([
      { revision: 1, outcome: 'accepted' },
      { ...alice, revision: 1, outcome: 'records-outdated' },
      { revision: 6, action: 'request.catch-up' },
    ]);
  });

  it('names the images and Secrets of each revision', async () => {
    const spec = { image: 'web:1', replicas: 1, imagePullSecrets: ['registry'] };
    await accept(db.store, 'named', { spec, actor: { ...alice, pipeline: 'run 42' } });
    await change(db.store, updating('named', { image: 'web:2' }));
    expect(await readTrail('named')).toMatchObject([
      { detail: 'run 42; Images: web:1; Secrets: registry' },
      { detail: 'Images: web:2; Secrets: registry' },
    ]);
  });

  it('names them again if they differ without a change that has failed', async () => {
    await accept(db.store, 'rebased');
    await finish(db.store, 'rebased');
    await change(db.store, scaling('rebased', 2));
    await change(db.store, updating('rebased', { image: 'web:2' }));
    await change(db.store, scaling('rebased', 3));
    await finish(db.store, 'rebased', 'failure');
    await finish(db.store, 'rebased', 'failure');
    expect((await readTrail('rebased')).slice(3)).toMatchObject([
      { revision: 4, outcome: 'accepted', detail: 'Images: web:2' },
      { revision: 2, outcome: broken.code },
      { revision: 3, outcome: broken.code },
      { revision: 4, action: 'request.rebase', detail: 'Images: nginx:1.27' },
    ]);
  });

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
      { ...entry, detail: null, resources: [], id: expect.any(String), at: expect.any(Date) },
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
