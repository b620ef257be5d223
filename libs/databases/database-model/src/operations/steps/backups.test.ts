import { describe, expect, it } from 'vitest';
import { type DatabaseSpec, getDriver, type OperationType, type SpecChange } from '../../index.ts';

import {
  buildOperation,
  check,
  databaseWith,
  metadata,
  type Objects,
  ready,
  spec,
} from '../../planner/check.test-support.ts';

describe('backups with CloudNativePG', () => {
  const driver = getDriver('postgres', 'cloudnative-pg');
  const identity = { ...databaseWith({}), userLabel: 'alice' };
  const unscheduled = { ...spec, version: '17-standard' };
  const scheduled = { ...unscheduled, backupSchedule: '0 3 * * *' };
  const store = { metadata, spec: { configuration: { destinationPath: 's3://backups/shop/' } } };
  const served = { objectstores: [store], scheduledbackups: [] };
  const pods = [{ metadata, status: { conditions: [{ type: 'Ready', status: 'True' }] } }];
  const running = (from: DatabaseSpec) => {
    const status = { phase: 'Cluster in healthy state', readyInstances: 1 };
    return { ...served, pods, clusters: [{ ...driver.toResource(identity, from), status }] };
  };
  const run = (
    from: DatabaseSpec,
    type: OperationType,
    objects: Objects,
    change: SpecChange = {},
  ) => {
    const database = databaseWith({ operator: driver.operator, spec: from });
    return check(database, buildOperation(type, { change }), objects);
  };

  it.each([
    ['with a store', unscheduled, served, true],
    ['after a crash', unscheduled, running(scheduled), true],
    ['without a store', unscheduled, { objectstores: [] }, false],
    ['without the plugin', unscheduled, {}, false],
    ['after an explicit null', { ...unscheduled, backupsDeclined: true }, served, false],
    ['that already runs without them', unscheduled, running(unscheduled), false],
  ])('are the default for a new database, or not: %s', (_case, from, objects, isOn) => {
    const created = run(from, 'create', objects);
    expect(created.spec?.backupSchedule).toEqual(isOn ? '34 1 * * *' : null);
  });

  it('are only scheduled when the database runs', () => {
    expect(run(scheduled, 'create', served).writes).toEqual(['create clusters']);
    expect(run(scheduled, 'create', running(scheduled))).toMatchObject({
      writes: ['apply scheduledbackups'],
      operation: { status: 'done' },
    });
  });

  it.each([
    ['Barman Cloud plugin', { clusters: running(unscheduled).clusters }],
    ['ObjectStore windlass-backups', { ...running(unscheduled), objectstores: [] }],
  ])("aren't turned on without the %s", (missing, objects) => {
    const change = { backupSchedule: '@daily' };
    expect(run(unscheduled, 'schedule-backups', objects, change)).toMatchObject({
      writes: [],
      operation: { status: 'failed', reason: expect.stringContaining(missing) },
    });
  });

  it.each([
    ['True', 'LastBackupSucceeded', 'done'],
    ['False', 'BackupStarted', undefined],
    ['False', 'LastBackupFailed', 'failed'],
  ])('have a result if the condition is %s with the reason %s', (status, reason, expected) => {
    const conditions = [{ type: 'LastBackupSucceeded', status, reason }];
    const clusters = [{ ...driver.toResource(identity, scheduled), status: { conditions } }];
    const database = databaseWith({ operator: driver.operator, spec: scheduled });
    expect(check(database, null, { clusters }).reading?.backupResult?.status).toBe(expected);
  });

  it("report a halt that couldn't upload the last changes", () => {
    const conditions = [
      { type: 'cnpg.io/hibernation', status: 'True', reason: 'Hibernated' },
      { type: 'ContinuousArchiving', status: 'False', lastTransitionTime: '2026-12-27T10:00:00Z' },
    ];
    const resource = driver.toResource(identity, { ...scheduled, halted: true });
    const objects = { ...served, clusters: [{ ...resource, status: { conditions } }] };
    expect(run(scheduled, 'halt', objects, { halted: true }).operation).toMatchObject({
      status: 'done',
      reason: expect.stringContaining('only on its volume'),
    });
  });

  it('outlive the database, whose deletion names their folder', () => {
    const resource = driver.toResource(identity, scheduled);
    const request = { type: 'backup', change: {}, spec, timeoutSeconds: 1 } as const;
    const backup = driver.backups.sessions.make({ ...request, name: 'first', identity, resource });
    expect(backup.metadata.ownerReferences).toBeUndefined();
    expect(run(scheduled, 'delete', { ...served, backups: [backup] })).toMatchObject({
      writes: [],
      operation: { reason: expect.stringContaining(' s3://backups/shop/orders-x7k2p/ ') },
    });
  });
});

it.each([
  ['kubedb', { postgreses: [ready] }],
  ['cloudnative-pg', { clusters: [{ metadata }] }],
] as const)('declines backups on %s without changing the cluster', (operator, objects) => {
  const database = databaseWith({ operator });
  const change = { backupSchedule: null };
  const declined = check(database, buildOperation('schedule-backups', { change }), objects);
  expect(declined).toMatchObject({ writes: [], spec: { backupsDeclined: true } });
});
