import { toCommand } from '@windlass/diagnosis';
import { formatActions, formatCases, formatState, listWording } from '@windlass/diagnosis/testing';
import { expect, it } from 'vitest';
import { parseFacts } from '../health/facts.ts';
import { diagnoseDeployment, summarizeDeployments } from './diagnose.ts';
import { getSeverity, selectUnhealthy } from './problems.ts';
import {
  ago,
  at,
  back,
  bad,
  broke,
  createDetails,
  exited,
  good,
  nowMs,
  released,
  revision,
  worked,
} from './revisions.test-support.ts';
import type { DeploymentDetails, Observed, Revision } from './types.ts';

const diagnose = (details: DeploymentDetails) => diagnoseDeployment(details, nowMs);

const unready = (minutes: number, downSince: Date | null) =>
  progressing('UpdatingReplicas', minutes, { downSince, readyReplicas: 0 });
const progressing = (healthReason: string, minutes: number, more: Partial<Observed> = {}) =>
  rollout({ health: 'Progressing', healthReason, healthSince: ago(minutes), ...more });
const rollout = (observed: Partial<Observed>) => createDetails([broke, worked], observed);

it.each([
  ['a first rollout', unready(9, null), 'none'],
  ['a short outage', unready(9, ago(1)), 'none'],
  ['a long outage', unready(9, ago(2)), 'critical'],
  ['a rollout that began during an outage', unready(0, ago(1)), 'critical'],
])('judges %s without ready pods', (_name, details, severity) => {
  expect(formatState(diagnose(details))).toBe(`${severity} progressing`);
  expect(selectUnhealthy([details], nowMs)).toHaveLength(severity === 'none' ? 0 : 1);
});

it('has the suspected change as data, without the values of variables', () => {
  const before = {
    ...good,
    env: [
      { name: 'A', value: 'hunter1' },
      { name: 'B', value: 'hunter2' },
    ],
  };
  const spec = { ...bad, env: [{ name: 'A', value: 'hunter3' }] };
  const details = createDetails([revision(41, 15, { spec, previousSpec: before }), worked]);
  expect(diagnoseDeployment(details, nowMs).suspect?.fields).toEqual([
    { field: 'image', type: 'changed', before: '1.9.2', after: '1.9.3' },
    { field: 'env A', type: 'changed', before: null, after: null },
    { field: 'env B', type: 'removed', before: null, after: null },
  ]);
});

const listCommands = (details: DeploymentDetails) => {
  const found = diagnose(details);
  return found.next.flatMap((step) => toCommand(step, found)?.args.join(' ') ?? []);
};

it.each([
  ['secret "keys" not found', ['secret set keys KEY']],
  ["couldn't find key TOKEN in Secret shop/keys", ['secret set keys TOKEN']],
  ['configmap "keys" not found', []],
])('suggests setting a secret after: %s', (message, expected) => {
  const observed = { healthReason: 'CreateContainerConfigError', healthFacts: parseFacts(message) };
  const commands = listCommands(createDetails([broke], observed));
  expect(commands.filter((each) => each.startsWith('secret'))).toEqual(expected);
});

it('says that KEY is a placeholder, if the missing key is unknown', () => {
  const healthFacts = { missingSecret: { name: 'keys' } };
  const observed = { healthReason: 'CreateContainerConfigError', healthFacts };
  expect(diagnose(createDetails([broke], observed)).next).toContainEqual(
    expect.objectContaining({ key: 'KEY', condition: expect.stringContaining('KEY') }),
  );
});

it('says how to retry pods that a quota has rejected', () => {
  const observed = { healthReason: 'FailedCreate', healthFacts: { quota: 'exceeded' } } as const;
  expect(diagnose(createDetails([broke], observed)).next).toMatchObject([
    { action: 'events' },
    { action: 'restart', condition: expect.any(String) },
    { path: '/runbooks/quota' },
  ]);
});

