/** Compares the planner with the one before the three-way merge, on random specs, edits with kubectl, and changes. */
// oxlint-disable typescript/no-explicit-any, typescript/no-unsafe-member-access -- temporary, and all JSON
// biome-ignore-all lint/suspicious/noExplicitAny: temporary, and all JSON
import { isObject, type Random, seededRandom } from '@windlass/base';
import { expect, it } from 'vitest';
import {
  applyMergePatch,
  diffManifests,
  toDeployment,
  toIngress,
  toService,
} from '../spec/index.ts';
import { planChange } from './plan-change.ts';
import { planPut } from './plan-put.ts';
import { planChange as oldPlanChange } from './testing/oracle/plan-change.ts';
import {
  readRunningFields as oldRead,
  toDeployment as oldToDeployment,
} from './testing/oracle/spec.ts';
import { adoptedIdentity, identity, live } from './testing/plan.ts';

const cases = Number(process.env['ORACLE_CASES'] ?? 500);
const variable = (name: string, value = '1') => ({ name, value });
const volume = (name: string, source: object = { emptyDir: {} }) => ({
  name,
  mountPath: `/${name}`,
  ...source,
});
const migrate = { name: 'migrate', image: 'migrate:1' };
const probes = [
  { httpGet: { port: 80 } },
  { httpGet: { port: 80, path: '/up' }, periodSeconds: 5 },
  { tcpSocket: { port: 80 } },
];
const values: Record<string, readonly unknown[]> = {
  image: ['web:1', 'web:2'],
  replicas: [1, 3],
  args: [['a'], ['b', 'c'], []],
  env: [
    [variable('A')],
    [variable('B'), variable('A', '2')],
    [{ name: 'A', secretKeyRef: { name: 's', key: 'k' } }, variable('C', '')],
    [],
  ],
  envFrom: [[{ configMapRef: { name: 'a' } }], [{ secretRef: { name: 'b' }, prefix: 'B_' }]],
  ports: [[{ containerPort: 80 }], [{ containerPort: 81, name: 'http', protocol: 'TCP' }]],
  resources: [
    { limits: { cpu: '0.5' } },
    { requests: { memory: '1Gi' }, limits: { cpu: '1' } },
    {},
  ],
  readinessProbe: probes,
  labels: [{ env: 'prod' }, { env: 'test', exec: 'yes' }, {}],
  annotations: [{ note: 'a' }, { note: 'b', strategy: 'c' }],
  volumes: [
    [volume('a')],
    [volume('b', { configMap: { name: 'b' } }), volume('a')],
    [{ ...volume('a', { secret: { secretName: 's' } }), readOnly: true }],
    [],
  ],
  initContainers: [
    [migrate],
    [
      { name: 'first', image: 'a:1', env: [variable('A')] },
      { ...migrate, image: 'migrate:2' },
    ],
    [{ ...migrate, resources: { limits: { cpu: '1' } } }],
  ],
  nodeSelector: [{ disk: 'ssd' }, { disk: 'hdd', zone: 'a' }],
  tolerations: [[{ key: 'a' }], [{ key: 'b', operator: 'Exists' }]],
  serviceAccountName: ['a', 'b'],
  imagePullSecrets: [['a'], ['b', 'a']],
  securityContext: [
    { runAsUser: 1 },
    { runAsUser: 2, fsGroup: 3, capabilities: { drop: ['ALL'] } },
    { readOnlyRootFilesystem: true, seccompProfile: { type: 'RuntimeDefault' } },
  ],
  strategy: [{ type: 'Recreate' }, { type: 'RollingUpdate', maxSurge: 1 }],
  minReadySeconds: [0, 5],
  terminationGracePeriodSeconds: [0, 30, 60],
  service: [{ ports: [{ port: 80 }] }, { type: 'NodePort', ports: [{ port: 81, targetPort: 80 }] }],
  ingress: [{ host: 'a.example' }, { host: 'b.example', path: '/b' }],
};

