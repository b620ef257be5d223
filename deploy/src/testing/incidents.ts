/** What goes wrong in the region `east`, and which alerts must fire. time-series.ts has the rest. */
import { counting, type Faults, lasting, problem, responses, slower } from './time-series.ts';

export type Incident = {
  readonly what: string;
  readonly faults: Faults;
  /** All alerts that fire, with the seconds until they do. */
  readonly fires: Readonly<Record<string, number>>;
  /** The alerts that a slightly worse incident would fire. */
  readonly nearly?: readonly string[];
};

/** An incident for one alert, and harmless ones that look like it. */
function about(
  alert: string,
  afterSeconds: number,
  faults: Faults,
  sanitize: Readonly<Record<string, Faults>>,
): readonly Incident[] {
  return [
    { what: alert, faults, fires: { [alert]: afterSeconds } },
    ...Object.entries(sanitize).map(([what, others]) => ({
      what: `not ${alert}: ${what}`,
      faults: others,
      fires: {},
      nearly: [alert],
    })),
  ];
}

/** For an alert on one gauge. It must not fire at its limit, or just before its time. */
function above(alert: string, afterSeconds: number, series: string, limit: number) {
  return about(
    alert,
    afterSeconds,
    { [series]: limit + 1 },
    {
      'too short': { [series]: lasting(afterSeconds, limit + 1) },
      ...(limit === 0 ? {} : { 'at the limit': { [series]: limit } }),
    },
  );
}

/** For a gauge that is 1 while all is well. One healthy process is enough. */
function allZero(alert: string, afterSeconds: number, job: string, metric: string) {
  return about(
    alert,
    afterSeconds,
    { [`${job} ${metric}`]: 0 },
    {
      'too short': { [`${job} ${metric}`]: lasting(afterSeconds, 0) },
      'one process is fine': { [`${job}-0 ${metric}`]: 0, [`${job}-1 ${metric}`]: 1 },
    },
  );
}

function growing(alert: string, afterSeconds: number, series: string) {
  return about(
    alert,
    afterSeconds,
    { [series]: (seconds) => 101 + seconds },
    {
      'a short queue': { [series]: counting },
      'a burst that is worked off': { [series]: (seconds) => (seconds < 30 ? 5_000 : 0) },
    },
  );
}

/** For a counter. A single event is harmless. */
function repeated(alert: string, afterSeconds: number, series: string) {
  return about(
    alert,
    afterSeconds,
    { [series]: counting },
    { once: { [series]: (seconds) => Math.min(seconds, 1) } },
  );
}

function slow(alert: string, afterSeconds: number, bucket: string) {
  return about(
    alert,
    afterSeconds,
    { [bucket]: slower(0.5) },
    { rarely: { [bucket]: slower(0.005) } },
  );
}

const signalAge = 'windlass_kube_watch_signal_age_seconds{resource="deployments"}';
const mayBeLost = (region: string) =>
  `lockmgr-0 windlass_lockmgr_regions_may_be_lost{region="${region}"}`;
const lag = 'consumer-0 windlass_stream_lag_seconds{shard="1"}';
const handedOver = 'consumer-0 windlass_stream_lease_moves_total{kind="handed-over"}';
const stalled = (kind: string) => `api windlass_changes_stalled_seconds{kind="${kind}"}`;
const overdue = (loop: string) => `windlass_loop_overdue_seconds{loop="${loop}"}`;
const cleanup = (kind: string) => `api windlass_cleanup_pending_seconds{kind="${kind}"}`;
const retention = 'consumer windlass_stream_retention_seconds';

