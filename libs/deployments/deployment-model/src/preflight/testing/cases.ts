/** Changes, and the verdict that each must get. Each also sets a new image, unless it says otherwise. */
import { identity, live } from '../../changes/testing/plan.ts';
import { toDeployment } from '../../spec/index.ts';
import type { DatabaseState } from '../types.ts';
import { toClaimUsers } from '../usage/volumes.ts';
import { expansions } from './expansion-cases.ts';
import type { Case, Fields, Situation } from './judge.ts';
import { publicPorts } from './public-port-cases.ts';
import { toHostVariable } from './spellings.ts';

const recreate = { strategy: { type: 'Recreate' } } as const;
const rollback = { rollback: 'healthy now' } as const;
const earlyRollback = { rollback: 'healthy then' } as const;
const side = { name: 'side', image: 'side:1' };

const pvc = 'PersistentVolumeClaim/a';
const mount = (claimName: string, more = {}) => ({
  volumes: [{ name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName }, ...more }],
});

const env = [{ name: 'A', secretKeyRef: { name: 'a', key: 'k' } }];
const noSecret = { objects: { 'Secret/a': null } };
const places: [name: string, object: string, Fields][] = [
  ['a variable', 'Secret/a', { env }],
  ['a sidecar', 'Secret/a', { containers: [{ ...side, env }] }],
  ['an init container', 'Secret/a', { initContainers: [{ ...side, env }] }],
  ['envFrom', 'ConfigMap/a', { envFrom: [{ configMapRef: { name: 'a' } }] }],
  [
    'a projection',
    'ConfigMap/a',
    {
      volumes: [
        { name: 'v', mountPath: '/v', projected: { sources: [{ configMap: { name: 'a' } }] } },
      ],
    },
  ],
  ['the pod', 'ServiceAccount/a', { serviceAccountName: 'a' }],
  ['a volume', pvc, mount('a')],
];
const references = places.flatMap(([place, object, fields]): Case[] => {
  const missing = { objects: { [object]: null } };
  const recreated = { ...fields, ...recreate };
  return [
    [`${place} lacks ${object}`, `warning ${object}`, {}, fields, missing],
    [`${place} lacks ${object} with Recreate`, `outage ${object}`, {}, recreated, missing],
    [`${place} uses ${object}, which is unknown`, 'ok', {}, recreated],
  ];
});

const rolling = (limits: object) => ({ strategy: { type: 'RollingUpdate' as const, ...limits } });
const edited = (kind: string, edit: object | null) => ({ edits: { [kind]: edit } });
const withStatus = (status: object) => edited('Deployment', { status });
const written = edited('Deployment', {
  metadata: { annotations: { 'windlass.dev/revision': '2' } },
});
const rollouts: [name: string, verdict: string, Fields, Situation?][] = [
  ['only a key is missing', 'outage', {}, { objects: { 'Secret/a': { keys: ['other'] } } }],
  ['one of one pod may stop', 'outage', rolling({ maxUnavailable: 1 })],
  ['100% may stop', 'outage', rolling({ maxUnavailable: '100%' })],
  ['no pod may be added', 'outage', rolling({ maxSurge: '0%' })],
  ['99% may stop', 'warning', rolling({ maxUnavailable: '99%' })],
  ['old pods are left', 'outage', {}, { patch: {}, ...withStatus({ replicas: 2 }) }],
  ['no pod is ready', 'warning', {}, withStatus({ readyReplicas: 0 })],
  ['the pods stay', 'warning', {}, { patch: {} }],
  ['it is paused', 'warning', { paused: true }],
  ['it is stopped', 'warning', { replicas: 0 }],
  ['an earlier attempt has written it', 'warning', {}, written],
];
const outages = rollouts.map(
  ([name, verdict, fields, situation]): Case => [
    `a Secret is needed, and ${name}`,
    `${verdict} Secret/a`,
    { env, ...recreate },
    { env, ...recreate, ...fields },
    { ...noSecret, ...situation },
  ],
);

const optional = { envFrom: [{ secretRef: { name: 'a', optional: true } }] };
const pulled = { ...recreate, imagePullSecrets: ['a'] };
const unmounted = { ...recreate, volumes: [{ name: 'v', secret: { secretName: 'a' } }] };
const secrets: Case[] = [
  ['the Secret of an unmounted volume is missing', 'ok', {}, unmounted, noSecret],
  ['an optional Secret is missing', 'ok', {}, optional, noSecret],
  ['a pull secret is missing', 'warning Secret/a', {}, pulled, noSecret],
  ['a pull secret is unknown', 'ok', {}, pulled],
];

