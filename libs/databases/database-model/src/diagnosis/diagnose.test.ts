import type { Diagnosis } from '@windlass/diagnosis';
import { formatActions, formatCases, formatState, listWording } from '@windlass/diagnosis/testing';
import { expect, it } from 'vitest';
import { findConflict } from '../operations/find-conflict.ts';
import { isOperationCode, operationCodes } from '../operations/operation-codes.ts';
import { stopDependents } from '../operations/queue.ts';
import type { Database, Operation } from '../operations/records.ts';
import { addStops, defaultSpec } from '../spec/index.ts';
import { read, toUsage, unread } from '../usage/readings.test-support.ts';
import { suggestAfter } from './advice.ts';
import { describeLastRestore, diagnoseDatabase } from './diagnose.ts';
import { ago, nowMs, operation, toDatabase } from './facts.test-support.ts';
import type { DatabaseFacts } from './types.ts';
import { addUsage } from './usage-findings.ts';

function diagnose(
  operations: readonly Operation[],
  fields: Partial<Database> = {},
  cluster: Pick<DatabaseFacts, 'backupObstacle'> = { backupObstacle: null },
) {
  const database = toDatabase(fields);
  const accepts = (type: Operation['type']) => findConflict({ type }, database) === null;
  return diagnoseDatabase({ database, operations, accepts, ...cluster }, nowMs);
}

const scheduled = (lastBackupAt: Date | null, backupsReadAt = ago(0)) => ({
  spec: { ...defaultSpec, backupSchedule: '0 1 * * *' },
  backupScheduleSince: ago(90_000),
  lastBackupAt,
  backupsReadAt,
});

const twoProblems = diagnose([operation()], scheduled(ago(50 * 60)));

it('offers the remedies of all problems, for the worst one first', () => {
  expect(formatActions(twoProblems)).toBe(
    'events, retry, backups, backup, /runbooks/operation-failed',
  );
});

it('warns of long provisioning that no operation explains', () => {
  const getSeverity = (status: Operation['status']) =>
    diagnose([operation({ status })], { health: 'provisioning' }).severity;
  expect(getSeverity('done')).toBe('warning');
  expect(getSeverity('running')).toBe('none');
});

it('gives a new database time for its first start', () => {
  const creating = [operation({ type: 'create', status: 'running' })];
  expect(diagnose(creating, { health: 'unhealthy', healthSince: ago(0) }).severity).toBe('none');
  expect(diagnose(creating, { health: 'unhealthy' }).severity).toBe('critical');
});

it('offers to recreate a missing resource', () => {
  expect(formatActions(diagnose([], { health: 'missing' }))).toContain('recreate');
});

const unscheduled = { spec: defaultSpec };
const archiving = (minutes: number) => ({
  ...scheduled(null),
  backupStore: 'store',
  backupScheduleSince: ago(minutes),
});
const failedBackup = { backupResult: { status: 'failed', message: 'exit status 4' } } as const;
const replicated = (fields: Partial<Database['spec']> = {}): Partial<Database> => ({
  operator: 'cloudnative-pg',
  spec: { ...defaultSpec, backupsDeclined: true, replicas: 3, ...fields },
});
const lost = { operator: 'cloudnative-pg', health: 'missing', healthReason: 'NotFound' } as const;
const healthy = 'none healthy';
const running = operation({ status: 'running', isSettled: false, startedAt: ago(1) });
const repair = operation({ origin: 'drift', status: 'done' });
/** With weekly restore tests, of which the last one was skipped. */
function tested(provenDaysAgo: number): Partial<Database> {
  return {
    ...scheduled(ago(9)),
    verifyEveryDays: 7,
    verifySince: ago(100 * 1_440),
    lastRestoredAt: ago(provenDaysAgo * 1_440),
    restoreTest: { status: 'skipped', reason: 'The quota is used up.', at: ago(1).toISOString() },
  };
}

