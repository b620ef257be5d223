/** The sentences for each kind of problem. overview.integration.test.ts checks how they are found. */
import { defaultSpec } from '@windlass/database-model';
import type { DatabaseOperation, DatabaseRecord } from '@windlass/database-store';
import type {
  DeploymentRecord,
  DeploymentStatus,
  ListedRevision,
} from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { createLog } from '@windlass/telemetry';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Pod } from '../cluster/schemas.ts';
import { diagnoseDatabase } from '../databases/diagnose.ts';
import { diagnoseDeployment } from '../deployments/diagnose.ts';
import { describeLoss } from '../streams/shards.ts';
import { assembleOverview, chooseChanges, sortBySeverity } from './assemble.ts';
import type { Change, Diagnosis, PartReport } from './diagnosis.ts';
import { createTimedReader } from './timed-reader.ts';
import { reportWindlass } from './windlass.ts';

const nowMs = Date.parse('2026-12-26T03:12:00Z');
const ago = (minutes: number) => new Date(nowMs - minutes * 60_000);

/** Rows have many fields that no sentence uses. */
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- see above
const row = <Row>(fields: Partial<Row>) => fields as Row;

function lines({ severity, summary, causes, stillWorks, next }: Diagnosis): readonly string[] {
  const steps = next.map(({ label, path }) => path ?? label).join('; ');
  return [`${severity}: ${summary}`, ...causes, stillWorks ?? '', steps].filter(Boolean);
}