const declare = (...numbers: number[]) => ({
  ports: numbers.map((containerPort) => ({ containerPort })),
});
const probe = (port: number) => ({ readinessProbe: { tcpSocket: { port } } });
const target = (port: number, ...more: Fields[]): Fields =>
  Object.assign({ service: { ports: [{ port }] } }, ...more);
const listener = [{ ...side, ...declare(80) }];
const udp = { ports: [{ containerPort: 80, protocol: 'UDP' }] };
const neighbors = [
  { identifier: 'shop', spec: { image: 'a', replicas: 1, args: ['redis://web'] } },
];
const deaf = 'wrong-port service';
const ports: Case[] = [
  ['the target is declared', 'ok', {}, target(80, declare(80, 9090))],
  ['no port is known', 'ok', {}, target(80)],
  ['another port is declared', deaf, {}, target(80, declare(3000))],
  ['another protocol is declared', deaf, {}, target(80, udp)],
  ['another port is probed', deaf, {}, target(80, probe(8080))],
  ['only a metrics port is declared', 'ok', {}, target(80, probe(80), declare(9090))],
  ['the target leaves the probe', deaf, target(81, probe(81)), target(80, probe(81))],
  ['only the probe moves', 'ok', target(80, probe(80)), target(80, probe(81))],
  [
    'the probe moves to the metrics port',
    'ok',
    target(80, probe(80), declare(9090, 9091)),
    target(80, probe(9090), declare(9090, 9091)),
  ],
  ['the first probe is added', 'ok', target(80), target(80, probe(81))],
  ['the declared port moves', deaf, target(80, declare(80)), target(80, declare(81))],
  ['a sidecar has the target', 'ok', {}, target(80, probe(81), { containers: listener })],
  ['only a sidecar has a port', 'ok', {}, target(81, { containers: listener })],
  ['an init container has it', deaf, {}, target(80, probe(81), { initContainers: listener })],
  [
    'a rollback lacks the port',
    'warning service',
    {},
    target(80, declare(81)),
    { rollback: 'healthy then' },
  ],
  ['a called Service is removed', 'broken-caller service', target(80), {}, { neighbors }],
];

const serve = (host: string, more = {}) => target(80, { ingress: { host, ...more } });
const [siteA, siteB] = [serve('a.test'), serve('b.test')];
const bothSites = serve('a.test', { aliases: ['b.test'] });
const shopOnly = serve('a.test', { path: '/shop' });
const onlyB = { allowedHosts: ['b.test'] };
const forbidden = 'policy-violation ingress';
const noIngress = edited('Ingress', null);
const hosts: Case[] = [
  ['the hosts stay', 'ok', bothSites, bothSites],
  ['a host is added', 'ok', siteA, bothSites],
  ['the host is replaced', 'host-swap ingress', siteA, siteB],
  ['all hosts are replaced', 'host-swap ingress', bothSites, serve('c.test')],
  ['a rollback replaces the host', 'warning ingress', siteA, siteB, rollback],
  ['one of two hosts is removed', 'warning ingress', bothSites, siteB],
  ['the Ingress is removed', 'warning ingress', siteA, target(80)],
  ['the path gets narrower', 'warning ingress', siteA, shopOnly],
  ['the path gets wider', 'ok', shopOnly, siteA],
  ["the replaced host wasn't served", 'warning Ingress/web', siteA, siteB, noIngress],
  ['the team has lost a served host', 'ok', siteA, bothSites, onlyB],
  ['the team has lost the new host', forbidden, siteB, siteA, onlyB],
  ['a lost host gets another path', forbidden, siteA, shopOnly, onlyB],
  ['a lost host is served again', forbidden, siteA, siteA, { ...onlyB, ...noIngress }],
  ['a lost host is added by a retry', forbidden, siteB, siteA, { ...onlyB, ...written }],
];

