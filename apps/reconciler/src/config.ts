import {
  defineSettings,
  httpSettings,
  type InferSettings,
  kubeSettings,
  lifecycleSettings,
  lockTlsSettings,
  postgresSettings,
  setting,
  telemetrySettings,
} from '@windlass/config';

/** All settings of the reconciler. No other file reads its environment. */
export const settings = defineSettings(
  'reconciler',
  'Compares all databases with the cluster, and repairs direct edits. If several run, only the leader does this. ' +
    '--dry-run prints the planned repairs, --leader shows the leader, and --clear-leader removes a leader that is stuck.',
  {
    ...httpSettings({ port: 8083 }),
    ...postgresSettings,
    ...kubeSettings,
    ...telemetrySettings,
    ...lifecycleSettings,
    reconcileIntervalSeconds: setting.integer({
      env: 'RECONCILE_INTERVAL',
      default: 300,
      min: 1,
      max: 86_400,
      description: 'Seconds between comparisons of all databases with the cluster.',
    }),
    operationDeadlineMs: setting.durationMs({
      env: 'OPERATION_DEADLINE_MS',
      default: 3_600_000,
      min: 1_000,
      max: 604_800_000,
      description: 'Timeout of a repair. After that, its status is `deadline`.',
    }),
    instanceId: setting.string({
      env: 'HOSTNAME',
      default: 'reconciler',
      maxLength: 253,
      description:
        'Name of this process in the leader election. In a pod, this is the name of the pod.',
    }),
    lockmgrAddress: setting.list({
      env: 'LOCKMGR_ADDRESS',
      default: [],
      itemForm: 'addresses of lock managers, such as lockmgr:9090',
      description:
        'Lock managers for the leader election. Unset: the leader is elected in PostgreSQL.',
    }),
    lockmgrTokenFile: setting.string({
      env: 'LOCKMGR_TOKEN_FILE',
      needs: ['LOCKMGR_ADDRESS'],
      optional: true,
      description:
        "File with the token for the lock manager. The election's key then starts with the token's tenant.",
    }),
    ...lockTlsSettings,
  },
);

export type ReconcilerSettings = InferSettings<typeof settings>;