it.each([
  'exceeded quota: a',
  'secret "keys" not found',
  'the application redirects the probe to HTTPS',
])(
  'takes no facts from the message of the health, which can quote a probe: %s',
  (healthMessage) => {
    const explain = (observed: Partial<Observed>) => {
      const { title, next } = diagnose(
        createDetails([broke], { healthReason: 'NotReady', ...observed }),
      );
      return { title, next };
    };
    expect(explain({ healthMessage })).toEqual(explain({ healthMessage: '' }));
  },
);

it.each(['OPEN', 'FAILURE'] as const)("has the steps of a revision's error: %s", (status) => {
  const next = [{ action: 'takeover', label: 'Take over', id: 'i-1' }] as const;
  const error = { code: 'foreign-object', message: 'A problem.', next };
  const request = status === 'FAILURE' ? { status, error, updatedAt: ago(1) } : {};
  const revisions = [revision(41, 1, { status, error }), worked];
  expect(listCommands(createDetails(revisions, { health: 'Healthy' }, request))).toContain(
    'takeover i-1',
  );
});

const healthy = { health: 'Healthy' } as const;
const open = (minutes: number) => [revision(41, minutes, { status: 'OPEN' }), worked];
const failed = (minutes: number) => ({ status: 'FAILURE', updatedAt: ago(minutes) }) as const;
const deleting = (minutes: number) => ({ health: 'Deleting', healthSince: ago(minutes) }) as const;

it('selects outages first, and leaves dead letters to their own entry in the overview', () => {
  const deadLettered = { ...failed(1), deadLettered: true };
  const candidates = [
    createDetails([broke], healthy, { identifier: 'failed', ...failed(1) }),
    { ...createDetails([broke], healthy, deadLettered), deadLetter: '7' },
    createDetails([broke], {}, { identifier: 'degraded' }),
    createDetails([broke], { readyReplicas: 0 }, { identifier: 'down' }),
  ];
  expect(selectUnhealthy(candidates, nowMs)).toEqual(['down', 'degraded', 'failed']);
});

it.each([
  ['a failed change', healthy, failed(1)],
  ['a pause with too few pods', { health: 'Suspended', readyReplicas: 1 }, {}],
] as const)(
  "doesn't let %s or a warning hide an expired certificate",
  (_name, observed, request) => {
    const other = { code: 'unknown', field: 'Secret/a', message: 'A problem.' } as const;
    const certificate = { state: 'expired', sinceMs: nowMs } as const;
    const warnings = [other, { ...other, severity: 'critical', certificate } as const];
    const details = createDetails([broke], { ...observed, warnings }, request);
    expect(formatState(diagnose(details))).toBe('critical https-fails');
    expect(getSeverity(details, nowMs)).toBe('critical');
  },
);

const lost = { healthReason: 'NodeNotResponding', healthMessage: 'Pod a', healthSince: ago(0) };
const scaled = revision(42, 2, { spec: { ...bad, replicas: 5 }, previousSpec: bad });
const smaller = { ...worked, spec: { ...worked.spec, replicas: 1 } };

const restart = (number: number, fields: Partial<Revision> = {}) =>
  revision(number, 5, { operation: 'RESTART', ...fields });
const restarted = (earlier: Partial<Revision>, restarts = [restart(42)]) =>
  createDetails([...restarts, { ...broke, ...earlier }, worked]);
const bySecret = [restart(43), restart(42, { restartCause: { kind: 'secret', name: 'keys' } })];
const proven = { healthy: true, wasHealthy: true };

it.each([
  ['a changed secret', restarted(proven, bySecret), 'secret'],
  [
    'a lost node',
    createDetails([broke, worked], { ...lost, readyReplicas: 0, downSince: ago(9) }),
    'node',
  ],
  ['a volume', createDetails([broke, worked], { healthReason: 'VolumeUnreachable' }), undefined],
  ['a new image', createDetails([broke, worked]), undefined],
])('reports whether %s is an external cause', (_name, details, cause) => {
  expect(diagnose(details).externalCause).toBe(cause);
});

