import { assert } from '@windlass/base';
import type { Deployment, PodTemplate } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import { readOwnSpec } from '../adoption/read-own-spec.ts';
import { applyMergePatch, type DeploymentSpec, isSameSpec } from '../spec/index.ts';
import { planChange } from './plan-change.ts';
import { toMergedDeployment } from './plan-dependents.ts';
import { identity, live } from './testing/plan.ts';

type Running = { readonly spec: DeploymentSpec; readonly deployment: Deployment | null };
type Options = {
  readonly settings?: object;
  readonly isTeam?: boolean;
  readonly formerTemplate?: PodTemplate | undefined;
};

const service = { ports: [{ port: 80, targetPort: 8080 }] };
const nothing: Running = { spec: { image: 'web:1', replicas: 1 }, deployment: null };

function change(before: Running, patch: object, options: Options = {}): Running {
  const { isTeam = true, formerTemplate = null } = options;
  const settings = { minReadySeconds: 15, alwaysPullImages: true, ...options.settings };
  const spec = applyMergePatch(before.spec, { ...patch, restores: null }) as DeploymentSpec;
  const applied = before.deployment && { revision: 1, spec: before.spec };
  const plan = planChange(
    { identity, operation: 'UPDATE', uid: 'u-1', spec, patch, applied, settings, isTeam },
    { ...before, dependents: {}, isRevisionOurs: true, autoscaler: null, formerTemplate },
  );
  assert(plan.kind === 'calls', 'the change has no obstacle');
  return {
    spec,
    deployment: live(toMergedDeployment(before.deployment, plan.calls)),
  };
}

/** As a version without the defaults has created it. */
function createOld(fields: object): Running {
  const settings = { minReadySeconds: 0, alwaysPullImages: false };
  const { deployment } = change(nothing, { ...fields, defaultReadinessProbe: false }, { settings });
  return { spec: { ...nothing.spec, ...fields }, deployment };
}

const getPods = ({ deployment }: Running) => deployment?.spec?.template;
const getSeconds = ({ deployment }: Running) => deployment?.spec?.minReadySeconds;
const listContainers = (running: Running) => {
  const { containers = [], initContainers = [] } = getPods(running)?.spec ?? {};
  return [...containers, ...initContainers];
};
const listProbes = (running: Running) =>
  listContainers(running).flatMap(({ name, readinessProbe }) =>
    readinessProbe?.tcpSocket ? `${name}:${readinessProbe.tcpSocket.port}` : [],
  );
const listPolicies = (running: Running) => listContainers(running).map((it) => it.imagePullPolicy);

describe('the default probe', () => {
  const proxy = { name: 'proxy', image: 'proxy:1', ports: [{ name: 'in', containerPort: 8080 }] };
  const own = { httpGet: { port: 9000 } };
  const udp = { name: 'dns', port: 53, protocol: 'UDP' };

  it.each([
    ['checks the target', { service }, ['web:8080']],
    ['needs a Service', { ports: [{ containerPort: 80 }] }, []],
    ['skips UDP', { service: { ports: [udp, { name: 'api', port: 81 }] } }, ['web:81']],
    ['needs TCP', { service: { ports: [udp] } }, []],
    ['can be declined', { service, defaultReadinessProbe: false }, []],
    ['never replaces one of the spec', { service, readinessProbe: own }, []],
    ['goes to the container with the port', { service, containers: [proxy] }, ['proxy:8080']],
    [
      'is not needed if that has one',
      { service, containers: [{ ...proxy, readinessProbe: own }] },
      [],
    ],
    [
      'resolves the name of a sidecar’s port',
      {
        service: { ports: [{ port: 80, targetPort: 'in' }] },
        initContainers: [{ ...proxy, restartPolicy: 'Always' }],
      },
      ['proxy:8080'],
    ],
    ['skips an init container', { service, initContainers: [proxy] }, ['web:8080']],
  ])('%s', (_name, fields, probes) => {
    expect(listProbes(change(nothing, fields))).toEqual(probes);
  });

  it.each([
    ['follows the target', { service: { ports: [{ port: 9090 }] } }, ['web:9090']],
    ['goes when it is declined', { defaultReadinessProbe: false }, []],
    ['goes with the Service', { service: null }, []],
    ['gives way to one of the spec', { readinessProbe: own }, []],
    ['stays with a new image', { image: 'web:2' }, ['web:8080']],
  ])('%s', (_name, patch, probes) => {
    expect(listProbes(change(change(nothing, { service }), patch))).toEqual(probes);
  });

  it('leaves a probe that another tool has set in its place', () => {
    const created = change(nothing, { service });
    const containers = [{ ...listContainers(created)[0], readinessProbe: own }];
    const deployment = live(created.deployment, { spec: { template: { spec: { containers } } } });
    const updated = change({ ...created, deployment }, { image: 'web:2' });
    expect(listContainers(updated)[0]?.readinessProbe).toEqual(own);
  });
});

