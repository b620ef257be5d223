import { required } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { readPod } from '../pod/index.ts';
import {
  applyMergePatch,
  type DeploymentSpec,
  operationChange,
  readRolloutFields,
  rebaseSpec,
  toDeployment,
} from '../spec/index.ts';
import type { ObservedState } from './changed-by-others.ts';
import { type PutSpec, type PutState, planPut } from './plan-put.ts';
import { identity, live, plan, spec } from './testing/plan.ts';

const container = 'spec.template.spec.containers[name=web]';
const { replicas: _replicas, ...withoutReplicas } = spec;

/** A deployment whose last spec is applied. */
function put(body: PutSpec, last: DeploymentSpec = spec, state: Partial<PutState> = {}) {
  return planPut(body, { last, hasFailed: false, applied: last, open: [], seen: null, ...state });
}

/** The cluster runs this spec, and other managers own these fields. */
function seen(runs: DeploymentSpec, ...outsideFields: readonly string[]): ObservedState {
  const { metadata, spec: shown } = toDeployment(runs, identity);
  const running = { ...readPod(shown.template, 'web'), ...readRolloutFields(shown) };
  const { labels } = metadata;
  return { isMissing: false, container: 'web', running, beforeEdits: {}, labels, outsideFields };
}

describe('a PUT, compared with the last spec', () => {
  it('changes nothing if it is the same, in any order of the fields', () => {
    const reversed = Object.fromEntries(Object.entries(spec).toReversed());
    expect(put({ ...reversed, image: spec.image })).toBeNull();
  });

  const port = { containerPort: 80 };
  const secretKeyRef = { name: 's', key: 'k' };
  const volume = { name: 'v', mountPath: '/v' };
  const init = { name: 'i', image: 'i:1' };
  const service = { ports: [{ port: 80 }] };
  const spread = { maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule' };
  type Pair = readonly [Partial<PutSpec>, Partial<PutSpec>];

  it.each<Pair>([
    [{ ports: [port] }, { ports: [{ ...port, protocol: 'TCP' }] }],
    [{}, { args: [], labels: {}, securityContext: { capabilities: { add: [] } } }],
    [{}, { strategy: { type: 'RollingUpdate', maxSurge: '25%', maxUnavailable: '25%' } }],
    [{}, { progressDeadlineSeconds: 600, revisionHistoryLimit: 10 }],
    [
      {},
      { dnsPolicy: 'ClusterFirst', enableServiceLinks: false, hostNetwork: false, affinity: {} },
    ],
    [{}, { serviceAccountName: 'default', terminationGracePeriodSeconds: 30 }],
    [
      { resources: { limits: { cpu: '500m' } } },
      { resources: { limits: { cpu: '0.5' }, requests: {} } },
    ],
    [
      { startupProbe: { httpGet: { port: 80 } } },
      { startupProbe: { httpGet: { port: 80, path: '/', scheme: 'HTTP' }, periodSeconds: 10 } },
    ],
    [
      { initContainers: [{ ...init, env: [{ name: 'A', secretKeyRef }] }] },
      {
        initContainers: [
          { ...init, env: [{ name: 'A', secretKeyRef: { ...secretKeyRef, optional: false } }] },
        ],
      },
    ],
    [
      { volumes: [{ ...volume, emptyDir: { sizeLimit: '1Gi' } }] },
      { volumes: [{ ...volume, readOnly: false, emptyDir: { sizeLimit: '1024Mi' } }] },
    ],
    [
      { tolerations: [{ key: 'a' }] },
      { tolerations: [{ key: 'a', operator: 'Equal', value: '' }] },
    ],
    [
      { service, ingress: { host: 'a.b' } },
      {
        service: { type: 'ClusterIP', ports: [{ port: 80, targetPort: 80 }] },
        ingress: { host: 'a.b', path: '/' },
      },
    ],
  ])('changes nothing between %j and %j', (left, right) => {
    expect(put({ ...spec, ...left }, { ...spec, ...right })).toBeNull();
    expect(put({ ...spec, ...right }, { ...spec, ...left })).toBeNull();
  });

  it.each<Pair>([
    [{}, { labels: { protocol: 'TCP' } }],
    [{}, { securityContext: { runAsUser: 0 } }],
    [{}, { securityContext: { allowPrivilegeEscalation: false } }],
    [{}, { terminationGracePeriodSeconds: 0 }],
    [{}, { enableServiceLinks: true }],
    [{}, { automountServiceAccountToken: false }],
    [
      { volumes: [{ name: 'v', hostPath: { path: '' } }] },
      { volumes: [{ name: 'v', hostPath: { path: '/' } }] },
    ],
    [
      { topologySpreadConstraints: [spread] },
      { topologySpreadConstraints: [{ ...spread, labelSelector: {} }] },
    ],
    [{ args: ['a'] }, { args: ['a', ''] }],
    [{ service }, { service: { ports: [{ port: 80, targetPort: 81 }] } }],
  ])('finds a difference between %j and %j', (left, right) => {
    expect(put({ ...spec, ...left }, { ...spec, ...right })).not.toBeNull();
  });

  it('sets all fields of the body, and removes those that only the last spec has', () => {
    const labels = { tier: 'front', old: 'yes' };
    const livenessProbe = { httpGet: { port: 80 }, periodSeconds: 5 };
    const last = { ...spec, labels, livenessProbe };
    const body = {
      image: spec.image,
      replicas: 2,
      labels: { tier: 'front' },
      livenessProbe: { tcpSocket: { port: 80 } },
    };
    const change = required(put(body, last), 'a change');
    expect(change.spec).toEqual(body);
    expect(change.patch).toEqual({
      image: spec.image,
      env: null,
      resources: null,
      labels: { tier: 'front', old: null },
      livenessProbe: { tcpSocket: { port: 80 }, httpGet: null, periodSeconds: null },
    });
    expect(applyMergePatch(last, change.patch)).toEqual(body);
  });

  it('neither sees nor touches a pause and a restart', () => {
    const operated = { paused: true, restartedAt: '2026-01-05T10:00:00.000Z' };
    expect(put(spec, { ...spec, ...operated })).toBeNull();
    const change = put({ ...spec, image: 'nginx:1.28' }, { ...spec, ...operated });
    expect(change?.spec).toMatchObject(operated);
    expect(change?.patch).toEqual({ ...withoutReplicas, image: 'nginx:1.28' });
  });

  it('undoes a scale if the body has replicas, and keeps it otherwise', () => {
    const scaled = { ...spec, replicas: 5 };
    expect(put(spec, scaled)).toMatchObject({ spec, patch: { replicas: 2 } });
    expect(put(withoutReplicas, scaled)).toBeNull();
    expect(put({ image: 'nginx:1.28' }, scaled)?.spec.replicas).toBe(5);
  });

  it('tries again after a failure', () => {
    expect(put(spec, spec, { hasFailed: true })).toEqual({ spec, patch: withoutReplicas });
  });

  it('still removes a field if the open revision that removes it fails', () => {
    const first = required(put({ image: 'nginx:bad' }), 'a change');
    const second = put({ image: 'nginx:1.28' }, first.spec, { applied: spec, open: [first] });
    const rebased = rebaseSpec(spec, 'UPDATE', required(second, 'a change'));
    expect(rebased).toEqual({ image: 'nginx:1.28', replicas: 2 });
  });
});

describe('a PUT, compared with the cluster', () => {
  const mode = { name: 'MODE', value: 'fast' };
  const body: DeploymentSpec = {
    ...spec,
    ports: [{ containerPort: 80, name: 'http' }],
    resources: { limits: { cpu: '0.5' } },
    readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 10 },
    labels: { app: 'shop', 'app.kubernetes.io/part-of': 'shop' },
    lifecycle: { preStop: { sleep: { seconds: 5 } } },
    containers: [{ name: 'proxy', image: 'proxy:1', imagePullPolicy: 'IfNotPresent' }],
    minReadySeconds: 5,
    strategy: { type: 'RollingUpdate', maxSurge: '25%' },
  };
  const edits: readonly (readonly [string, Partial<DeploymentSpec>])[] = [
    [`${container}.image`, { image: 'nginx:edited' }],
    [`${container}.env[name=MODE].value`, { env: [{ ...mode, value: 'slow' }] }],
    [
      `${container}.lifecycle.preStop.sleep.seconds`,
      { lifecycle: { preStop: { sleep: { seconds: 9 } } } },
    ],
    [
      'spec.template.spec.containers[name=proxy].image',
      { containers: [{ name: 'proxy', image: 'proxy:edited' }] },
    ],
    [`${container}.ports[containerPort=80,protocol=TCP].name`, { ports: [{ containerPort: 80 }] }],
    [`${container}.resources.limits.cpu`, { resources: { limits: { cpu: '2' } } }],
    [
      `${container}.readinessProbe.periodSeconds`,
      { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 20 } },
    ],
    [
      'metadata.labels.app.kubernetes.io/part-of',
      { labels: { app: 'shop', 'app.kubernetes.io/part-of': 'blog' } },
    ],
    ['spec.template.metadata.labels.app', { labels: { ...body.labels, app: 'blog' } }],
    ['spec.minReadySeconds', { minReadySeconds: 9 }],
    ['spec.strategy.type', { strategy: { type: 'Recreate' } }],
  ];

  it.each(edits)('undoes a change of %s', (path, edit) => {
    expect(put(body, body, { seen: seen({ ...body, ...edit }, path) })?.spec).toEqual(body);
  });

  const edited = (before: DeploymentSpec, now: DeploymentSpec) => ({
    seen: { ...seen(now), beforeEdits: seen(before).running },
  });

  it.each([
    ['a variable', { env: [] }],
    ['a label', { labels: { app: 'shop' } }],
    ['the resources', { resources: {} }],
    ['a sidecar', { containers: [] }],
    ['a hook', { lifecycle: {} }],
    ['minReadySeconds', { minReadySeconds: 0 }],
  ])('undoes the removal of %s since the last revision', (_what, removal) => {
    expect(put(body, body, edited(body, { ...body, ...removal }))?.spec).toEqual(body);
  });

  it("ignores what a webhook did to the last revision, and edits beside the body's fields", () => {
    const written = { ...body, image: 'mirror/nginx', resources: {} };
    const now = { ...written, args: ['-v'], labels: { ...body.labels, extra: 'yes' } };
    expect(put(body, body, edited(written, now))).toBeNull();
  });

  it('ignores values that nobody else owns, such as those of a webhook', () => {
    const others = ['spec.template.spec.containers[name=sidecar].image'];
    for (const [, edit] of edits) {
      expect(put(body, body, { seen: seen({ ...body, ...edit }, ...others) })).toBeNull();
    }
  });

  it('ignores fields that others own with the same value, however it is written', () => {
    const runs = { ...body, resources: { limits: { cpu: '500m' } } };
    expect(put(body, body, { seen: seen(runs, ...edits.map(([path]) => path)) })).toBeNull();
  });

  it('ignores the replicas, and fields that the body does not have', () => {
    const runs = {
      ...body,
      replicas: 7,
      args: ['-v'],
      env: [mode, { name: 'DEBUG', value: '1' }],
      labels: { ...body.labels, extra: 'yes' },
      resources: { limits: { cpu: '0.5', memory: '1Gi' } },
    };
    const paths = [
      'spec.replicas',
      'metadata.labels.extra',
      `${container}.args`,
      `${container}.env[name=DEBUG].name`,
      `${container}.resources.limits.memory`,
    ];
    const cluster = seen(runs, ...paths);
    const running = { ...cluster.running, replicas: 7 };
    expect(put(body, body, { seen: { ...cluster, running } })).toBeNull();
  });

  it('undoes a change once, while the cluster still shows it', () => {
    const cluster = seen({ ...spec, image: 'nginx:edited' }, `${container}.image`);
    const scale = operationChange('SCALE', spec, { replicas: 2 });
    const first = required(put(spec, spec, { seen: cluster, open: [scale] }), 'a change');
    expect(put(spec, spec, { seen: cluster, open: [scale, first] })).toBeNull();
  });

  it.each([
    ['was deleted', { ...seen(spec), isMissing: true }],
    ['was rolled back', seen(spec, 'metadata.annotations.windlass.dev/revision')],
  ])('applies the spec again, once, if the Deployment %s with kubectl', (_what, cluster) => {
    const first = required(put(spec, spec, { seen: cluster }), 'a change');
    expect(put(spec, spec, { seen: cluster, open: [first] })).toBeNull();
  });
});

describe('the calls for a PUT', () => {
  it("only change what differs, and keep an autoscaler's number and a volume's file mode", () => {
    const volumes = [{ name: 'scripts', mountPath: '/scripts', configMap: { name: 'scripts' } }];
    const last = { ...spec, volumes };
    const executable = [{ name: 'scripts', configMap: { name: 'scripts', defaultMode: 0o755 } }];
    const edit = { spec: { replicas: 7, template: { spec: { volumes: executable } } } };
    const change = required(put({ ...last, minReadySeconds: 3 }, last), 'a change');
    const planned = plan(
      { ...change, applied: { revision: 1, spec: last } },
      { deployment: live(toDeployment(last, identity), edit), autoscaler: 'web' },
    );
    const patch = { metadata: expect.anything(), spec: { minReadySeconds: 3 } };
    expect(planned).toEqual({
      kind: 'calls',
      calls: [{ kind: 'Deployment', name: 'web', verb: 'patch', patch }],
    });
  });
});