const secure = serve('a.test', { tlsSecret: 'a' });
function issued(name: string, notAfterMs = 90 * 86_400_000): Situation {
  const certificate = { notBeforeMs: 0, notAfterMs, hosts: [name], issuer: 'CA', chain: [] };
  return { objects: { 'Secret/a': { keys: [], certificate } } };
}
const fromCertManager: Situation = {
  nowMs: 3_600_000,
  edits: {
    Ingress: {
      metadata: {
        annotations: { 'cert-manager.io/cluster-issuer': 'acme' },
        managedFields: [{ time: '1970-01-01T00:00:00Z' }],
      },
      spec: { tls: [{ hosts: ['a.test'], secretName: 'a' }] },
    },
  },
};
const managed = (situation: Situation) => ({ ...fromCertManager, ...situation });
const withAlias = serve('a.test', { aliases: ['b.test'] });
const noCertificate = 'object-missing ingress.tlsSecret';
const certificates: Case[] = [
  ['the certificate is valid', 'ok', siteA, secure, issued('a.test')],
  ['the certificate is unknown', 'ok', siteA, secure],
  ['a new certificate is missing', noCertificate, siteA, secure, noSecret],
  ['its Secret is empty', noCertificate, siteA, secure, { objects: { 'Secret/a': { keys: [] } } }],
  ['the old certificate is missing', 'warning Secret/a', secure, secure, noSecret],
  ["the certificate is another host's", 'warning Secret/a', siteA, secure, issued('b.test')],
  ['the certificate has expired', 'warning Secret/a', siteA, secure, issued('a.test', 0)],
  ['the certificate expires soon', 'warning Secret/a', secure, secure, issued('a.test', 60_000)],
  ['its renewal has failed', 'warning Secret/a', siteA, siteA, managed(issued('a.test', 0))],
  ['it was never issued', 'warning Secret/a', siteA, siteA, managed(noSecret)],
  ['a new alias needs a certificate', 'ok', siteA, withAlias, managed(issued('a.test'))],
];

const claim = (more = {}) => ({ volumeClaims: [{ name: 'a', size: '1Gi', ...more }] });
const stored = (more = {}) => ({ ...recreate, ...mount('a'), ...claim(more) });
const inClass = (storageClassName: string) => stored({ storageClassName });
const lost = { ...edited('PersistentVolumeClaim', null), objects: { [pvc]: null } };
const lostIn = (patch: Fields) => ({ ...lost, patch });
const unreadable = { storageClasses: undefined };
const noDefault = { storageClasses: { names: [], defaultName: '' } };
const listedOnly = {
  ...claim(),
  volumes: [{ name: 'a', persistentVolumeClaim: { claimName: 'a' } }],
};
const volumeClaimTemplate = { spec: { storageClassName: 'fsat' } };
const perPod = { volumes: [{ name: 'a', ephemeral: { volumeClaimTemplate } }] };
function bound(mode: string, identifier = 'web'): Situation {
  const user = toDeployment(
    { image: 'a', replicas: 1, ...mount('a') },
    { ...identity, identifier },
  );
  const claimSpec = { accessModes: [mode], volumeName: 'v', storageClassName: 'retired' };
  return { objects: { [pvc]: { keys: [], claimSpec } }, claimUsers: toClaimUsers([live(user)]) };
}
const [loss, warned] = [`data-loss ${pvc}`, `warning ${pvc}`];
const claims: Case[] = [
  ['a claim is added', 'ok', {}, stored(), lost],
  ['nothing mounts a claim', warned, {}, claim()],
  ['its volume has no mount', warned, {}, listedOnly],
  ['only a neighbor mounts it', 'ok', claim(), claim(), bound('ReadWriteOnce', 'other')],
  ['a neighbor mounts it too', warned, stored(), stored(), bound('ReadWriteOnce', 'other')],
  ['a neighbor shares it', 'ok', {}, mount('a'), bound('ReadWriteMany', 'other')],
  ['a neighbor has lost it', warned, {}, claim(), { ...bound('', 'other'), ...lost }],
  ['a rolling update mounts it twice', warned, {}, mount('a'), bound('ReadWriteOnce')],
  ['a claim was lost', loss, stored(), stored(), lost],
  ['a lost claim names its class', loss, stored(), inClass('standard'), lost],
  ['a lost claim omits its class', loss, inClass('standard'), stored(), lost],
  ["a lost claim's class is unknown", loss, stored(), inClass('fast'), { ...lost, ...unreadable }],
  ['a lost claim gets another class', warned, stored(), inClass('fast'), lost],
  ['deploy needs a lost claim', loss, stored(), {}, lostIn({ image: 'shop:2' })],
  ['restart needs a lost claim', loss, stored(), {}, lostIn({ restartedAt: '2027-01-01' })],
  ['rollback needs a lost claim', loss, stored(), stored(), { ...lost, ...rollback }],
  ['scale needs a lost claim', loss, { ...stored(), replicas: 0 }, {}, lostIn({ replicas: 1 })],
  ["stopping doesn't need a lost claim", warned, stored(), {}, lostIn({ replicas: 0 })],
  ["deploy doesn't need an unmounted claim", warned, claim(), {}, lostIn({ image: 'shop:2' })],
  ['a class is misspelt', 'outage StorageClass/fsat', {}, inClass('fsat')],
  ["an ephemeral volume's class is misspelt", 'warning StorageClass/fsat', {}, perPod],
  ['there is no default class', 'outage StorageClass/default', {}, stored(), noDefault],
  ['a static volume has the class', 'ok', {}, inClass('manual'), { volumeClasses: ['manual'] }],
  ['the classes are unknown', 'ok', {}, inClass('fsat'), unreadable],
  ['the volumes are unknown', 'ok', {}, inClass('fsat'), { volumeClasses: undefined }],
  ["a bound claim's class is gone", 'ok', stored(), stored(), bound('ReadWriteOnce')],
];

