import { expect, it } from 'vitest';
import { defaultSpec } from '../spec/index.ts';
import { diagnoseDatabase } from './diagnose.ts';
import type { Database, Operation } from './types.ts';

const nowMs = Date.parse('2026-12-26T03:12:00Z');
const ago = (minutes: number) => new Date(nowMs - minutes * 60_000);

/** Builds an operation, by default a failed one. */
const operation = (fields: Partial<Operation> = {}): Operation => ({
  id: '1',
  type: 'scale',
  change: { replicas: 3 },
  origin: 'user',
  status: 'failed',
  reason: 'no space',
  isSettled: true,
  canRetry: true,
  createdBy: 'alice',
  createdAt: ago(10),
  startedAt: ago(10),
  deadline: ago(-50),
  endedAt: ago(9),
  ...fields,
});

function diagnose(operations: readonly Operation[], fields: Partial<Database> = {}) {
  const database: Database = {
    name: 'orders',
    namespace: 'shop',
    userId: 'alice',
    engine: 'postgres',
    operator: 'kubedb',
    spec: defaultSpec,
    status: 'present',
    deletionProtection: false,
    health: 'healthy',
    healthReason: '',
    healthMessage: '',
    healthSince: ago(5),
    lastBackupAt: null,
    backupStore: null,
    backupStoreMissing: false,
    archivingFailsSince: null,
    lastRestoredAt: null,
    backupsReadAt: null,
    backupScheduleSince: null,
    unreadSince: null,
    ...fields,
  };
  const diagnosis = diagnoseDatabase({ database, operations }, nowMs);
  const { severity, title, summary, causes, stillWorks, next } = diagnosis;
  const steps = next.map(({ label, path }) => path ?? label).join('; ');
  return [`${severity}: ${title}`, summary, ...causes, stillWorks, steps];
}

const scheduled = (lastBackupAt: Date, backupsReadAt = ago(0)) => ({
  spec: { ...defaultSpec, backupSchedule: '0 1 * * *' },
  backupScheduleSince: ago(90_000),
  lastBackupAt,
  backupsReadAt,
});

it('reports the worst problem first, and lists the others as causes', () => {
  expect(diagnose([operation()], scheduled(ago(50 * 60)))).toEqual([
    'warning: The scale operation failed',
    'Operation scale (replicas 3) failed 9 min ago: no space',
    'Requested by alice 10 min ago',
    'Also: Scheduled backups are missing. The last successful backup was 2 d 2 h ago (scheduled daily at 01:00 UTC)',
    'The database is healthy',
    'View events; Retry scale; View backups; Back up now; /runbooks/operation-failed',
  ]);
});

it('offers to recreate a missing resource', () => {
  expect(diagnose([], { health: 'missing' }).at(-1)).toContain('Recreate with existing data');
});

const healthy = 'none: Healthy for 5 min';
const running = operation({ status: 'running', isSettled: false });
const repair = operation({ origin: 'drift', status: 'done' });
it.each([
  ['a successful retry', diagnose([operation({ status: 'done' }), operation()]), healthy],
  [
    'a cancelled retry',
    diagnose([operation({ status: 'cancelled' }), operation()]),
    'warning: The scale operation failed',
  ],
  [
    'a success after the deadline',
    diagnose([operation({ status: 'deadline', change: { replicas: defaultSpec.replicas } })]),
    healthy,
  ],
  [
    'an operation past its deadline',
    diagnose([{ ...running, status: 'deadline', deadline: ago(4) }]),
    'warning: The scale operation is stuck',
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
  ['a lost replica', diagnose([], { health: 'degraded' }), 'warning: Degraded for 5 min'],
  ['a rolling restart', diagnose([running], { health: 'degraded' }), 'none: Degraded for 5 min'],
  ['an outage', diagnose([running], { health: 'unhealthy' }), 'critical: Unhealthy for 5 min'],
  ['four repairs', diagnose(Array(4).fill(repair)), healthy],
  [
    'five repairs',
    diagnose(Array(5).fill(repair)),
    'warning: Another tool keeps changing the database',
  ],
])('diagnoses %s', (_what, [title], expected) => {
  expect(title).toBe(expected);
});