type Objects = { deployment: any; service: any; ingress: any };
const push = (parent: any, list: string, item: object) => {
  parent[list] = [...(parent[list] ?? []), item];
};
const set = (parent: any, name: string, members: object) => {
  parent[name] = { ...parent[name], ...members };
};
const edits: Record<string, (main: any, pod: any, objects: Objects) => unknown> = {
  image: (main) => Object.assign(main, { image: 'theirs:1' }),
  args: (main) => Object.assign(main, { args: ['theirs'] }),
  variable: (main) => push(main, 'env', variable('THEIRS')),
  value: (main) => main.env?.[0]?.value && Object.assign(main.env[0], { value: 'theirs' }),
  fieldRef: (main) =>
    push(main, 'env', { name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }),
  claim: (main, pod) => [
    push(main, 'volumeMounts', { name: 'claim', mountPath: '/claim' }),
    push(pod, 'volumes', { name: 'claim', persistentVolumeClaim: { claimName: 'a' } }),
  ],
  volume: (main, pod) => [
    push(main, 'volumeMounts', { name: 'theirs', mountPath: '/theirs' }),
    push(pod, 'volumes', { name: 'theirs', emptyDir: {} }),
  ],
  mode: (_, pod) =>
    pod.volumes?.[0]?.configMap && set(pod.volumes[0], 'configMap', { defaultMode: 0o755 }),
  sidecar: (main, pod) =>
    push(pod, 'containers', { name: 'theirs', image: 'a:1', volumeMounts: main.volumeMounts }),
  init: (_, pod) => push(pod, 'initContainers', { name: 'theirs', image: 'a:1' }),
  workingDir: (_, pod) =>
    pod.initContainers?.[0] && Object.assign(pod.initContainers[0], { workingDir: '/theirs' }),
  pullSecret: (_, pod) => push(pod, 'imagePullSecrets', { name: 'theirs' }),
  limit: (main) =>
    set(main, 'resources', { limits: { ...main.resources?.limits, 'a.example/gpu': '1' } }),
  header: (main) =>
    main.readinessProbe?.httpGet &&
    set(main.readinessProbe, 'httpGet', { httpHeaders: [variable('host')] }),
  probe: (main) => Object.assign(main, { readinessProbe: { exec: { command: ['theirs'] } } }),
  user: (main) => set(main, 'securityContext', { runAsUser: 1000 }),
  toleration: (_, pod) => push(pod, 'tolerations', { key: 'theirs', operator: 'Equal' }),
  node: (_, pod) => set(pod, 'nodeSelector', { theirs: 'yes' }),
  hook: (main) => Object.assign(main, { lifecycle: { preStop: { sleep: { seconds: 1 } } } }),
  label: (_, __, { deployment }) =>
    [deployment, deployment.spec.template].map(({ metadata }) =>
      set(metadata, 'labels', { theirs: 'yes' }),
    ),
  scale: (_, __, { deployment }) => set(deployment, 'spec', { replicas: 7, paused: true }),
  strategy: (_, __, { deployment }) => set(deployment, 'spec', { strategy: { type: 'Recreate' } }),
  helm: (_, __, { deployment }) =>
    set(deployment.metadata, 'labels', { 'app.kubernetes.io/managed-by': 'Helm' }),
  nodePort: (_, __, { service }) =>
    service &&
    set(service, 'spec', {
      type: 'LoadBalancer',
      ports: [{ ...service.spec.ports[0], nodePort: 30_000 }],
    }),
  certificate: (_, __, { ingress }) =>
    ingress && Object.assign(ingress.spec.tls[0], { secretName: 'theirs' }),
};

/** Roughly as Kubernetes stores it. */
function store(value: any, name = ''): any {
  if (Array.isArray(value)) return value.map((item) => store(item));
  if (!isObject(value)) return value === '0.5' ? '500m' : value;
  const isZero = (key: string, each: any) =>
    each === undefined ||
    each === '' ||
    (key === 'paused' && !each) ||
    (key === 'minReadySeconds' && !each) ||
    (typeof each === 'object' && key !== 'emptyDir' && Object.keys(each).length === 0);
  const members = Object.entries(value).map(([key, each]) => [key, store(each, key)]);
  const kept = Object.fromEntries(members.filter(([key, each]) => !isZero(key, each)));
  if ('containers' in kept)
    return { terminationGracePeriodSeconds: 30, securityContext: {}, ...kept };
  if ('port' in kept && 'protocol' in kept) return { targetPort: kept.port, ...kept };
  if (name === 'readinessProbe') return { periodSeconds: 10, ...kept };
  if (name === 'httpGet') return { path: '/', ...kept };
  if (kept.type !== 'RollingUpdate') return kept;
  return {
    ...kept,
    rollingUpdate: { maxSurge: '25%', maxUnavailable: '25%', ...kept.rollingUpdate },
  };
}

function pickFields(random: Random, chance: number): any {
  const names = Object.keys(values).filter(() => random.chance(chance));
  return Object.fromEntries(names.map((name) => [name, random.pick(values[name] ?? [])]));
}

