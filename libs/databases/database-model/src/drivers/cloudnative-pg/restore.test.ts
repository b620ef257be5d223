import { expect, it } from 'vitest';
import { cloudNativePgDriver } from './driver.ts';
import { cloudNativePgRestore, explainFailedRecovery, toRecoveryFields } from './restore.ts';

const source = { store: 'lost', archive: 'orders-x7k2p' };
const time = '2026-12-27T09:30:00Z';

it.each([
  [{}, undefined],
  [{ time }, { targetTime: time }],
  [{ backupId: '20261227T030000' }, { backupID: '20261227T030000', targetImmediate: true }],
])('recovers up to %j', (target, expected) => {
  const { bootstrap, externalClusters } = toRecoveryFields({ ...source, ...target });
  expect(bootstrap?.recovery.recoveryTarget).toEqual(expected);
  const parameters = { barmanObjectName: 'lost', serverName: 'orders-x7k2p' };
  expect(externalClusters).toMatchObject([
    { name: bootstrap?.recovery.source, plugin: { parameters } },
  ]);
});

it('is provisioning during a restore, although the operator calls it initialized', () => {
  const conditions = [{ type: 'Initialized', status: 'True' }];
  const status = { phase: 'Setting up primary', conditions };
  expect(cloudNativePgDriver.read({ metadata: {}, status }).health).toBe('provisioning');
});

const toLog = (...entries: readonly object[]) =>
  entries.map((entry) => JSON.stringify(entry)).join('\n');
const fatal = (code: string, message: string) => ({
  record: { error_severity: 'FATAL', sql_state_code: code, message },
});
const failure = { level: 'error', error: 'no target backup found' };

it.each([
  [[toLog(fatal('XX000', 'ended early'), fatal('57P03', 'starting up'), failure)], 'ended early'],
  [[toLog(failure), toLog({ level: 'error', stderr: 'Access denied\n' })], 'Access denied'],
  [[toLog(failure), toLog({ level: 'error', error: 'of the sidecar' })], 'no target backup found'],
  [['', 'no JSON'], 'its pods failed twice'],
])('finds the cause of a failure in the logs: %#', (logs, cause) => {
  expect(explainFailedRecovery(source, logs)).toContain(`The restore failed: ${cause}. `);
});

const mark = { archive: 'orders', lsn: '1/0A000000', at: '2026-12-27T09:30:00.000Z' };
const upload = (walName: string, msg = 'Archived WAL file') => ({ msg, walName, ts: time });
const segment = upload('pg_wal/00000002000000010000000A');

it.each([
  [[upload('000000020000000100000009'), segment], mark],
  [[segment, upload('00000002000000010000000B.00000028.backup'), upload('00000003.history')], mark],
  [[segment, upload('00000002000000010000000B', 'Executing barman-cloud-wal-archive')], mark],
  [[{ ...segment, ts: 'soon' }], null],
])('reads the last uploaded segment: %#', (entries, expected) => {
  const metadata = { name: 'orders' };
  const plugins = [
    { name: 'barman-cloud.cloudnative-pg.io', parameters: { barmanObjectName: 's' } },
  ];
  const resource = { metadata, spec: { plugins } };
  expect(cloudNativePgRestore.readMark(resource, toLog(...entries))).toEqual(expected);
});

const [reached, short] = ['redo done at 1/A000028', 'redo done at 0/FF000028'];
const ended = 'recovery ended before configured recovery target was reached';
const later = 'last completed transaction was at log time 2026-12-27 10:30:00.25+01';

it.each([
  ['proven', { mark }, 'Succeeded', reached],
  ['short', { mark }, 'Succeeded', short],
  ['short', { mark }, 'Succeeded', 'redo done at 1/9FFFFF8'],
  ['unproven', { mark }, 'Succeeded', 'Redo fertig bei 1/A000028'],
  ['short', { mark: { ...mark, isOutdated: true } }, 'Succeeded', short],
  ['unproven', { mark: { ...mark, isOutdated: true } }, 'Succeeded', reached],
  ['unproven', {}, 'Succeeded', reached],
  ['unproven', { mark, time }, 'Succeeded', short],
  ['quiet', { mark, time }, 'Failed', `${reached} ${ended}`],
  ['running', { mark, time }, 'Failed', `${short} ${ended}`],
  ['running', { time }, 'Failed', `${reached} ${ended}`],
  ['proven', { mark, time, toEnd: true }, 'Succeeded', reached],
  ['failed', { mark, time, toEnd: true }, 'Succeeded', `${reached} ${later}`],
  ['failed', { mark }, 'Running', 'because of insufficient parameter settings'],
] as const)('judges a restore as %s: %#', (kind, fields, phase, log) => {
  const resource = { metadata: {}, spec: toRecoveryFields(source) };
  const pods = [
    { metadata: { labels: { 'cnpg.io/jobRole': 'full-recovery' } }, status: { phase } },
  ];
  expect(
    cloudNativePgRestore.read({ ...source, ...fields }, { resource, pods }, [log, '']),
  ).toMatchObject({ kind });
});
