import {
  backupSettings,
  defineSettings,
  httpSettings,
  type InferSettings,
  kubeSettings,
  lifecycleSettings,
  lockAddressSettings,
  lockTlsSettings,
  manifestSettings,
  natsSettings,
  ownNamespaceSettings,
  postgresSettings,
  setting,
  telemetrySettings,
} from '@windlass/config';

/** All settings of the worker. No other file reads its environment. */
export const settings = defineSettings(
  'worker',
  'Applies accepted requests for deployments and databases to the cluster, and records the state of the cluster.',
  {
    ...httpSettings({ port: 8081 }),
    ...postgresSettings,
    ...natsSettings,
    ...kubeSettings,
    ...manifestSettings,
    ...ownNamespaceSettings,
    ...lockAddressSettings,
    locksCaFile: lockTlsSettings.locksCaFile,
    ...telemetrySettings,
    ...lifecycleSettings,
    revisionConcurrency: setting.integer({
      env: 'WORKER_REVISION_CONCURRENCY',
      default: 64,
      min: 1,
      max: 512,
      description:
        'Number of deployments whose revisions are applied at the same time. Half as many are read. Namespaces take turns.',
    }),
    attemptsMax: setting.integer({
      env: 'WORKER_ATTEMPTS_MAX',
      default: 15,
      min: 1,
      max: 100,
      description: 'Attempts to apply a revision before it is dead-lettered.',
    }),
    leaseMs: setting.durationMs({
      env: 'WORKER_LEASE_MS',
      default: 30_000,
      min: 1_000,
      max: 600_000,
      description:
        'How long a lease on a revision lasts unless it is renewed. After a crash, another worker then takes over.',
    }),
    operationWorkers: setting.integer({
      env: 'NUM_OPERATION_WORKERS',
      default: 3,
      min: 1,
      max: 100,
      description:
        "Number of databases that are checked or changed at the same time. Databases that wait for their operator don't count.",
    }),
    ...backupSettings,
    otherInstallations: setting.list({
      env: 'OTHER_INSTALLATIONS',
      default: [],
      itemForm: 'IDs of installations',
      description:
        "Other installations of Windlass that use this cluster. `status` doesn't report their Deployments, or databases without a record.",
    }),
    ignoreMissingMetrics: setting.boolean({
      env: 'IGNORE_MISSING_METRICS',
      default: false,
      description:
        "For a test cluster without a metrics server: doesn't report autoscalers that can't scale for this reason.",
    }),
    keepCrashLogs: setting.boolean({
      env: 'KEEP_CRASH_LOGS',
      default: true,
      description:
        'Keeps the last log lines of a degraded revision in PostgreSQL for seven days. `false` also deletes those that are stored.',
    }),
    statusSyncIntervalSeconds: setting.integer({
      env: 'STATUS_SYNC_INTERVAL',
      default: 30,
      min: 1,
      max: 86_400,
      description:
        'Seconds between checks of all databases. Drift checks of deployments are 1.5 times as far apart, and readings of disk usage twice.',
    }),
  },
);

export type WorkerSettings = InferSettings<typeof settings>;