const uses = (resource: string, name?: string) => ({ env: [toHostVariable(resource, name)] });
const plain = (value: string) => ({ env: [{ name: 'DB', value }] });
const orders = uses('orders-aaaaa');
const moves: [name: string, field: string, Fields, Fields, isExplicit: boolean][] = [
  ['another database', 'env', orders, uses('other-aaaaa'), true],
  ['another database and variable', 'env', orders, uses('other-aaaaa', 'OTHER'), true],
  ['an external database', 'env', orders, plain('rds'), true],
  ['a namesake', 'env', orders, uses('orders-bbbbb'), false],
  ['another claim', 'volumes', mount('a'), mount('b'), true],
  ['another claim and path', 'volumes', mount('a'), mount('b', { mountPath: '/new' }), true],
  ['a subfolder', 'volumes', mount('a'), mount('a', { subPath: 'z' }), false],
  ['no volume', 'volumes', mount('a'), {}, false],
];
const swaps = moves.flatMap(([name, field, from, to, isExplicit]): Case[] => [
  [`a change moves to ${name}`, isExplicit ? 'ok' : `warning ${field}`, from, to],
  [`a rollback returns to ${name}`, `data-swap ${field}`, from, to, rollback],
  [`a failed change is rolled back to ${name}`, `warning ${field}`, from, to, earlyRollback],
]);

const own = (name: string, more = {}) => ({
  ...recreate,
  ...mount(name, more),
  ...claim({ name }),
});
const ownBoth = (...paths: [string, string]) => ({
  ...recreate,
  volumeClaims: ['a', 'b'].map((name) => ({ name, size: '1Gi' })),
  volumes: ['a', 'b'].flatMap(
    (name, index) => mount(name, { name, mountPath: paths[index] }).volumes,
  ),
});
const creating = (...keys: string[]) => ({ newStores: new Set(keys) });
const [newClaim, newDatabase] = [creating('PersistentVolumeClaim/b'), creating('Database/other')];
const neverHealthy = { healthy: null };
const unbound = { ...neverHealthy, objects: { [pvc]: { keys: [], claimSpec: {} } } };
const other = uses('other-aaaaa');
const [emptyClaim, emptyDatabase] = ['data-swap volumes', 'data-swap env'];
const renames: Case[] = [
  ['a claim is renamed', emptyClaim, own('a'), own('b')],
  ['a claim and its path are renamed', emptyClaim, own('a'), own('b', { mountPath: '/new' })],
  ['a new claim takes the path of the old one', emptyClaim, own('a'), ownBoth('/old', '/data')],
  ['a new claim gets its own path', 'ok', own('a'), ownBoth('/data', '/new')],
  ['the pods switch to a claim that they have filled', 'ok', ownBoth('/data', '/new'), own('b')],
  [
    'a claim replaces an emptyDir',
    'ok',
    { volumes: [{ name: 'data', mountPath: '/data', emptyDir: {} }] },
    own('b'),
  ],
  ['the claim of unhealthy pods is renamed', emptyClaim, own('a'), own('b'), neverHealthy],
  ['a claim without a volume is renamed', 'ok', own('a'), own('b'), unbound],
  ['a misspelt claim is corrected', 'ok', mount('a'), own('b'), { ...lost, ...neverHealthy }],
  [
    'a claim is renamed after a typo',
    emptyClaim,
    mount('a'),
    own('b'),
    { ...lost, healthy: own('c') },
  ],
  ['an earlier document creates the other claim', emptyClaim, mount('a'), mount('b'), newClaim],
  ['an earlier document creates the first claim', 'ok', {}, mount('b'), newClaim],
  ['a database is renamed', emptyDatabase, orders, other, newDatabase],
  [
    'a database and its variable are renamed',
    emptyDatabase,
    orders,
    uses('other-aaaaa', 'OTHER'),
    newDatabase,
  ],
  [
    'the file creates a namesake',
    emptyDatabase,
    orders,
    uses('orders-bbbbb'),
    creating('Database/orders'),
  ],
  [
    'a new database gets its own variable',
    'ok',
    orders,
    { env: [...orders.env, toHostVariable('other-aaaaa', 'OTHER')] },
    newDatabase,
  ],
  ['a new database replaces a plain value', 'ok', plain('sqlite'), other, newDatabase],
];