const cases: [name: string, diagnosis: Diagnosis, state: string][] = [
  ['a failed operation and missing backups', twoProblems, 'warning operation-failed'],
  [
    'no synchronous standby',
    diagnose([], { health: 'unhealthy', healthReason: 'NoStandby' }),
    'critical unhealthy',
  ],
  [
    'no failover quorum',
    diagnose([], { health: 'unhealthy', healthReason: 'NoFailoverQuorum' }),
    'critical unhealthy',
  ],
  ['a missing resource', diagnose([], { health: 'missing' }), 'critical missing'],
  ['a successful restore', diagnose([], { lastRestoredAt: ago(7) }), healthy],
  [
    'no schedule on CloudNativePG',
    diagnose([], { ...unscheduled, name: 'orders.shop', operator: 'cloudnative-pg' }),
    'warning no-backups',
  ],
  [
    'a restored copy',
    diagnose([], { spec: { ...toDatabase({}).spec, config: addStops({}), restoredFrom: {} } }),
    healthy,
  ],
  ['a successful retry', diagnose([operation({ status: 'done' }), operation()]), healthy],
  [
    'a cancelled retry',
    diagnose([operation({ status: 'cancelled' }), operation()]),
    'warning operation-failed',
  ],
  [
    'a success after the deadline',
    diagnose([operation({ status: 'deadline', change: { replicas: defaultSpec.replicas } })]),
    healthy,
  ],
  [
    'an operation past its deadline',
    diagnose([{ ...running, status: 'deadline', startedAt: ago(10), deadline: ago(4) }]),
    'warning operation-stuck',
  ],
  [
    'a failure before a recreation',
    diagnose([operation({ type: 'recreate', status: 'done' }), operation()]),
    healthy,
  ],
  ['one missed backup', diagnose([], scheduled(ago(26 * 60))), healthy],
  ['backups that were not read yet', diagnose([], scheduled(ago(50 * 60), ago(49 * 60))), healthy],
  [
    'a recent manual backup',
    diagnose(
      [operation({ type: 'backup', status: 'done', endedAt: ago(1) })],
      scheduled(ago(50 * 60), ago(2)),
    ),
    healthy,
  ],
  ['no schedule', diagnose([], unscheduled), 'warning no-backups'],
  [
    'a schedule that is being set',
    diagnose([{ ...running, type: 'schedule-backups' }], unscheduled),
    healthy,
  ],
  ['no schedule while halted', diagnose([], { ...unscheduled, health: 'halted' }), 'none halted'],
  [
    'a schedule without its plugin',
    diagnose([], { ...scheduled(ago(1)), operator: 'cloudnative-pg' }),
    'warning no-backups',
  ],
  ['a first backup that may still run', diagnose([], archiving(59)), 'warning no-backups'],
  [
    'a first backup that only the operator has seen',
    diagnose([], { ...archiving(1), backupResult: { status: 'done', message: '' } }),
    healthy,
  ],
  [
    'a first backup that has failed',
    diagnose([], { ...archiving(1), ...failedBackup, backupsReadAt: null }),
    'warning backups-missing',
  ],
  [
    'a failure after backups were turned on again',
    diagnose([], { ...archiving(1), ...failedBackup, lastBackupAt: ago(90) }),
    'warning backups-missing',
  ],
  [
    'one failure of a schedule that has worked',
    diagnose([], { ...scheduled(ago(90)), ...failedBackup }),
    healthy,
  ],
  [
    'a schedule of KubeDB before its first run',
    diagnose([], { ...archiving(1), backupStore: null }),
    'warning no-backups',
  ],
  ['an archive without a backup', diagnose([], archiving(60)), 'warning backups-missing'],
  ['uploads that have just begun to fail', diagnose([], { archivingFailsSince: ago(0) }), healthy],
  [
    'a halt during that outage',
    diagnose([], {
      archivingFailsSince: ago(1),
      spec: { ...defaultSpec, halted: true },
      health: 'halted',
    }),
    'warning archiving-fails',
  ],
  [
    'an outage of the bucket',
    diagnose([], { archivingFailsSince: ago(1) }),
    'warning archiving-fails',
  ],
  [
    'a missing store, which also stops the uploads',
    diagnose([], { backupStore: 'store', backupStoreMissing: true, archivingFailsSince: ago(9) }),
    'warning backup-store-missing',
  ],
  ['a missing store that is no longer used', diagnose([], { backupStoreMissing: true }), healthy],
  [
    'a failed restore',
    diagnose([], { ...scheduled(ago(9)), restoreFailedAt: ago(1) }),
    'warning restore-failed',
  ],
  ['one missed restore test', diagnose([], tested(13)), healthy],
  ['two missed restore tests', diagnose([], tested(14)), 'warning restore-overdue'],
  [
    'restore tests that were just turned on',
    diagnose([], { ...tested(14), verifySince: ago(9) }),
    healthy,
  ],
  [
    'a restore that was never proven',
    diagnose([], { ...tested(0), lastRestoredAt: null }),
    'warning restore-overdue',
  ],
  [
    'restore tests without backups',
    diagnose([], { ...tested(14), spec: toDatabase({}).spec }),
    healthy,
  ],
  [
    'the broken copy of a restore test',
    diagnose([operation({ type: 'create' })], {
      testOf: 'id',
      health: 'missing',
      spec: { ...defaultSpec, restoredFrom: { database: 'books' } },
    }),
    'none provisioning',
  ],
  [
    'a failed restore after backups were declined',
    diagnose([], { restoreFailedAt: ago(1) }),
    healthy,
  ],
  [
    'a failed backup',
    diagnose([operation({ type: 'backup' })], scheduled(ago(11))),
    'warning operation-failed',
  ],
  [
    'the same before a good one',
    diagnose([operation({ type: 'backup' })], scheduled(ago(2))),
    healthy,
  ],
  ['three replicas', diagnose([], replicated()), 'warning asynchronous'],
  ['two replicas', diagnose([], replicated({ replicas: 2 })), 'warning asynchronous'],
  ['three replicas on KubeDB', diagnose([], { ...replicated(), operator: 'kubedb' }), healthy],
  ['synchronous replicas', diagnose([], replicated({ synchronous: true })), healthy],
  [
    'replicas that may lose writes',
    diagnose([], replicated({ synchronousDeclined: true })),
    healthy,
  ],
  ['a lost replica', diagnose([], { health: 'degraded' }), 'warning degraded'],
  ['a rolling restart', diagnose([running], { health: 'degraded' }), 'none degraded'],
  [
    'an outage during an operation that hangs',
    diagnose([{ ...running, startedAt: ago(3) }], { health: 'unhealthy' }),
    'critical unhealthy',
  ],
  ['an outage', diagnose([running], { health: 'unhealthy' }), 'critical unhealthy'],
  ['lost volumes', diagnose([], { ...lost, ...scheduled(ago(9)) }), 'critical missing'],
  ['lost volumes without a backup', diagnose([], lost), 'critical missing'],
  ['four repairs', diagnose(Array(4).fill(repair)), healthy],
  ['five repairs', diagnose(Array(5).fill(repair)), 'warning repairs-held-back'],
];

