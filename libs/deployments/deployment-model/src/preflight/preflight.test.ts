import { assert } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import type { ClusterState } from '../changes/objects.ts';
import { planChange } from '../changes/plan-change.ts';
import { identity, live } from '../changes/testing/plan.ts';
import { needsReleaseCommand } from '../release/index.ts';
import {
  type DeploymentSpec,
  operationChange,
  rebaseSpec,
  toDeployment,
  toService,
} from '../spec/index.ts';
import { preflight, type Referenced, type Surroundings } from './index.ts';

type Fields = Partial<DeploymentSpec>;
type Situation = Partial<Omit<Surroundings, 'objects'>> & {
  readonly objects?: Record<string, Referenced | null>;
  readonly dependents?: ClusterState['dependents'];
  /** Of the live Deployment, as a merge patch. */
  readonly edit?: object;
  readonly acceptedRisk?: string;
  readonly isRollback?: boolean;
};

const toSpec = (fields: Fields, image = 'shop:1'): DeploymentSpec => ({
  image,
  replicas: 1,
  ...fields,
});
const rollBack = (current: DeploymentSpec, spec: DeploymentSpec) =>
  operationChange('ROLLBACK', current, { spec, podHash: null, isNamed: false });

/** Checks a new image with these fields, while one pod is ready. Returns such as `refused Secret/a`. */
function check(running: Fields, desired: Fields, situation: Situation = {}): string[] {
  const { objects = {}, dependents = {}, edit = {}, acceptedRisk = null } = situation;
  const [before, spec] = [toSpec(running), toSpec(desired, 'shop:2')];
  const change = {
    ...(situation.isRollback ? rollBack(before, spec) : { spec, patch: spec }),
    identity: { ...identity, revision: 2 },
    operation: 'UPDATE' as const,
    uid: 'u-1',
    applied: { revision: 1, spec: before },
    acceptedRisk,
  };
  const status = { replicas: 1, readyReplicas: 1, updatedReplicas: 1 };
  const deployment = live(toDeployment(before, identity), { status }, edit);
  const state = {
    deployment,
    dependents,
    isRevisionOurs: true,
    autoscaler: null,
    formerTemplate: null,
  };
  const plan = planChange(change, state);
  assert(plan.kind === 'calls', 'the change has no obstacle');
  const defaults = { databases: new Map(), neighbors: [], healthySpec: null, nowMs: 1_000 };
  const { warnings, refusals } = preflight(
    { change, state, calls: plan.calls },
    { ...defaults, ...situation, objects: new Map(Object.entries(objects)) },
  );
  return warnings.map(
    ({ field }) =>
      `${refusals.some((each) => each.field === field) ? 'refused' : 'warned'} ${field}`,
  );
}

const recreate = { strategy: { type: 'Recreate' } } as const;
const withSecret = { env: [{ name: 'A', secretKeyRef: { name: 'a', key: 'k' } }] };
const mount = (claimName: string, mountPath = '/data') => ({
  volumes: [{ name: 'data', mountPath, persistentVolumeClaim: { claimName } }],
});
const claim = 'PersistentVolumeClaim/a';

