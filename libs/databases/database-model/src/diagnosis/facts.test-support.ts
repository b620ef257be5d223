import type { Database, Operation } from '../operations/records.ts';
import { defaultSpec } from '../spec/index.ts';

export const nowMs = Date.parse('2026-12-26T03:12:00Z');
export const ago = (minutes: number) => new Date(nowMs - minutes * 60_000);

/** Builds an operation, by default a failed one. */
export const operation = (fields: Partial<Operation> = {}): Operation => ({
  id: '1',
  type: 'scale',
  change: { replicas: 3 },
  origin: 'user',
  status: 'failed',
  code: 'failed',
  parameters: {},
  reason: 'no space',
  step: 'ended',
  removesData: false,
  isCancelled: false,
  isSettled: true,
  canRetry: true,
  createdBy: 'alice',
  createdAt: ago(10),
  startedAt: ago(10),
  deadline: ago(-50),
  endedAt: ago(9),
  ...fields,
});

export function toDatabase(fields: Partial<Database>): Database {
  return {
    name: 'orders',
    namespace: 'shop',
    resourceName: 'orders-x7k2p',
    adopted: null,
    userId: 'alice',
    engine: 'postgres',
    operator: 'kubedb',
    spec: { ...defaultSpec, backupsDeclined: true },
    status: 'present',
    deletionProtection: false,
    health: 'healthy',
    healthReason: '',
    healthMessage: '',
    healthSince: ago(5),
    lastBackupAt: null,
    backupResult: null,
    backupStore: null,
    backupStoreMissing: false,
    archivingFailsSince: null,
    usage: null,
    lastRestoredAt: null,
    restoreFailedAt: null,
    restoreFailure: '',
    verifyEveryDays: null,
    verifySince: null,
    verifyAt: null,
    restoreTest: null,
    testOf: null,
    backupsReadAt: null,
    backupScheduleSince: null,
    unreadSince: null,
    ...fields,
  };
}