const edit = (manager: string, minutes: number, ...more: string[]) => {
  const fields = ['spec.template.spec.containers[name=app].image', ...more];
  return { manager, at: ago(minutes).toISOString(), fields };
};
const edits = [edit('kubectl-set', 5), edit('helm', 90)];
const paused = (readyReplicas: number) => ({
  ...rollout({ health: 'Suspended', readyReplicas }),
  pods: [{ ready: false, reason: 'CrashLoopBackOff', revision: 41, deletedAt: null }],
});

const migrated = [at(41, '8'), { ...at(40, '7'), healthy: true }];
const error = { code: 'release-failed', message: 'The release exited with code 3.' };
const queued = revision(42, 10, { status: 'OPEN' });
const afterRelease = (minutes: number) =>
  createDetails([queued, released(41, {}, { endedAt: ago(minutes) })], healthy);

function releasing(timeoutSeconds: number) {
  const spec = { ...bad, release: { command: ['migrate'], timeoutSeconds } };
  const waiting = released(41, { status: 'running' }, { status: 'OPEN', spec });
  return createDetails([queued, waiting, worked], healthy);
}

function withJob(state: Observed['jobs'][number]['state'], exitCode: number | null = 3) {
  const at = ago(12).toISOString();
  const { message } = exited;
  const lastRun = { name: 'web-a-1', state: 'failed', exitCode, message, at } as const;
  const job = { name: 'a', schedule: '0 3 * * *', timeZone: 'UTC', nextRunAt: at, state, lastRun };
  return createDetails([worked], { ...healthy, replicas: 0, readyReplicas: 0, jobs: [job] });
}

const states: [name: string, details: DeploymentDetails, state: string][] = [
  [
    'a lost node with some of the pods',
    createDetails([worked], { ...lost, health: 'Progressing', readyReplicas: 2 }),
    'warning progressing',
  ],
  ['a rollout with a long outage', unready(9, ago(2)), 'critical progressing'],
  ['a rollout that began during an outage', unready(0, ago(1)), 'critical progressing'],
  ['an unknown exit code', { ...createDetails([broke]), exitCode: null }, 'critical degraded'],
  ['pods that are unready for 1 min', progressing('NotReady', 1), 'none progressing'],
  ['pods that are unready for 2 min', progressing('NotReady', 2), 'warning progressing'],
  ['only unready pods', progressing('NotReady', 2, { readyReplicas: 0 }), 'critical progressing'],
  ['pods that start slowly', progressing('Starting', 9), 'none progressing'],
  ['a pause with one ready pod', paused(1), 'warning suspended'],
  ['a pause without ready pods', paused(0), 'critical suspended'],
  [
    'outside edits before and since the adoption',
    createDetails(
      [worked],
      { ...healthy, revision: 40, replicas: 0, outsideChanges: edits },
      { createdAt: ago(60) },
    ),
    'none stopped',
  ],
  ['a change that has waited 1 min', createDetails(open(1), healthy), 'none healthy'],
  ['a change that has waited 3 min', createDetails(open(3), healthy), 'warning change-waits'],
  ['a recent failure', createDetails([broke], healthy, failed(5)), 'warning change-failed'],
  ['an old failure', createDetails([broke], healthy, failed(5_000)), 'none healthy'],
  ['a deletion after 1 min', createDetails([broke], deleting(1)), 'none deleting'],
  ['a deletion after 3 min', createDetails([broke], deleting(3)), 'warning deleting'],
  [
    'an unread cluster',
    createDetails([broke], { ...healthy, unreadSince: ago(5) }),
    'none unknown',
  ],
  ['a release that needs no data warning', createDetails(migrated, healthy), 'none healthy'],
  [
    'a rollback past a release',
    createDetails([back(42, 40), ...migrated], healthy),
    'none healthy',
  ],
  ['a release within its timeout', releasing(900), 'none releasing'],
  ['a release past its timeout', releasing(600), 'warning change-waits'],
  ['a change that waits 1 min after a release', afterRelease(1), 'none healthy'],
  ['a change that waits 3 min after a release', afterRelease(3), 'warning change-waits'],
  ['a suspended job', withJob('suspended'), 'none stopped'],
];