describe('a reference', () => {
  it.each<[string, Fields]>([
    ['Secret/a', withSecret],
    [
      'Secret/a',
      { initContainers: [{ name: 'i', image: 'i', envFrom: [{ secretRef: { name: 'a' } }] }] },
    ],
    [
      'ConfigMap/a',
      { volumes: [{ name: 'v', projected: { sources: [{ configMap: { name: 'a' } }] } }] },
    ],
    ['ServiceAccount/a', { serviceAccountName: 'a' }],
    [claim, mount('a')],
  ])(
    'to the missing %s warns, and refuses with Recreate, unless it is unknown',
    (field, fields) => {
      const objects = { [field]: null };
      expect(check({}, fields, { objects })).toEqual([`warned ${field}`]);
      expect(check({}, { ...fields, ...recreate }, { objects })).toEqual([`refused ${field}`]);
      expect(check({}, { ...fields, ...recreate })).toEqual([]);
    },
  );

  const written = { metadata: { annotations: { 'windlass.dev/revision': '2' } } };
  it.each<[string, string, Fields, Situation]>([
    ['refused', 'a key is missing', {}, { objects: { 'Secret/a': { keys: ['other'] } } }],
    ['refused', 'no pod must stay', { strategy: { type: 'RollingUpdate', maxUnavailable: 1 } }, {}],
    ['refused', 'another risk is accepted', {}, { acceptedRisk: 'data-swap' }],
    ['refused', 'old pods are left', { image: 'shop:1' }, { edit: { status: { replicas: 2 } } }],
    ['warned', 'the risk is accepted', {}, { acceptedRisk: 'all' }],
    ['warned', 'no pod is ready', {}, { edit: { status: { readyReplicas: 0 } } }],
    ['warned', 'the pods stay', { image: 'shop:1' }, {}],
    ['warned', 'it is paused', { paused: true }, {}],
    ['warned', 'it is stopped', { replicas: 0 }, {}],
    ['warned', 'an earlier attempt has written it', {}, { edit: written }],
  ])('is %s if %s', (result, _name, fields, situation) => {
    const desired = { ...withSecret, ...recreate, ...fields };
    expect(check(withSecret, desired, { objects: { 'Secret/a': null }, ...situation })).toEqual([
      `${result} Secret/a`,
    ]);
  });

  it('may be optional, or created by the change', () => {
    const envFrom = [{ secretRef: { name: 'a', optional: true } }];
    const desired = {
      ...recreate,
      ...mount('a'),
      volumeClaims: [{ name: 'a', size: '1Gi' }],
      envFrom,
    };
    expect(check({}, desired, { objects: { 'Secret/a': null, [claim]: null } })).toEqual([]);
  });

  it.each([
    ['a.test', 2_000, []],
    ['b.test', 2_000, ['warned Secret/a']],
    ['a.test', 0, ['warned Secret/a']],
  ])('to a certificate for %s that ends at %i gives %j', (name, endMs, expected) => {
    const certificate = {
      validToDate: new Date(endMs),
      checkHost: (host: string) => host === name,
    };
    const desired = {
      ...recreate,
      service: { ports: [{ port: 80 }] },
      ingress: { host: 'a.test', tlsSecret: 'a' },
    };
    expect(check({}, desired, { objects: { 'Secret/a': { keys: [], certificate } } })).toEqual(
      expected,
    );
  });

  it.each([
    ['ReadWriteOnce', 'other', [`warned ${claim}`]],
    ['ReadWriteOnce', 'web', []],
    ['ReadWriteMany', 'other', []],
  ])('to a %s claim that %s mounts gives %j', (mode, identifier, expected) => {
    const neighbors = [live(toDeployment(toSpec(mount('a')), { ...identity, identifier }))];
    const objects = { [claim]: { keys: [], accessModes: [mode] } };
    expect(check({}, { ...recreate, ...mount('a') }, { objects, neighbors })).toEqual(expected);
  });

  it.each([
    [[{ containerPort: 3000 }], ['warned service.ports[0].targetPort']],
    [[{ containerPort: 80 }], []],
    [[], []],
  ])('from a Service to port 80 of %j gives %j', (ports, expected) => {
    expect(check({}, { ports, service: { ports: [{ port: 80 }] } })).toEqual(expected);
  });
});

it("warns when the Service leaves the probe's port, but not if it never had it", () => {
  const at = (port: number) => ({
    readinessProbe: { tcpSocket: { port: 8080 } },
    service: { ports: [{ port }] },
  });
  expect(check(at(8080), at(80))).toContain('warned service.ports');
  expect(check(at(81), at(80))).not.toContain('warned service.ports');
});

