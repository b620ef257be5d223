/** Sample overviews: with issues, without any, and for a new user. */
import type { Schemas } from '@windlass/api-client';
import { ordersDiagnosis } from './databases.ts';
import { ago, checkoutDiagnosis, imageChange } from './deployments.ts';
import { cluster, streamDiagnosis } from './locks-and-streams.ts';

type Overview = Schemas['Overview'];
type Part = Overview['parts'][number];
type Tile = NonNullable<Part['tile']>;
type Tone = Tile['segments'][number]['tone'];

const current = { state: 'current', readAt: ago(0), note: null } as const;

function part(name: Part['name'], fields: Partial<Part>): Part {
  const none = { tile: null, problemCount: 0, severity: 'none', advice: null } as const;
  return { name, summary: 'Control plane is healthy', counts: {}, ...none, ...current, ...fields };
}

function job(
  name: Part['name'],
  label: string,
  bar: Partial<Record<Tone, number>>,
  alert: string | null,
  detail: string | null,
): Part {
  const segments = (['healthy', 'progress', 'warning', 'critical'] as const)
    .map((tone) => ({ tone, count: bar[tone] ?? 0, label: `${bar[tone]} ${tone}` }))
    .filter(({ count }) => count > 0);
  const value = bar.healthy ?? 0;
  return part(name, {
    summary: [`${segments.reduce((sum, it) => sum + it.count, 0)} in total`, alert, detail]
      .filter(Boolean)
      .join(', '),
    counts: { total: value },
    tile: { value, label, segments, alert, detail },
    ...(alert && { problemCount: 1, severity: name === 'deployments' ? 'critical' : 'warning' }),
  });
}

function change(
  name: string,
  minutes: number,
  fields: Partial<Overview['changes']['items'][number]>,
): Overview['changes']['items'][number] {
  const none = { summary: '', action: null, fields: [], fieldsOmitted: 0 };
  return {
    kind: 'deployment',
    name,
    at: ago(minutes),
    userId: 'alice',
    state: 'applied',
    ...none,
    ...fields,
  };
}

const replicas = { field: 'replicas', type: 'changed', before: '2', after: '6' } as const;
const applied = [
  change('orders', 32, {
    kind: 'database',
    userId: 'windlass',
    action: 'drift repair',
    fields: [{ ...replicas, before: null, after: '3' }],
  }),
  change('search', 40, { userId: 'grace', fields: [replicas] }),
  change('blog', 52, { userId: 'ci-blog', action: 'created with blog/site:3.1' }),
];

export const overview: Overview = {
  at: ago(0.04),
  summary: '4 issues need attention',
  problemCount: 4,
  problems: [checkoutDiagnosis, ordersDiagnosis, ...cluster.problems, streamDiagnosis],
  parts: [
    job(
      'deployments',
      'of 207 healthy',
      { healthy: 203, progress: 3, critical: 1 },
      '1 degraded',
      '3 rolling out',
    ),
    job(
      'databases',
      'of 18 without issues',
      { healthy: 17, warning: 1 },
      '1 with a failed operation',
      null,
    ),
    job(
      'locks',
      'of 3 nodes up',
      { healthy: 2, critical: 1 },
      'lockmgr-2 unreachable',
      '412 held · 35 waiting',
    ),
    job(
      'streams',
      'of 30 shards caught up',
      { healthy: 18, warning: 2, critical: 10 },
      '10 unread, 2 behind',
      'Highest lag 41 min',
    ),
    part('windlass', {}),
  ],
  changes: {
    ...current,
    items: [
      change('cart', 0.4, { userId: 'bob', state: 'pending', action: 'restarted' }),
      change('checkout', 15, { state: 'suspected', ...imageChange }),
      ...applied,
    ],
  },
};

const outageText =
  "checkout is failing, and its database orders has been down since ada's resize 4 min ago. A rollback of checkout is unlikely to help.";
const down = {
  namespace: 'shop',
  severity: 'critical',
  since: ago(4),
  stillWorks: null,
} as const;

/** A database with its dependant, and one warning of several databases. */
export const groupedOverview: Overview = {
  ...overview,
  summary: '5 issues need attention',
  problemCount: 5,
  problems: [
    {
      ...down,
      kind: 'deployment',
      name: 'checkout',
      state: 'progressing',
      title: 'Pods are not ready',
      summary: 'Progressing for 4 min, with no pods ready (NotReady)',
      causes: [outageText],
      dependency: { name: 'orders', namespace: 'shop', text: outageText },
      next: [
        {
          action: 'why',
          target: { kind: 'database', name: 'orders', namespace: 'shop' },
          label: 'View database orders',
          primary: true,
        },
      ],
    },
    {
      ...down,
      kind: 'database',
      name: 'orders',
      state: 'unhealthy',
      title: 'Unhealthy for 4 min',
      summary: 'No primary is ready',
      causes: [],
      next: [{ action: 'events', label: 'View events' }],
    },
    ...['carts.shop', 'sessions.shop', 'posts.blog'].map((name) => ({
      ...ordersDiagnosis,
      name,
      sharedIssue: 'The backup store is missing (ObjectStore windlass-backups)',
    })),
  ],
};

export const calmOverview: Overview = {
  ...overview,
  summary: 'No issues found',
  problemCount: 0,
  problems: [],
  parts: [
    job('deployments', 'of 207 healthy', { healthy: 207 }, null, null),
    job('databases', 'of 18 without issues', { healthy: 18 }, null, null),
    job('locks', 'of 3 nodes up', { healthy: 3 }, null, '412 held · 35 waiting'),
    job('streams', 'of 30 shards caught up', { healthy: 30 }, null, '3 workers'),
    part('windlass', {}),
  ],
  changes: { ...current, items: applied },
};

const absent = { summary: 'Not connected', state: 'not-connected' } as const;

export const emptyOverview: Overview = {
  ...calmOverview,
  parts: [
    job('deployments', 'in total', {}, null, null),
    job('databases', 'in total', {}, null, null),
    part('locks', { ...absent, advice: 'Set `LOCKS_ADDRESS` on the API' }),
    part('streams', { ...absent, advice: 'Start a lease consumer with the same `NATS_URL`' }),
    part('windlass', {}),
  ],
  changes: { ...current, items: [] },
};
