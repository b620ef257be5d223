import { expect, it } from 'vitest';
import { findHandover, type Holder } from './handovers.ts';

const ada = { kind: 'user', name: 'ada', role: 'owner' } as const;
const bob = { kind: 'user', name: 'bob', role: 'reader' } as const;
const shop: Holder = { team: 'shop', members: [ada, bob], uid: 'first' };

it.each<[string, Holder | null, Holder, ReturnType<typeof findHandover>]>([
  ['the first label', null, shop, 'now'],
  ['another label', shop, { ...shop, team: 'blog' }, 'now'],
  ['other members', shop, { ...shop, members: [bob] }, null],
  ['members after a time without any', { ...shop, members: [] }, shop, 'now'],
  ['a new namespace with other members', shop, { ...shop, members: [bob], uid: 'new' }, 'now'],
  [
    'a new namespace with the same members',
    shop,
    { ...shop, members: [bob, ada], uid: 'new' },
    null,
  ],
  [
    'a new namespace without members',
    { ...shop, members: [] },
    { ...shop, members: [], uid: 'new' },
    'now',
  ],
  ['the first list after an upgrade', { ...shop, uid: undefined }, shop, 'at-creation'],
])('finds out whether a namespace changes hands with %s', (_what, before, now, expected) => {
  expect(findHandover(before, now)).toBe(expected);
});
