import { bob, firstPage } from '@windlass/postgres/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  accept,
  accepting,
  change,
  changing,
  finish,
  lease,
  openTestStore,
  reopen,
  scaling,
  type TestStore,
} from '../testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

const success = { kind: 'success' } as const;

describe('reopenRevision', () => {
  it('repeats the deletion, or loses the name to a user who takes it concurrently', async () => {
    const another = await db.another();
    for (let round = 0; round < 10; round += 1) {
      const identifier = `fought-${round}`;
      await accept(db.store, identifier);
      await finish(db.store, identifier);
      await change(db.store, changing(identifier, { operation: 'DELETE' }));
      await finish(db.store, identifier);
      const [reopened, accepted] = await Promise.all([
        reopen(another, 'default', identifier, 1),
        db.store.acceptRequest(accepting(identifier, { actor: bob })),
      ]);
      expect(accepted.kind).toBe(reopened ? 'identifier-taken' : 'accepted');
    }
  });

  it('repeats the newest revision if the cluster shows an older one', async () => {
    await accept(db.store, 'reopen');
    await finish(db.store, 'reopen');
    await change(db.store, scaling('reopen', 3));
    expect(await reopen(db.store, 'default', 'reopen', 1)).toBe(false);
    await finish(db.store, 'reopen');
    expect(await reopen(db.store, 'default', 'reopen', 2)).toBe(false);
    expect(await reopen(db.store, 'elsewhere', 'reopen', 1)).toBe(false);
    expect(await reopen(db.store, 'default', 'reopen', 1)).toBe(true);
    expect(await reopen(db.store, 'default', 'reopen', 1)).toBe(false);
    const request = await db.store.getRequest({ userId: 'alice' }, 'request-reopen');
    expect(request).toMatchObject({
      operation: 'REPLAY',
      type: 'UPDATE',
      status: 'CREATED',
      revision: 3,
      spec: { replicas: 3 },
    });
    const { items } = await db.journal.listAudit({ userId: 'windlass' }, {}, firstPage);
    expect(items.filter(({ target }) => target === 'reopen')).toMatchObject([
      { action: 'request.reopen', revision: 3 },
    ]);
  });

  it('deletes a deployment again that has reappeared, unless the name was taken', async () => {
    for (const identifier of ['back', 'taken']) {
      await accept(db.store, identifier);
      await finish(db.store, identifier);
      await change(db.store, changing(identifier, { operation: 'DELETE' }));
      await finish(db.store, identifier);
    }
    expect(await reopen(db.store, 'default', 'back', 1)).toBe(true);
    const revision = await lease(db.store, 'back');
    expect(revision).toMatchObject({ operation: 'DELETE', revision: 3 });
    await db.store.finishRevision({ lease: revision, outcome: success });
    const released = await db.rows(
      `SELECT 1 FROM identifiers WHERE identifier = 'back' AND released_at IS NOT NULL`,
    );
    expect(released).toHaveLength(1);
    await accept(db.store, 'taken', { idempotencyKey: 'taken-again' });
    expect(await reopen(db.store, 'default', 'taken', 1)).toBe(false);
    expect(await reopen(db.store, 'default', 'unknown', 1)).toBe(false);
  });
});
