import { describe, expect, it } from 'vitest';
import type { OperationType, SpecChange } from '../../spec/operations.ts';
import { type ClusterObject, type DatabaseSpec, defaultSpec } from '../../spec/types.ts';
import { findArchive, pluginName } from './backups.ts';
import { cloudNativePgDriver as driver } from './driver.ts';

const resourceName = 'orders-x7k2p';
const identity = { name: 'orders', resourceName, namespace: 'shop', userId: 'a', userLabel: 'a' };
const off: DatabaseSpec = { ...defaultSpec, version: '17-standard' };
const on: DatabaseSpec = { ...off, backupSchedule: '0 3 * * *' };
const now = new Date('2026-12-27T12:00:00.000Z');
const status = {
  phase: 'Cluster in healthy state',
  readyInstances: 1,
  pgDataImageInfo: { majorVersion: 17 },
};
const pluginDown = {
  ...status,
  phase: 'Cluster cannot proceed to reconciliation due to an error while interacting with plugins',
};

function cluster(spec: DatabaseSpec, fields: object = {}): ClusterObject {
  const resource = driver.toResource(identity, spec);
  return { ...resource, spec: { ...resource.spec, ...fields }, status };
}

function plugin(serverName: string) {
  const parameters = { barmanObjectName: 'windlass-backups', serverName };
  return { name: pluginName, isWALArchiver: true, parameters };
}

function getPatch(type: OperationType, change: SpecChange, resource: ClusterObject) {
  const made = driver.changes.make({ type, change, spec: on, acceptedAt: now, now }, resource);
  return made.operations;
}

describe('an archive', () => {
  it('is named after a new database, and never continued after a gap', () => {
    expect(findArchive(cluster(off))).toBeNull();
    expect(findArchive(cluster(on))).toEqual({ store: 'windlass-backups', name: resourceName });
    const name = 'orders-x7k2p-261227120000';
    expect(findArchive(driver.toResource(identity, on, now))?.name).toBe(name);
    const other = { name: 'other' };
    const resource = cluster(off, { plugins: [other] });
    expect(getPatch('schedule-backups', { backupSchedule: '@daily' }, resource)).toEqual([
      { op: 'add', path: '/spec/plugins', value: [other, plugin(name)] },
      { op: 'add', path: '/spec/smartShutdownTimeout', value: 15 },
    ]);
  });

  it('stays when the schedule changes, and ends with null', () => {
    expect(getPatch('schedule-backups', { backupSchedule: '@daily' }, cluster(on))).toEqual([]);
    const [removal] = getPatch('schedule-backups', { backupSchedule: null }, cluster(on));
    expect(removal).toEqual({ op: 'add', path: '/spec/plugins', value: [] });
  });
});

it('turns backups on when all pods have the sidecar, and gives up without the plugin', () => {
  const getProgress = (sidecars: readonly string[], found: object, seconds = 0) => {
    const pod = {
      metadata: {},
      spec: { initContainers: sidecars.map((name) => ({ name })) },
      status: { conditions: [{ type: 'Ready', status: 'True' }] },
    };
    const resource = { ...cluster(on), status: found };
    const empty = { logs: [], volumeClaims: [], catalogue: [], secret: null, quorum: null };
    const change = { backupSchedule: '@daily' };
    const times = { acceptedAt: now, now: new Date(now.getTime() + seconds * 1_000) };
    return driver.changes.progress(
      { type: 'schedule-backups', change, spec: off, ...times },
      { ...empty, resource, pods: [pod], wasSubmitted: true },
    );
  };
  expect(getProgress([], status)).toBe('written');
  expect(getProgress(['plugin-barman-cloud'], status)).toBe('reached');
  const down = { ...pluginDown, conditions: [{ type: 'Ready', lastTransitionTime: now.toJSON() }] };
  expect(getProgress([], down, 59)).toBe('written');
  expect(getProgress([], down, 60)).toHaveProperty('rejection');
});

it("doesn't trust the number of ready instances while the plugin is down", () => {
  expect(driver.read({ ...cluster(on), status: pluginDown }).health).toBe('unknown');
});

describe('the schedule', () => {
  const existing = [resourceName, 'other'].map((name) => ({
    metadata: { name: `${name}-nightly` },
    spec: { cluster: { name }, method: 'plugin', pluginConfiguration: { name: pluginName } },
  }));
  const [object] = existing;
  const plan = (type: OperationType, spec: DatabaseSpec, owner = cluster(spec)) =>
    driver.backups.schedules.plan({ type, identity, spec, owner, existing });

  it.each([
    ['0 3 * * *', '0 0 3 * * *'],
    ['@every 6h', '@every 6h'],
  ])('%s becomes %s, and replaces the earlier one', (backupSchedule, schedule) => {
    const spec = { schedule, immediate: true, backupOwnerReference: 'none', target: 'primary' };
    const metadata = { name: resourceName, ownerReferences: [{ kind: 'Cluster' }] };
    expect(plan('schedule-backups', { ...on, backupSchedule })).toMatchObject([
      { kind: 'apply', manifest: { metadata, spec } },
      { kind: 'delete', object },
    ]);
  });

  it('is suspended by a halt, and removed by null', () => {
    const patched = (suspend: boolean) => [{ kind: 'patch', object, patch: { spec: { suspend } } }];
    expect(plan('halt', { ...on, halted: true })).toEqual(patched(true));
    expect(plan('resume', on)).toEqual(patched(false));
    expect(plan('schedule-backups', off)).toEqual([{ kind: 'delete', object }]);
  });

  it('gets a new name after a major update, so that the operator takes a backup at once', () => {
    const name = 'orders-x7k2p-pg18';
    const updated = { ...on, version: '18-standard' };
    const [first] = plan('update', updated, cluster(updated, { plugins: [plugin(name)] }));
    expect(first).toMatchObject({ manifest: { metadata: { name } } });
    expect(plan('update', on)).toEqual([]);
  });
});

it('reads a backup, with the archive that it was made for', () => {
  const { sessions, readBackup } = driver.backups;
  const input = { type: 'backup', change: {}, spec: on, timeoutSeconds: 1 } as const;
  const made = sessions.make({ ...input, name: 'first', identity, resource: cluster(on) });
  expect(made.metadata.labels['cnpg.io/cluster']).toBe(resourceName);
  const read = (found: object) => readBackup({ ...made, status: found });
  const stoppedAt = '2026-12-27T12:00:09Z';
  expect(read({ phase: 'completed', backupId: 'b', stoppedAt, majorVersion: 17 })).toMatchObject({
    status: 'done',
    id: 'b',
    endedAt: stoppedAt,
    majorVersion: 17,
    archive: findArchive(cluster(on)),
  });
  const phases = ['', 'started', 'failed', 'invalid backup definition'];
  const statuses = phases.map((phase) => read({ phase }).status);
  expect(statuses).toEqual(['running', 'running', 'failed', 'failed']);
  expect(read({ phase: 'failed', error: 'no space' }).reason).toBe('no space');
  const error = 'rpc error: code = Unknown desc = exit status 1';
  expect(read({ phase: 'failed', error }).reason).toMatch(/status 1\. .*plugin-barman-cloud/);
});
