/** Sample deployments: checkout is crashing, cart is rolling out, and changes have failed. */
import type { Schemas } from '@windlass/api-client';

export const NOW_MS = Date.parse('2026-12-26T03:13:00Z');

export function ago(minutes: number): string {
  return new Date(NOW_MS - minutes * 60_000).toISOString();
}

export function runbook(page: string): Schemas['NextStep'] {
  return { action: 'runbook', label: 'Runbook', path: `/runbooks/${page}` };
}

const names = 'search payments gateway mailer thumbs billing stock reviews login feed'.split(' ');
const users = ['alice', 'ada', 'bob', 'ci'];

const orders = { name: 'orders', namespace: 'shop', engine: 'postgres', state: 'healthy' } as const;

export function deployment(
  index: number,
  fields: Partial<Schemas['Deployment']> = {},
): Schemas['Deployment'] {
  const name = names[index % names.length];
  const replicas = 2 + (index % 5);
  return {
    identifier: index < names.length ? `${name}` : `${name}-${index}`,
    namespace: 'shop',
    team: 'shop',
    userId: 'alice',
    drift: [],
    warnings: [],
    requestId: 'r1',
    revision: 3 + ((index * 7) % 30),
    changedBy: users[index % users.length] ?? null,
    changedAt: ago(32 + index * 211),
    failedRevision: index === 3 ? 25 : null,
    image: `shop/${name}:2.${index % 12}.0`,
    url: index % 2 === 0 ? `https://${name}.example.com` : null,
    databases: index === 1 ? [orders] : [],
    jobs: [],
    replicas,
    readyReplicas: replicas,
    updatedReplicas: replicas,
    availableReplicas: replicas,
    paused: false,
    health: 'Healthy',
    healthReason: 'RolloutComplete',
    healthMessage: `${replicas} of ${replicas} replicas ready`,
    healthSince: ago(14),
    conditions: [],
    labels: {},
    outsideChanges: [],
    uid: 'u1',
    resourceVersion: '81234',
    generation: 2,
    observedGeneration: 2,
    createdAt: ago(90_000),
    syncedAt: ago(0),
    ...fields,
  };
}

const crash = 'Pod checkout-7f9c6d-x2k4p: container app keeps exiting (exit code 1, 9 restarts)';

export const checkout = deployment(1, {
  identifier: 'checkout',
  image: 'shop/checkout:1.9.3',
  revision: 41,
  changedBy: 'alice',
  changedAt: ago(15),
  updatedReplicas: 1,
  url: 'https://shop.example.com/pay',
  databases: [orders, { ...orders, name: 'sessions', engine: 'redis' }],
  serviceHost: 'checkout.shop.svc',
  jobs: [
    {
      name: 'nightly',
      schedule: '15 12 * * *',
      timeZone: 'UTC',
      state: 'scheduled',
      nextRunAt: ago(-540),
      lastRun: null,
    },
  ],
  health: 'Degraded',
  healthReason: 'CrashLoopBackOff',
  healthMessage: crash,
  outsideChanges: [{ manager: 'kubectl-edit', at: ago(23), fields: ['spec.minReadySeconds'] }],
});

export const deployments = [
  checkout,
  deployment(2, {
    identifier: 'cart',
    url: 'https://shop.example.com/cart',
    image: 'shop/cart:2.0.0',
    changedAt: ago(0.4),
    replicas: 10,
    readyReplicas: 9,
    updatedReplicas: 3,
    health: 'Progressing',
    healthMessage: '3 of 10 replicas updated, 9 ready',
  }),
  ...Array.from({ length: 10 }, (_, index) => deployment(index)),
];

export const imageChange = {
  action: null,
  fields: [
    { field: 'image', type: 'changed' as const, before: '1.9.2', after: '1.9.3' },
    { field: 'env DB_URL', type: 'removed' as const, before: null, after: null },
  ],
  fieldsOmitted: 0,
};
const cause =
  'This started with revision 41 by alice, 15 min ago (image 1.9.2 -> 1.9.3, env DB_URL removed)';

