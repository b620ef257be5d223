import { describe, expect, it } from 'vitest';
import { describeRejectedWrite, getDriver } from '../../drivers/index.ts';
import {
  buildOperation,
  check,
  databaseWith,
  metadata,
  spec,
} from '../../planner/check.test-support.ts';
import type { LeasedDatabase } from './context.ts';

const driver = getDriver('postgres', 'cloudnative-pg');
const database = databaseWith({ operator: 'cloudnative-pg', spec: { ...spec, version: null } });
const operators = { clusters: [], postgreses: [] };
const placement = {
  affinity: { nodeSelector: { pool: 'db' } },
  inheritedMetadata: { annotations: { 'karpenter.sh/do-not-disrupt': 'true' } },
};
const defaults = { serviceAccountName: 'windlass-databases', ...placement };

function toObjects(annotation: unknown, team = 'shop') {
  const text = typeof annotation === 'string' ? annotation : JSON.stringify(annotation);
  const annotations = { 'windlass.dev/database-defaults': text };
  const namespace = { metadata: { annotations, labels: { 'windlass.dev/team': team } } };
  return { ...operators, namespaces: [namespace], serviceaccounts: [{ metadata }] };
}

function create(objects: Parameters<typeof check>[2], change: Partial<LeasedDatabase> = {}) {
  const operation = buildOperation('create');
  return check({ ...database, ...change }, operation, objects, { wasCreated: false });
}

function findCreated({ created }: ReturnType<typeof check>) {
  return created[0]?.spec;
}

describe("a namespace's defaults", () => {
  it('reach a new database', () => {
    expect(findCreated(create(toObjects(defaults)))).toMatchObject(defaults);
  });

  it('reach a restored copy, also that of a restore test', () => {
    const restored = { ...database.spec, restoredFrom: { store: 'old', archive: 'orders' } };
    const objects = { ...toObjects(defaults), objectstores: [{ metadata }], scheduledbackups: [] };
    for (const testOf of [null, '7']) {
      expect(findCreated(create(objects, { spec: restored, testOf }))).toMatchObject(defaults);
    }
  });

  it('reach a recreated database', () => {
    const objects = { ...toObjects(defaults), persistentvolumeclaims: [{ metadata }] };
    const recreated = check(database, buildOperation('recreate'), objects);
    expect(findCreated(recreated)).toMatchObject(defaults);
  });

  it('can place databases outside a team, without an account', () => {
    expect(findCreated(create(toObjects(placement, '')))).toMatchObject(placement);
  });

  it.each([
    ['is not a JSON object', toObjects('{"affinity":')],
    ['is not a JSON object', toObjects([])],
    ['has the unknown field imageName', toObjects({ imageName: 'other:1' })],
    ['names another account', toObjects({ serviceAccountName: 'uploads' })],
    ["only allowed in a team's namespace", toObjects(defaults, '')],
    ['does not exist', { ...toObjects(defaults), serviceaccounts: [] }],
  ])('fail the creation if the annotation %s', (problem, objects) => {
    const reason = expect.stringMatching(`database-defaults .*${problem}.* Ask an admin`);
    expect(create(objects)).toMatchObject({
      writes: [],
      operation: { status: 'failed', code: 'precondition-failed', reason },
    });
  });

  it.each([
    ['get-namespace', 'unavailable'],
    ['get-namespace', 'denied'],
    ['get serviceaccounts', 'unavailable'],
  ] as const)('make the creation wait while %s is %s', (read, failure) => {
    const options = { wasCreated: false, failures: { [read]: failure } };
    const checked = check(database, buildOperation('create'), toObjects(defaults), options);
    expect(checked.reads).toContain(read);
    expect(checked.writes).toEqual([]);
    expect(checked.operation).not.toHaveProperty('status');
  });

  it("aren't read for an existing database, or for KubeDB", () => {
    const resource = driver.toResource({ ...database, userLabel: 'alice' }, database.spec);
    const objects = { ...toObjects('broken'), clusters: [{ ...resource, metadata }] };
    const scale = buildOperation('scale', { change: { replicas: 2 } });
    const checks = [
      check(database, null, objects),
      check(database, scale, objects),
      create(objects),
      check(databaseWith({ operator: 'kubedb' }), buildOperation('create'), toObjects('broken')),
    ];
    for (const { reads } of checks) expect(reads).not.toContain('get-namespace');
    expect(checks.at(-1)?.writes).toEqual(['create postgreses']);
  });

  it.each([
    ['strict decoding error: unknown field "spec.serviceAccountName"', 'CloudNativePG 1.29'],
    ['strict decoding error: unknown field "spec.affinity.pool"', 'database-defaults'],
  ])('are named as the cause of: %s', (message, advice) => {
    expect(describeRejectedWrite(message)).toContain(advice);
  });
});

it('spreads even a single replica over zones, together with the Jobs that create volumes', () => {
  expect(findCreated(create(operators))).toHaveProperty('topologySpreadConstraints', [
    {
      topologyKey: 'topology.kubernetes.io/zone',
      maxSkew: 1,
      whenUnsatisfiable: 'ScheduleAnyway',
      labelSelector: { matchLabels: { 'cnpg.io/cluster': database.resourceName } },
    },
  ]);
});