it.each(cases)('diagnoses %s', (_name, diagnosis, state) => {
  expect(formatState(diagnosis)).toBe(state);
});

const noKubeStash = 'Backups require KubeStash, which is not installed in the cluster.';
const scheduling = operation({ type: 'schedule-backups', change: { backupSchedule: '0 3 * * *' } });
const overdue = scheduled(ago(50 * 60));
const unrestorable = { ...scheduled(ago(9)), restoreFailedAt: ago(1) };
const halted = { spec: { ...overdue.spec, halted: true }, health: 'halted' } as const;
const backUp = /\b(backup|verify),/;
const schedule = /schedule-backups|retry,/;
const deletion = operation({ type: 'delete', removesData: true, startedAt: null });
const [stop] = stopDependents(operation({ type: 'backup' }), 'failed', [deletion], defaultSpec);

const deadEnds: [name: string, diagnosis: Diagnosis, suggestion: RegExp][] = [
  [
    'a schedule without KubeStash',
    diagnose([], unscheduled, { backupObstacle: noKubeStash }),
    schedule,
  ],
  ['a schedule before the cluster was read', diagnose([], unscheduled, {}), schedule],
  [
    'a schedule that lacked KubeStash',
    diagnose([{ ...scheduling, code: 'backups-unavailable', reason: noKubeStash }], unscheduled),
    schedule,
  ],
  ['a schedule that has failed twice', diagnose([scheduling, scheduling], unscheduled), schedule],
  ['a backup that has just failed', diagnose([operation({ type: 'backup' })], overdue), backUp],
  [
    'a deletion that a failure has stopped',
    diagnose([{ ...deletion, ...stop, reason: 'reworded' }]),
    /retry/i,
  ],
  [
    'a deletion that an earlier version has ended',
    diagnose([{ ...deletion, code: 'unknown' }]),
    /retry/i,
  ],
  [
    'synchronous replication with unsafe parameters',
    diagnose([], replicated({ config: { synchronous_commit: 'off' } })),
    /turn-on-synchronous/,
  ],
  ['a second backup at once', diagnose([{ ...running, type: 'backup' }], overdue), backUp],
  [
    'a backup while uploads fail',
    diagnose([], { ...overdue, archivingFailsSince: ago(9) }),
    backUp,
  ],
  [
    'a backup without its store',
    diagnose([], { ...archiving(60), backupStoreMissing: true }),
    backUp,
  ],
  ['a backup without its plugin', diagnose([], { ...overdue, operator: 'cloudnative-pg' }), backUp],
  ['a backup of a halted database', diagnose([], { ...unrestorable, ...halted }), backUp],
  ['a restore without a backup', diagnose([], { ...lost, ...scheduled(null) }), /\brestore,/],
  [
    'logs of a pod without a node',
    diagnose([], { health: 'unhealthy', healthReason: 'Unschedulable' }),
    /logs,/,
  ],
  [
    'logs from a lost node',
    diagnose([], { health: 'unhealthy', healthReason: 'NodeNotResponding' }),
    /logs,/,
  ],
];

