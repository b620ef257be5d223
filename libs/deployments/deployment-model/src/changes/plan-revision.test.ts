/** Adopted Deployments. apps/single-pod tests the usual way on a real API server. */
import type { Deployment } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import type { Operation } from '../requests/index.ts';
import { applyMergePatch, type DeploymentSpec, toDeployment } from '../spec/index.ts';
import type { DesiredChange } from './objects.ts';
import { planRevision } from './plan-revision.ts';
import { identity as created, live, type State, toDependents } from './testing/plan.ts';

const adopted = {
  name: 'web',
  container: 'app',
  uid: 'u-1',
  podHash: 'checked',
  selectorLabels: {},
  managedBy: 'Helm',
};
const identity = { ...created, identifier: 'shop', adopted };
const spec: DeploymentSpec = {
  image: 'shop:1',
  replicas: 2,
  env: [
    { name: 'A', value: '1' },
    { name: 'URL', value: '$(POD_IP)' },
  ],
  readinessProbe: { httpGet: { port: 80 } },
  volumes: [{ name: 'keys', mountPath: '/keys', secret: { secretName: 'keys' } }],
};
const podIp = { name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } };
const container = {
  name: 'app',
  image: 'shop:1',
  env: spec.env?.toSpliced(1, 0, podIp),
  readinessProbe: { httpGet: { port: 80, httpHeaders: [{ name: 'Host', value: 'shop' }] } },
  volumeMounts: [{ name: 'keys', mountPath: '/keys' }],
};
const original: Deployment = live({
  metadata: { name: 'web', labels: { 'app.kubernetes.io/managed-by': 'Helm' }, annotations: {} },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: 'shop' } },
    template: {
      metadata: { labels: { app: 'shop' } },
      spec: {
        containers: [container],
        volumes: [{ name: 'keys', secret: { secretName: 'keys', defaultMode: 256 } }],
      },
    },
  },
});

const adoption: DesiredChange = {
  identity,
  operation: 'ADOPT',
  spec,
  patch: null,
  uid: null,
  applied: null,
};
const later = (operation: Operation, more: Partial<DesiredChange> = {}): DesiredChange => ({
  ...adoption,
  identity: { ...identity, revision: 2 },
  operation,
  patch: {},
  applied: { revision: 1, spec },
  ...more,
});

const state = {
  isRevisionOurs: true,
  autoscaler: null,
  formerTemplate: null,
};

function planFor(change: DesiredChange, deployment: Deployment, more: State = {}) {
  const dependents = toDependents(more, 'shop');
  return planRevision(change, { ...state, deployment, dependents, podHash: 'checked', ...more });
}

function after(change: DesiredChange, deployment: Deployment): Deployment {
  const plan = planFor(change, deployment);
  if (plan.kind === 'obstacle') throw new Error(plan.message);
  return live(deployment, ...plan.calls.map((call) => (call.verb === 'patch' ? call.patch : {})));
}

const nothing = { kind: 'calls', calls: [] };
const marked = after(adoption, original);

describe('an adoption', () => {
  it('needs the object and the pods that were checked', () => {
    expect(planFor(adoption, original, { podHash: 'other' })).toMatchObject({
      obstacle: 'unchecked',
    });
    const replaced = live(original, { metadata: { uid: 'u-2' } });
    expect(planFor(adoption, replaced)).toMatchObject({ obstacle: 'missing' });
  });

  it('is done if an earlier attempt has written it', () => {
    expect(planFor(adoption, marked, { podHash: 'other' })).toEqual(nothing);
  });

  it('allows no change and no deletion if it has failed', () => {
    expect(planFor(later('UPDATE', { applied: null }), original)).toMatchObject({
      obstacle: 'unchecked',
    });
    expect(planFor(later('DELETE', { applied: null }), original)).toEqual(nothing);
    expect(after(later('DELETE', { applied: null }), marked)).toEqual(original);
  });
});

