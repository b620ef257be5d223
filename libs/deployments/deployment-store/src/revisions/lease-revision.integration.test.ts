import { readInstallation } from '@windlass/postgres';
import { firstPage } from '@windlass/postgres/testing';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  accept,
  broken,
  change,
  finish,
  lease,
  leasing,
  nth,
  openTestStore,
  scaling,
  type TestStore,
} from '../testing/test-store.ts';
import { readStalledRevisions } from './read-queue.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

const success = { kind: 'success' } as const;
const expire = (identifier: string) =>
  db.rows(
    `UPDATE revisions SET leased_until = now() - interval '1 s'
      WHERE identifier = $1 AND leased_until IS NOT NULL`,
    [identifier],
  );

describe('leaseRevision', () => {
  it('returns the oldest open revision, with all data for the worker', async () => {
    const traceparent = `00-${'3'.repeat(32)}-${'4'.repeat(16)}-01`;
    const created = await accept(db.store, 'oldest', { traceparent, namespace: 'shop' });
    await change(db.store, scaling('oldest', 4));
    const outcome = await db.store.leaseRevision(leasing('oldest'));
    expect(outcome).toEqual({
      kind: 'leased',
      revision: {
        patch: null,
        applied: null,
        usedFields: [],
        uid: null,
        adopted: null,
        installation: await readInstallation(db.postgres),
        identifier: 'oldest',
        namespace: 'shop',
        userId: 'alice',
        request: created.id,
        revision: 1,
        operation: 'CREATE',
        spec: { image: 'nginx:1.27', replicas: 1 },
        attempt: 1,
        createdAt: created.createdAt,
        traceparent,
      },
    });
    expect((await db.store.getRequest({ userId: null }, created.id))?.attempts).toBe(0);
  });

  it('is idle if no revision is open', async () => {
    expect(await db.store.leaseRevision(leasing('unknown'))).toEqual({ kind: 'idle' });
    await accept(db.store, 'done');
    await finish(db.store, 'done');
    expect(await db.store.leaseRevision(leasing('done'))).toEqual({ kind: 'idle' });
  });

  it('gives a revision to one of eight workers in four processes', async () => {
    const stores = [db.store, await db.another(), await db.another(), await db.another()];
    for (let round = 0; round < 10; round += 1) {
      const identifier = `raced-${round}`;
      await accept(db.store, identifier);
      const outcomes = await Promise.all(
        Array.from({ length: 8 }, (_, worker) =>
          nth(stores, worker).leaseRevision(leasing(identifier, `worker-${worker}`)),
        ),
      );
      const kinds = outcomes.map((outcome) => outcome.kind);
      expect(kinds.filter((kind) => kind === 'leased')).toHaveLength(1);
      expect(kinds.filter((kind) => kind === 'waiting')).toHaveLength(7);
      expect(
        await db.rows(`SELECT leases, attempts FROM revisions WHERE identifier = $1`, [identifier]),
      ).toEqual([{ leases: 1, attempts: 1 }]);
    }
  });

  it('makes a newer revision wait for the older one', async () => {
    await accept(db.store, 'order');
    await change(db.store, scaling('order', 2));
    const first = await lease(db.store, 'order');
    expect(await db.store.leaseRevision(leasing('order'))).toMatchObject({ kind: 'waiting' });
    expect(await db.store.finishRevision({ lease: first, outcome: success })).toEqual({
      kind: 'finished',
      more: true,
    });
    const second = await lease(db.store, 'order');
    expect(second).toMatchObject({ revision: 2, operation: 'SCALE' });
    expect(await db.store.finishRevision({ lease: second, outcome: success })).toEqual({
      kind: 'finished',
      more: false,
    });
  });

  it('gives the revision to another worker when the lease has expired, and the first worker loses it', async () => {
    await accept(db.store, 'lease');
    const first = await lease(db.store, 'lease', { leaseMs: 50 });
    const second = await eventually(() => lease(db.store, 'lease', { workerId: 'second' }));
    expect(second.attempt).toBe(2);
    expect(await db.store.renewLease(first, 1_000)).toBe(false);
    expect(await db.store.requeueRevision(first, broken, 0, true)).toBe(false);
    expect(await db.store.finishRevision({ lease: first, outcome: success })).toEqual({
      kind: 'lost',
    });
    const request = await db.store.getRequest({ userId: 'alice' }, 'request-lease');
    expect(request).toMatchObject({ status: 'CREATED', attempts: 2 });
    expect((await db.store.finishRevision({ lease: second, outcome: success })).kind).toBe(
      'finished',
    );
    expect((await db.store.finishRevision({ lease: second, outcome: success })).kind).toBe('lost');
  });

  it('keeps a lease that is renewed', async () => {
    await accept(db.store, 'renewed');
    const held = await lease(db.store, 'renewed', { leaseMs: 1 });
    expect(await db.store.renewLease(held, 60_000)).toBe(true);
    expect(await db.store.leaseRevision(leasing('renewed'))).toEqual({ kind: 'waiting' });
  });

  it('waits after a released attempt, and does not show its error in the request', async () => {
    await accept(db.store, 'rest');
    const first = await lease(db.store, 'rest');
    expect(await db.store.requeueRevision(first, broken, 60_000, true)).toBe(true);
    expect(await db.store.requeueRevision(first, broken, 60_000, true)).toBe(false);
    expect(await db.store.renewLease(first, 1_000)).toBe(false);
    expect(await db.store.leaseRevision(leasing('rest'))).toMatchObject({ kind: 'waiting' });
    const request = await db.store.getRequest({ userId: 'alice' }, 'request-rest');
    expect(request).toMatchObject({ status: 'CREATED', error: null, attempts: 1 });
    const { items } = await db.store.listRevisions({ userId: 'alice' }, 'rest', firstPage);
    expect(items).toMatchObject([{ status: 'OPEN', error: broken }]);
    await db.rows(`UPDATE revisions SET not_before = now() WHERE identifier = 'rest'`);
    expect((await lease(db.store, 'rest')).attempt).toBe(2);
  });

  it('does not count attempts without a response, and gives up by age', async () => {
    await accept(db.store, 'outage');
    for (let attempt = 1; attempt <= 5; attempt += 1) {
      const held = await lease(db.store, 'outage');
      await db.store.requeueRevision(held, broken, 0, false);
    }
    const { items } = await db.store.listRevisions({ userId: 'alice' }, 'outage', firstPage);
    expect(items).toMatchObject([{ status: 'OPEN', attempts: 0 }]);
    await db.rows(
      `UPDATE revisions SET created_at = now() - interval '2 h' WHERE identifier = 'outage'`,
    );
    expect(await db.store.leaseRevision(leasing('outage'))).toMatchObject({ kind: 'exhausted' });
  });

  it('attempts a revision at least once, however long no worker was running', async () => {
    await accept(db.store, 'late');
    await change(db.store, scaling('late', 2));
    await db.rows(
      `UPDATE revisions SET created_at = now() - interval '3 days' WHERE identifier = 'late'`,
    );
    await finish(db.store, 'late');
    expect(await lease(db.store, 'late')).toMatchObject({ revision: 2, attempt: 1 });
  });

  it('is exhausted once all attempts are used up, for one worker at a time', async () => {
    await accept(db.store, 'exhausted');
    for (let attempt = 1; attempt <= 3; attempt += 1) {
      const held = await lease(db.store, 'exhausted');
      expect(held.attempt).toBe(attempt);
      await db.store.requeueRevision(held, broken, 0, true);
    }
    const outcomes = await Promise.all(
      Array.from({ length: 4 }, () => db.store.leaseRevision(leasing('exhausted'))),
    );
    const exhausted = outcomes.filter(({ kind }) => kind === 'exhausted');
    expect(exhausted).toMatchObject([{ revision: { attempt: 4 }, attempts: 3, lastError: broken }]);
    expect(outcomes.filter(({ kind }) => kind === 'waiting')).toHaveLength(3);
    await expire('exhausted');
    const again = await db.store.leaseRevision(leasing('exhausted'));
    expect(again).toMatchObject({ kind: 'exhausted', revision: { attempt: 5 }, attempts: 3 });
    const request = await db.store.getRequest({ userId: 'alice' }, 'request-exhausted');
    expect(request?.attempts).toBe(3);
  });

  it('decides each item of a mixed batch separately', async () => {
    await Promise.all(['batch-a', 'batch-b', 'batch-c'].map((each) => accept(db.store, each)));
    await lease(db.store, 'batch-b');
    const outcomes = await Promise.all(
      ['batch-a', 'batch-b', 'batch-none', 'batch-c', 'batch-c'].map((each) =>
        db.store.leaseRevision(leasing(each)),
      ),
    );
    expect(outcomes.map(({ kind }) => kind)).toEqual([
      'leased',
      'waiting',
      'idle',
      'leased',
      'waiting',
    ]);
  });
});

