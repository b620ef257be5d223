/**
 * The table of all alerts. Both rule files in deploy/observability are generated from it: see the
 * README there. Read next: rules.ts, and ../testing/incidents.ts, which tests when each one fires.
 */
import { resourceAlerts } from './resource-alerts.ts';

/** The four systems of Windlass, and what they have in common. */
export const areas = ['deployments', 'databases', 'locks', 'streams', 'windlass'] as const;
export type Area = (typeof areas)[number];

export type Alert = {
  readonly name: `Windlass${string}`;
  /** critical: page the on-call engineer. warning: it can wait until the morning. */
  readonly severity: 'critical' | 'warning';
  readonly expr: string;
  readonly for: string;
  readonly keepFiringFor?: string;
  /** A short message, as a Prometheus template. */
  readonly summary: string;
  /** A file of docs/runbooks, without `.md`. */
  readonly runbook: string;
  /** A page of the console, as a Prometheus template. */
  readonly consolePath?: string;
};

/**
 * The labels that tell Helm releases apart, so that a healthy region never hides a broken one.
 * Prometheus adds them, and ignores those that are missing. Never select by `app`: in the single
 * pod, it is the same for all components.
 */
const release = 'cluster, region, namespace, job';

const max = (expr: string) => `max by (${release}) (${expr})`;
const min = (expr: string) => `min by (${release}) (${expr})`;
const sum = (expr: string) => `sum by (${release}) (${expr})`;

/** For a summary: the value of another metric in the alert's release. */
const lookUp = (metric: string) => {
  const labels = release.split(', ');
  const selector = `${metric}{${labels.map((label) => `${label}=%q`).join(',')}}`;
  const values = labels.map((label) => `$labels.${label}`).join(' ');
  return `{{ range printf "max(${selector})" ${values} | query }}{{ .Value }}{{ end }}`;
};
const workersNeeded = `The stream needs ${lookUp('windlass_stream_recommended_replicas')} running workers.`;

/** Shorter queues are normal under load, and often grow by chance. */
const grows = (queue: string) => max(`${queue} > 100 and delta(${queue}[2m]) > 0`);

const duration = '{{ $value | humanizeDuration }}';

const deployments: readonly Alert[] = [
  {
    name: 'WindlassDeadLetters',
    severity: 'warning',
    expr: `${max('windlass_dead_letters_open')} > 0`,
    for: '5m',
    summary: '{{ $value }} change(s) failed after all retries. Replay or drop the dead letters.',
    runbook: 'dead-letters',
  },
  {
    name: 'WindlassWatcherStale',
    severity: 'warning',
    expr: `${min('windlass_kube_watch_signal_age_seconds{resource="deployments"}')} > 60`,
    for: '1m',
    summary: `No watcher has received an update from Kubernetes for ${duration}.`,
    runbook: 'watcher-stale',
  },
  {
    name: 'WindlassWatcherQueueGrows',
    severity: 'warning',
    expr: grows('windlass_watcher_waiting'),
    for: '1m',
    summary: 'A watcher has {{ $value }} changes that it could not publish yet.',
    runbook: 'watcher-stale',
  },
  {
    name: 'WindlassSyncSlow',
    severity: 'warning',
    expr: `histogram_quantile(0.99, sum by (${release}, le) (rate(windlass_sync_seconds_bucket[5m]))) > 1`,
    for: '10m',
    summary: `Changes in the cluster take ${duration} to appear in the API.`,
    runbook: 'watcher-stale',
  },
];