describe('a deployment', () => {
  const good = { image: 'shop/co:1.9.2', replicas: 3 };
  const bad = { ...good, image: 'shop/co:1.9.3' };
  const revision = (number: number, minutes: number, fields: Partial<ListedRevision>) =>
    row<ListedRevision>({
      revision: number,
      operation: 'UPDATE',
      status: 'SUCCESS',
      createdBy: 'alice',
      createdAt: ago(minutes),
      previousSpec: null,
      healthy: false,
      error: null,
      ...fields,
    });
  const worked = revision(40, 9_000, { spec: good, healthy: true });
  const broke = revision(41, 15, { spec: bad, previousSpec: good });
  const diagnose = (
    revisions: readonly ListedRevision[],
    deployment: Partial<DeploymentRecord> = {},
    request: Partial<DeploymentStatus['request']> = {},
    pods: readonly Pod[] | null = null,
  ) => {
    const status = {
      request: row<DeploymentStatus['request']>({ status: 'SUCCESS', ...request }),
      deployment: row<DeploymentRecord>({
        health: 'Degraded',
        healthSince: ago(14),
        healthReason: 'CrashLoopBackOff',
        healthMessage: 'pod checkout-7f9: container app keeps exiting',
        readyReplicas: 3,
        unreadSince: null,
        outsideChanges: [],
        ...deployment,
      }),
      revisions,
      deadLetter: null,
      adopted: null,
    };
    return lines(diagnoseDeployment(status, pods, nowMs));
  };

  it('blames the revision that brought the pods, not a later one that kept them', () => {
    const scaled = revision(42, 2, { spec: { ...bad, replicas: 5 }, previousSpec: bad });
    expect(diagnose([scaled, broke, worked])).toEqual([
      'critical: degraded for 14 min: CrashLoopBackOff, container app keeps exiting',
      'since revision 41 by alice, 15 min ago: image 1.9.2 -> 1.9.3',
      '3 pods serve',
      'log before the crash; what revision 41 changed; roll back the pods; /runbooks/crash-loop',
    ]);
  });

  it('warns about a rollout whose pods have had a problem for 2 minutes', () => {
    const progressing = (healthReason: string, minutes: number) => {
      const healthMessage = "container app runs but isn't ready";
      const health = { health: 'Progressing', healthReason, healthMessage } as const;
      return diagnose([broke, worked], { ...health, healthSince: ago(minutes) })[0];
    };
    expect([
      progressing('NotReady', 2),
      progressing('NotReady', 1),
      progressing('Starting', 9),
    ]).toEqual([
      "warning: progressing for 2 min: NotReady, container app runs but isn't ready",
      "none: progressing for 60 s: container app runs but isn't ready",
      "none: progressing for 9 min: container app runs but isn't ready",
    ]);
    const down = { health: 'Progressing', healthReason: 'NotReady', readyReplicas: 0 } as const;
    expect(diagnose([broke], down)[0]).toMatch(/^critical: .*no pod serves/);
  });

  it('offers no rollback if the same pods have worked before', () => {
    expect(diagnose([{ ...broke, healthy: true }, worked], { readyReplicas: 0 })).toEqual([
      'critical: degraded for 14 min, and no pod serves: CrashLoopBackOff, container app keeps exiting',
      'these pods have worked before; they came with revision 41 by alice, 15 min ago: image 1.9.2 -> 1.9.3',
      'log before the crash; /runbooks/crash-loop',
    ]);
  });

  it('does not suggest a rollback of the pods twice', () => {
    const smaller = { ...worked, spec: { ...worked.spec, replicas: 1 } };
    expect(diagnose([{ ...broke, operation: 'ROLLBACK' }, smaller]).at(-1)).not.toContain(
      'roll back',
    );
  });

  it('blames an edit with kubectl that came after the revision', () => {
    const fields = [
      'spec.template.spec.containers[name=app].image',
      'spec.template.metadata.labels.a.io/b',
    ];
    const outsideChanges = [{ manager: 'kubectl-set', at: ago(15).toISOString(), fields }];
    expect(diagnose([worked], { outsideChanges, healthReason: 'ErrImagePull' }).slice(1)).toEqual([
      'kubectl-set changed image, labels.a.io/b 15 min ago, outside of Windlass',
      '3 pods serve',
      'Kubernetes events; roll back the pods; /runbooks/image-pull',
    ]);
  });

  it('names pods that crash while it is paused, and the way back', () => {
    const pods = [row<Pod>({ ready: false, reason: 'CrashLoopBackOff', deletedAt: null })];
    const paused = (readyReplicas: number) =>
      diagnose([broke, worked], { health: 'Suspended', replicas: 3, readyReplicas }, {}, pods);
    expect(paused(3)).toEqual([
      "none: paused for 14 min: changes don't reach the pods",
      "1 pod doesn't run: CrashLoopBackOff",
      'since revision 41 by alice, 15 min ago: image 1.9.2 -> 1.9.3',
      'Kubernetes events; log; what revision 41 changed; roll back to 40; resume',
    ]);
    expect([paused(1)[0], paused(0)[0]]).toEqual([
      "warning: paused for 14 min, and only 1 of 3 pods are ready: changes don't reach the pods",
      "critical: paused for 14 min, and no pod serves: changes don't reach the pods",
    ]);
  });

  it('names edits of the replicas or the image of a healthy one, since its adoption', () => {
    const image = 'spec.template.spec.containers[name=app].image';
    const outsideChanges = [
      { manager: 'kubectl-set', at: ago(5).toISOString(), fields: [image] },
      { manager: 'helm', at: ago(90).toISOString(), fields: [image] },
    ];
    const deployment = { health: 'Healthy', revision: 40, replicas: 0, outsideChanges } as const;
    expect(diagnose([worked], deployment, { createdAt: ago(60) }).slice(1, 4)).toEqual([
      'scaled from 3 to 0, outside of Windlass',
      'kubectl-set changed an image 5 min ago, outside of Windlass',
      expect.stringMatching(/^revision 40/),
    ]);
  });

  it('does not let a change look healthy that is not applied yet', () => {
    const open = revision(41, 1, { spec: bad, previousSpec: good, status: 'OPEN' });
    expect(diagnose([open, worked], { health: 'Healthy' })).toContain(
      "revision 41 isn't applied yet: that needs NATS and a worker",
    );
  });

  it('is a problem if a change or deletion takes minutes, or a change has failed lately', () => {
    const healthy = { health: 'Healthy', healthMessage: 'ready' } as const;
    const open = (minutes: number) => [revision(41, minutes, { spec: bad, status: 'OPEN' })];
    const error = { code: 'refused', message: 'exceeded quota' };
    const failed = (minutes: number) =>
      ({ status: 'FAILURE', error, updatedAt: ago(minutes) }) as const;
    const deleting = (minutes: number) =>
      ({ ...healthy, health: 'Deleting', healthSince: ago(minutes) }) as const;
    const all = [
      diagnose(open(1), healthy),
      diagnose(open(3), healthy),
      diagnose([broke], healthy, failed(5)),
      diagnose([broke], healthy, failed(5_000)),
      diagnose([broke], deleting(1)),
      diagnose([broke], deleting(3)),
      diagnose([broke], { ...healthy, unreadSince: ago(5) }),
    ];
    expect(all.map(([summary]) => summary)).toEqual([
      'none: healthy for 14 min: ready',
      'warning: revision 41 has waited for 3 min: no worker has applied it',
      'warning: revision 41 failed 5 min ago: exceeded quota',
      'none: healthy for 14 min: ready',
      'none: deleting for 60 s',
      'warning: deleting for 3 min',
      'none: unknown: the cluster has not been read for 5 min; it was healthy before',
    ]);
  });
});