describe('findDue', () => {
  // Other tests leave revisions open.
  const findDue = async (prefix: string, withinMs?: number) =>
    (await db.store.findDue(withinMs))
      .map(({ key }) => key)
      .filter((identifier) => identifier.startsWith(prefix));
  const age = (identifier: string, hours: number) =>
    db.rows(
      `UPDATE revisions SET created_at = now() - interval '${hours} h' WHERE identifier = '${identifier}'`,
    );

  it('finds what can be leased now, the longest waiting first', async () => {
    const names = ['due-1', 'due-2', 'due-held', 'due-resting', 'due-done'];
    for (const each of names) await accept(db.store, each);
    await lease(db.store, 'due-held');
    await change(db.store, scaling('due-held', 3));
    await db.store.requeueRevision(await lease(db.store, 'due-resting'), broken, 60_000, true);
    await finish(db.store, 'due-done');
    await age('due-2', 2);
    await age('due-1', 1);
    expect(await findDue('due-')).toEqual(['due-2', 'due-1']);
    await expire('due-held');
    await db.rows(`UPDATE revisions SET not_before = now() WHERE identifier = 'due-resting'`);
    expect(await findDue('due-')).toEqual(['due-2', 'due-1', 'due-held', 'due-resting']);
  });

  it('finds what has just become due, without the backlog', async () => {
    await accept(db.store, 'just-new');
    for (const each of ['backlog', 'expired', 'held', 'postponed', 'retried']) {
      await accept(db.store, `just-${each}`);
      await age(`just-${each}`, 2);
    }
    await lease(db.store, 'just-expired');
    await expire('just-expired');
    await lease(db.store, 'just-held');
    await change(db.store, scaling('just-held', 3));
    await db.store.postpone('just-postponed', 0);
    await db.store.requeueRevision(await lease(db.store, 'just-retried'), broken, 0, true);
    const found = await findDue('just-', 3_600_000);
    expect(found.toSorted()).toEqual([
      'just-expired',
      'just-new',
      'just-postponed',
      'just-retried',
    ]);
  });

  it('skips a postponed revision, whose wait still counts for the alert', async () => {
    await accept(db.store, 'postponed');
    await age('postponed', 10);
    await db.store.postpone('postponed', 60_000);
    await db.store.postpone('postponed', 0);
    expect(await findDue('postponed')).toEqual([]);
    expect((await readStalledRevisions(db.postgres)).oldestMs).toBeGreaterThan(9 * 3_600_000);
  });
});
