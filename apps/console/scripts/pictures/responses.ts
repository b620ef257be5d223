/** The API's responses in the scenes. */
import type { Schemas } from '@windlass/api-client';
import * as db from './databases.ts';
import * as app from './deployments.ts';
import * as rest from './locks-and-streams.ts';

/**
 * Keyed by the path after /api/v1. For changes other than dry runs, the method comes first.
 * A string is a log. An object with a numeric `status` is an error.
 */
export type Responses = Readonly<Record<string, object | string>>;

type Part = Schemas['Overview']['parts'][number];

export const list = (items: readonly object[], nextCursor: string | null = null) => ({
  items,
  nextCursor,
});
const current = { state: 'current', readAt: app.ago(0), note: null } as const;
const part = (name: Part['name'], summary: string): Part => ({
  name,
  summary,
  counts: {},
  ...current,
});
const absent = (name: Part['name']): Part => ({
  ...part(name, 'Not connected'),
  state: 'not-connected',
});

export const problem = (status: number, code: string, detail: string) => ({
  status,
  code,
  title: code,
  detail,
  errors: [],
});
export const noUser = problem(
  401,
  'unauthenticated',
  'No user ID was provided (X-User-ID header).',
);

const me: Schemas['Me'] = {
  userId: 'ada',
  role: 'admin',
  groups: [],
  groupsOmitted: false,
  canListLocks: true,
  teams: [],
  namespaces: [],
  jobs: ['deployments', 'databases', 'locks', 'streams'],
  defaultNamespace: 'default',
};

/** The overview doesn't read pods, so it doesn't know their revision. */
const checkoutProblem = { ...app.checkoutDiagnosis, stillWorks: '3 pods are serving traffic' };

const overview: Schemas['Overview'] = {
  at: app.ago(0),
  summary: '3 issues need attention',
  problemCount: 3,
  problems: [checkoutProblem, db.ordersDiagnosis, rest.streamDiagnosis],
  parts: [
    part('deployments', '1,204 in total, 1 degraded, 3 rolling out'),
    part('databases', '88 in total, 1 with a failed operation'),
    part('locks', '3 of 3 nodes are up, 35 clients waiting; GLOBAL: 3 of 3 regions are up'),
    part('streams', '30 shards on 3 workers, 2 behind'),
    part('windlass', 'Control plane is healthy'),
  ],
  changes: {
    ...current,
    items: [
      {
        kind: 'deployment',
        name: 'checkout',
        at: app.ago(15),
        userId: 'alice',
        summary: 'revision 41: image 1.9.2 -> 1.9.3, env DB_URL removed',
      },
      {
        kind: 'database',
        name: 'orders',
        at: app.ago(32),
        userId: 'windlass',
        summary: 'scale (replicas 3, drift repair): done',
      },
    ],
  },
};

export const defaultResponses: Responses = {
  '/me': me,
  '/overview': overview,
  '/deployments': list(app.deployments),
  '/deployments/checkout': app.checkout,
  '/deployments/checkout/history': list(app.history),
  '/deployments/checkout/pods': list(app.pods),
  '/deployments/checkout/events': list(app.events),
  '/deployments/checkout/logs': app.log,
  '/deployments/checkout/rollback': app.rollback,
  '/deployments/checkout/restart': app.dryRun('restartedAt', null, app.ago(0)),
  '/deployments/checkout/scale': app.dryRun('replicas', '3', '5'),
  '/deployments/checkout/pause': app.dryRun('paused', 'false', 'true'),
  '/deployments/checkout/resume': app.dryRun('paused', 'true', 'false'),
  '/deployments/cart/history': list(app.history.map((each) => ({ ...each, revision: 12 }))),
  '/why/checkout': list([app.checkoutDiagnosis]),
  '/databases': list(db.databases),
  '/databases/orders': db.orders,
  '/databases/orders/operations': list(db.operations),
  '/databases/engines': db.engines,
  '/databases/stock.shop': db.dryRun,
  '/databases/orders-restored.shop': db.dryRun,
  '/databases/orders/drift': db.drift,
  '/databases/orders/connection': db.connection,
  '/databases/orders/credentials': db.credentials,
  '/databases/orders/backups': db.backups,
  '/databases/orders/pods': list(
    app.pods
      .slice(1)
      .map((pod, index) => ({
        ...pod,
        name: `orders-${index}`,
        revision: null,
        isPrimary: index === 0,
      })),
  ),
  '/databases/orders/events': list([]),
  '/databases/orders/logs': '',
  ...Object.fromEntries(db.operations.map((each) => [`/operations/${each.id}`, each])),
  '/why/orders': list([db.ordersDiagnosis]),
  '/dead-letters': list(app.deadLetters),
  ...Object.fromEntries(app.deadLetters.map((each) => [`/dead-letters/${each.id}`, each])),
  '/audit': list(app.audit),
  '/locks': list(rest.locks),
  '/locks/cluster': rest.cluster,
  '/streams': rest.streams,
};