const databases: readonly Alert[] = [
  {
    name: 'WindlassOperationOverdue',
    severity: 'warning',
    expr: `${max('windlass_database_operations_overdue')} > 0`,
    for: '5m',
    summary: '{{ $value }} database operation(s) exceeded the deadline.',
    runbook: 'operation-stuck',
  },
  {
    name: 'WindlassArchivingFails',
    // The volume fills up, and then the database stops.
    severity: 'critical',
    expr: `${max('windlass_database_archives_failing')} > 0`,
    // The metric already ignores the first five minutes.
    for: '1m',
    summary: '{{ $value }} database(s) cannot upload their changes to the backup store.',
    runbook: 'archiving-fails',
  },
  {
    name: 'WindlassDatabaseDiskFilling',
    severity: 'critical',
    expr: `${max('windlass_database_disks_filling')} > 0`,
    // Short, because the last tenth of a volume can fill within minutes.
    for: '1m',
    summary: '{{ $value }} database(s) have a disk that is at least 90% full.',
    runbook: 'disk-full',
  },
  {
    name: 'WindlassNoReconcilerLeads',
    severity: 'warning',
    expr: `${max('windlass_reconciler_leads')} == 0`,
    // Processes aren't scraped at the same time, so a handover can look like this for one interval.
    for: '1m',
    summary: 'The reconciler has no leader, so database drift is not being repaired.',
    runbook: 'no-leader',
  },
  {
    name: 'WindlassDatabasesUnseen',
    severity: 'warning',
    expr: `${max('windlass_database_differences{action="unseen"}')} > 0`,
    for: '10m',
    summary: 'The reconciler cannot read {{ $value }} database(s) in the cluster.',
    runbook: 'no-leader',
  },
  {
    name: 'WindlassRepairsHeldBack',
    severity: 'warning',
    expr: `${max('windlass_repairs_held_back')} > 0`,
    // Longer than the pauses between the first five repairs.
    for: '10m',
    // Every hour, the reconciler tries five more repairs, which takes up to 25 minutes.
    keepFiringFor: '30m',
    summary: 'Another tool keeps changing a database, so Windlass has stopped repairing it.',
    runbook: 'drift-storm',
  },
];

/** This metric has a label `region` of its own, and only the leader of all regions has it. */
const mayBeLost = 'by (cluster, namespace, job) (windlass_lockmgr_regions_may_be_lost)';

const locks: readonly Alert[] = [
  {
    name: 'WindlassLocksNoLeader',
    severity: 'critical',
    expr: `${max('windlass_lockmgr_has_leader')} == 0`,
    for: '10s',
    summary: 'The lock manager has no leader. Locks cannot be granted, renewed or released.',
    runbook: 'lock-quorum-lost',
  },
  {
    name: 'WindlassLockNodeLost',
    severity: 'warning',
    expr: `${max('windlass_lockmgr_members_silent')} > 0`,
    // Longer than a rolling restart.
    for: '5m',
    summary: '{{ $value }} lock manager node(s) stopped responding to the leader.',
    runbook: 'lock-node-lost',
  },
  {
    name: 'WindlassLockNodesTogether',
    severity: 'warning',
    expr: `${max('windlass_lockmgr_shared_kubernetes_nodes')} > 0 or ${max('windlass_lockmgr_regions_shared_kubernetes_nodes')} > 0`,
    for: '5m',
    summary: 'Lock manager nodes share a Kubernetes node. Its failure would stop all grants.',
    runbook: 'lock-nodes-together',
  },
  {
    name: 'WindlassLockDiskSlow',
    severity: 'warning',
    expr: 'histogram_quantile(0.99, rate(windlass_lockmgr_log_sync_seconds_bucket[2m])) > 0.05',
    for: '5m',
    summary: `Writes to the disk of {{ $labels.instance }} take ${duration}.`,
    runbook: 'lock-slow-disk',
  },
  {
    name: 'WindlassGlobalLocksNoLeader',
    severity: 'critical',
    expr: `${max('windlass_lockmgr_regions_has_leader')} == 0`,
    for: '30s',
    summary: 'GLOBAL locks are unavailable in this region, because it has no cross-region leader.',
    runbook: 'region-lost',
  },
  {
    name: 'WindlassLockRegionLost',
    severity: 'warning',
    // Needs three or more regions, because two regions can never tolerate a failure.
    expr: `min ${mayBeLost} == 0 and count ${mayBeLost} >= 3`,
    for: '1m',
    summary: 'A lock manager region is down. One more failure would make GLOBAL locks unavailable.',
    runbook: 'region-lost',
  },
];

const lag = max('windlass_stream_lag_seconds');
const lost = 'windlass_stream_lost_total';
const moves = (kind: string) =>
  sum(`increase(windlass_stream_lease_moves_total{kind="${kind}"}[5m])`);

