import type { Outage } from '@windlass/diagnosis';
import { formatCases, listWording } from '@windlass/diagnosis/testing';
import { expect, it } from 'vitest';
import type { DeploymentSpec } from '../spec/index.ts';
import { listDatabaseReferences } from './database-references.ts';
import { diagnoseDeployment } from './diagnose.ts';
import { hasOneWorstProblem } from './problems.ts';
import {
  ago,
  bad,
  createDetails,
  exited,
  good,
  nowMs,
  released,
  revision,
} from './revisions.test-support.ts';
import type { DeploymentDetails, Observed, Revision } from './types.ts';

const envFrom = ['orders-x7k2p-app', 'cache-b4n8q-auth'].map((name) => ({ secretRef: { name } }));
const [before, after] = [
  { ...good, envFrom },
  { ...bad, envFrom },
];
const worked = revision(40, 9_000, { spec: before, previousSpec: null, healthy: true });
const change = (minutes: number, fields: Partial<Revision> = {}) =>
  revision(41, minutes, { spec: after, previousSpec: before, ...fields });

const down: Outage = {
  name: 'orders.shop',
  namespace: 'shop',
  resourceName: 'orders-x7k2p',
  state: 'down',
  since: ago(20),
  lagMs: 60_000,
  until: null,
  text: 'has been down for 20 min',
};
const recovered = (minutes: number): Outage => ({
  ...down,
  state: 'recovered',
  until: ago(minutes),
  text: `was down until ${minutes} min ago`,
});
const gone: Outage = { ...down, state: 'gone' };
const unknown: Outage = { ...down, state: 'unknown', text: 'is in an unknown state' };
const exhausted: Outage = { ...down, state: 'exhausted', text: 'has no free connections' };

type Setup = Partial<Observed> & { readonly last?: Revision; readonly outage?: Outage };

/** By default, unchanged pods crash, and the database went down 20 minutes ago. */
function failing(
  minutes: number,
  { last, outage = down, ...observed }: Setup = {},
): DeploymentDetails {
  const status = last?.status === 'FAILURE' ? 'FAILURE' : 'SUCCESS';
  return {
    ...createDetails(last ? [last, worked] : [worked], observed, { status }),
    unhealthySince: ago(minutes),
    outages: new Map([['orders-x7k2p-app.shop', outage]]),
  };
}

const healthy = { health: 'Healthy', healthMessage: '3 of 3 replicas ready' } as const;
const release = (minutes: number) =>
  failing(0, {
    ...healthy,
    last: released(41, exited, { spec: after, previousSpec: before, endedAt: ago(minutes) }),
  });

function failedJob(minutes: number): Observed['jobs'][number] {
  const lastRun = {
    ...exited,
    name: 'nightly-1',
    state: 'failed',
    at: ago(minutes).toISOString(),
  } as const;
  return {
    name: 'nightly',
    schedule: '0 3 * * *',
    timeZone: 'UTC',
    state: 'scheduled',
    nextRunAt: null,
    lastRun,
  };
}

const brieflyHealthy = change(21, { wasHealthy: true });
const noSecret = {
  healthReason: 'CreateContainerConfigError',
  healthMessage: 'secret "orders-x7k2p-app" not found',
  healthFacts: { missingSecret: { name: 'orders-x7k2p-app' } },
};
const justLost = {
  health: 'Progressing',
  healthReason: 'NotReady',
  healthSince: ago(1),
  downSince: ago(1),
  readyReplicas: 0,
} as const;
const twoOutages = new Map([
  ['orders-x7k2p-app.shop', recovered(1)],
  ['cache-b4n8q-auth.shop', { ...down, name: 'cache.shop' }],
]);

