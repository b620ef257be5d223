/** Sample databases: orders is being resized, and its backups fail. */
import type { Schemas } from '@windlass/api-client';
import { ago, runbook } from './deployments.ts';

type Usage = Schemas['Database']['usage'];

const GIB = 2 ** 30;

export function createUsage(walGib: number, isBlocked = false): Usage {
  const reading = { readAt: ago(0.5), summary: '' };
  return {
    disk: {
      ...reading,
      instance: 'orders-0',
      capacityBytes: 20 * GIB,
      dataBytes: 6.25 * GIB,
      walBytes: walGib * GIB,
      usedPercent: Math.floor(5 * (6.25 + walGib)),
    },
    activity: {
      ...reading,
      connections: isBlocked ? 92 : 23,
      connectionsMax: 100,
      oldestTransactionSeconds: isBlocked ? 840 : 0,
      hasLockWaits: isBlocked,
    },
    connectionsExhausted: false,
    note: null,
  };
}

export function createUnknownUsage(note: string): Usage {
  return { disk: null, activity: null, connectionsExhausted: false, note };
}

function database(name: string, fields: Partial<Schemas['Database']> = {}): Schemas['Database'] {
  return {
    id: name,
    name,
    namespace: 'shop',
    team: 'shop',
    userId: 'alice',
    engine: 'postgres',
    operator: 'kubedb',
    canKeepData: true,
    resourceName: name,
    spec: {
      version: '17.2',
      replicas: 3,
      cpu: '2',
      memory: '4Gi',
      storage: '20Gi',
      storageClass: null,
      config: {},
      extensions: [],
      readOnlyLogin: false,
      synchronous: false,
      halted: false,
      backupSchedule: '0 3 * * *',
      backupsDeclined: false,
      restoredFrom: null,
    },
    status: 'present',
    healthStatus: 'healthy',
    healthReason: 'Ready',
    healthMessage: '',
    healthSince: ago(9_000),
    usage: createUsage(1.5),
    lastBackupAt: ago(13),
    lastRestoredAt: null,
    verifyEveryDays: null,
    restoreTest: null,
    nextRestoreTestAt: null,
    restoreWarning: 'none',
    testOf: null,
    deletionProtection: true,
    driftPolicy: {},
    createdAt: ago(90_000),
    updatedAt: ago(4),
    ...fields,
  };
}

const listed = database('orders', {
  lastBackupAt: ago(13),
  operator: 'cloudnative-pg',
  canKeepData: false,
});

export const orders: Schemas['DatabaseDetails'] = {
  ...listed,
  plannedSpec: listed.spec,
  allowedOperations: ['backup', 'scale', 'restart', 'resize', 'grow', 'schedule-backups', 'halt'],
  usedBy: ['checkout'],
};

export const databases = [
  orders,
  database('invoices', { namespace: 'billing', team: 'finance' }),
  database('reports', {
    healthStatus: 'provisioning',
    usage: createUnknownUsage('Its metrics have not been read yet'),
    healthMessage: '',
    lastBackupAt: null,
  }),
  database('users'),
];

const noSpace = 'The operator failed: no space left on device';
const requested = 'Requested by alice 2 h 3 min ago';

export const ordersDiagnosis: Schemas['Diagnosis'] = {
  kind: 'database',
  name: 'orders',
  namespace: 'shop',
  severity: 'warning',
  state: 'operation-failed',
  since: ago(122),
  title: 'The backup operation failed',
  summary: noSpace,
  causes: [requested],
  suspect: {
    action: 'backup',
    fields: [],
    fieldsOmitted: 0,
    label: 'Requested',
    revision: null,
    userId: 'alice',
    at: ago(123),
    text: requested,
  },
  stillWorks: 'The database is healthy',
  next: [
    { action: 'events', label: 'View events' },
    { action: 'retry', label: 'Retry backup', id: 'backup', primary: true },
    runbook('operation-failed'),
  ],
};

type Operation = Schemas['DatabaseOperation'];

function operation(
  type: Operation['type'],
  minutes: number,
  fields: Partial<Operation>,
): Operation {
  return {
    id: type,
    database: 'orders',
    type,
    change: {},
    origin: 'user',
    status: 'done',
    step: 'ended',
    reason: '',
    canRetry: true,
    cancellable: false,
    requestName: null,
    createdBy: 'alice',
    createdAt: ago(minutes),
    startedAt: ago(minutes),
    deadline: ago(minutes - 60),
    endedAt: ago(minutes - 0.3),
    ...fields,
  };
}

export const operations = [
  operation('restart', 2, { status: 'queued', cancellable: true, startedAt: null, endedAt: null }),
  operation('resize', 4, {
    status: 'running',
    change: { cpu: '4' },
    endedAt: null,
  }),
  operation('scale', 32, { origin: 'drift', createdBy: 'windlass', change: { replicas: 3 } }),
  operation('backup', 123, {
    status: 'failed',
    reason: noSpace,
  }),
];

export const drift: Schemas['DatabaseDrift'] = {
  items: [
    {
      field: 'storage',
      wanted: '20Gi',
      found: '30Gi',
      action: 'report',
      reason: "the resource was edited, and volumes can't shrink",
    },
  ],
};

export const connection: Schemas['DatabaseConnection'] = {
  host: 'orders.shop.svc',
  port: 5432,
  database: 'postgres',
  external: null,
  secret: { name: 'orders-auth', usernameKey: 'username', passwordKey: 'password' },
};

export const credentials: Schemas['DatabaseCredentials'] = {
  username: 'postgres',
  password: 'only-an-example',
};

/** One backup each `hours`, newest first. Those in `failed` have failed. */
export function createBackups(count: number, hours: number, failed: readonly number[]) {
  const items = Array.from({ length: count }, (_, index) => ({
    name: `orders-x7k2p-${1_798_247_400 - index * hours * 3_600}`,
    status: failed.includes(index) ? ('failed' as const) : ('done' as const),
    reason: failed.includes(index) ? 'no space left on device' : '',
    size: null,
    createdAt: ago(13 + index * hours * 60),
  }));
  return {
    items,
    engine: 'postgres',
    archive: 'orders-x7k2p',
    isArchiving: true,
    earliestRestoreAt: items.at(-1)?.createdAt ?? null,
    latestRestoreAt: ago(6),
    releases: [
      { deployment: 'checkout', revision: 40, status: 'succeeded', startedAt: ago(3_700) },
      { deployment: 'checkout', revision: 39, status: 'failed', startedAt: ago(3_900) },
      { deployment: 'cart', revision: 12, status: 'succeeded', startedAt: ago(7_900) },
    ],
  } satisfies Schemas['BackupList'];
}

export const backups = createBackups(7, 24, [2]);

export const engines: Schemas['EngineList'] = {
  items: [
    { engine: 'postgres', operator: 'kubedb', versions: ['16.4', '17.2'] },
    { engine: 'redis', operator: 'kubedb', versions: ['7.4.1'] },
  ],
};

export const dryRun: Schemas['DatabaseDryRun'] = {
  valid: true,
  problems: [],
  operations: [{ type: 'create', change: {} }],
  settings: {},
};