it.each(deadEnds)('does not suggest %s', (_name, diagnosis, suggestion) => {
  expect(`${formatActions(diagnosis)}, ${diagnosis.advice}`).not.toMatch(suggestion);
});

it('only suggests a recreation without volumes under a condition, and a valid name for a restore', () => {
  const recreate = { action: 'recreate', label: expect.any(String), condition: expect.any(String) };
  expect(diagnose([], lost).next[0]).toEqual(recreate);
  expect(diagnose([], { ...lost, ...scheduled(ago(9)) }).next.slice(0, 2)).toEqual([
    expect.objectContaining({ action: 'restore', copy: 'orders-restored' }),
    recreate,
  ]);
});

it.each([
  ['stop-rejected', 'warning operation-failed'],
  ['unknown', healthy],
  ['operator-failed', healthy],
] as const)('diagnoses a cancelled operation that has failed with %s', (code, state) => {
  expect(formatState(diagnose([operation({ code, isCancelled: true })]))).toBe(state);
});

it('shows the steps of a failed operation, and never starts with a deletion', () => {
  const diagnosis = diagnose([operation({ type: 'resume', code: 'volumes-lost' })]);
  expect(formatActions(diagnosis)).toContain('backups, delete');
  for (const code of Object.keys(operationCodes).filter(isOperationCode)) {
    const next = suggestAfter(code, toDatabase({}));
    expect(next[0]?.action).not.toBe('delete');
    expect(next.filter(({ action, condition }) => action === 'delete' && !condition)).toEqual([]);
  }
});

it('suggests more space for a full disk, whatever hangs, but not for a WAL volume', () => {
  const full = { health: 'degraded', healthReason: 'DiskFull' } as const;
  const hanging = operation({ status: 'running', step: 'progressing', isSettled: false });
  expect(diagnose([hanging], full)).toMatchObject({
    state: 'disk-full',
    severity: 'critical',
    next: [{ action: 'grow', storage: '15Gi' }, { action: 'events' }, { action: 'runbook' }],
  });
  expect(formatActions(diagnose([{ ...hanging, type: 'grow' }], full))).not.toMatch(/grow|cancel/);
  const wal = { ...full, healthReason: 'WalVolumeFull' };
  expect(diagnose([], wal).advice).toBe(findConflict({ type: 'grow' }, toDatabase(wal))?.text);
});