const streams: readonly Alert[] = [
  {
    name: 'WindlassStreamLag',
    severity: 'warning',
    expr: `${lag} > 60`,
    for: '5m',
    summary: `A shard is ${duration} behind.`,
    runbook: 'stream-lag-grows',
  },
  {
    name: 'WindlassStreamRecordsExpireSoon',
    severity: 'critical',
    // Without the permission to read the retention, this assumes the shortest one.
    expr: `${lag} > 0.5 * (${max('windlass_stream_retention_seconds')} or 0 * ${lag} + 86400)`,
    for: '1m',
    summary: `A shard is ${duration} behind, more than half of the Kinesis retention period.`,
    runbook: 'stream-lag-grows',
  },
  {
    name: 'WindlassStreamRecordsLost',
    severity: 'critical',
    // A worker that starts after a long outage counts the loss before its first scrape.
    expr: `${sum(`increase(${lost}[1h]) > 0 or (${lost} unless last_over_time(${lost}[1h] offset 1h))`)} > 0`,
    for: '0s',
    summary: 'Records expired in Kinesis before they were read.',
    runbook: 'stream-lag-grows',
  },
  {
    name: 'WindlassStreamShardStalled',
    severity: 'warning',
    expr: `${max('windlass_stream_seconds_since_success')} > 60`,
    for: '1m',
    summary: `A shard has not been read or stored for ${duration}.`,
    runbook: 'stream-lag-grows',
  },
  {
    name: 'WindlassStreamShardsWithoutWorker',
    severity: 'warning',
    // The leases of KCL workers aren't in our metrics.
    expr: `${max('windlass_stream_shards_open')} - ${sum('windlass_stream_leases_held')} > 0 unless ${max('windlass_stream_kcl_workers_live')} > 0`,
    // After a split, the new shards wait until the old one is read to its end.
    for: '10m',
    summary: 'No worker is reading {{ $value }} open shard(s).',
    runbook: 'stream-lag-grows',
  },
  {
    name: 'WindlassStreamOutputFull',
    severity: 'warning',
    expr: `${max('windlass_stream_output_bytes / (windlass_stream_output_bytes_max > 0)')} > 0.8`,
    for: '1m',
    summary:
      'The JetStream stream is {{ $value | humanizePercentage }} full. At 100%, reading stops.',
    runbook: 'stream-lag-grows',
  },
  {
    name: 'WindlassStreamOverflow',
    severity: 'warning',
    expr: `${max('windlass_stream_leases_overflow')} > 0`,
    for: '1m',
    summary: `There are {{ $value }} more shard(s) than the lease limits of all workers allow. ${workersNeeded}`,
    runbook: 'stream-overflow',
  },
  {
    name: 'WindlassStreamShardsUnread',
    severity: 'critical',
    expr: `${max('windlass_stream_leases_unread')} > 0`,
    for: '1m',
    summary: `{{ $value }} shard(s) are not being read, because all workers are at their lease limit. Their records will be lost after the retention period. ${workersNeeded}`,
    runbook: 'stream-overflow',
  },
  {
    name: 'WindlassStreamLeasesLost',
    severity: 'warning',
    // In this alert and the next two, one event counts for 5 minutes: too short to fire.
    expr: `${moves('lost')} > 0`,
    for: '10m',
    summary: 'Workers keep losing their leases.',
    runbook: 'stream-leases-thrash',
  },
  {
    name: 'WindlassStreamLeasesKeepMoving',
    severity: 'warning',
    // Moves are normal if they balance the load, or after a worker has started.
    expr: `${moves('handed-over')} - ${sum('increase(windlass_stream_hot_moves_total[5m])')} > 0.5 unless time() - ${max('process_start_time_seconds')} < 300`,
    for: '10m',
    summary: 'Workers keep handing over leases, although no worker has started recently.',
    runbook: 'stream-leases-thrash',
  },
  {
    name: 'WindlassStreamTwoWriters',
    severity: 'warning',
    expr: `${sum('increase(windlass_stream_overtaken_total[5m])')} > 0`,
    for: '10m',
    summary: 'Two workers keep writing the records of the same shard.',
    runbook: 'stream-leases-thrash',
  },
  {
    name: 'WindlassStreamTableThrottled',
    severity: 'warning',
    expr: `${sum('rate(windlass_dynamodb_requests_total{outcome="throttled"}[2m])')} > 0`,
    for: '5m',
    summary: 'DynamoDB is throttling requests from the workers.',
    runbook: 'stream-table-throttled',
  },
];