it.each(states)('diagnoses %s', (_name, details, state) => {
  expect(formatState(diagnose(details))).toBe(state);
});

const deletion = { type: 'DELETE', status: 'CREATED' } as const;
const rejected = { status: 'FAILURE' } as const;
const unstarted = { ready: false, reason: 'ErrImagePull', revision: 41, deletedAt: null };

it.each([
  ['rollback', 'during a deletion', createDetails([broke, worked], {}, deletion)],
  ['resume', 'during a deletion', createDetails([worked], { health: 'Suspended' }, deletion)],
  [
    'rollback',
    'after it has failed',
    createDetails([{ ...back(42, 40), ...rejected }, broke, worked], {}, failed(1)),
  ],
  [
    'restart',
    'after it has failed',
    createDetails([restart(42, rejected), worked], { health: 'Missing' }, failed(1)),
  ],
  ['logs', 'of paused pods that never started', { ...paused(0), pods: [unstarted] }],
  ['run-job', 'while the job is running', withJob('running')],
  ['run-logs', 'of a job that never exited', withJob('scheduled', null)],
  [
    'run-logs',
    'of a release without a Job',
    createDetails(
      [
        released(
          41,
          { status: 'running', uid: null, startedAt: ago(1).toISOString() },
          { status: 'OPEN' },
        ),
      ],
      healthy,
    ),
  ],
  [
    'run-logs',
    'of a release whose Job has expired',
    { ...createDetails([released(41, exited)], {}, failed(20_000)), deployment: null },
  ],
])('does not suggest %s %s', (action, _when, details) => {
  expect(diagnose(details).next.map((step) => step.action)).not.toContain(action);
});

it("names the key that the pods need, and doesn't set a database's secret", () => {
  const advise = (source: object) => {
    const env = [{ name: 'A', secretKeyRef: { name: 'keys', key: 'token' }, ...source }];
    const healthFacts = { missingSecret: { name: 'keys' } };
    const observed = { healthReason: 'CreateContainerConfigError', healthFacts };
    return listCommands(createDetails([{ ...broke, spec: { ...bad, env } }], observed));
  };
  expect(advise({})).toEqual([expect.stringMatching(/^get events /), 'secret set keys token']);
  expect(advise({ database: { name: 'orders', key: 'password' } })).toEqual([
    expect.stringMatching(/^get events /),
    'why database/orders',
  ]);
});