describe('a database', () => {
  const operation = (fields: Partial<DatabaseOperation>) =>
    row<DatabaseOperation>({
      type: 'scale',
      change: { replicas: 3 },
      origin: 'user',
      status: 'failed',
      reason: 'no space',
      isSettled: true,
      createdBy: 'alice',
      createdAt: ago(10),
      startedAt: ago(10),
      deadline: ago(-50),
      endedAt: ago(9),
      ...fields,
    });
  const diagnose = (
    operations: readonly DatabaseOperation[],
    fields: Partial<DatabaseRecord> = {},
  ) => {
    const database = row<DatabaseRecord>({
      status: 'present',
      spec: defaultSpec,
      health: 'healthy',
      healthSince: ago(5),
      healthMessage: '',
      unreadSince: null,
      ...fields,
    });
    return lines(diagnoseDatabase({ database, operations }, nowMs));
  };
  const scheduled = (lastBackupAt: Date, backupsReadAt = ago(0)) => ({
    spec: { ...defaultSpec, backupSchedule: '0 1 * * *' },
    backupScheduleSince: ago(90_000),
    lastBackupAt,
    backupsReadAt,
  });

  it('names the worst thing first, and the others after it', () => {
    expect(diagnose([operation({})], scheduled(ago(50 * 60)))).toEqual([
      'warning: scale (replicas 3) failed 9 min ago: no space',
      'alice asked for it 10 min ago',
      'also: no good backup for 2 d 2 h, planned daily at 01:00 UTC',
      'the database is healthy',
      'Kubernetes events; retry the scale; backups; back up now; /runbooks/operation-failed',
    ]);
  });

  it('offers to recreate a resource that is gone', () => {
    expect(diagnose([], { health: 'missing' }).at(-1)).toContain('recreate it, with its data');
  });

  const fine = 'none: healthy for 5 min';
  const running = operation({ status: 'running', isSettled: false });
  const repair = operation({ origin: 'drift', status: 'done' });
  it.each([
    ['a failure that was repeated', diagnose([operation({ status: 'done' }), operation({})]), fine],
    [
      'a failure whose repetition was cancelled',
      diagnose([operation({ status: 'cancelled' }), operation({})]),
      'warning: scale (replicas 3) failed 9 min ago: no space',
    ],
    [
      'a success after the deadline',
      diagnose([operation({ status: 'deadline', change: { replicas: defaultSpec.replicas } })]),
      fine,
    ],
    [
      'an operation past its deadline',
      diagnose([{ ...running, status: 'deadline', deadline: ago(4), reason: '' }]),
      'warning: scale (replicas 3) is past its deadline by 4 min',
    ],
    [
      'a failure before it was recreated',
      diagnose([operation({ type: 'recreate', status: 'done' }), operation({})]),
      fine,
    ],
    ['one missed backup', diagnose([], scheduled(ago(26 * 60))), fine],
    ['backups that nobody has read', diagnose([], scheduled(ago(50 * 60), ago(49 * 60))), fine],
    [
      'a backup that was just made',
      diagnose(
        [operation({ type: 'backup', status: 'done', endedAt: ago(1) })],
        scheduled(ago(50 * 60), ago(2)),
      ),
      fine,
    ],
    ['a lost replica', diagnose([], { health: 'degraded' }), 'warning: degraded for 5 min'],
    ['a rolling restart', diagnose([running], { health: 'degraded' }), 'none: degraded for 5 min'],
    ['an outage', diagnose([running], { health: 'unhealthy' }), 'critical: unhealthy for 5 min'],
    ['four repairs', diagnose(Array(4).fill(repair)), fine],
    [
      'five repairs',
      diagnose(Array(5).fill(repair)),
      'warning: repaired 5 times in an hour, so further repairs are held back',
    ],
  ])('with %s', (_what, [summary], expected) => {
    expect(summary).toBe(expected);
  });
});