export const empty: Responses = {
  '/me': { ...me, jobs: ['deployments', 'databases'] },
  '/deployments': list([]),
  '/dead-letters': list([]),
  '/overview': {
    ...overview,
    summary: 'No issues found',
    problemCount: 0,
    problems: [],
    parts: [
      part('deployments', 'None'),
      part('databases', 'None'),
      absent('locks'),
      absent('streams'),
      ...overview.parts.slice(-1),
    ],
    changes: { ...current, items: [] },
  },
};

const many = Array.from({ length: 100 }, (_, index) => app.deployment(index));
export const large: Responses = {
  '/deployments': list(many, 'next'),
  '/overview': {
    ...overview,
    summary: '312 issues need attention',
    problemCount: 312,
    problems: many.slice(0, 50).map(({ identifier }) => ({ ...checkoutProblem, name: identifier })),
    parts: [part('deployments', '10,000 in total, 312 degraded'), ...overview.parts.slice(1)],
  },
};

export const longName = 'checkout-payment-provider-reconciliation-worker-eu-central-blue';
const longDeployment = {
  ...app.checkout,
  identifier: longName,
  changedBy: 'alice.longname@corp.example.com',
  image: `registry.example.com/shop/checkout@sha256:${'9f86d081'.repeat(8)}`,
};
const longDiagnosis = { ...app.checkoutDiagnosis, name: longName };
export const long: Responses = {
  '/deployments': list([longDeployment, ...app.deployments]),
  [`/deployments/${longName}`]: longDeployment,
  [`/deployments/${longName}/history`]: list(app.history),
  [`/deployments/${longName}/pods`]: list(
    app.pods.map((pod) => ({ ...pod, name: pod.name.replace('checkout', longName) })),
  ),
  [`/why/${longName}`]: list([longDiagnosis]),
  '/overview': {
    ...overview,
    problems: [longDiagnosis, ...overview.problems.slice(1)],
    changes: {
      ...current,
      items: overview.changes.items.map((each) => ({ ...each, name: longName })),
    },
  },
};

export const paused: Responses = {
  '/deployments/checkout': { ...app.checkout, paused: true, health: 'Suspended' },
  '/why/checkout': list([
    {
      ...app.checkoutDiagnosis,
      severity: 'none',
      state: 'suspended',
      title: 'Paused',
      summary: 'The rollout was paused 14 min ago, so changes do not reach the pods',
      causes: ['1 pod is not running (CrashLoopBackOff)'],
      next: [{ action: 'resume', label: 'Resume' }],
    },
  ]),
};

export const missing: Responses = {
  '/databases/orders': { ...db.orders, healthStatus: 'missing' },
  '/databases/orders/operations': list([]),
};

export const halted: Responses = {
  '/databases/orders': {
    ...db.orders,
    healthStatus: 'halted',
    spec: { ...db.orders.spec, halted: true },
  },
  '/databases/orders/operations': list([]),
  '/why/orders': list([
    {
      ...db.ordersDiagnosis,
      severity: 'none',
      state: 'halted',
      title: 'Halted for 2 d 2 h',
      summary: 'Halted for 2 d 2 h',
      causes: [],
      stillWorks: null,
      next: [],
    },
  ]),
};