export const checkoutDiagnosis: Schemas['Diagnosis'] = {
  kind: 'deployment',
  name: 'checkout',
  namespace: 'shop',
  severity: 'critical',
  state: 'degraded',
  since: ago(14),
  title: 'New pods crash on startup (exit code 1)',
  summary: `Degraded for 14 min (CrashLoopBackOff). ${crash}`,
  causes: [cause, 'kubectl-edit changed spec.minReadySeconds outside of Windlass 23 min ago'],
  suspect: {
    ...imageChange,
    label: 'This started with revision 41',
    revision: 41,
    userId: 'alice',
    at: ago(15),
    text: cause,
  },
  stillWorks: '3 pods of revision 40 are ready',
  next: [
    { action: 'logs', label: 'View logs before the crash', previous: true },
    { action: 'compare', label: 'View changes in revision 41', revision: 41 },
    { action: 'rollback', label: 'Roll back to revision 40', revision: 40, primary: true },
    runbook('crash-loop'),
  ],
};

const changes = [
  { field: 'image', before: 'shop/checkout:1.9.2', after: 'shop/checkout:1.9.3' },
  { field: 'env.DB_URL', before: 'secret checkout/db', after: null },
];

export const spec: Schemas['DeploymentSpec'] = {
  image: checkout.image,
  replicas: 3,
  autoscale: { min: 2, max: 10, cpu: 70 },
  resources: { requests: { cpu: '250m', memory: '256Mi' } },
  service: { ports: [{ port: 80 }] },
  ingress: { host: 'shop.example.com', aliases: ['www.shop.example.com'], path: '/pay' },
  env: [
    { name: 'LOG_LEVEL', value: 'info' },
    { name: 'PAYMENT_KEY', secretKeyRef: { name: 'shop', key: 'payment-key' } },
    {
      name: 'ORDERS_URL',
      database: { name: 'orders', key: 'url' },
      secretKeyRef: { name: 'orders-app', key: 'uri' },
    },
    { name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
  ],
  envFrom: [{ configMapRef: { name: 'features' } }],
};

export const runs = Array.from({ length: 8 }, (_, day): Schemas['Run'] => ({
  name: `checkout-nightly-${29_971_455 - day * 1_440}`,
  type: 'job',
  job: 'nightly',
  active: false,
  reason: null,
  startedBy: null,
  node: 'node-1',
  ...(day === 3
    ? { state: 'failed', exitCode: 3, message: 'exited with code 3' }
    : { state: 'succeeded', exitCode: 0, message: null }),
  createdAt: ago(900 + day * 1_440),
  startedAt: ago(900 + day * 1_440),
  finishedAt: ago(899 + day * 1_440),
}));

const release: NonNullable<Schemas['Revision']['release']> = {
  job: 'checkout-release-40',
  startedAt: ago(4_320),
  databases: ['orders'],
  uid: 'u2',
  status: 'succeeded',
  exitCode: 0,
  reason: null,
  schemaVersion: null,
};

function revision(
  number: number,
  createdBy: string,
  minutes: number,
  ...[action, ...images]: [action: string | null, before?: string, after?: string]
): Schemas['Revision'] {
  const [before = null, after = null] = images;
  const fields =
    after === null ? [] : [{ field: 'image', type: 'changed', before, after } as const];
  return {
    revision: number,
    requestId: 'r1',
    operation: 'UPDATE',
    status: 'SUCCESS',
    summary: action ?? `image ${before} -> ${after}`,
    summaryParts: number === 41 ? imageChange : { action, fields, fieldsOmitted: 0 },
    changes,
    spec,
    healthy: number !== 41 && number !== 38,
    warnings: [],
    acceptedRisk: null,
    crashed: number === 38,
    ...(number === 40 && { release }),
    error: null,
    attempts: 1,
    createdBy,
    createdAt: ago(minutes),
    endedAt: ago(minutes),
  };
}

export const history = [
  revision(41, 'alice', 15, null, '1.9.2', '1.9.3'),
  revision(40, 'ada', 4_320, null, '1.9.1', '1.9.2'),
  revision(39, 'ci', 4_400, 'restarted, because the secret shop changed'),
  revision(38, 'bob', 11_520, null, '1.9.0', '1.9.1'),
];

export const rollback: Schemas['DryRun'] = {
  valid: true,
  problems: [],
  changes: changes.map(({ field, before, after }) => ({ field, before: after, after: before })),
  manifest: null,
  service: null,
  ingress: null,
  diff: [],
};

export const riskyRollback: Schemas['DryRun'] = {
  ...rollback,
  changes: rollback.changes.map((it) => ({
    ...it,
    after: it.after?.replace('1.9.2', '1.9.1') ?? null,
  })),
  rollbackTarget: { revision: 38, warning: 'Revision 38 crashed soon after its rollout.' },
  dataWarning: {
    message:
      'This rollback goes back past 1 release. It restores the pods, but not the data: check that shop/checkout:1.9.1 works with the current schema.',
    releases: [
      {
        ...release,
        identifier: 'checkout',
        revision: 40,
        message: 'Revision 40 may have changed the database orders: its release ran 3 d ago',
      },
    ],
    restores: [
      {
        database: 'orders',
        time: ago(4_320),
        acceptedAt: ago(4_315),
        message: `To get orders as it was before, restore a copy as of ${ago(4_320)}. The restore is accepted from ${ago(4_315)}, so you can start it now`,
        next: [
          {
            action: 'restore',
            label: 'Restore a copy of orders',
            target: { kind: 'database', name: 'orders', namespace: 'shop' },
            copy: 'orders-restored',
            time: ago(4_320),
            condition: `from ${ago(4_315)} on, if you need the earlier data`,
          },
        ],
      },
    ],
  },
};

export function dryRun(field: string, before: string | null, after: string): Schemas['DryRun'] {
  return { ...rollback, changes: [{ field, before, after }] };
}

const noFailure = { restarts: 0, reason: null, message: null, exitCode: null };
const container = { name: 'app', ready: true, state: 'running', ...noFailure };

export const pods = ['7f9c6d-x2k4p', '5b8d44-9qwlm', '5b8d44-h7ttz', '5b8d44-r2d8c'].map(
  (suffix, index): Schemas['Pod'] => ({
    name: `checkout-${suffix}`,
    phase: 'Running',
    image: index === 0 ? checkout.image : 'shop/checkout:1.9.2',
    node: 'node-1',
    podIp: null,
    containers: [
      {
        ...container,
        cpu: { used: index ? 95 + index * 31 : null, request: 250, limit: 500 },
        memory: {
          used: index ? (260 + index * 50) * 2 ** 20 : null,
          request: 2 ** 28,
          limit: 2 ** 29,
        },
      },
    ],
    deletedAt: null,
    ...(index === 0
      ? {
          revision: 41,
          ready: false,
          restarts: 9,
          reason: 'CrashLoopBackOff',
          message: 'back-off 5m0s restarting failed container=app',
          createdAt: ago(15),
        }
      : {
          revision: 40,
          ready: true,
          restarts: 0,
          reason: null,
          message: null,
          createdAt: ago(4_320),
        }),
  }),
);

export const events: Schemas['ClusterEvent'][] = [
  {
    object: { kind: 'Pod', name: 'checkout-7f9c6d-x2k4p' },
    type: 'Warning',
    reason: 'BackOff',
    message: 'Back-off restarting failed container app',
    count: 41,
    firstSeenAt: ago(14),
    lastSeenAt: ago(1),
  },
];

export const log = `INFO  checkout 1.9.3 is starting
INFO  listening on :8080
INFO  reading /etc/checkout.toml
INFO  connecting to the database
FATAL DB_URL is not set
`;

function deadLetter(
  identifier: string,
  fields: Partial<Schemas['DeadLetter']> = {},
): Schemas['DeadLetter'] {
  return {
    id: identifier,
    userId: 'alice',
    team: null,
    namespace: 'shop',
    identifier,
    requestId: 'r1',
    revision: 12,
    reason: 'connection refused',
    attempts: 15,
    createdAt: ago(120),
    replayable: true,
    replayMessage: 'can be replayed',
    replayRole: 'deployer',
    replayedRevision: null,
    droppedAt: null,
    ...fields,
  };
}

export const deadLetters = [
  deadLetter('cart'),
  deadLetter('mailer', { revision: 7 }),
  deadLetter('checkout', {
    revision: 39,
    replayable: false,
    replayMessage: 'a newer revision exists',
  }),
];

export const audit = deployments
  .map((each, index): Schemas['AuditEntry'] => ({
    id: `${index}`,
    at: each.changedAt ?? ago(0),
    userId: each.changedBy ?? 'ada',
    role: 'user',
    action: index % 3 === 1 ? 'deployment.scale' : 'deployment.update',
    target: each.identifier,
    namespace: 'shop',
    revision: index === 4 ? null : each.revision,
    outcome: index === 4 ? 'quota-exceeded' : 'accepted',
    remoteAddress: `10.4.0.${17 + index}`,
    detail: null,
  }))
  .toSorted((a, b) => b.at.localeCompare(a.at));