it('does not suggest halting a halted database instead of deleting it', () => {
  const database = toDatabase({ ...halted, operator: 'cloudnative-pg' });
  const next = findConflict({ type: 'delete' }, database)?.next;
  expect(next?.map(({ action }) => action)).toEqual(['backups', 'delete']);
});

it('words each case as in the snapshot', async () => {
  const databases = [null, ago(9), ago(7)].map((lastRestoredAt) => toDatabase({ lastRestoredAt }));
  const texts = [
    ...[...cases, ...deadEnds].map(([name, diagnosis]) => [name, ...listWording(diagnosis)]),
    ['the last restore in the overview', describeLastRestore(databases, nowMs)],
  ];
  await expect(formatCases(texts)).toMatchFileSnapshot('testdata/diagnose.txt');
});

const after = (...attempts: ReturnType<typeof read>[][]) => ({
  usage: toUsage(nowMs, ...attempts),
});
const almostFull = [read(1, { data: 8, slot: 'small' })];
const behind = [read(1, { unarchived: 0.5 })];
const uploadsFail = { archivingFailsSince: ago(1) };
const filling = 'warning disk-filling';

const usageCases: readonly (readonly [string, Partial<Database>, string])[] = [
  ['no reading yet', {}, healthy],
  ['a pod that never responded', after([unread(1)]), healthy],
  ['79 percent', after([read(1, { data: 6.99 })]), healthy],
  ['80 percent', after([read(1, { data: 7 })]), filling],
  ['an inactive slot', after([read(1, { wal: 7.4, slot: 'cdc' })]), filling],
  [
    'a replica that is down',
    { ...after([read(1, { wal: 8, slot: '_cnpg_orders_2' }), unread(2)]), health: 'degraded' },
    filling,
  ],
  ['failing uploads', { ...after([read(1, { wal: 8, unarchived: 7 })]), ...uploadsFail }, filling],
  ['a backlog for five minutes', { ...after(behind, behind), backupStore: 'store' }, healthy],
  [
    'a lasting backlog',
    { ...after(behind, behind, behind), backupStore: 'store' },
    'warning archiving-fails',
  ],
  ['a backlog that clears', { ...after(behind, [read(1)], behind), backupStore: 'store' }, healthy],
  ['much WAL for no such reason', after([read(1, { wal: 8 })]), filling],
  ['an exporter that fails', after(almostFull, [unread(1, 'down')]), filling],
  ['no worker for a day', { usage: toUsage(ago(1_440).getTime(), almostFull) }, filling],
  [
    'a reading from before a grow',
    { ...after(almostFull), spec: { ...defaultSpec, backupsDeclined: true, storage: '20Gi' } },
    healthy,
  ],
  ['a halted database', { ...after(almostFull), health: 'halted' }, 'none halted'],
  [
    'exhausted connections',
    after(almostFull, [unread(1, 'exhausted')]),
    'critical connections-exhausted',
  ],
  [
    'a full disk',
    { ...after(almostFull), ...uploadsFail, health: 'unhealthy', healthReason: 'DiskFull' },
    'critical disk-full',
  ],
];

function explainUsage(given: Partial<Database>): Diagnosis {
  const fields = { operator: 'cloudnative-pg', ...given } as const;
  return addUsage(diagnose([], fields), toDatabase(fields), nowMs);
}

it.each(usageCases)('judges the usage with %s', (_name, fields, state) => {
  expect(formatState(explainUsage(fields))).toBe(state);
});

it('words the usage as in the snapshot', async () => {
  const texts = usageCases.map(([name, fields]) => [name, ...listWording(explainUsage(fields))]);
  await expect(formatCases(texts)).toMatchFileSnapshot('testdata/usage.txt');
});