describe('data', () => {
  const uses = (name: string, value = name, variable = 'HOST') => ({
    env: [{ name: variable, value, database: { name, key: 'host' as const } }],
  });
  const databases = new Map([
    ['old', null],
    ['new', null],
  ]);

  it("isn't replaced by an empty claim, unless the spec names another one", () => {
    const stored = (name: string) => ({ ...recreate, volumeClaims: [{ name, size: '1Gi' }] });
    expect(check(stored('a'), stored('a'))).toEqual([`refused ${claim}`]);
    expect(check(stored('a'), stored('b'))).toEqual([]);
  });

  it.each<[string, Fields, Fields, string]>([
    ['another database', uses('new'), uses('old'), 'env'],
    ['a renamed variable', uses('new', 'new', 'DB'), uses('old'), 'env'],
    ['an external database', uses('new'), { env: [{ name: 'HOST', value: 'rds' }] }, 'env'],
    ['another claim', mount('b'), mount('a'), 'volumes'],
    ['another claim and path', mount('b', '/new'), mount('a'), 'volumes'],
  ])("isn't swapped by a rollback to %s, once it was used", (_name, now, former, field) => {
    const after = (healthy: Fields) => ({
      databases,
      isRollback: true,
      healthySpec: toSpec(healthy),
    });
    expect(check(now, former, after(now))).toEqual([`refused ${field}`]);
    expect(check(now, former, after(former))).toEqual([`warned ${field}`]);
    expect(check(now, former, { ...after(now), acceptedRisk: 'data-swap' })).toEqual([
      `warned ${field}`,
    ]);
    expect(check(now, former, { databases })).toEqual([]);
    expect(check(now, now, after(now))).toEqual([]);
  });

  it.each<[string, Fields, Fields, string]>([
    ['a namesake', uses('old', 'old-2'), uses('old'), 'env'],
    [
      'a subfolder',
      mount('a'),
      { volumes: mount('a').volumes.map((it) => ({ ...it, subPath: 'z' })) },
      'volumes',
    ],
    ['no volume', mount('a'), {}, 'volumes'],
  ])('is never left for %s without a finding', (_name, now, next, field) => {
    const rollback = { databases, isRollback: true, healthySpec: toSpec(now) };
    expect(check(now, next, rollback)).toEqual([`refused ${field}`]);
    expect(check(now, next, { databases })).toEqual([`warned ${field}`]);
  });

  it('is missed if its database was deleted', () => {
    expect(check(uses('old'), uses('old'))).toEqual(['warned Database/old']);
  });

  it('is migrated if its database was created again', () => {
    const at = (host: string) => toSpec({ ...uses('db', host), release: { command: ['migrate'] } });
    const change = {
      operation: 'UPDATE',
      patch: {},
      applied: { revision: 1, spec: at('db-1') },
    } as const;
    expect(needsReleaseCommand({ ...change, spec: at('db-2') })).toBe(true);
    expect(needsReleaseCommand({ ...change, spec: at('db-1') })).toBe(false);
  });
});

describe('a change', () => {
  const served = { service: { ports: [{ port: 80 }] } };
  const edited = (spec: object) => ({
    dependents: {
      Service: [
        live(toService(toSpec(served), identity), {
          metadata: {
            ownerReferences: [{ kind: 'Deployment', name: 'web', uid: 'u-1', controller: true }],
          },
          spec,
        }),
      ],
    },
  });
  const ports = [80, 9090].map((port) => ({ port, protocol: 'TCP' }));
  const hotfix = { spec: { template: { spec: { containers: [{ name: 'web', image: 'fix' }] } } } };

  it.each<[string, Situation, string[]]>([
    ['nothing', edited({}), []],
    ['a deletion', {}, ['warned Service/web']],
    ['an edit', edited({ selector: { a: 'b' } }), ['warned Service/web']],
    ['an addition', edited({ ports }), ['warned Service/web']],
    ['a hotfix', { ...edited({}), edit: hotfix }, ['warned Deployment/web']],
  ])('says that it undoes %s', (_name, situation, expected) => {
    expect(check(served, served, situation)).toEqual(expected);
  });

  it("takes only the Service's targets back in a rollback, also after a failed change", () => {
    const at = (port: number) => toSpec({ service: { ports: [{ port }] } });
    const change = rollBack(at(3000), at(8080));
    expect(change.spec.service).toEqual({ ports: [{ port: 3000, targetPort: 8080 }] });
    expect(rebaseSpec(at(8080), 'ROLLBACK', change)).toEqual(at(8080));
  });
});