const remedies: [
  name: string,
  details: DeploymentDetails,
  state: string,
  suspectedRevision: number | null,
  actions: string,
][] = [
  [
    'crashing pods that a later revision kept',
    createDetails([scaled, broke, worked]),
    'critical degraded',
    41,
    'logs, compare 41, rollback, /runbooks/crash-loop',
  ],
  [
    'a node that was just lost',
    rollout({ ...lost, readyReplicas: 0, downSince: ago(0) }),
    'critical degraded',
    null,
    'events, /runbooks/node-lost',
  ],
  [
    'an outage that is older than the revision',
    rollout({ readyReplicas: 0, downSince: ago(20) }),
    'critical degraded',
    41,
    'logs, compare 41, rollback 40, /runbooks/crash-loop',
  ],
  [
    'pods that were healthy before',
    createDetails([{ ...broke, healthy: true }, worked], { readyReplicas: 0 }),
    'critical degraded',
    null,
    'logs, /runbooks/crash-loop',
  ],
  [
    'a secret that restarted proven pods',
    restarted(proven, bySecret),
    'critical degraded',
    42,
    'logs, /runbooks/crash-loop',
  ],
  [
    'a secret that restarted briefly healthy pods',
    restarted({ wasHealthy: true }, bySecret),
    'critical degraded',
    42,
    'logs, /runbooks/crash-loop',
  ],
  [
    'a restart of pods that were never healthy',
    restarted({}),
    'critical degraded',
    41,
    'logs, compare 41, rollback 40, /runbooks/crash-loop',
  ],
  [
    'a restart of proven pods',
    restarted(proven),
    'critical degraded',
    42,
    'logs, /runbooks/crash-loop',
  ],
  [
    'a restart of briefly healthy pods',
    restarted({ wasHealthy: true }),
    'critical degraded',
    42,
    'logs, rollback 40, /runbooks/crash-loop',
  ],
  [
    'pods that were healthy after their restart',
    restarted({ healthy: true }, [restart(42, { healthy: true })]),
    'critical degraded',
    null,
    'logs, /runbooks/crash-loop',
  ],
  [
    'pods that were already rolled back',
    createDetails([{ ...broke, operation: 'ROLLBACK' }, smaller]),
    'critical degraded',
    41,
    'logs, compare 41, /runbooks/crash-loop',
  ],
  [
    'an edit with kubectl after the revision',
    createDetails([worked], {
      outsideChanges: [edit('kubectl-set', 15, 'spec.template.metadata.labels.a.io/b')],
      healthReason: 'ErrImagePull',
    }),
    'critical degraded',
    null,
    'events, rollback, /runbooks/image-pull',
  ],
  [
    'pods that crash during a pause',
    paused(3),
    'none suspended',
    41,
    'events, logs, compare 41, rollback 40, resume',
  ],
  [
    'pods that crash after a release',
    createDetails(migrated),
    'critical degraded',
    41,
    'logs, compare 41, rollback 40, /runbooks/crash-loop',
  ],
  [
    'a failed release',
    createDetails([released(41, exited), worked], healthy, { ...failed(5), error }),
    'warning change-failed',
    41,
    'run-logs, compare 41, /runbooks/release-failed',
  ],
  [
    'a failed job',
    withJob('scheduled'),
    'warning job-failed',
    null,
    'run-logs, run-job, /runbooks/job-failed',
  ],
  [
    'a job without a log',
    withJob('running', null),
    'warning job-failed',
    null,
    '/runbooks/job-failed',
  ],
  [
    'an overdue job',
    withJob('overdue'),
    'warning job-overdue',
    null,
    'run-job, /runbooks/job-failed',
  ],
];

it.each(remedies)(
  'finds the cause and the remedy of %s',
  (_name, details, state, suspect, actions) => {
    const diagnosis = diagnose(details);
    expect(formatState(diagnosis)).toBe(state);
    expect(formatActions(diagnosis)).toBe(actions);
    expect(diagnosis.suspect?.revision ?? null).toBe(suspect);
  },
);

it('words each case as in the snapshot', async () => {
  const first = { ...releasing(900), deployment: null };
  const texts = [
    ...[...states, ...remedies].map(([name, details]) => [name, ...listWording(diagnose(details))]),
    ['the overview during a first release', summarizeDeployments({}, [first], nowMs).summary],
  ];
  await expect(formatCases(texts)).toMatchFileSnapshot('testdata/diagnose.txt');
});

it('counts deployments whose first revision is open or has failed, as the list does', () => {
  const first = { ...releasing(900), deployment: null };
  const pending = { ...first, revisions: [] };
  const failed = { ...pending, request: { ...first.request, status: 'FAILURE' as const } };
  const deleted = { ...pending, request: { ...first.request, type: 'DELETE' as const } };
  const { counts, tile } = summarizeDeployments(
    { Healthy: 1 },
    [first, pending, failed, deleted],
    nowMs,
  );
  expect(counts).toMatchObject({ total: 4, degraded: 1, releasing: 1, rolling: 1 });
  expect(tile).toMatchObject({
    label: 'of 4 healthy',
    alert: '1 degraded',
    detail: '2 rolling out',
  });
});
