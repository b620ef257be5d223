/** Uses a real PostgreSQL. The single pod's test also uses a real API server. */
import { KubeError } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { openTestDatabase, quietLog, type TestDatabase } from '@windlass/postgres/testing';
import { createTeamStore, type TeamStore } from '@windlass/team-store';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { copyTeams, createTeamsRound, type TeamsDeps } from './copy-teams.ts';
import { createShares } from './shares.ts';
import { teamLabel } from './team-namespace.ts';

let db: TestDatabase;
let teams: TeamStore;
beforeAll(async () => {
  db = await openTestDatabase();
  teams = createTeamStore(db.postgres);
});
afterAll(() => db.close());

function shop(users: string): KubeObject {
  const annotations = { 'windlass.dev/users': users };
  return { metadata: { name: 'shop', labels: { [teamLabel]: 'shop' }, annotations } };
}

/** One round of a worker, in a cluster that returns this list. */
function copy(response: () => Promise<readonly KubeObject[]>, resourceVersion = '100') {
  const listAll = async () => ({ items: await response(), resourceVersion, continue: null });
  const deps = { kube: { listAll } as unknown as TeamsDeps['kube'], teams, log: quietLog };
  return copyTeams(deps, new AbortController().signal);
}

it('keeps the row of a namespace that is no longer listed, without members', async () => {
  await copy(async () => [shop('ada')]);
  await copy(async () => []);
  expect(await teams.listNamespaces()).toEqual([
    { namespace: 'shop', team: null, members: [], hosts: [], pool: null },
  ]);
  await copy(async () => [shop('bob')]);
  expect(await teams.listNamespaces()).toMatchObject([
    { team: 'shop', members: [{ name: 'bob' }] },
  ]);
});

it.each([
  ['lists it', { shop: '' }, 100, 1],
  ['is not there yet', null, 100, 1],
  ['is about to be written', {}, 5, 1],
  ['has dropped it', {}, 100, 0],
])('counts the members of a namespace whose roster %s', async (_name, data, ageSeconds, count) => {
  const fieldsV1 = { 'f:metadata': { 'f:annotations': { 'f:windlass.dev/roster': {} } } };
  const written = (seconds: number) => [
    { fieldsV1, time: new Date(Date.now() - seconds * 1_000).toISOString() },
  ];
  const annotations = { 'windlass.dev/users': 'ada', 'windlass.dev/roster': 'windlass/teams' };
  const items = [
    { metadata: { ...shop('').metadata, annotations, managedFields: written(ageSeconds) } },
  ];
  const denial = new KubeError({ operation: 'get', status: 403, reason: 'Forbidden', message: '' });
  const kube = {
    listAll: async () => ({ items }),
    get: async () =>
      data ? { metadata: { managedFields: written(10) }, data } : Promise.reject(denial),
  } as unknown as TeamsDeps['kube'];
  await copyTeams({ kube, teams, log: quietLog }, new AbortController().signal);
  expect((await teams.findNamespace('shop'))?.members).toHaveLength(count);
});

it('records when a namespace was created again for other members', async () => {
  const copyWith = async (uid: string, users: string) => {
    await copy(async () => [{ metadata: { ...shop(users).metadata, uid } }]);
    return db.rows('SELECT team_since IS NOT NULL AS "isHandedOver" FROM team_namespaces');
  };
  await copyWith('first', 'ada');
  await db.rows('UPDATE team_namespaces SET team_since = NULL');
  expect(await copyWith('first', 'bob')).toEqual([{ isHandedOver: false }]);
  expect(await copyWith('second', 'eve')).toEqual([{ isHandedOver: true }]);
});

it('finds a single namespace, also after it has lost its label', async () => {
  await copy(async () => [shop('ada')]);
  expect(await teams.findNamespace('shop')).toMatchObject({ members: [{ name: 'ada' }] });
  expect(await teams.findNamespace('blog')).toBeNull();
  await copy(async () => []);
  expect(await teams.findNamespace('shop')).toMatchObject({ team: null, hosts: [] });
});

it('never replaces a newer list, even one that has changed nothing', async () => {
  await copy(async () => [shop('bob')]);
  await copy(async () => {
    // This worker is paused after its list, and another one lists in the meantime.
    await copy(async () => [shop('bob')]);
    return [shop('ada')];
  });
  expect(await teams.listNamespaces()).toMatchObject([{ members: [{ name: 'bob' }] }]);
});

it('follows a restored cluster, whose resource versions are lower', async () => {
  await copy(async () => [shop('bob')], '100');
  await copy(async () => [shop('ada')], '7');
  expect(await teams.listNamespaces()).toMatchObject([{ members: [{ name: 'ada' }] }]);
});

it('changes nothing without the permission to list, or during an outage', async () => {
  const failWith = (status: number) => () =>
    Promise.reject(new KubeError({ operation: 'list', status, reason: '', message: 'no' }));
  await copy(async () => [shop('ada')]);
  expect(await copy(failWith(403))).toBe('forbidden');
  await expect(copy(failWith(503))).rejects.toThrow(KubeError);
  expect(await teams.listNamespaces()).toMatchObject([
    { team: 'shop', members: [{ name: 'ada' }] },
  ]);
});

it("counts a namespace towards its pool's share for as long as it has the label", async () => {
  const labels = { [teamLabel]: 'shop', 'windlass.dev/pool': 'pr' };
  const annotations = { 'windlass.dev/preview-hours': '72', 'windlass.dev/hosts': '*.example.net' };
  const names = ['pr-1', 'pr-2', 'shop-1'];
  const items: readonly KubeObject[] = names.map((name) => ({
    metadata: { name, labels, annotations },
  }));
  const listAll = async () => ({ items, resourceVersion: '100', continue: null });
  const shares = createShares();
  const round = createTeamsRound({
    kube: { listAll } as unknown as TeamsDeps['kube'],
    teams,
    shares,
    log: quietLog,
  });

  await round(new AbortController().signal);
  expect(names.map(shares.get)).toEqual(['pool/pr', 'pool/pr', 'shop-1']);
  labels['windlass.dev/pool'] = '';
  await round(new AbortController().signal);
  expect(names.map(shares.get)).toEqual(names);
});
