import { alice } from '@windlass/postgres/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  accept,
  change,
  changing,
  finish,
  lease,
  observing,
  openTestStore,
  type TestStore,
  updating,
} from '../testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
});
afterAll(() => db.close());

const everything = { userId: null };

/** Copies the newest revision up to the number 130, which is faster than making these changes. */
async function fillHistory(identifier: string, status: string): Promise<void> {
  await db.rows(`
    WITH added AS (
      INSERT INTO revisions (identifier, revision, request_id, operation, status, spec, patch, created_by, ended_at)
      SELECT identifier, generate_series(revision + 1, 130), id, 'UPDATE', '${status}', spec, '{}', user_id,
             CASE WHEN '${status}' <> 'OPEN' THEN now() END
        FROM request_records WHERE identifier = '${identifier}' AND type <> 'DELETE'
    ), numbered AS (
      UPDATE identifiers SET last_revision = 130 WHERE identifier = '${identifier}'
    )
    UPDATE deployment_requests SET revision = 130 WHERE identifier = '${identifier}' AND type <> 'DELETE'`);
}

/** The revisions that stay besides the newest 100, oldest first. */
async function pruneAndListOld(identifier: string): Promise<number[]> {
  await db.store.pruneRevisions();
  expect(await db.store.pruneRevisions()).toBe(0);
  const { items } = await db.store.listRevisions(everything, identifier, {
    limit: 200,
    after: null,
  });
  expect(items[99]?.revision).toBe(31);
  return items
    .slice(100)
    .map(({ revision }) => revision)
    .toReversed();
}

async function update(identifier: string, patch: object, how?: 'dead'): Promise<void> {
  await change(db.store, updating(identifier, patch));
  await finish(db.store, identifier, how);
}

async function create(identifier: string, idempotencyKey = identifier): Promise<void> {
  await accept(db.store, identifier, { idempotencyKey });
  await finish(db.store, identifier);
}

it('keeps the last applied revision and waiting dead letters, but not dropped ones', async () => {
  await create('failing');
  await update('failing', { image: 'web:2' });
  await update('failing', { image: 'web:3' });
  await update('failing', { image: 'web:4' }, 'dead');
  const [dropped = ''] = await db.store.listForReplay(everything, 1);
  await db.store.dropDeadLetter(everything, dropped, alice);
  await update('failing', { image: 'web:5' }, 'dead');
  await fillHistory('failing', 'FAILURE');
  expect(await pruneAndListOld('failing')).toEqual([1, 3, 5]);
});

it('only prunes a deployment again after a change', async () => {
  await create('quiet');
  await fillHistory('quiet', 'SUCCESS');
  await db.store.pruneRevisions();
  // Another pass would find that the first revision is no longer needed.
  await db.rows(`UPDATE revisions SET operation = 'UPDATE' WHERE identifier = 'quiet'`);
  expect(await db.store.pruneRevisions()).toBe(0);
  await update('quiet', { image: 'web:2' });
  expect(await db.store.pruneRevisions()).toBeGreaterThan(0);
});

it('keeps open revisions', async () => {
  await create('queued');
  await fillHistory('queued', 'OPEN');
  expect(await pruneAndListOld('queued')).toHaveLength(30);
});

it('keeps the target of a rollback, the first release after it, and what the cluster shows', async () => {
  await create('web');
  for (const tag of [2, 3, 4, 5, 6]) await update('web', { image: `web:${tag}` });
  const healthy = { health: 'Healthy', readyReplicas: 1 } as const;
  await db.store.recordObserved(observing('web', 1, { revision: 3, image: 'web:3', ...healthy }));
  await db.store.recordObserved(observing('web', 2, { revision: 6, image: 'web:6' }));
  await db.rows(
    `UPDATE revisions SET release = '{"uid": "u"}' WHERE identifier = 'web' AND revision IN (4, 5)`,
  );
  await fillHistory('web', 'SUCCESS');
  expect(await pruneAndListOld('web')).toEqual([1, 3, 4, 6, 30]);
});

it('keeps a deleted request readable, and lets a deletion clean up dropped files', async () => {
  const deletion = changing('reused', { operation: 'DELETE' });
  await create('reused', 'first');
  const { id } = await change(db.store, deletion);
  await finish(db.store, 'reused');
  await create('reused', 'second');
  await update('reused', { files: [] });
  await update('reused', { files: undefined });
  await fillHistory('reused', 'SUCCESS');
  expect(await pruneAndListOld('reused')).toEqual([2, 3, 4, 30]);
  expect(await db.store.getRequest(everything, id)).toMatchObject({ revision: 2 });
  await change(db.store, deletion);
  expect((await lease(db.store, 'reused')).usedFields).toEqual(['files']);
});
