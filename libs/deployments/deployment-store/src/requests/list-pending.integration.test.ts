import type { PageInput } from '@windlass/postgres';
import { bob, everything, firstPage } from '@windlass/postgres/testing';
import type { Scope } from '@windlass/team-model';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  accept,
  change,
  changing,
  finish,
  lease,
  observing,
  openTestStore,
  scaling,
  type TestStore,
} from '../testing/test-store.ts';
import type { DeploymentFilter } from './requests.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
  const { store } = db;
  for (const name of ['a', 'b', 'c', 'd', 'e', 'deleted']) await accept(store, name);
  await accept(store, 'f', { actor: bob, namespace: 'shop' });
  for (const name of ['b', 'e']) {
    await finish(store, name);
    await store.recordObserved(observing(name, 1));
  }
  for (const name of ['a', 'e']) await change(store, scaling(name, 2));
  await startRelease('a', 'running');
  const error = { code: 'release-failed', message: 'The release exited with code 3.' };
  const outcome = { kind: 'failure', error, isDeadLetter: false } as const;
  await store.finishRevision({ lease: await startRelease('c', 'failed'), outcome });
  for (const name of ['d', 'deleted']) await finish(store, name, 'dead');
  await change(store, changing('deleted', { operation: 'DELETE' }));
  await store.recordReading(3_600_000);
});
afterAll(() => db.close());

async function startRelease(name: string, status: 'running' | 'failed') {
  const leased = await lease(db.store, name);
  const job = { job: name, uid: name, startedAt: '2031-01-01T00:00:00Z', databases: [] };
  const result = { status, exitCode: null, reason: null, schemaVersion: null };
  await db.store.recordReleaseCommand(leased, { ...job, ...result });
  return leased;
}

const list = (filter: DeploymentFilter, scope: Scope = everything, page: PageInput = firstPage) =>
  db.store.listDeployments(scope, { includePending: true, ...filter }, page);
const listNames = async (filter: DeploymentFilter, scope?: Scope) =>
  (await list(filter, scope)).items.map(({ identifier }) => identifier).join('');

it('says why a deployment is not in the cluster, but only on request', async () => {
  expect((await list({})).items).toMatchObject([
    { identifier: 'a', revision: 0, health: 'Progressing', healthReason: 'Releasing' },
    { identifier: 'b', revision: 1 },
    { identifier: 'c', health: 'Degraded', healthReason: 'ReleaseFailed', failedRevision: 1 },
    { identifier: 'd', health: 'Degraded', healthReason: 'ChangeFailed' },
    { identifier: 'e', revision: 1 },
    { identifier: 'f', health: 'Progressing', healthReason: 'Pending' },
  ]);
  expect(await listNames({ includePending: false })).toBe('be');
});

it('applies the scope and each filter', async () => {
  expect(await listNames({}, { userId: 'bob' })).toBe('f');
  expect(await listNames({}, { userId: 'bob', teams: { own: [], all: ['shop'] } })).toBe('');
  expect(await listNames({ health: ['Degraded'] })).toBe('cd');
  for (const filter of [
    { user: 'bob' },
    { namespaces: ['shop'] },
    { search: 'F' },
    { shortName: 'f' },
  ])
    expect(await listNames(filter)).toBe('f');
});

it.each([1, 2, 4])('has each deployment once in pages of %d', async (limit) => {
  const names: string[] = [];
  let after: PageInput['after'] = null;
  do {
    const page = await list({}, everything, { limit, after });
    expect(page.items.length).toBeLessThanOrEqual(limit);
    names.push(...page.items.map(({ identifier }) => identifier));
    after = page.next;
  } while (after !== null);
  expect(names.join('')).toBe('abcdef');
});
