/**
 * Input for `promtool test rules`: two regions in one Prometheus. `west` is always healthy, and
 * `east` until an incident starts.
 */

export const scrapeSeconds = 30;
/** Until then, the rules collect a healthy history. */
export const startSeconds = 360;
export const endSeconds = startSeconds + 1_200;

/**
 * The value of a series, or a function of the seconds since the incident started. Null: the series
 * is absent. Undefined: it has its healthy value.
 */
export type Value = number | null | ((seconds: number) => number | null | undefined);

/**
 * By `<processes> <series>`. Processes are a job, such as `api`, or one instance, such as `api-0`.
 * The series `*` means all of them.
 */
export type Faults = Readonly<Record<string, Value>>;

/** A counter that has been growing at this rate since the first scrape. */
const steadily = (perSecond: number) => (seconds: number) => perSecond * (seconds + startSeconds);

/** All observations are in the first bucket. */
function histogram(name: string, bounds: readonly string[]): Record<string, Value> {
  return Object.fromEntries(bounds.map((le) => [`${name}_bucket{le="${le}"}`, steadily(10)]));
}

export function responses(method: string, status: number, route = '/api/v1/deployments/:id') {
  return `windlass_http_request_duration_seconds_count{method="${method}",route="${route}",status="${status}"}`;
}

export function problem(severity: string, kind = 'deployment') {
  return `windlass_problem{kind="${kind}",name="web.shop",namespace="shop",team="sales",severity="${severity}"}`;
}

/** The database of `problem` explains the deployment's problem. */
export const problemCause = problem('critical').replace('{', '_cause{database="web.shop",');

/** Each job has two instances. A pair has a value for each of them. */
const healthy: Readonly<Record<string, Readonly<Record<string, Value | readonly [Value, Value]>>>> =
  {
    api: {
      windlass_problems: 0,
      [problem('critical')]: null,
      [problem('warning')]: null,
      [problem('warning', 'database')]: null,
      [problem('critical', 'database')]: null,
      [problemCause]: null,
      windlass_dead_letters_open: 0,
      windlass_database_operations_overdue: 0,
      windlass_database_archives_failing: 0,
      windlass_database_disks_filling: 0,
      windlass_postgres_readable: 1,
      windlass_postgres_size_bytes: 2 ** 30,
      windlass_nats_connected: 1,
      'windlass_changes_stalled_seconds{kind="revision"}': 0,
      'windlass_changes_stalled_seconds{kind="operation"}': 0,
      'windlass_cleanup_pending_seconds{kind="preview"}': 0,
      'windlass_cleanup_pending_seconds{kind="restore-test"}': 0,
      'windlass_loop_overdue_seconds{loop="measurements"}': 0,
      [responses('GET', 200)]: steadily(100),
      [responses('PUT', 202)]: steadily(0.1),
      [responses('PUT', 500)]: 0,
      [responses('GET', 503, '/ready')]: 0,
    },
    worker: {
      ...histogram('windlass_sync_seconds', ['1', '2.5', '+Inf']),
      'windlass_loop_overdue_seconds{loop="drift"}': 0,
      'windlass_loop_overdue_seconds{loop="teams"}': 0,
    },
    watcher: {
      'windlass_kube_watch_signal_age_seconds{resource="deployments"}': 5,
      windlass_watcher_waiting: 0,
    },
    reconciler: {
      windlass_reconciler_leads: [1, 0],
      'windlass_database_differences{action="unseen"}': [0, null],
      'windlass_database_differences{action="report"}': [0, null],
      windlass_repairs_held_back: 0,
    },
    lockmgr: {
      windlass_lockmgr_has_leader: 1,
      windlass_lockmgr_members_silent: 0,
      windlass_lockmgr_shared_kubernetes_nodes: 0,
      windlass_lockmgr_regions_shared_kubernetes_nodes: 0,
      windlass_lockmgr_regions_has_leader: 1,
      'windlass_lockmgr_regions_may_be_lost{region="a"}': [1, null],
      'windlass_lockmgr_regions_may_be_lost{region="b"}': [1, null],
      'windlass_lockmgr_regions_may_be_lost{region="c"}': [1, null],
      ...histogram('windlass_lockmgr_log_sync_seconds', ['0.05', '0.1', '+Inf']),
    },
    consumer: {
      process_start_time_seconds: -86_400,
      'windlass_stream_lag_seconds{shard="1"}': [1, null],
      'windlass_stream_seconds_since_success{shard="1"}': [1, null],
      windlass_stream_retention_seconds: 172_800,
      windlass_stream_lost_total: 0,
      windlass_stream_shards_open: 4,
      windlass_stream_leases_held: 2,
      windlass_stream_kcl_workers_live: 0,
      windlass_stream_output_bytes: 500,
      windlass_stream_output_bytes_max: 1_000,
      windlass_stream_leases_overflow: 0,
      windlass_stream_leases_unread: 0,
      windlass_stream_recommended_replicas: 0,
      'windlass_stream_lease_moves_total{kind="lost"}': 0,
      'windlass_stream_lease_moves_total{kind="handed-over"}': 0,
      windlass_stream_hot_moves_total: 0,
      windlass_stream_overtaken_total: 0,
      'windlass_dynamodb_requests_total{outcome="done"}': steadily(5),
      'windlass_dynamodb_requests_total{outcome="throttled"}': null,
      // Only exists in incidents.
      'windlass_stream_lost_total{pod="new"}': null,
    },
  };

