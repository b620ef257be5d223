import { firstPage } from '@windlass/postgres/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  accept,
  broken,
  change,
  changing,
  finish,
  lease,
  observing,
  openTestStore,
  scaling,
  type TestStore,
} from '../testing/test-store.ts';
import type { LeasedRevision } from './revisions.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

const success = { kind: 'success' } as const;
const finishAs = (revision: LeasedRevision, how: 'success' | 'failure' | 'dead') =>
  db.store.finishRevision({
    lease: revision,
    outcome:
      how === 'success'
        ? success
        : {
            kind: 'failure',
            error: broken,
            isDeadLetter: how === 'dead',
          },
  });

describe('finishRevision', () => {
  it('shows the result of the newest revision in the request', async () => {
    for (const how of ['success', 'failure', 'dead'] as const) {
      const created = await accept(db.store, `end-${how}`);
      const finished = await finishAs(await lease(db.store, `end-${how}`), how);
      expect(finished).toEqual({ kind: 'finished', more: false });
      const request = await db.store.getRequest({ userId: 'alice' }, created.id);
      expect(request).toMatchObject({
        status: how === 'success' ? 'SUCCESS' : 'FAILURE',
        error: how === 'success' ? null : broken,
        deadLettered: how === 'dead',
        version: 2,
        attempts: 1,
      });
      expect(request?.completedAt).toBeInstanceOf(Date);
      const { items } = await db.store.listDeadLetters({ userId: 'alice' }, {}, firstPage);
      expect(items.filter(({ identifier }) => identifier === `end-${how}`)).toMatchObject(
        how === 'dead'
          ? [{ request: created.id, revision: 1, userId: 'alice', attempts: 1, reason: 'no' }]
          : [],
      );
    }
  });

  it('leaves the request CREATED when an older revision finishes, and reports this', async () => {
    const created = await accept(db.store, 'older');
    await change(db.store, scaling('older', 2));
    expect(await finishAs(await lease(db.store, 'older'), 'dead')).toEqual({
      kind: 'finished',
      more: true,
    });
    const request = await db.store.getRequest({ userId: 'alice' }, created.id);
    expect(request).toMatchObject({ status: 'CREATED', deadLettered: false, error: null });
    expect(
      await db.rows(
        `SELECT type, data -> 'newest' AS newest, data -> 'error' AS error FROM activity
          WHERE identifier = 'older' AND type = 'request.failed'`,
      ),
    ).toEqual([{ type: 'request.failed', newest: false, error: broken }]);
  });

  it('reports another open revision if a change arrives at the same time', async () => {
    const another = await db.another();
    for (let round = 0; round < 15; round += 1) {
      const identifier = `more-${round}`;
      await accept(db.store, identifier);
      const held = await lease(db.store, identifier);
      const [finished, changed] = await Promise.all([
        db.store.finishRevision({ lease: held, outcome: success }),
        change(another, scaling(identifier, 2)),
      ]);
      const request = await db.store.getRequest({ userId: 'alice' }, changed.id);
      expect(request?.status).toBe('CREATED');
      // If the revision finished first, the change saw version 2. Otherwise, `more` must be true.
      expect(finished).toEqual({ kind: 'finished', more: changed.version === 2 });
    }
  });

  it('finishes many concurrently, but only those whose lease is valid', async () => {
    const names = Array.from({ length: 20 }, (_, index) => `many-${index}`);
    const leases = await Promise.all(
      names.map(async (each) => {
        await accept(db.store, each);
        return lease(db.store, each);
      }),
    );
    const outcomes = await Promise.all(
      leases.map((each, index) =>
        db.store.finishRevision({
          lease: index % 2 === 0 ? each : { ...each, attempt: 9 },
          outcome: success,
        }),
      ),
    );
    expect(outcomes.map(({ kind }) => kind)).toEqual(
      names.map((_, index) => (index % 2 === 0 ? 'finished' : 'lost')),
    );
  });

  it('releases the identifier and hides the deployment after a deletion', async () => {
    await accept(db.store, 'gone');
    await finish(db.store, 'gone');
    expect(await db.store.recordObserved(observing('gone', 100))).toBe(true);
    await change(db.store, changing('gone', { operation: 'DELETE' }));
    expect(await db.store.getDeployment({ userId: 'alice' }, 'gone')).not.toBeNull();
    await finish(db.store, 'gone');
    expect(await db.store.getDeployment({ userId: 'alice' }, 'gone')).toBeNull();
    expect(
      await db.rows(`SELECT released_at IS NOT NULL AS released FROM identifiers
                      WHERE identifier = 'gone'`),
    ).toEqual([{ released: true }]);
    expect(
      await db.rows(`SELECT type FROM activity WHERE identifier = 'gone' ORDER BY txid, id`),
    ).toMatchObject(
      [
        'request.created',
        'request.succeeded',
        'deployment.changed',
        'request.changed',
        'request.succeeded',
        'deployment.deleted',
      ].map((type) => ({ type })),
    );
  });

  it('replaces characters that cannot be stored in messages of the cluster, and limits their length', async () => {
    await accept(db.store, 'message');
    const held = await lease(db.store, 'message');
    const message = `nul \0 and \ud800 ${'x'.repeat(10_000)}`;
    const error = { code: 'broken', message };
    await db.store.finishRevision({
      lease: held,
      outcome: { kind: 'failure', error, isDeadLetter: false },
    });
    const request = await db.store.getRequest({ userId: 'alice' }, 'request-message');
    expect(request?.error?.message).toHaveLength(4_096);
    expect(request?.error?.message).toMatch(/^nul \uFFFD and \uFFFD x/);
  });
});
