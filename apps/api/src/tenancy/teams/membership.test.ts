import { expect, it } from 'vitest';
import { type TestTeam, teamNamespace } from '../../testing/teams.ts';
import { buildMembership, getCallerTeams, type Membership } from './membership.ts';

const of = (rows: readonly TestTeam[], namespacesAllowed = ['default']) =>
  buildMembership(rows.map(teamNamespace), { namespacesAllowed, ownNamespace: 'windlass' });

const listOwn = (membership: Membership, identity: { userId: string; groups: string[] }) =>
  getCallerTeams(identity, () => membership).own;

const teams = of([
  { namespace: 'blog', team: 'blog', users: ['ada'] },
  { namespace: 'imitation', team: 'shop', users: ['eve'] },
  { namespace: 'shop-prod', team: 'shop', groups: ['shop-operators'], users: ['ada'] },
  { namespace: 'shop-test', team: 'shop', groups: ['shop-developers', 'shop-operators'] },
]);

it('admits the users and groups that a namespace lists', () => {
  expect(listOwn(teams, { userId: 'bob', groups: ['shop-developers'] })).toEqual(['shop-test']);
  expect(listOwn(teams, { userId: 'ada', groups: ['shop-operators'] })).toEqual([
    'blog',
    'shop-prod',
    'shop-test',
  ]);
});

it("grants no access by team name, and doesn't mix up users and groups", () => {
  expect(listOwn(teams, { userId: 'eve', groups: [] })).toEqual(['imitation']);
  expect(listOwn(teams, { userId: 'shop-operators', groups: ['shop', 'ada'] })).toEqual([]);
  expect(teams.listNamespaces('shop')).toEqual(['imitation', 'shop-prod', 'shop-test']);
});

it('keeps a namespace closed after it has lost its label, until the allow-list names it', () => {
  const lost = [{ namespace: 'shop', team: null, users: ['ada'] }];
  expect(listOwn(of(lost), { userId: 'ada', groups: [] })).toEqual([]);
  expect(of(lost, ['*', 'sho*']).all).toEqual(['shop']);
  expect(of(lost, ['shop']).all).toEqual([]);
  expect(of([{ namespace: 'shop', team: 'shop' }], ['shop']).all).toEqual(['shop']);
});

it('never assigns a Kubernetes or Windlass namespace to a team', () => {
  const rows = ['kube-system', 'windlass'].map((namespace) => {
    return { namespace, team: 'shop', users: ['ada'] };
  });
  expect(listOwn(of(rows), { userId: 'ada', groups: [] })).toEqual([]);
});

it('gives a caller a snapshot of the teams, and the latest teams on request', () => {
  let latest = teams;
  const snapshot = getCallerTeams({ userId: 'ada', groups: [] }, () => latest);
  expect(snapshot.latest()).toBe(snapshot);
  latest = of([{ namespace: 'blog', team: null }]);
  expect(snapshot.latest()).toMatchObject({ own: [], all: ['blog'] });
  expect(snapshot.own).toEqual(['blog', 'shop-prod']);
  expect(snapshot.findTeam('blog')).toBe('blog');
});

it('counts the highest role that the user or one of their groups has', () => {
  const members = [
    { kind: 'user', name: 'ada', role: 'responder' },
    { kind: 'group', name: 'ci', role: 'deployer' },
    { kind: 'group', name: 'all', role: 'reader' },
  ] as const;
  const { getRoles } = of([{ namespace: 'shop', team: 'shop', members }]);
  expect(getRoles({ userId: 'ada', groups: ['all'] }).get('shop')).toBe('responder');
  expect(getRoles({ userId: 'ada', groups: ['ci', 'all'] }).get('shop')).toBe('deployer');
});
