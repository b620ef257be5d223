import { expect, it } from 'vitest';
import { cloudNativePgDriver } from './cloudnative-pg.ts';
import {
  describeRecovery,
  explainFailedRecovery,
  toRecoveryFields,
} from './cloudnative-pg-restore.ts';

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

it.each([
  [
    'redo done at 0/5\nlast completed transaction was at log time 2026-12-27 10:30:00.25+01',
    /09:30:00.250Z/,
  ],
  ['redo done at 0/5', /no transactions after/],
  ['', /null/],
])('says how far a restore got: %#', (log, expected) => {
  expect(String(describeRecovery(log))).toMatch(expected);
});