describe('a change', () => {
  it('keeps the details of the pods, even if it sets all fields', () => {
    const replayed = after(later('REPLAY', { patch: null }), marked);
    expect(replayed.spec?.template).toEqual(original.spec?.template);
  });

  it('keeps a variable before those that refer to it', () => {
    const env = spec.env?.slice(1) ?? [];
    const changed = after(later('UPDATE', { spec: { ...spec, env }, patch: { env } }), marked);
    expect(changed.spec?.template?.spec?.containers[0]?.env).toEqual([podIp, ...env]);
  });

  it('keeps the labels of the selector', () => {
    const applied = { revision: 1, spec: { ...spec, labels: { app: 'shop' } } };
    const changed = after(later('UPDATE', { applied, patch: { labels: null } }), marked);
    expect(changed.spec?.template).toEqual(original.spec?.template);
  });

  it('leaves a Service from before the adoption alone, even with our marks', () => {
    const { annotations } = toDeployment(spec, { ...identity, requestId: 'older' }).metadata;
    const service = live({
      metadata: { annotations, ownerReferences: [{ kind: 'Deployment', uid: 'u-1' }] },
    });
    expect(planFor(later('SCALE'), marked, { service })).toMatchObject({
      calls: [{ kind: 'Deployment' }],
    });
  });
});

describe('the Service and the Ingress that an unadoption has left', () => {
  const exposed = { service: { ports: [{ port: 80 }] }, ingress: { host: 'shop.example.com' } };
  const exposing = later('UPDATE', { spec: { ...spec, ...exposed }, patch: exposed });
  const ownedBy = (uid: string, controller = true) => {
    const object = live({
      metadata: { ownerReferences: [{ kind: 'Deployment', uid, controller }] },
    });
    return { service: object, ingress: object };
  };

  it('become ours once a change names them', () => {
    const metadata = { annotations: { 'windlass.dev/request': identity.requestId } };
    expect(planFor(exposing, marked, ownedBy('u-1'))).toMatchObject({
      calls: [
        { kind: 'Deployment' },
        { kind: 'Service', patch: { metadata, spec: exposed.service } },
        { kind: 'Ingress', patch: { metadata, spec: { rules: [exposed.ingress] } } },
      ],
    });
  });

  it('stay until then', () => {
    expect(planFor(later('SCALE'), marked, ownedBy('u-1'))).toMatchObject({
      calls: [{ kind: 'Deployment' }],
    });
  });

  it('must have the adopted Deployment as their controller', () => {
    for (const objects of [ownedBy('u-2'), ownedBy('u-1', false)]) {
      expect(planFor(exposing, marked, objects)).toMatchObject({ obstacle: 'foreign' });
    }
  });
});

describe('another deployment with the name of the object', () => {
  const other = { ...adoption, identity: created };
  const undone = live(after(later('UNADOPT'), marked), {
    metadata: { annotations: { 'windlass.dev/installation': created.installation } },
  });

  it.each([
    ['while it is adopted', marked],
    ['after kubectl has restored our annotations', undone],
  ])("can't change, delete or release it %s", (_when, deployment) => {
    expect(planFor({ ...other, operation: 'CREATE' }, deployment)).toMatchObject({
      obstacle: 'foreign',
    });
    expect(planFor({ ...other, operation: 'DELETE' }, deployment)).toEqual(nothing);
    expect(planFor({ ...other, operation: 'UNADOPT' }, deployment)).toEqual(nothing);
  });
});

it('an unadoption keeps the label of a tool that has already taken the object', () => {
  const taken = { metadata: { labels: { 'app.kubernetes.io/managed-by': 'kustomize' } } };
  expect(after(later('UNADOPT'), live(marked, taken))).toEqual(applyMergePatch(original, taken));
});

it("doesn't delete a Deployment that another tool has taken", () => {
  const taken = live(marked, { metadata: { labels: { 'app.kubernetes.io/managed-by': 'Helm' } } });
  expect(planFor(later('DELETE'), taken)).toMatchObject({
    obstacle: 'foreign',
    message: expect.stringContaining('now managed by Helm'),
  });
});

it("doesn't delete a Deployment whose unadoption the records have lost", () => {
  expect(planFor(later('DELETE'), original)).toMatchObject({ obstacle: 'foreign' });
});
