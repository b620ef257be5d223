import { expect, it } from 'vitest';
import {
  findPoolProblem,
  findRejectedEntries,
  teamLabel,
  toTeamNamespace,
} from './team-namespace.ts';

const shop = { name: 'shop-prod', labels: { [teamLabel]: 'shop' } };

it('reads lists that are separated by commas, with any spaces and line breaks', () => {
  const annotations = {
    'windlass.dev/groups': 'acme:shop, /Shop Developers,\n acme:shop,',
    'windlass.dev/hosts': '*.Shop.example.com',
  };
  expect(toTeamNamespace({ ...shop, annotations })).toEqual({
    namespace: 'shop-prod',
    team: 'shop',
    members: [
      { kind: 'group', name: '/Shop Developers', role: 'owner' },
      { kind: 'group', name: 'acme:shop', role: 'owner' },
    ],
    hosts: ['*.shop.example.com'],
    pool: null,
  });
});

it("leaves out what PostgreSQL can't store", () => {
  const annotations = { 'windlass.dev/users': 'a\u0000da,\ud800,bob' };
  expect(toTeamNamespace({ ...shop, annotations })?.members.map(({ name }) => name)).toEqual([
    'bob',
  ]);
});

it('gives each member their highest role, and nothing for a malformed annotation', () => {
  const annotations = {
    'windlass.dev/reader-users': 'ada,bob',
    'windlass.dev/responder-groups': '["ada"]',
    'windlass.dev/deployer-users': '["bob"',
    'windlass.dev/users': 'ada',
  };
  expect(toTeamNamespace({ ...shop, annotations })?.members).toEqual([
    { kind: 'group', name: 'ada', role: 'responder' },
    { kind: 'user', name: 'ada', role: 'owner' },
    { kind: 'user', name: 'bob', role: 'reader' },
  ]);
  expect(findRejectedEntries({ annotations })).toEqual(['["bob"']);
});

it('finds no team in an empty label', () => {
  expect(toTeamNamespace({ ...shop, labels: { [teamLabel]: '' } })).toBeNull();
});

it.each([
  ['CN=Shop Devs,OU=Groups,DC=acme', []],
  ['sales, cn=Doe\\, John, ou=Groups, ops', ['ops', 'sales']],
  ['["CN=Shop Devs,OU=Groups,DC=acme", "ops"]', ['CN=Shop Devs,OU=Groups,DC=acme', 'ops']],
  ['["CN=Shop Devs,OU=Groups", ops, sales]', []],
  ['["ops", 1]', []],
  ['[EU] Sales,ops', ['[EU] Sales', 'ops']],
  ['CN=Shop Devs', ['CN=Shop Devs']],
  ['team=shop,YWRh==', ['YWRh==', 'team=shop']],
])('reads a JSON list, and never splits a distinguished name: %s', (text, groups) => {
  const annotations = { 'windlass.dev/groups': text };
  expect(toTeamNamespace({ ...shop, annotations })?.members.map(({ name }) => name)).toEqual(
    groups,
  );
});

function inPool({ name = 'shop-12', hours = '0.5', hosts = '*.example.net' }) {
  const annotations = { 'windlass.dev/preview-hours': hours, 'windlass.dev/hosts': hosts };
  return { name, labels: { ...shop.labels, 'windlass.dev/pool': 'shop' }, annotations };
}

it('reads the pool', () => {
  expect(toTeamNamespace(inPool({}))?.pool).toEqual({ name: 'shop', hours: 0.5 });
});

it.each([
  [{ name: 'shop-prod' }, 'shop-NUMBER'],
  [{ name: 'shop-prod-1' }, 'shop-NUMBER'],
  [{ name: 'shop' }, 'shop-NUMBER'],
  [{ hours: '' }, 'preview-hours'],
  [{ hours: '3d' }, 'preview-hours'],
  [{ hours: '721' }, 'preview-hours'],
  [{ hosts: '' }, 'one wildcard'],
  [{ hosts: 'shop.example.net' }, 'one wildcard'],
  [{ hosts: '*.example.net,*.example.com' }, 'one wildcard'],
])('ignores the label of a pool with %j', (change, problem) => {
  expect(toTeamNamespace(inPool(change))).toMatchObject({ team: 'shop', pool: null });
  expect(findPoolProblem(inPool(change))).toContain(problem);
});