/** Each has the suspects, and the primary action. */
const cases: [string, DeploymentDetails, string, string?][] = [
  ['the database went down first', failing(19), 'orders.shop', 'why'],
  ['the pods were lost just now', failing(1, justLost), 'orders.shop', 'why'],
  [
    'a change lost them just before',
    failing(1, {
      ...justLost,
      last: change(1),
      outage: { ...down, since: ago(0.5), text: 'has been down for 30 s' },
    }),
    '',
  ],
  ['the outage was noticed late', failing(20.5), 'orders.shop', 'why'],
  ['the pods failed first', failing(25), ''],
  ['a change failed just before', failing(20.5, { last: change(20.5) }), '41', 'rollback'],
  ['a change had worked briefly', failing(19, { last: brieflyHealthy }), 'orders.shop', 'why'],
  [
    'that change added the database',
    failing(19, { last: { ...brieflyHealthy, previousSpec: good } }),
    'orders.shop 41',
    'why',
  ],
  ['a change during the outage', failing(15, { last: change(15) }), 'orders.shop 41', 'why'],
  ['a change after the failure', failing(19, { last: change(15) }), 'orders.shop', 'why'],
  [
    'a missing image',
    failing(15, { last: change(15), healthReason: 'ErrImagePull' }),
    '41',
    'rollback',
  ],
  ['no memory', failing(19, { healthReason: 'OOMKilled' }), ''],
  [
    'no connections after a change',
    failing(19, { last: brieflyHealthy, outage: exhausted }),
    'orders.shop 41',
    'why',
  ],
  ['deleted with its Secret', failing(19, { ...noSecret, outage: gone }), 'orders.shop'],
  ['still in back-off', failing(19, { outage: recovered(2) }), 'orders.shop'],
  ['recovered long ago', failing(19, { outage: recovered(7) }), ''],
  ['a failure after the recovery', failing(1, { outage: recovered(2) }), ''],
  [
    'a change after the recovery',
    failing(19, { last: change(1), outage: recovered(2) }),
    '41',
    'rollback',
  ],
  ['one of two has recovered', { ...failing(19), outages: twoOutages }, 'cache.shop', 'why'],
  ['an unknown database', failing(15, { last: change(15), outage: unknown }), '41', 'rollback'],
  ['stale pods', failing(19, { unreadSince: ago(5) }), ''],
  ['healthy pods', failing(19, healthy), ''],
  ['a release during the outage', release(15), 'orders.shop 41', 'why'],
  ['a release before it', release(25), '41'],
  [
    'a job during a past outage',
    failing(0, { ...healthy, jobs: [failedJob(19)], outage: recovered(18) }),
    'orders.shop',
  ],
];

it.for(cases)('finds the suspects: %s', ([, details, suspects, action]) => {
  const { dependency, suspect, next, severity } = diagnoseDeployment(details, nowMs);
  expect([dependency?.name, suspect?.revision].join(' ').trim()).toBe(suspects);
  expect(next.findLast(({ primary }) => primary)?.action).toBe(action);
  expect(severity).toBe(diagnoseDeployment({ ...details, outages: new Map() }, nowMs).severity);
});

it('names the database as the external cause only if no change may be at fault', () => {
  const found = cases.filter(([, details]) => diagnoseDeployment(details, nowMs).externalCause);
  expect(found.map(([name]) => name)).toMatchInlineSnapshot(`
    [
      "the database went down first",
      "the pods were lost just now",
      "the outage was noticed late",
      "a change had worked briefly",
      "a change after the failure",
      "deleted with its Secret",
      "still in back-off",
      "one of two has recovered",
    ]
  `);
});

it('has this wording', async () => {
  const texts = cases.map(([name, details]) => [
    name,
    ...listWording(diagnoseDeployment(details, nowMs)),
  ]);
  await expect(formatCases(texts)).toMatchFileSnapshot('testdata/follow-databases.txt');
});

it('tells whether an alert reports more than one problem', () => {
  const jobs = [failedJob(19), failedJob(500)];
  expect(hasOneWorstProblem(failing(19, { jobs }), nowMs)).toBe(true);
  expect(hasOneWorstProblem(failing(19, { ...healthy, jobs }), nowMs)).toBe(false);
});

const toEnv = (value: string) => ({ env: [{ name: 'DB', value }] });

it.each<[Partial<DeploymentSpec>, string[]]>([
  [toEnv('postgres://app@db-rw:5432/app'), ['db-rw.shop']],
  [toEnv('host=db-ro.sales.svc.cluster.local user=postgres'), ['db-ro.sales']],
  [toEnv('db-rw.example.com'), []],
  [{ args: ['--host=db-rw.sales'] }, ['db-rw.sales']],
  [{ initContainers: [{ name: 'wait', image: 'a', ...toEnv('db-rw') }] }, ['db-rw.shop']],
  [{ env: [{ name: 'DB', secretKeyRef: { name: 'db-app', key: 'uri' } }] }, ['db-app.shop']],
  [{ volumes: [{ name: 'login', secret: { secretName: 'db-app' } }] }, ['db-app.shop']],
])('finds the references of %j', (fields, references) => {
  const details = createDetails([revision(1, 1, { spec: { ...good, ...fields } })]);
  expect(listDatabaseReferences(details)).toEqual(references);
});

it.each([
  ['healthy pods', createDetails([worked], healthy)],
  ['pods whose database is already the suspect', failing(10, { outage: exhausted })],
])('mentions waits for locks, and leads to the database once: %s', (_name, details) => {
  const lockWaits = [{ name: 'orders.shop', namespace: 'shop', text: 'had waits' }];
  const without = diagnoseDeployment(details, nowMs);
  const found = diagnoseDeployment({ ...details, lockWaits }, nowMs);
  expect(found).toMatchObject({ severity: without.severity, title: without.title });
  expect(found.causes).toEqual([...without.causes, 'Its database orders had waits']);
  expect(found.next.filter(({ action }) => action === 'why')).toMatchObject([
    { target: { kind: 'database', name: 'orders.shop' } },
  ]);
});