describe('minReadySeconds', () => {
  it.each([
    [{}, 15],
    [{ minReadySeconds: 0 }, 0],
    [{ minReadySeconds: 40 }, 40],
    [{ progressDeadlineSeconds: 15 }, 7],
    [{ progressDeadlineSeconds: 1 }, 0],
  ])('with %j is %i, for a new and an existing deployment', (fields, seconds) => {
    expect(getSeconds(change(nothing, fields)) ?? 0).toBe(seconds);
    expect(getSeconds(change(change(nothing, {}), fields)) ?? 0).toBe(seconds);
  });

  it('can be declined by an otherwise unchanged file', () => {
    expect(isSameSpec(nothing.spec, { ...nothing.spec, minReadySeconds: 0 })).toBe(false);
  });

  it('keeps a value that another tool has set', () => {
    const created = change(nothing, {});
    const deployment = live(created.deployment, { spec: { minReadySeconds: 3 } }) as Deployment;
    expect(getSeconds(change({ ...created, deployment }, { image: 'web:2' }))).toBe(3);
  });
});

describe('the pull policy', () => {
  const fields = {
    imagePullPolicy: 'Never',
    initContainers: [{ name: 'init', image: 'init:1' }],
    volumes: [{ name: 'model', image: { reference: 'model:1' } }],
  };

  it('is Always for all images of a team', () => {
    const created = change(nothing, fields);
    expect(listPolicies(created)).toEqual(['Always', 'Always']);
    expect(getPods(created)?.spec?.volumes?.[0]?.image?.pullPolicy).toBe('Always');
    expect(listPolicies(change(created, { imagePullPolicy: 'IfNotPresent' }))[0]).toBe('Always');
    expect(listPolicies(change(nothing, fields, { isTeam: false }))).toEqual(['Never', undefined]);
  });

  it('is that of the spec again, with the next pods after the setting is turned off', () => {
    const settings = { alwaysPullImages: false };
    const scaled = change(change(nothing, fields), { replicas: 2 }, { settings });
    expect(listPolicies(scaled)).toEqual(['Always', 'Always']);
    const restarted = change(scaled, { restartedAt: '2030-01-01T00:00:00Z' }, { settings });
    expect(listPolicies(restarted)).toEqual(['Never', undefined]);
  });
});

describe('pods without the defaults', () => {
  const old = createOld({ service, imagePullPolicy: 'IfNotPresent' });

  it.each([
    ['a scale', { replicas: 3 }],
    ['the same file', old.spec],
    ['another target', { service: { ports: [{ port: 9090 }] } }],
  ])('are not replaced by %s', (_name, patch) => {
    expect(getPods(change(old, patch))).toEqual(getPods(old));
    expect(getSeconds(change(old, patch))).toBeUndefined();
  });

  it('get them with a new image, and then keep them with the same file', () => {
    const updated = change(old, { image: 'web:2' });
    const found = [listProbes(updated), listPolicies(updated), getSeconds(updated)];
    expect(found).toEqual([['web:8080'], ['Always'], 15]);
    expect(change(updated, updated.spec).deployment).toEqual(updated.deployment);
  });

  it('come back exactly with a rollback', () => {
    const patch = { image: 'web:1', restores: { podHash: 'h', isNamed: false } };
    const formerTemplate = getPods(old);
    const restored = change(change(old, { image: 'web:2' }), patch, { formerTemplate });
    expect(getPods(restored)).toEqual(getPods(old));
    expect(getPods(change(restored, { replicas: 2 }))).toEqual(getPods(old));
  });
});

it('exports none of the defaults', () => {
  const { spec, deployment } = change(nothing, { service, preStopSleep: false });
  assert(deployment !== null, 'it was created');
  const exported = Object.keys(readOwnSpec(deployment, 'web', {}, spec));
  expect(exported.toSorted()).toEqual(['image', 'replicas']);
});
