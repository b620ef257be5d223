import type { Page, PageInput } from '@windlass/postgres';
import { alice, bob, everything, firstPage } from '@windlass/postgres/testing';
import type { Scope } from '@windlass/team-model';
import type { Journal } from '@windlass/team-store';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { DeploymentFilter, RequestFilter } from './requests/requests.ts';
import {
  type AllStores,
  accept,
  accepting,
  change,
  finish,
  observing,
  openTestStore,
  scaling,
  type TestStore,
} from './testing/test-store.ts';

let db: TestStore;
beforeAll(async () => {
  db = await openTestStore();
  for (const [index, actor] of [alice, bob, alice, bob, alice].entries()) {
    const identifier = `read-${index}`;
    const namespace = index === 4 ? 'shop' : 'default';
    const env = [{ name: 'HOST', value: 'a', database: { name: 'orders', key: 'host' } }] as const;
    await accept(db.store, identifier, {
      actor,
      namespace,
      spec: { image: 'a', replicas: 1, env },
    });
    await finish(db.store, identifier, index === 2 || index === 3 ? 'dead' : 'success');
    await db.store.recordObserved(observing(identifier, 1, { namespace }));
    const log = { revision: 1, pod: identifier, container: 'web', lines: [] };
    await db.store.saveCrashLog(identifier, log);
  }
  await change(db.store, scaling('read-0', 2));
  // The feed shows nothing newer than an open transaction, even one in another test's database.
  await eventually(async () => {
    const { items } = await db.journal.readActivity(
      everything,
      { identifier: 'read-0' },
      '1-0',
      100,
    );
    return items.some(({ type }) => type === 'request.changed');
  });
});
afterAll(() => db.close());

const named = (text: string) => [...new Set([...text.matchAll(/read-\d/g)].map(([name]) => name))];

const requestNames = async (filter: RequestFilter) =>
  (await db.store.listRequests(everything, filter, firstPage)).items
    .map(({ identifier }) => identifier)
    .filter((name) => name.startsWith('read-'));

const deploymentNames = async (filter: DeploymentFilter) =>
  (await db.store.listDeployments(everything, filter, firstPage)).items.map(
    ({ identifier }) => identifier,
  );

/** All reads that return rows of users. Add new ones here. */
type Stores = AllStores & Journal;
const reads: Partial<Record<keyof Stores, (store: Stores, scope: Scope) => Promise<unknown>>> = {
  getRequest: async (store, scope) => {
    const all = await store.listRequests(everything, {}, firstPage);
    const byId = all.items.map(({ id }) => store.getRequest(scope, id));
    const byRequestId = all.items.map(({ idempotencyKey }) =>
      store.getRequest(scope, idempotencyKey),
    );
    return Promise.all([...byId, ...byRequestId]);
  },
  listRequests: async (store, scope) => [
    await store.listRequests(scope, {}, firstPage),
    await store.listRequests(scope, { user: 'alice' }, firstPage),
    await store.listRequests(scope, { user: 'bob' }, firstPage),
    await store.listRequests(scope, { identifier: 'read-0' }, firstPage),
    await store.listRequests(scope, { identifier: 'read-1' }, firstPage),
  ],
  getDeployment: (store, scope) =>
    Promise.all([0, 1, 2, 3, 4].map((index) => store.getDeployment(scope, `read-${index}`))),
  findCrashLog: (store, scope) =>
    Promise.all([0, 1, 2, 3, 4].map((index) => store.findCrashLog(scope, `read-${index}`))),
  listDeployments: async (store, scope) => [
    await store.listDeployments(scope, {}, firstPage),
    await store.listDeployments(scope, { user: 'alice' }, firstPage),
    await store.listDeployments(scope, { user: 'bob' }, firstPage),
  ],
  listRevisions: (store, scope) =>
    Promise.all(
      [0, 1, 2, 3, 4].map((index) => store.listRevisions(scope, `read-${index}`, firstPage)),
    ),
  listReleaseCommands: async (store, scope) => {
    const { items } = await store.listRequests(everything, {}, firstPage);
    return Promise.all(items.map((request) => store.listReleaseCommands(scope, request)));
  },
  listAppliedSpecs: async (store, scope) => {
    const { items } = await store.listRequests(everything, {}, firstPage);
    const ids = items.map(({ id }) => id);
    const specs = await store.listAppliedSpecs(scope, ids);
    return items.filter(({ id }) => specs.some(({ requestId }) => requestId === id));
  },
  listDatabaseUsers: (store, scope) =>
    Promise.all(
      ['default', 'shop'].map((namespace) =>
        store.listDatabaseUsers(scope, { name: 'orders', namespace }),
      ),
    ),
  listDeadLetters: (store, scope) => store.listDeadLetters(scope, {}, firstPage),
  getDeadLetter: async (store, scope) => {
    const { items } = await store.listDeadLetters(everything, {}, firstPage);
    return Promise.all(items.map(({ id }) => store.getDeadLetter(scope, id)));
  },
  listForReplay: async (store, scope) => {
    const ids = await store.listForReplay(scope, 100);
    return Promise.all(ids.map((id) => store.getDeadLetter(everything, id)));
  },
  listAudit: (store, scope) => store.listAudit(scope, {}, firstPage),
  readActivity: async (store, scope) => {
    const unfiltered = await store.readActivity(scope, {}, '1-0', 1_000);
    const ids = await store.listRequests(everything, {}, firstPage);
    const byRequest = ids.items.map(({ id }) =>
      store.readActivity(scope, { request: id }, '1-0', 1_000),
    );
    return [unfiltered, ...(await Promise.all(byRequest))];
  },
};