describe('the overview', () => {
  const windlass = reportWindlass(
    {
      outbox: { oldestMs: 40_000, unsent: 2 },
      stalled: [{ count: 2, oldestMs: 40_000 }],
      leader: { term: '1', instanceId: null, leasedUntil: ago(3) },
      hasDatabases: true,
      deadLetters: { open: 1, oldestAt: ago(7), newest: { identifier: 'cart', reason: 'refused' } },
    },
    nowMs,
  );
  const failure = { reason: 'no connection', isCertain: true, sinceMs: nowMs - 40_000 };
  const report = (readAtMs: number): PartReport => ({
    summary: 'x',
    counts: {},
    problems: [],
    readAtMs,
  });
  const changes = { value: null, failure };

  it('names the causes in Windlass first, and each one once', () => {
    const { summary, problems } = assembleOverview(
      {
        parts: new Map([
          ['windlass', { value: windlass, failure: null }],
          ['deployments', { value: report(ago(4).getTime()), failure: null }],
        ]),
        changes,
        pings: { nats: failure, kubernetes: null },
      },
      nowMs,
    );
    expect([summary, ...problems.map((each) => `${each.name}: ${each.summary}`)]).toEqual([
      '4 things need somebody',
      'Kubernetes: not read for 4 min, so the health shown here is out of date',
      'NATS: unavailable for at least 40 s',
      "reconciler: no leader for 3 min: direct edits of databases aren't repaired, and backups aren't checked",
      'dead letters: 1 change was given up 7 min ago',
    ]);
  });

  it('ranks what is down now before what is late, or may be lost later', () => {
    const critical = (kind: Diagnosis['kind'], name: string, summary = '', works = false) =>
      row<Diagnosis>({
        kind,
        name,
        summary,
        severity: 'critical',
        since: null,
        stillWorks: works ? 'x' : null,
      });
    const ranked = [
      critical('windlass', 'PostgreSQL', '', true),
      critical('deployment', 'no-pod-serves'),
      critical('stream', 'losing', describeLoss(0)),
      critical('windlass', 'NATS', '', true),
      { ...critical('stream', 'late', describeLoss(80_000)), since: ago(1).toISOString() },
      critical('deployment', 'old-pods-serve', '', true),
    ];
    const [first, second, third, ...rest] = ranked;
    expect(
      sortBySeverity([...rest.toReversed(), second, third, first].flatMap((each) => each ?? [])),
    ).toEqual(ranked);
  });

  it('does not call a late part an outage, and does not hide that it is late', () => {
    const late = { value: null, failure: { ...failure, isCertain: false } };
    const pings = { nats: late.failure, kubernetes: late.failure };
    expect(
      assembleOverview({ parts: new Map([['deployments', late]]), changes, pings }, nowMs),
    ).toMatchObject({
      summary: 'No problems so far; still waiting for deployments',
      problems: [],
    });
  });

  it('shows a change that many newer ones of another deployment follow', () => {
    const change = (name: string, minutes: number) =>
      row<Change>({ kind: 'deployment', name, at: ago(minutes).toISOString() });
    const busy = Array.from({ length: 30 }, (_each, minutes) => change('busy', minutes));
    const culprit = change('cart', 40);
    expect(chooseChanges([culprit, ...busy])).toEqual([...busy.slice(0, 3), culprit]);
  });

  it('says how old a part is that does not answer; one that is not connected is no problem', () => {
    const { parts, problems } = assembleOverview(
      {
        parts: new Map([
          [
            'locks',
            { value: { ...report(nowMs - 45_000), problems: windlass.problems.slice(2) }, failure },
          ],
          ['streams', null],
        ]),
        changes,
        pings: { nats: null, kubernetes: null },
      },
      nowMs,
    );
    expect(parts).toMatchObject([
      { state: 'outdated', summary: 'x', note: '45 s old' },
      { state: 'not-connected' },
    ]);
    expect(problems).toMatchObject([
      { name: 'lock manager', severity: 'critical' },
      { causes: ['cart: refused', 'this may be out of date: it is from 45 s ago'] },
    ]);
  });
});

describe('a part that hangs', () => {
  afterEach(() => vi.useRealTimers());

  it('is not one that is only slow, and a caller can wait for that', async () => {
    vi.useFakeTimers();
    const log = createLog({ app: 'api', level: 'error', format: 'json' });
    const slow = () => new Promise((resolve) => setTimeout(resolve, 2_000, 'late'));
    const reader = createTimedReader(slow, { nowMs: Date.now, log });
    const read = async (waitMs?: number) => {
      const reading = reader({ userId: 'alice' }, waitMs);
      await vi.advanceTimersByTimeAsync(6_000);
      return reading;
    };
    await read();
    expect(await read()).toMatchObject({ failure: { isCertain: false } });
    expect(await read(6_000)).toEqual({ value: 'late', failure: null });
  });

  it('gets 500 ms and one call, and only those who see everything get its last answer', async () => {
    vi.useFakeTimers();
    const isUp = [Promise.resolve('first'), new Promise<string>(() => undefined)];
    const read = vi.fn<() => Promise<string>>(
      () => isUp.shift() ?? Promise.reject(new WindlassError('unavailable', 'down')),
    );
    const log = createLog({ app: 'api', level: 'error', format: 'json' });
    const reader = createTimedReader(read, { nowMs: Date.now, log });
    const ask = async (userId: string | null) => {
      const reading = reader({ userId });
      await vi.advanceTimersByTimeAsync(500);
      return reading;
    };
    expect(await ask(null)).toEqual({ value: 'first', failure: null });
    expect(await ask(null)).toMatchObject({ value: 'first', failure: { isCertain: false } });
    await vi.advanceTimersByTimeAsync(5_000);
    expect(await ask(null)).toMatchObject({ value: 'first', failure: { isCertain: true } });
    expect(read).toHaveBeenCalledTimes(2);
    expect(await ask('alice')).toMatchObject({ value: null, failure: { reason: 'down' } });
  });
});