export const incidents: readonly Incident[] = [
  { what: 'nothing', faults: {}, fires: {} },

  ...above('WindlassDeadLetters', 300, 'api windlass_dead_letters_open', 0),
  ...above('WindlassWatcherStale', 60, `watcher ${signalAge}`, 60),
  { what: 'one of two watchers is stale', faults: { [`watcher-0 ${signalAge}`]: 600 }, fires: {} },
  ...growing('WindlassWatcherQueueGrows', 60, 'watcher-0 windlass_watcher_waiting'),
  ...slow('WindlassSyncSlow', 630, 'worker windlass_sync_seconds_bucket{le="1"}'),

  ...above('WindlassOperationOverdue', 300, 'api windlass_database_operations_overdue', 0),
  ...above('WindlassDatabaseDiskFilling', 60, 'api windlass_database_disks_filling', 0),
  ...above('WindlassArchivingFails', 60, 'api windlass_database_archives_failing', 0),
  ...allZero('WindlassNoReconcilerLeads', 60, 'reconciler', 'windlass_reconciler_leads'),
  ...above(
    'WindlassDatabasesUnseen',
    600,
    'reconciler-0 windlass_database_differences{action="unseen"}',
    0,
  ),
  {
    what: 'a difference is only reported',
    faults: { 'reconciler-0 windlass_database_differences{action="report"}': 3 },
    fires: {},
  },
  ...above('WindlassRepairsHeldBack', 600, 'reconciler-0 windlass_repairs_held_back', 0),

  ...allZero('WindlassLocksNoLeader', 30, 'lockmgr', 'windlass_lockmgr_has_leader'),
  ...above('WindlassLockNodeLost', 300, 'lockmgr-0 windlass_lockmgr_members_silent', 0),
  ...above(
    'WindlassLockNodesTogether',
    300,
    'lockmgr-0 windlass_lockmgr_shared_kubernetes_nodes',
    0,
  ),
  ...slow(
    'WindlassLockDiskSlow',
    330,
    'lockmgr-1 windlass_lockmgr_log_sync_seconds_bucket{le="0.05"}',
  ),
  ...allZero('WindlassGlobalLocksNoLeader', 30, 'lockmgr', 'windlass_lockmgr_regions_has_leader'),
  ...about(
    'WindlassLockRegionLost',
    60,
    { [mayBeLost('a')]: 0, [mayBeLost('b')]: 0 },
    { 'only two regions': { [mayBeLost('a')]: 0, [mayBeLost('b')]: 0, [mayBeLost('c')]: null } },
  ),

  ...above('WindlassStreamLag', 300, lag, 60),
  {
    what: 'a shard is behind by more than half of the retention',
    faults: { [lag]: 86_401 },
    fires: { WindlassStreamRecordsExpireSoon: 60, WindlassStreamLag: 300 },
  },
  {
    what: 'a shard is behind by half of the retention',
    faults: { [lag]: 86_400 },
    fires: { WindlassStreamLag: 300 },
    nearly: ['WindlassStreamRecordsExpireSoon'],
  },
  {
    what: 'a shard is 12 hours behind, and the retention is unknown',
    faults: { [lag]: 43_201, [retention]: null },
    fires: { WindlassStreamRecordsExpireSoon: 60, WindlassStreamLag: 300 },
  },
  ...about(
    'WindlassStreamRecordsLost',
    0,
    { 'consumer-0 windlass_stream_lost_total{pod="new"}': 1 },
    { 'a new worker without a loss': { 'consumer-0 windlass_stream_lost_total{pod="new"}': 0 } },
  ),
  {
    what: 'a running worker loses records',
    faults: { 'consumer-0 windlass_stream_lost_total': 1 },
    fires: { WindlassStreamRecordsLost: 0 },
  },
  ...above(
    'WindlassStreamShardStalled',
    60,
    'consumer-0 windlass_stream_seconds_since_success{shard="1"}',
    60,
  ),
  ...about(
    'WindlassStreamShardsWithoutWorker',
    600,
    { 'consumer-1 *': null },
    {
      'the other worker takes over': {
        'consumer-1 *': null,
        'consumer-0 windlass_stream_leases_held': (seconds) => (seconds < 60 ? 2 : 4),
      },
      'KCL reads them': { 'consumer-1 *': null, 'consumer-0 windlass_stream_kcl_workers_live': 1 },
    },
  ),
  ...above('WindlassStreamOutputFull', 60, 'consumer windlass_stream_output_bytes', 800),
  {
    what: 'the output has no limit',
    faults: { 'consumer windlass_stream_output_bytes_max': 0 },
    fires: {},
  },
  ...above('WindlassStreamOverflow', 60, 'consumer windlass_stream_leases_overflow', 0),
  ...above('WindlassStreamShardsUnread', 60, 'consumer windlass_stream_leases_unread', 0),
  ...repeated(
    'WindlassStreamLeasesLost',
    630,
    'consumer-0 windlass_stream_lease_moves_total{kind="lost"}',
  ),
  ...about(
    'WindlassStreamLeasesKeepMoving',
    630,
    { [handedOver]: counting },
    {
      'moves that balance the load': {
        [handedOver]: counting,
        'consumer-0 windlass_stream_hot_moves_total': counting,
      },
      'a long rollout': {
        [handedOver]: counting,
        'consumer-1 process_start_time_seconds': (seconds) => seconds + 240,
      },
    },
  ),
  ...repeated('WindlassStreamTwoWriters', 630, 'consumer-0 windlass_stream_overtaken_total'),
  ...repeated(
    'WindlassStreamTableThrottled',
    330,
    'consumer-0 windlass_dynamodb_requests_total{outcome="throttled"}',
  ),

  ...about(
    'WindlassDown',
    120,
    { 'lockmgr *': null },
    { 'one of two processes': { 'api-0 *': null }, 'a restart': { 'api *': lasting(120, null) } },
  ),
  ...above('WindlassResourceCritical', 120, `api ${problem('critical')}`, 0),
  ...above('WindlassResourceWarning', 600, `api ${problem('warning', 'database')}`, 0),
  {
    what: 'a certificate expires after its warning',
    faults: {
      [`api ${problem('warning')}`]: lasting(660, 1),
      [`api ${problem('critical')}`]: (seconds) => (seconds >= 660 ? 1 : null),
    },
    fires: { WindlassResourceWarning: 600, WindlassResourceCritical: 780 },
  },
  {
    what: 'a crash loop that looks healthy most of the time',
    faults: { [`api ${problem('critical')}`]: (seconds) => (seconds % 240 === 0 ? 1 : null) },
    fires: { WindlassResourceCritical: 240 },
  },
  ...allZero('WindlassPostgresDown', 60, 'api', 'windlass_postgres_readable'),
  ...above('WindlassPostgresLarge', 900, 'api windlass_postgres_size_bytes', 7 * 2 ** 30),
  ...allZero('WindlassNatsDown', 120, 'api', 'windlass_nats_connected'),
  ...above('WindlassChangesNotApplied', 120, stalled('revision'), 60),
  {
    what: 'no worker takes the next step of an operation',
    faults: { [stalled('operation')]: 61 },
    fires: { WindlassChangesNotApplied: 120 },
  },
  ...above('WindlassLoopStalled', 300, `worker ${overdue('drift')}`, 600),
  {
    what: 'a loop hangs in one of two workers',
    faults: { [`worker-0 ${overdue('drift')}`]: (seconds) => seconds },
    fires: { WindlassLoopStalled: 930 },
  },
  {
    what: 'a loop hangs in one of two APIs',
    faults: { [`api-0 ${overdue('measurements')}`]: (seconds) => seconds },
    fires: { WindlassLoopStalled: 930 },
  },
  {
    what: 'each round of a loop takes 14 minutes',
    faults: { [`worker ${overdue('drift')}`]: (seconds) => seconds % 840 },
    fires: {},
  },
  ...above('WindlassCleanupStuck', 300, cleanup('preview'), 7_200),
  {
    what: "a restore test's copy can't be deleted",
    faults: { [cleanup('restore-test')]: (seconds) => 7_201 + seconds },
    fires: { WindlassCleanupStuck: 300 },
  },
  {
    what: 'a preview deletes its databases after an hour of waiting for its pods',
    faults: { [cleanup('preview')]: (seconds) => 3_600 + seconds },
    fires: {},
  },
  ...about(
    'WindlassServerErrors',
    210,
    { [`api ${responses('PUT', 500)}`]: counting },
    {
      once: { [`api ${responses('PUT', 500)}`]: (seconds) => Math.min(seconds, 1) },
      rarely: { [`api ${responses('PUT', 500)}`]: (seconds) => seconds / 1_000 },
      'only a probe': { [`api ${responses('GET', 503, '/ready')}`]: (seconds) => 100 * seconds },
    },
  ),
];