const joined = { env: [toHostVariable('orders-aaaaa', 'HOST'), ...plain('pg://$(HOST)').env] };
const ordersAre = (state: DatabaseState) => ({
  databases: new Map([['orders-aaaaa.default', state]]),
});
const recreated = { ...orders, ...recreate };
const data: Case[] = [
  ['a rollback keeps the database', 'ok', orders, orders, rollback],
  ['a rollback renames the variable', 'ok', orders, uses('orders-aaaaa', 'OLD'), rollback],
  ['a rollback writes the host out', 'ok', orders, plain('orders-aaaaa-rw.default.svc'), rollback],
  ['a rollback joins the URL itself', 'ok', orders, joined, rollback],
  ['a rollback changes a plain value', 'ok', plain('a'), plain('b'), rollback],
  ['a rollback keeps the claim', 'ok', mount('a'), mount('a'), rollback],
  ['a rollback moves the mount', 'ok', mount('a'), mount('a', { mountPath: '/old' }), rollback],
  ['the database exists', 'ok', orders, recreated, ordersAre('present')],
  ['the database was deleted', 'outage Database/orders', orders, recreated, ordersAre('deleted')],
  ['its login is off', 'outage Database/orders', orders, recreated, ordersAre('login-off')],
  ['it was unadopted', 'warning Database/orders', orders, recreated, ordersAre('unmanaged')],
];

const twoPorts = [80, 9090].map((port) => ({ port, protocol: 'TCP' }));
const hotfix = { template: { spec: { containers: [{ name: 'web', image: 'fix' }] } } };
const foreignRule = { host: 'b.test', http: { paths: [{ path: '/' }] } };
const outsideEdits: [name: string, kind: string, edit: object | null][] = [
  ['a deletion', 'Service', null],
  ['an edit', 'Service', { spec: { selector: { a: 'b' } } }],
  [
    'another target',
    'Service',
    { spec: { ports: [{ port: 80, protocol: 'TCP', targetPort: 1 }] } },
  ],
  ['an addition', 'Service', { spec: { ports: twoPorts } }],
  ['a hotfix', 'Deployment', { spec: hotfix }],
  ['a replaced host', 'Ingress', { spec: { rules: [foreignRule] } }],
];
const repairs = outsideEdits.map(
  ([name, kind, edit]): Case => [
    `${name} is undone`,
    `warning ${kind}/web`,
    siteA,
    siteA,
    edited(kind, edit),
  ],
);

const report = { name: 'report', schedule: '0 3 * * *', args: ['report'] };
const scheduled = { jobs: [report] };
const stopped = { ...scheduled, replicas: 0 };
const jobs: Case[] = [
  ['the pods stop without their jobs', 'warning jobs', scheduled, stopped],
  ['a pause leaves the jobs running', 'warning jobs', scheduled, { ...scheduled, paused: true }],
  ['the pods were already stopped', 'ok', stopped, stopped],
  ['the jobs stop too', 'ok', scheduled, { ...stopped, jobs: [{ ...report, suspend: true }] }],
];

export const cases = [
  references,
  outages,
  secrets,
  ports,
  hosts,
  publicPorts,
  certificates,
  claims,
  swaps,
  renames,
  data,
  expansions,
  repairs,
  jobs,
]
  .flat()
  .map(([name, verdict, before, after, situation = {}]) => ({
    name,
    verdict,
    before,
    after,
    situation,
  }));