type Series = { readonly series: string; readonly values: string };

/**
 * The series of the jobs that have a fault, or of all jobs if there is none. Others would only cost time.
 *
 * @throws if a fault names no series, because such an incident would prove nothing
 */
export function buildSeries(faults: Faults): readonly Series[] {
  const unused = new Set(Object.keys(faults));
  const isNeeded = (job: string) =>
    unused.size === 0 || [...unused].some((key) => key.startsWith(job));
  const jobs = Object.entries(healthy).filter(([job]) => isNeeded(job));
  const all = jobs.flatMap(([job, metrics]) =>
    Object.entries({ ...metrics, windlass_build_info: 1 }).flatMap(([name, values]) =>
      [0, 1].flatMap((index) => {
        const usual: Value = Array.isArray(values) ? values[index] : values;
        const instance = `${job}-${index}`;
        const keys = [instance, job].flatMap((who) => [`${who} ${name}`, `${who} *`]);
        const key = keys.find((each) => each in faults) ?? '';
        unused.delete(key);
        // As with `honor_labels`.
        const namespace = name.includes('namespace=') ? '' : 'namespace="windlass",';
        const labels = `${namespace}job="${job}",app="${job}",instance="${instance}"`;
        return [
          {
            series: withLabels(name, `cluster="east",${labels}`),
            values: samples(usual, faults[key]),
          },
          { series: withLabels(name, `cluster="west",${labels}`), values: samples(usual) },
        ];
      }),
    ),
  );
  if (unused.size > 0) throw new Error(`no such series: ${[...unused].join(', ')}`);
  return all;
}

function withLabels(series: string, labels: string): string {
  return series.includes('{') ? series.replace('{', `{${labels},`) : `${series}{${labels}}`;
}

function samples(usual: Value, fault?: Value): string {
  return Array.from({ length: endSeconds / scrapeSeconds + 1 }, (_, index) => {
    const seconds = index * scrapeSeconds - startSeconds;
    const faulty = seconds < 0 ? undefined : valueAt(fault, seconds);
    // As Prometheus marks a series that a scrape no longer returns.
    return (faulty === undefined ? valueAt(usual, seconds) : faulty) ?? 'stale';
  }).join(' ');
}

function valueAt(value: Value | undefined, seconds: number): number | null | undefined {
  return typeof value === 'function' ? value(seconds) : value;
}

/** The healthy value comes back after this time. */
export function lasting(durationSeconds: number, value: number | null): Value {
  return (seconds) => (seconds < durationSeconds ? value : undefined);
}

/** Grows by one with each scrape, from 0. */
export const counting: Value = (seconds) => seconds / scrapeSeconds;

/** For the first bucket of a histogram: from now on, this share of the observations is above it. */
export function slower(share: number): Value {
  return (seconds) => steadily(10)(seconds) - 10 * share * seconds;
}
