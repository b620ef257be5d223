import { expect, it } from 'vitest';
import { type TestTeam, testCaller } from '../../testing/teams.ts';
import { toClaimant } from './claimant.ts';
import { createSlots, type Slots } from './slots.ts';

const limits = { max: 64, perUserMax: 16 };
const members = Array.from({ length: 70 }, (_, index) => `member-${index}`);
const redNamespaces = Array.from({ length: 10 }, (_, index) => `red-${index}`);
const teams: readonly TestTeam[] = [
  ...redNamespaces.map((namespace) => ({ namespace, team: 'red', users: members })),
  {
    namespace: 'blue',
    team: 'blue',
    users: ['bob'],
    roles: { 'member-0': 'reader', rita: 'reader' },
  },
];
const reds = members.map((user) => testCaller(user, () => teams));
const claim = (user: string, named: string | null) =>
  toClaimant(
    testCaller(user, () => teams),
    named,
  );

/** Each caller asks for a slot. Returns the functions that release those that they got. */
function takeAll(slots: Slots, named: string | null, callers = reds) {
  const results = callers.map((caller) => slots.take(toClaimant(caller, named)));
  return results.filter((slot) => slot.ok).map((slot) => slot.value);
}

it.each(['red-0', null, 'blue', 'unknown'])(
  'gives a namespace half of the slots, if its requests name %s',
  (named) => {
    const slots = createSlots(limits);
    expect(takeAll(slots, named)).toHaveLength(32);
    expect(slots.take(claim('member-69', 'red-0'))).toEqual({ ok: false, error: 'share' });
    expect(slots.take(claim('member-69', 'red-1')).ok).toBe(true);
    expect(slots.take(claim('bob', 'blue')).ok).toBe(true);
  },
);

it('gives a team three quarters, however many namespaces it has', () => {
  const slots = createSlots(limits);
  expect(redNamespaces.flatMap((namespace) => takeAll(slots, namespace))).toHaveLength(48);
  expect(slots.take(claim('bob', null)).ok).toBe(true);
});

it('counts a pool of previews as one share, apart from a namespace with its name', () => {
  const pool = { name: 'red', hours: 72 };
  const pooled = [
    ...redNamespaces.map((namespace) => ({ namespace, team: 'red', users: members, pool })),
    { namespace: 'red', team: 'red', users: members },
  ];
  const callers = members.map((user) => testCaller(user, () => pooled));
  const slots = createSlots(limits);
  expect(redNamespaces.flatMap((namespace) => takeAll(slots, namespace, callers))).toHaveLength(32);
  expect(takeAll(slots, 'red', callers)).toHaveLength(16);
});

it('counts all users without a team as one team, but not the admins', () => {
  const slots = createSlots(limits);
  const withoutTeam = members.map((user) => testCaller(user));
  expect(takeAll(slots, 'default', withoutTeam)).toHaveLength(48);
  expect(takeAll(slots, 'default', [{ ...testCaller('root'), role: 'admin' }])).toHaveLength(1);
});

it('frees a slot once, however often it is released', () => {
  const slots = createSlots(limits);
  const releases = takeAll(slots, null);
  for (const release of [...releases, ...releases]) release();
  expect(takeAll(slots, null)).toHaveLength(32);
});

it('charges a namespace for its readers only if they have no higher role elsewhere', () => {
  expect(claim('member-0', 'blue').share).toBe('red-0');
  expect(claim('rita', 'blue').share).toBe('blue');
});
