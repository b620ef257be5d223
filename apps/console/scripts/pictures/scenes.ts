/** What is photographed, and what the API answers for it. */
import type { Schemas } from '@windlass/api-client';
import * as db from './databases.ts';
import * as app from './deployments.ts';
import * as rest from './locks-and-streams.ts';

/** By path after /api/v1. A string is a log. */
export type Answers = Readonly<Record<string, object | string>>;

export type Scene = {
  readonly path: string;
  readonly answers?: Answers;
  /** `late`: the API fails after the page is filled. */
  readonly outage?: 'hangs' | 'fails' | 'late';
  /** The name of a button to press. */
  readonly click?: string;
};

type Part = Schemas['Overview']['parts'][number];

const list = (items: readonly object[], nextCursor: string | null = null) => ({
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
  ...part(name, 'not connected'),
  state: 'not-connected',
});

const me: Schemas['Me'] = {
  userId: 'ada',
  role: 'admin',
  groups: [],
  groupsOmitted: false,
  teams: [],
  namespaces: [],
  jobs: ['deployments', 'databases', 'locks', 'streams'],
  defaultNamespace: 'default',
};

/** The overview doesn't read pods, so it doesn't know their revision. */
const checkoutProblem = { ...app.checkoutDiagnosis, stillWorks: '3 pods serve' };

const overview: Schemas['Overview'] = {
  at: app.ago(0),
  summary: '3 things need somebody',
  problemCount: 3,
  problems: [checkoutProblem, db.ordersDiagnosis, rest.streamDiagnosis],
  parts: [
    part('deployments', '1,204 in total, 1 degraded, 3 rolling'),
    part('databases', '88 in total, 1 without a fresh backup'),
    part('locks', '3 of 3 nodes, 35 clients wait; GLOBAL: any region may fail'),
    part('streams', '30 shards on 3 workers, 2 behind'),
    part('windlass', 'windlass-7f reconciles; outbox empty; 0 dead letters'),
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
        summary: 'scale (replicas 3), to undo a direct edit: done',
      },
    ],
  },
};

export const usualAnswers: Answers = {
  '/me': me,
  '/overview': overview,
  '/deployments': list(app.deployments),
  '/deployments/checkout': app.checkout,
  '/deployments/checkout/history': list(app.history),
  '/deployments/checkout/pods': list(app.pods),
  '/deployments/checkout/events': list(app.events),
  '/deployments/checkout/logs': app.log,
  '/deployments/checkout/rollback': app.rollback,
  '/why/checkout': list([app.checkoutDiagnosis]),
  '/databases': list(db.databases),
  '/databases/orders': db.orders,
  '/databases/orders/operations': list(db.operations),
  '/databases/orders/drift': db.drift,
  '/databases/orders/connection': db.connection,
  '/why/orders': list([db.ordersDiagnosis]),
  '/dead-letters': list(app.deadLetters),
  '/audit': list(app.audit),
  '/locks': list(rest.locks),
  '/locks/cluster': rest.cluster,
  '/streams': rest.streams,
};

const empty: Answers = {
  '/me': { ...me, jobs: ['deployments', 'databases'] },
  '/deployments': list([]),
  '/overview': {
    ...overview,
    summary: 'No problems',
    problemCount: 0,
    problems: [],
    parts: [
      part('deployments', 'none'),
      part('databases', 'none'),
      absent('locks'),
      absent('streams'),
      ...overview.parts.slice(-1),
    ],
    changes: { ...current, items: [] },
  },
};

const many = Array.from({ length: 100 }, (_, index) => app.deployment(index));
const large: Answers = {
  '/deployments': list(many, 'next'),
  '/overview': {
    ...overview,
    summary: '312 things need somebody',
    problemCount: 312,
    problems: many.slice(0, 50).map(({ identifier }) => ({ ...checkoutProblem, name: identifier })),
    parts: [part('deployments', '10,000 in total, 312 degraded'), ...overview.parts.slice(1)],
  },
};

const name = 'checkout-payment-provider-reconciliation-worker-eu-central-blue';
const longDeployment = {
  ...app.checkout,
  identifier: name,
  changedBy: 'alice.longname@corp.example.com',
  image: `registry.example.com/shop/checkout@sha256:${'9f86d081'.repeat(8)}`,
};
const longDiagnosis = { ...app.checkoutDiagnosis, name };
const long: Answers = {
  '/deployments': list([longDeployment, ...app.deployments]),
  [`/deployments/${name}`]: longDeployment,
  [`/deployments/${name}/history`]: list(app.history),
  [`/deployments/${name}/pods`]: list(
    app.pods.map((pod) => ({ ...pod, name: pod.name.replace('checkout', name) })),
  ),
  [`/why/${name}`]: list([longDiagnosis]),
  '/overview': {
    ...overview,
    problems: [longDiagnosis, ...overview.problems.slice(1)],
    changes: { ...current, items: overview.changes.items.map((each) => ({ ...each, name })) },
  },
};

function statesOf(page: string, path: string): Record<string, Scene> {
  return {
    [page]: { path },
    [`${page}-empty`]: { path, answers: empty },
    [`${page}-large`]: { path, answers: large },
    [`${page}-long`]: { path, answers: long },
    [`${page}-loading`]: { path, outage: 'hangs' },
    [`${page}-failed`]: { path, outage: 'fails' },
    [`${page}-old`]: { path, outage: 'late' },
  };
}

export const scenes: Readonly<Record<string, Scene>> = {
  ...statesOf('overview', '/'),
  ...statesOf('deployments', '/deployments'),
  deployment: { path: '/deployments/checkout' },
  'deployment-long': { path: `/deployments/${name}`, answers: long },
  'deployment-logs': { path: '/deployments/checkout?tab=logs&previous=true' },
  'deployment-rollback': { path: '/deployments/checkout', click: 'roll back to 40' },
  databases: { path: '/databases' },
  database: { path: '/databases/orders' },
  'database-resize': { path: '/databases/orders', click: 'Resize…' },
  'dead-letters': { path: '/dead-letters' },
  locks: { path: '/locks' },
  'locks-global': {
    path: '/locks?scope=GLOBAL',
    answers: { '/locks/cluster': rest.globalCluster },
  },
  'locks-release': { path: '/locks', click: 'Force-release… invoice-42' },
  'locks-not-connected': { path: '/locks', answers: empty },
  streams: { path: '/streams' },
  audit: { path: '/audit' },
};