describe('scopes', () => {
  it('are tested for every read that takes a scope', () => {
    const writes = ['changeRequest', 'replayDeadLetter', 'dropDeadLetter'];
    const taking = Object.keys(reads).sort();
    expect(taking).toEqual([
      'findCrashLog',
      'getDeadLetter',
      'getDeployment',
      'getRequest',
      'listAppliedSpecs',
      'listAudit',
      'listDatabaseUsers',
      'listDeadLetters',
      'listDeployments',
      'listForReplay',
      'listReleaseCommands',
      'listRequests',
      'listRevisions',
      'readActivity',
    ]);
    const others = Object.keys({ ...db.store, ...db.journal }).filter(
      (name) => !taking.includes(name),
    );
    expect(others.filter((name) => /^(?:get|read|list)/.test(name))).toEqual([
      // Only for the namespace of a request that the caller may change.
      'listSpecs',
      // Its scope is tested in rollback.integration.test.ts, which has releases.
      'listDatabaseReleaseCommands',
      // Only called for a request that was found in the scope.
      'getAwaited',
      'readWarnings',
      'readLastingWarnings',
      // Only called for an identifier that was found in the scope.
      'getAdopted',
      // Only for workers.
      'readReleaseCommand',
      'listCurrentSpecs',
      'listLiveRecords',
      'listDriftNamespaces',
      'listDriftCandidates',
      'listObservedVersions',
      // Only for admins and viewers.
      'listServerRisks',
    ]);
    expect(others).toEqual(expect.arrayContaining(writes));
  });

  it.each(Object.entries(reads))('of %s return only the rows of their user', async (name, read) => {
    const stores = { ...db.store, ...db.journal };
    const asAlice = JSON.stringify(await read(stores, { userId: 'alice' }));
    const asBob = JSON.stringify(await read(stores, { userId: 'bob' }));
    const asAdmin = JSON.stringify(await read(stores, everything));
    const asStranger = JSON.stringify(await read(stores, { userId: 'nobody' }));
    const dead = /DeadLetter|ForReplay/.test(name);
    expect(named(asAlice).sort()).toEqual(dead ? ['read-2'] : ['read-0', 'read-2', 'read-4']);
    expect(named(asBob).sort()).toEqual(dead ? ['read-3'] : ['read-1', 'read-3']);
    expect(named(asAdmin)).toHaveLength(dead ? 2 : 5);
    expect(named(asStranger)).toEqual([]);
  });

  it('of a user who left the team return nothing for an old request ID', async () => {
    const retry = accepting('read-4', { namespace: 'shop' });
    expect(await db.store.acceptRequest(retry)).toMatchObject({ kind: 'replayed' });
    const scope = { userId: 'alice', teams: { own: [], all: ['shop'] } };
    expect(await db.store.acceptRequest({ ...retry, scope })).toEqual({ kind: 'payload-mismatch' });
  });

  it('of a former owner do not include revisions of the next one', async () => {
    await accept(db.store, 'former');
    await finish(db.store, 'former');
    const deleting = scaling('former', 1, { operation: 'DELETE' });
    await change(db.store, deleting);
    await finish(db.store, 'former');
    await accept(db.store, 'former', { actor: bob });
    const listRevisionNumbers = async (userId: string) =>
      (await db.store.listRevisions({ userId }, 'former', firstPage)).items.map(
        ({ revision }) => revision,
      );
    expect(await listRevisionNumbers('alice')).toEqual([2, 1]);
    expect(await listRevisionNumbers('bob')).toEqual([3]);
    const mine = scaling('former', 5);
    expect(await db.store.changeRequest(mine)).toEqual({ kind: 'not-found' });
  });
});