function generate(seed: number) {
  const random = seededRandom(seed);
  const pickSpec = () => ({ image: 'web:1', replicas: 2, ...pickFields(random, 0.5) });
  const isAdopted = random.chance(0.3);
  const names = isAdopted ? adoptedIdentity : identity;
  const kind = random.pick(['patch', 'patch', 'put', 'put', 'restart', 'all', 'unexpected']);
  let applied = pickSpec();
  const shown = kind === 'unexpected' ? { ...applied, ...pickFields(random, 0.2) } : applied;
  const writer = { ...names, revision: kind === 'unexpected' ? 2 : 1 };
  const owned = {
    metadata: { ownerReferences: [{ kind: 'Deployment', uid: 'u-1', controller: true }] },
  };
  const toLive = (object: object | null) => object && store(live(object, owned));
  const objects: Objects = {
    deployment: toLive(oldToDeployment(shown, writer)),
    service: toLive(toService(shown, writer)),
    ingress: toLive(toIngress(shown, writer)),
  };
  const chance = random.pick([0, 0.05, 0.3]);
  const edited = Object.keys(edits).filter(() => random.chance(chance));
  const { template } = objects.deployment.spec;
  for (const name of edited) edits[name]?.(template.spec.containers[0], template.spec, objects);
  objects.deployment = store(objects.deployment);
  // The edits were there before the adoption, and the earlier version has read them.
  if (isAdopted && kind !== 'unexpected' && random.chance(0.5)) {
    const read = Object.entries({ ...applied, ...oldRead(template, 'web') });
    applied = Object.fromEntries(read.filter(([, value]) => value !== null));
  }
  const removed = Object.keys(values)
    .slice(2)
    .filter(() => random.chance(0.05));
  const body =
    kind === 'restart'
      ? { restartedAt: 'now' }
      : { ...pickFields(random, 0.15), ...Object.fromEntries(removed.map((name) => [name, null])) };
  const asked: any = applyMergePatch(applied, body);
  for (const name of ['readinessProbe', 'strategy']) if (body[name]) asked[name] = body[name];
  const put = planPut(asked, { last: applied, applied, hasFailed: true, open: [], seen: null });
  // A valid patch removes the members of the other kind.
  const { readinessProbe, strategy } = put?.patch as any;
  const patch = {
    ...body,
    ...(body.readinessProbe && { readinessProbe }),
    ...(body.strategy && { strategy }),
  };
  const change = {
    identity: { ...names, revision: 3 },
    operation: 'UPDATE',
    uid: 'u-1',
    applied: { revision: 1, spec: applied },
    spec: asked,
    patch: kind === 'all' ? null : kind === 'put' ? (put?.patch ?? null) : patch,
  };
  const autoscaler = random.chance(0.1) ? 'web' : null;
  const state = {
    ...objects,
    isRevisionOurs: true,
    autoscaler,
    formerTemplate: null,
    shownSpec: shown,
  };
  return { kind, isAdopted, edited, change, state };
}

function run(planner: typeof planChange, { change, state }: ReturnType<typeof generate>): any {
  const plan = planner(change, state);
  if (plan.kind === 'obstacle') return { obstacle: plan.obstacle };
  const objects: any = {
    Deployment: state.deployment,
    Service: state.service,
    Ingress: state.ingress,
  };
  for (const call of plan.calls) {
    if (call.verb === 'patch') objects[call.kind] = applyMergePatch(objects[call.kind], call.patch);
    else objects[call.kind] = call.verb === 'create' ? call.object : null;
  }
  return store(Object.fromEntries(Object.entries(objects).filter(([, object]) => object !== null)));
}

type Difference = ReturnType<typeof generate> & { path: string; before: any; after: any };

/** The differences that the design names. `before` is the result of the old planner. */
const intended: Record<string, (difference: Difference) => boolean> = {};

it('renders the same manifests', () => {
  for (let seed = 0; seed < cases; seed += 1) {
    const { spec } = generate(seed).change;
    expect(store(toDeployment(spec, identity))).toEqual(store(oldToDeployment(spec, identity)));
  }
}, 200_000);

it('plans the same, apart from the intended differences', () => {
  const counts = new Map<string, number>();
  const unexplained: string[] = [];
  for (let seed = 0; seed < cases; seed += 1) {
    const input = generate(seed);
    const differences = diffManifests(
      byName(run(oldPlanChange, input)),
      byName(run(planChange, input)),
    );
    const reasons = differences.map((difference) => {
      const reason = Object.keys(intended).find((name) =>
        intended[name]?.({ ...input, ...difference }),
      );
      if (reason === undefined)
        unexplained.push(
          `${seed} ${input.kind} adopted=${input.isAdopted} [${input.edited}] ${JSON.stringify(difference)}`,
        );
      return reason ?? 'unexplained';
    });
    for (const reason of new Set(reasons.length === 0 ? ['equal'] : reasons))
      counts.set(reason, (counts.get(reason) ?? 0) + 1);
  }
  if (process.env['ORACLE_CASES'])
    process.stdout.write(`${[...counts, ...unexplained].join('\n')}\n`);
  expect(unexplained.length).toBe(0);
}, 200_000);

/** Lists as objects, so that one more item is one difference. Our items also have an order. */
function byName(value: any): any {
  if (isObject(value))
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, byName(each)]));
  if (!Array.isArray(value) || !value.every((item) => item?.name)) return value;
  const order = value.map(({ name }) => name).filter((name) => !/theirs|IP|claim/i.test(name));
  return {
    ...Object.fromEntries(value.map((item) => [item.name, byName(item)])),
    order: order.join(),
  };
}
