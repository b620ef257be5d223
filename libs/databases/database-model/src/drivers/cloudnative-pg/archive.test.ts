import { expect, it } from 'vitest';
import { findRecoveryWindow, readArchiving } from './archive.ts';
import { cloudNativePgBackups, pluginName } from './backups.ts';

const at = (time: string) => `2026-12-27T${time}:00Z`;
const toParameters = (serverName: string) => ({ barmanObjectName: 'store', serverName });

/** @param archive null if another tool has made it */
function backup(endedAt: string, archive: string | null = 'orders', status: object = {}) {
  const parameters = archive === null ? {} : toParameters(archive);
  return cloudNativePgBackups.readBackup({
    metadata: {},
    spec: { method: 'plugin', pluginConfiguration: { name: pluginName, parameters } },
    status: {
      phase: 'completed',
      backupId: 'id',
      stoppedAt: at(endedAt),
      majorVersion: 17,
      ...status,
    },
  });
}

function cluster(archive: string | null, ...conditions: readonly (readonly string[])[]) {
  const plugins = archive === null ? [] : [{ name: pluginName, parameters: toParameters(archive) }];
  return {
    metadata: { name: 'orders' },
    spec: { plugins },
    status: {
      pgDataImageInfo: { majorVersion: 17 },
      conditions: conditions.map(([type, status, time = '']) => ({
        type,
        status,
        lastTransitionTime: at(time),
      })),
    },
  };
}

const works = ['ContinuousArchiving', 'True', '01:00'];
const fails = ['ContinuousArchiving', 'False', '09:00'];
const halted = ['cnpg.io/hibernation', 'True', '10:00'];
const running = cluster('orders', works);
const two = [backup('08:00'), backup('03:00')];
const failed = backup('02:00', 'orders', { phase: 'failed' });
const foreign = [backup('02:00', null, { majorVersion: 16 }), backup('04:00', null)];

it.each([
  ['a running database', [...two, failed], running, 'orders 03:00:01 11:54:00'],
  ['no good backup', [failed], running, 'orders - -'],
  ['a first backup that is too new', [backup('11:58')], running, 'orders 11:58:01 -'],
  ['failing uploads', two, cluster('orders', fails), 'orders 03:00:01 08:54:00'],
  ['a halt', two, cluster('orders', works, halted), 'orders 03:00:01 10:00:00'],
  ['a halt after a failure', two, cluster('orders', fails, halted), 'orders 03:00:01 08:54:00'],
  ['a new archive', two, cluster('orders-pg18', works), 'orders-pg18 - -'],
  ['backups that others have made', foreign, running, 'orders 04:00:01 11:54:00'],
  ['a database that never had an archive', [], cluster(null, works), '- - -'],
  ['backups that were turned off', two, cluster(null, works), 'orders 03:00:01 08:00:01'],
  ['a deleted database', [...two, backup('09:00', 'new')], null, 'new 09:00:01 11:54:00'],
])('finds the recovery window at noon for %s', (_what, backups, resource, expected) => {
  const { archive, earliest, latest } = findRecoveryWindow(
    backups,
    resource,
    new Date(at('12:00')),
  );
  const times = [earliest, latest].map((time) => time?.toISOString().slice(11, 19) ?? '-');
  expect([archive?.name ?? '-', ...times].join(' ')).toBe(expected);
});

it('ends the window at the last backup if it is unknown when archiving stopped', () => {
  expect(findRecoveryWindow(two, null, null).latest).toEqual(new Date('2026-12-27T08:00:01Z'));
});

it("isn't archiving if uploads fail, are off, or were delayed with kubectl", () => {
  const postgresql = { parameters: { archive_timeout: '1h' } };
  const delayed = { ...running, spec: { ...running.spec, postgresql } };
  const annotations = { 'cnpg.io/skipWalArchiving': 'enabled' };
  const skipping = { ...running, metadata: { ...running.metadata, annotations } };
  const find = (resource: typeof running) =>
    findRecoveryWindow(two, resource, new Date(at('12:00')));
  const resources = [running, cluster('orders', fails), cluster(null, works), delayed, skipping];
  expect(resources.filter((each) => find(each).isArchiving)).toEqual([running]);
  expect(find(delayed).latest).toEqual(new Date('2026-12-27T08:00:01Z'));
});

it('takes the store from the spec, and only failures from the condition', () => {
  expect(readArchiving(cluster(null, works))).toEqual({ store: null, failsSince: null });
  const failsSince = new Date(at('09:00'));
  expect(readArchiving(cluster('orders', fails))).toEqual({ store: 'store', failsSince });
});
