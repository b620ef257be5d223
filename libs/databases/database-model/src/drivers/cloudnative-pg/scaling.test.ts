import { expect, it } from 'vitest';
import { nextFix, planDatabase } from '../../drift/index.ts';
import type { OperationType, SpecChange } from '../../spec/operations.ts';
import { type ClusterObject, defaultSpec } from '../../spec/types.ts';
import { cloudNativePgDriver as driver } from './driver.ts';
import { synchronousSettings as ours } from './scaling.ts';

const on = { replicas: 3, synchronous: true };
const path = '/spec/postgresql/synchronous';
const readyPod = { metadata: {}, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
const reported = { primary: 'db-1', standbyNames: ['db-2', 'db-3'] };

function toCluster(postgresql: object, readyInstances = 3, instances = 3): ClusterObject {
  const status = { phase: 'Cluster in healthy state', readyInstances, currentPrimary: 'db-1' };
  return { metadata: {}, spec: { instances, postgresql }, status };
}

function toInput(spec: SpecChange, change: SpecChange, type: OperationType = 'scale') {
  const now = new Date(0);
  return { type, change, spec: { ...defaultSpec, ...spec }, acceptedAt: now, now };
}

/** Without the two writes of the number of instances. */
function listWrites(spec: SpecChange, change: SpecChange, resource: ClusterObject) {
  const made = driver.changes.make(toInput(spec, change), resource);
  const operations = made.operations;
  return operations
    .map((each) => `${each.op} ${each.path}`)
    .filter((each) => !/instances|enablePDB/.test(each));
}

function readProgress(input: ReturnType<typeof toInput>, resource: ClusterObject, status?: object) {
  return driver.changes.progress(input, {
    resource,
    quorum: status === undefined ? null : { metadata: {}, status },
    pods: [readyPod, readyPod, readyPod],
    logs: [],
    volumeClaims: [],
    catalogue: [],
    secret: null,
    wasSubmitted: true,
  });
}

it('only makes commits wait once the new standbys are ready', () => {
  expect(listWrites({}, on, toCluster({}, 1, 1))).toEqual([]);
  expect(listWrites({}, on, toCluster({}, 3, 1))).toEqual([]);
  expect(readProgress(toInput({}, on), toCluster({}, 2))).toBe('written');
  expect(readProgress(toInput({}, on), toCluster({}))).toBe('next-write-due');
  expect(listWrites({}, on, toCluster({}))).toEqual([`add ${path}`]);
});

it.each([toInput({}, on), toInput(on, {}, 'create')])(
  'ends a $type when the current primary reports its standbys',
  (input) => {
    const resource = toCluster({ synchronous: ours });
    for (const status of [undefined, {}, { primary: 'db-1' }, { ...reported, primary: 'db-2' }])
      expect(readProgress(input, resource, status)).toBe('written');
    expect(readProgress(input, resource, reported)).toBe('reached');
  },
);

it('turns it off without waiting for standbys that are down', () => {
  const off = { synchronous: false };
  expect(listWrites(on, off, toCluster({ synchronous: ours }, 1))).toEqual([`remove ${path}`]);
  expect(readProgress(toInput(on, off), toCluster({}, 1), reported)).toBe('written');
  expect(readProgress(toInput(on, off), toCluster({}, 1))).toBe('reached');
});

it("leaves the field alone that a scale doesn't name", () => {
  expect(listWrites(on, { replicas: 4 }, toCluster({}))).toEqual([]);
  const made = driver.changes.make(toInput(on, { synchronous: true }), toCluster({}, 5, 5));
  expect(made).toMatchObject({ operations: [{ path }] });
});

it('restores the old state when a scale is undone', () => {
  expect(listWrites({}, {}, toCluster({ synchronous: ours }))).toEqual([`remove ${path}`]);
  expect(listWrites(on, {}, toCluster({}))).toEqual([`add ${path}`]);
});

it.each([
  [{ ...ours, number: 2 }, true],
  [{ method: 'any', number: 1 }, false],
])('adopts %o as %s, and keeps it when scaling', (synchronous, expected) => {
  const resource = toCluster({ synchronous });
  const { spec } = driver.read(resource);
  expect(spec.synchronous).toBe(expected);
  expect(listWrites(spec, { replicas: 4 }, resource)).toEqual([]);
});

it.each([
  [{}, []],
  [{ synchronous: { ...ours, failoverQuorum: false } }, []],
  [{ synchronous: { ...ours, dataDurability: 'preferred' } }, []],
  [
    { synchronous: ours, parameters: { synchronous_commit: 'off' } },
    ['remove /spec/postgresql/parameters/synchronous_commit'],
  ],
])('repairs the direct edit %j', (postgresql, removals) => {
  const resource = toCluster(postgresql);
  const found = driver.read(resource).spec;
  const change = { synchronous: true };
  const differences = planDatabase({ ...defaultSpec, ...found, ...on }, found, {}, []);
  expect(nextFix(differences)).toEqual({ type: 'scale', change });
  expect(listWrites(on, change, resource)).toEqual([...removals, `add ${path}`]);
});

it('removes the annotation that would override the quorum', () => {
  const metadata = { annotations: { 'alpha.cnpg.io/failoverQuorum': 'false' } };
  expect(listWrites({}, on, { ...toCluster({}), metadata })).toContain(
    'remove /metadata/annotations/alpha.cnpg.io~1failoverQuorum',
  );
});
