import { required } from '@windlass/base';
import { toCommand } from '@windlass/diagnosis';
import { formatCases } from '@windlass/diagnosis/testing';
import { expect, it } from 'vitest';
import { findDataWarning, listRestores } from './data-warning.ts';
import {
  ago,
  at,
  back,
  exited,
  good,
  nowMs,
  released,
  revision,
} from './revisions.test-support.ts';
import type { Revision } from './types.ts';

function warn(oldestFirst: readonly Revision[], target: number) {
  const history = oldestFirst.map((each) => ({ ...each, identifier: 'web' })).toReversed();
  return findDataWarning(
    history,
    required(
      history.find((it) => it.revision === target),
      'a target',
    ),
    nowMs,
  );
}

const running = { status: 'running', exitCode: null, databases: [] } as const;
const history = [
  at(1, '7'),
  at(2, '8'),
  released(3, { ...exited, databases: ['a', 'b'] }),
  released(4, running, { status: 'FAILURE' }),
  released(5, running, { status: 'OPEN' }),
];

it('names the releases that a rollback goes back past', () => {
  const warning = warn(history, 1);
  expect(warning?.releases.map((each) => each.revision)).toEqual([5, 4, 3, 2]);
  expect(warning?.releases.at(-1)).toMatchObject({ startedAt: ago(15).toISOString() });
});

const neverPulled = { ...exited, exitCode: null, reason: 'ImagePullBackOff' };
const replayed = [released(2, {}, { status: 'FAILURE' }), released(3, { job: 'web-release-2' })];

it.each<[string, readonly Revision[], number, readonly number[]]>([
  ['its own release', [released(2)], 2, []],
  ['no schema version', [released(2)], 1, [2]],
  ['an unchanged version', [at(2, '7'), at(3, '7')], 1, []],
  ['a change, then none', [at(2, '8'), at(3, '8')], 1, [2]],
  ['a change and its reversal', [at(2, '8'), at(3, '7')], 1, [3, 2]],
  ['a failure between equal versions', [released(2, exited), at(3, '7')], 1, [2]],
  ['another database', [released(2, { schemaVersion: '7', databases: ['new'] })], 1, [2]],
  ['a command that never started', [released(2, neverPulled)], 1, []],
  ['a Job that never existed', [released(2, { ...exited, uid: null })], 1, []],
  ['a replay', replayed, 1, [3]],
  ['a target that is a rollback', [at(2, '8'), back(3, 1), at(4, '8')], 3, [2]],
  ['a return to the newest release', [at(2, '8'), back(3, 1)], 2, []],
  ['a new image after a rollback', [at(2, '8'), back(3, 1), revision(4, 1, {})], 4, []],
])('decides which releases to name: %s', (_, later, target, expected) => {
  const releases = warn([at(1, '7'), ...later], target)?.releases ?? [];
  expect(releases.map((each) => each.revision)).toEqual(expected);
});

function warnWorker(minutes: number, image: string) {
  const web = [at(4, '9'), at(3, '9'), at(2, '8'), at(1, '7')].map((each) => ({
    ...each,
    identifier: 'web.shop',
    createdAt: ago(50 - 10 * each.revision),
  }));
  const target = { ...revision(1, minutes, { spec: { ...good, image } }), identifier: 'worker' };
  return findDataWarning([...web, target], target, nowMs);
}

it("names the releases of other deployments that are newer than the target's time and image", () => {
  expect(warnWorker(25, 'other')?.releases).toMatchObject([{ revision: 3 }]);
  expect(warnWorker(31, 'shop:2')?.releases).toEqual(warnWorker(25, 'other')?.releases);
  expect(warnWorker(15, 'other')).toBeNull();
});

const [before, after] = [new Date('2026-12-01'), new Date('2026-12-31')];
const archive = { since: before, delayMs: 360_000 };
const orders = { name: 'orders.shop', namespace: 'shop', backupsSince: before, archive };

it.each([
  ['no backups', { backupsSince: null, archive: null }, []],
  ['only later backups', { backupsSince: after, archive: { ...archive, since: after } }, []],
  ['backups in an earlier archive', { archive: { ...archive, since: after } }, ['backups']],
  ['an archive of that time', {}, ['restore']],
])('only suggests a restore that can work, with %s', (_name, fields, actions) => {
  const releases = [{ databases: ['orders'], startedAt: '2026-12-27T09:32:00.000Z' }];
  const [restore] = listRestores(releases, new Map([['orders', { ...orders, ...fields }]]), 0);
  expect(restore?.next.map(({ action }) => action)).toEqual(actions);
});

it('words warnings and restore commands as in the snapshot', async () => {
  const releases = [
    { databases: ['orders', 'stock', 'hidden'], startedAt: '2026-12-27T09:32:00.000Z' },
    { databases: ['orders.shop'], startedAt: '2026-12-27T09:30:00.250Z' },
  ];
  const stock = { ...orders, name: 'stock', archive: null };
  const options = new Map(Object.entries({ orders, 'orders.shop': orders, stock }));
  const list = (now: string) =>
    listRestores(releases, options, Date.parse(now)).flatMap(({ message, next }) => [
      message,
      ...next.map((step) => toCommand(step, null)?.args.join(' ') ?? ''),
    ]);
  const listMessages = (warning: ReturnType<typeof warn>) =>
    (warning ? [warning, ...warning.releases] : []).map(({ message }) => message);
  const texts = [
    ['a rollback past four releases', ...listMessages(warn(history, 1))],
    ['a release of another deployment', ...listMessages(warnWorker(25, 'other'))],
    ['a restore to the moment before the first release', ...list('2026-12-27T09:33:01Z')],
    ['the same restore after the delay', ...list('2026-12-27T09:37:00Z')],
  ];
  await expect(formatCases(texts)).toMatchFileSnapshot('testdata/data-warning.txt');
});
