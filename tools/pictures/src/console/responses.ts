/** The API's responses in the scenes. */
import type { Schemas } from '@windlass/api-client';
import * as db from './databases.ts';
import * as app from './deployments.ts';
import * as rest from './locks-and-streams.ts';
import { emptyOverview, overview } from './overview.ts';

/**
 * Keyed by the path after /api/v1. For changes other than dry runs, the method comes first.
 * A string is a log. An object with a numeric `status` is an error.
 */
export type Responses = Readonly<Record<string, object | string>>;

export const list = (items: readonly object[], nextCursor: string | null = null) => ({
  items,
  nextCursor,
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

export const me: Schemas['Me'] = {
  userId: 'ada',
  role: 'admin',
  groups: [],
  groupsOmitted: false,
  canListLocks: true,
  teams: [],
  namespaces: [{ name: 'shop', team: 'shop', hosts: [] }],
  jobs: ['deployments', 'databases', 'locks', 'streams'],
  defaultNamespace: 'default',
};

const ingress: Schemas['IngressStatus'] = {
  dnsRecords: [{ type: 'A', value: '203.0.113.10' }],
  note: null,
  certificate: {
    state: 'valid',
    expiresAt: app.ago(-90_000),
    message: null,
    issuer: "Let's Encrypt R12 (letsencrypt)",
    issuerNote: null,
  },
};

export const defaultResponses: Responses = {
  '/me': me,
  '/overview': overview,
  '/deployments': list(app.deployments),
  '/deployments/checkout': app.checkout,
  '/deployments/checkout/history': list(app.history),
  '/deployments/checkout/pods': list(app.pods),
  '/deployments/checkout/ingress': ingress,
  '/deployments/checkout/events': list(app.events),
  '/deployments/checkout/runs': list(app.runs),
  '/deployments/checkout/export': { spec: app.spec, warnings: [] },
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
    app.pods.slice(1).map((pod, index) => ({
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
  '/secrets/shop': list([]),
  '/audit': list(app.audit),
  '/locks': list(rest.locks),
  '/locks?waited': list(rest.locks.filter(({ waiterCount }) => waiterCount > 0)),
  '/locks/cluster': rest.cluster,
  '/streams': rest.streams,
};

export const empty: Responses = {
  '/me': {
    ...me,
    namespaces: [{ name: 'default', team: null, hosts: [] }],
    jobs: ['deployments', 'databases'],
  },
  '/deployments': list([]),
  '/dead-letters': list([]),
  '/overview': emptyOverview,
};

/** A responder of team shop, who can't read the nodes of the lock manager. */
export const responder: Responses = {
  '/me': {
    ...me,
    role: 'user',
    teams: ['shop'],
    namespaces: [{ name: 'shop', team: 'shop', role: 'responder', hosts: [] }],
  },
  '/locks/cluster': problem(403, 'forbidden', 'Only viewers and admins can see the nodes.'),
};

const many = Array.from({ length: 100 }, (_, index) => app.deployment(index));
export const large: Responses = {
  '/deployments': list(many, 'next'),
  '/overview': {
    ...overview,
    summary: '312 issues need attention',
    problemCount: 312,
    problems: many
      .slice(0, 50)
      .map(({ identifier }) => ({ ...app.checkoutDiagnosis, name: identifier })),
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
  [`/deployments/${longName}/ingress`]: ingress,
  [`/deployments/${longName}/runs`]: list(app.runs),
  [`/deployments/${longName}/history`]: list(app.history),
  [`/deployments/${longName}/pods`]: list(
    app.pods.map((pod) => ({ ...pod, name: pod.name.replace('checkout', longName) })),
  ),
  [`/why/${longName}`]: list([longDiagnosis]),
  '/overview': {
    ...overview,
    problems: [longDiagnosis, ...overview.problems.slice(1)],
    changes: {
      ...overview.changes,
      items: overview.changes.items.map((each) => ({ ...each, name: longName })),
    },
  },
};

export const healthy: Responses = {
  '/deployments/checkout': { ...app.checkout, health: 'Healthy', outsideChanges: [] },
  '/deployments/checkout/pods': list(
    app.pods.slice(1).map((pod) => ({ ...pod, revision: 41, createdAt: app.ago(15) })),
  ),
  '/why/checkout': list([
    { ...app.checkoutDiagnosis, severity: 'none', state: 'healthy', causes: [], next: [] },
  ]),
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
  '/databases/orders': { ...db.orders, healthStatus: 'missing', allowedOperations: ['recreate'] },
  '/databases/orders/operations': list([]),
};

export const halted: Responses = {
  '/databases/orders': {
    ...db.orders,
    healthStatus: 'halted',
    usage: db.createUnknownUsage('The database is not running'),
    allowedOperations: ['resume'],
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