const running = (expr: string) => `group by (${release}, app) (${expr})`;

/** Without the probes, which return 503 while a process starts. */
const requests = (matchers: string) =>
  `sum by (${release}, method) (rate(windlass_http_request_duration_seconds_count{route=~"/api/.*"${matchers}}[2m]))`;

const windlass: readonly Alert[] = [
  // A process that is down has no metrics, so no other alert fires for it. The first of these two
  // remembers for a day what has been running. If nothing is left, the second one takes over.
  {
    name: 'WindlassDown',
    severity: 'critical',
    expr: `${running('last_over_time(windlass_build_info[1d])')} unless ${running('windlass_build_info')}`,
    for: '2m',
    summary: 'Prometheus cannot scrape any instance of {{ $labels.app }}.',
    runbook: 'process-down',
  },
  {
    name: 'WindlassNotScraped',
    severity: 'warning',
    expr: 'absent_over_time(windlass_build_info[1d])',
    for: '10m',
    summary: 'Prometheus has no Windlass metrics, so no other alert can fire.',
    runbook: 'process-down',
  },
  {
    name: 'WindlassPostgresDown',
    severity: 'critical',
    expr: `${max('windlass_postgres_readable')} == 0`,
    for: '1m',
    summary: 'PostgreSQL is unavailable, so the API cannot accept requests.',
    runbook: 'postgres-down',
  },
  {
    name: 'WindlassPostgresLarge',
    severity: 'warning',
    // The bundled server has a volume of 10Gi, which also holds the write-ahead log.
    expr: `${max('windlass_postgres_size_bytes')} > 7 * 2^30`,
    for: '15m',
    summary: "Windlass's own database has grown to {{ $value | humanize1024 }}B.",
    runbook: 'postgres-size',
  },
  {
    name: 'WindlassNatsDown',
    severity: 'critical',
    expr: `${max('windlass_nats_connected')} == 0`,
    for: '2m',
    summary: 'No instance of {{ $labels.job }} is connected to NATS.',
    runbook: 'nats',
  },
  {
    name: 'WindlassChangesNotApplied',
    severity: 'critical',
    // The API reads this from PostgreSQL, so it needs neither a worker nor NATS.
    expr: `${max('windlass_changes_stalled_seconds')} > 60`,
    for: '2m',
    summary: `An accepted change has waited for a worker for ${duration}.`,
    runbook: 'changes-not-applied',
  },
  {
    name: 'WindlassLoopStalled',
    // An outage of PostgreSQL or Kubernetes stalls most loops. So this is one warning for all of
    // them, and it comes after the alerts that name the cause.
    severity: 'warning',
    // The metric already allows for the period of each loop. The threshold allows for long rounds.
    expr: `count by (${release}) (max by (${release}, loop) (windlass_loop_overdue_seconds) > 600)`,
    for: '5m',
    summary: '{{ $value }} periodic loop(s) of {{ $labels.job }} hang or keep failing.',
    runbook: 'loop-stalled',
  },
  {
    name: 'WindlassCleanupStuck',
    severity: 'warning',
    // A preview waits up to an hour for its pods to terminate, and then deletes its databases.
    expr: `max by (${release}, kind) (windlass_cleanup_pending_seconds) > 7200`,
    for: '5m',
    summary: `The cleanup of a {{ $labels.kind }} has not finished after ${duration}.`,
    runbook: 'cleanup-stuck',
  },
  {
    name: 'WindlassServerErrors',
    severity: 'critical',
    // By method, so that many reads don't hide that all writes fail.
    expr: `${requests(',status=~"5.."')} / ${requests('')} > 0.05`,
    // A single error counts for 2 minutes, so it never fires the alert.
    for: '3m',
    summary:
      '{{ $value | humanizePercentage }} of {{ $labels.method }} requests get a 5xx response.',
    runbook: 'server-errors',
  },
  ...resourceAlerts,
];

export const alerts: Readonly<Record<Area, readonly Alert[]>> = {
  deployments,
  databases,
  locks,
  streams,
  windlass,
};