describe('lists', () => {
  it('filter requests', async () => {
    expect(await requestNames({})).toEqual(['read-4', 'read-3', 'read-2', 'read-1', 'read-0']);
    expect(await requestNames({ status: 'FAILURE' })).toEqual(['read-3', 'read-2']);
    expect(await requestNames({ status: 'SUCCESS' })).toEqual(['read-4', 'read-1']);
    expect(await requestNames({ type: 'UPDATE' })).toEqual(['read-0']);
    expect(await requestNames({ namespaces: ['shop'] })).toEqual(['read-4']);
    expect(await requestNames({ identifier: 'read-1' })).toEqual(['read-1']);
    expect(await requestNames({ user: 'bob', status: 'SUCCESS' })).toEqual(['read-1']);
  });

  it('filter deployments', async () => {
    expect(await deploymentNames({ namespaces: ['shop'] })).toEqual(['read-4']);
    expect(await deploymentNames({ user: 'bob' })).toEqual(['read-1', 'read-3']);
    expect(await deploymentNames({ health: ['Healthy'] })).toEqual([]);
    expect(await deploymentNames({ search: 'AD-3' })).toEqual(['read-3']);
    for (const search of ['%', 'read_3', '\\'])
      expect(await deploymentNames({ search })).toEqual([]);
  });

  it('find deployments with an unknown health while the cluster is unreadable', async () => {
    const all = await deploymentNames({});
    expect(await deploymentNames({ health: ['Progressing'] })).toEqual(all);
    await db.store.recordReading(1);
    await eventually(async () =>
      expect(await deploymentNames({ health: ['Unknown'] })).toEqual(all),
    );
    expect(await deploymentNames({ health: ['Progressing'] })).toEqual([]);
    await db.store.recordReading(60_000);
    expect(await deploymentNames({ health: ['Unknown'] })).toEqual([]);
    expect(await deploymentNames({ health: ['Progressing'] })).toEqual(all);
  });

  const listersByName: Record<string, (page: PageInput) => Promise<Page<unknown>>> = {
    listRequests: (page) => db.store.listRequests(everything, {}, page),
    listDeployments: (page) => db.store.listDeployments(everything, {}, page),
    listRevisions: (page) => db.store.listRevisions(everything, 'former', page),
    listDeadLetters: (page) => db.store.listDeadLetters(everything, {}, page),
    listAudit: (page) => db.journal.listAudit(everything, {}, page),
  };

  it.each(Object.entries(listersByName))(
    'page through %s without losing a row',
    async (_name, list) => {
      const all = await list(firstPage);
      expect(all.items.length).toBeGreaterThan(1);
      expect(all.next).toBeNull();
      const seen: unknown[] = [];
      let after: PageInput['after'] = null;
      do {
        const page: Page<unknown> = await list({ limit: 1, after });
        expect(page.items).toHaveLength(1);
        seen.push(...page.items);
        after = page.next;
      } while (after !== null);
      expect(seen).toEqual(all.items);
    },
  );

  it('reject a cursor key of another list', async () => {
    const page = { limit: 1, after: { after: 'x', id: "x' OR true" } };
    const { listDeployments: _byName, ...byNumber } = listersByName;
    for (const list of Object.values(byNumber)) {
      await expect(list(page)).rejects.toMatchObject({ code: 'invalid-cursor' });
    }
  });

  it('report text that cannot be stored as an error of the caller', async () => {
    const invalid = { code: 'validation-failed' };
    await expect(db.store.getDeployment(everything, 'a\0b')).rejects.toMatchObject(invalid);
    await expect(db.store.getRequest({ userId: 'a\0' }, 'x')).rejects.toMatchObject(invalid);
  });
});
