/** Turns the consumer's events into metrics and log entries. */
import { getErrorMessage, unreachable } from '@windlass/base';
import type { ConsumerEvent, OutputMeters, StreamConsumer } from '@windlass/kinesis-consumer';
import type { CallReport } from '@windlass/lease-table';
import type { Log, Metrics } from '@windlass/telemetry';

export type ConsumerMetrics = {
  readonly observe: (event: ConsumerEvent) => void;
  readonly output: OutputMeters;
  readonly dynamodb: (report: CallReport) => void;
  /** Retention period of the stream. */
  readonly retention: (retentionMs: number) => void;
  /** Registers gauges that are read at each scrape. */
  readonly follow: (consumer: Pick<StreamConsumer, 'holdings' | 'maxLeasesPerWorker'>) => void;
};

export function createConsumerMetrics(metrics: Metrics, log: Log): ConsumerMetrics {
  const records = metrics.counter(
    'stream_records_total',
    'Records that were stored, including duplicates.',
  );
  const bytes = metrics.counter('stream_record_bytes_total', 'Bytes of the stored records.');
  const duplicates = metrics.counter(
    'stream_duplicates_dropped_total',
    'Duplicate records that JetStream had already stored.',
  );
  const overtaken = metrics.counter(
    'stream_overtaken_total',
    'Batches that were rejected because another worker had written to the subject.',
  );
  const invalid = metrics.counter(
    'stream_invalid_aggregates_total',
    'KPL aggregates that could not be unpacked, and were stored as one record.',
  );
  const lost = metrics.counter(
    'stream_lost_total',
    'How often records of a shard expired before they were read.',
  );
  const moves = metrics.counter('stream_lease_moves_total', 'Leases gained and lost.', ['kind']);
  // Prometheus can't see the first increase of a series that doesn't start at 0.
  for (const kind of ['taken', 'handed-over', 'lost', 'finished']) moves.inc({ kind }, 0);
  const hotMoves = metrics.counter(
    'stream_hot_moves_total',
    'Leases handed over to balance the load. A swap counts twice.',
  );
  const failures = metrics.counter(
    'stream_failures_total',
    'Failed requests, and batches that were not stored.',
    ['what'],
  );
  const requests = metrics.counter(
    'dynamodb_requests_total',
    'Requests to DynamoDB, including retries, by result.',
    ['access', 'operation', 'outcome'],
  );
  const units = metrics.counter('dynamodb_units_total', 'Consumed DynamoDB capacity units.', [
    'access',
    'operation',
  ]);
  const overflow = metrics.gauge(
    'stream_leases_overflow',
    'Leases above the combined maximum of all workers.',
  );
  const unread = metrics.gauge('stream_leases_unread', 'Leases that no worker may read.');
  const openShards = metrics.gauge('stream_shards_open', 'Open shards of the stream.');
  const recommended = metrics.gauge(
    'stream_recommended_replicas',
    'Number of workers needed to keep all of them within the maximum; 0: there are enough.',
  );
  const kclWorkers = metrics.gauge(
    'stream_kcl_workers_live',
    'Live workers of the Kinesis Client Library in the same table.',
  );
  kclWorkers.set(0);
  const able = metrics.gauge(
    'stream_worker_able',
    "0: this worker can't reach Kinesis or NATS, and other workers read its shards.",
  );
  able.set(1);
  const successes = new Map<string, Success>();
  // Keeps growing while nothing is stored, because a constant value wouldn't trigger an alert.
  metrics.gauge(
    'stream_lag_seconds',
    'How far the last read of the shard was behind, plus the time since then.',
    ['shard'],
    (gauge) => {
      gauge.reset();
      for (const [shard, { atMs, behindMs }] of successes) {
        if (behindMs !== null) gauge.set({ shard }, (behindMs + performance.now() - atMs) / 1_000);
      }
    },
  );
  metrics.gauge(
    'stream_seconds_since_success',
    'Time since the last read whose records were all stored, or since the lease was taken.',
    ['shard'],
    (gauge) => {
      gauge.reset();
      for (const [shard, { atMs }] of successes) {
        gauge.set({ shard }, (performance.now() - atMs) / 1_000);
      }
    },
  );
  const logThrottle = new LogThrottle();

  function observe(event: ConsumerEvent): void {
    switch (event.kind) {
      case 'processed':
        records.inc(event.records);
        bytes.inc(event.bytes);
        successes.set(event.shardId, { behindMs: event.behindMs, atMs: performance.now() });
        return;
      case 'lease-taken':
        moves.inc({ kind: 'taken' });
        successes.set(event.shardId, { behindMs: null, atMs: performance.now() });
        log.info('lease_taken', { shard: event.shardId, reason: event.reason });
        return;
      case 'lease-handed-over':
        moves.inc({ kind: 'handed-over' });
        if (event.reason === 'hot') hotMoves.inc();
        successes.delete(event.shardId);
        log.info('lease_handed_over', {
          shard: event.shardId,
          to: event.to,
          reason: event.reason,
          duration_ms: event.durationMs,
        });
        return;
      case 'lease-lost':
        moves.inc({ kind: 'lost' });
        successes.delete(event.shardId);
        log.warn('lease_lost', { shard: event.shardId, reason: event.reason });
        return;
      case 'shard-finished':
        moves.inc({ kind: 'finished' });
        successes.delete(event.shardId);
        log.info('shard_finished', { shard: event.shardId, children: event.children });
        return;
      case 'records-lost':
        lost.inc();
        log.error('records_lost', { shard: event.shardId, reason: event.reason });
        return;
      case 'lease-created':
        log.info('lease_created', { shard: event.shardId });
        return;
      case 'lease-removed':
        log.info('lease_removed', { shard: event.shardId });
        return;
      case 'checkpoint':
        log.debug('checkpoint', { shard: event.shardId, ...event.checkpoint });
        return;
      case 'coordination-changed':
        openShards.set(event.coordination.shardCount);
        log.info('max_leases_per_worker', {
          max_leases: event.coordination.maxLeasesPerWorker,
          shards: event.coordination.shardCount,
          workers: event.coordination.workerCount,
          updated_by: event.coordination.updatedBy,
        });
        return;
      case 'workers-changed':
        log.info('workers_changed', { workers: event.workers.join(' ') });
        return;
      case 'ability-changed':
        able.set(event.isAble ? 1 : 0);
        if (event.isAble) log.info('worker_able');
        else log.error('worker_unable', { away: event.away.join(' ') });
        return;
      case 'kcl-workers-changed':
        kclWorkers.set(event.workers.length);
        log[event.isRenewalUnfit ? 'error' : 'info']('kcl_workers_changed', {
          workers: event.workers.join(' '),
          mode: event.workers.length === 0 ? 'alone' : event.isLed ? 'kcl-leader' : 'beside-kcl',
          ...(event.isRenewalUnfit
            ? { hint: 'LEASE_RENEWAL=worker does not work with KCL workers. Set it to lease.' }
            : {}),
        });
        return;
      case 'kcl-lock-changed':
        log.info('kcl_leader_lock', { held: event.isHeld });
        return;
      case 'over-capacity':
        overflow.set(event.leasesOver);
        unread.set(event.unread);
        recommended.set(event.recommendedReplicas);
        log[event.recommendedReplicas === 0 ? 'info' : 'warn']('over_capacity', {
          leases_over: event.leasesOver,
          unread: event.unread,
          recommended_replicas: event.recommendedReplicas,
        });
        return;
      case 'aggregate-invalid': {
        const { reason, sequenceNumber, shardId: shard } = event;
        invalid.inc();
        if (logThrottle.shouldLog(`unpacking ${shard} ${reason}`, reason, performance.now())) {
          log.warn('aggregate_not_unpacked', { shard, sequence_number: sequenceNumber, reason });
        }
        return;
      }
      case 'shards-incomplete':
        log.warn('shards_incomplete', { reason: event.reason });
        return;
      case 'unavailable':
        failures.inc({ what: toFailureLabel(event.what) });
        if (logThrottle.shouldLog(event.what, event.reason, performance.now())) {
          log.warn('unavailable', { what: event.what, reason: event.reason });
        }
        return;
      case 'processing-failed': {
        failures.inc({ what: 'processing' });
        const reason = getErrorMessage(event.error);
        if (logThrottle.shouldLog(`storing ${event.shardId}`, reason, performance.now())) {
          log.warn('records_not_stored', { shard: event.shardId, error: event.error });
        }
        return;
      }
      default:
        unreachable(event);
    }
  }

  return {
    observe,
    output: {
      duplicates: (count) => duplicates.inc(count),
      overtaken: () => overtaken.inc(),
    },
    // Created when the value is known. Without the permission to read it, the metric is missing.
    retention: (retentionMs) =>
      metrics
        .gauge('stream_retention_seconds', 'Retention period of the stream.')
        .set(retentionMs / 1_000),
    dynamodb: ({ access, operation, attempts, units: consumed }) => {
      for (const outcome of attempts) requests.inc({ access, operation, outcome });
      if (consumed !== null) units.inc({ access, operation }, consumed);
    },
    follow: (consumer) => {
      metrics.gauge('stream_leases_held', 'Leases that this worker holds.', [], (gauge) =>
        gauge.set(consumer.holdings.length),
      );
      metrics.gauge(
        'stream_max_leases',
        'Current maximum number of leases per worker.',
        [],
        (gauge) => gauge.set(consumer.maxLeasesPerWorker ?? 0),
      );
    },
  };
}

/** The last read whose records were all stored, or the start of a lease. */
type Success = {
  /** Null: nothing has been read yet. */
  readonly behindMs: number | null;
  /** Monotonic clock, in milliseconds. */
  readonly atMs: number;
};

/** Removes the shard's name, because each new value of a label adds a time series. */
function toFailureLabel(what: string): string {
  return what.includes('shardId-') ? 'shard' : what;
}

/** The same problem is logged again after this time. It can occur several times a second. */
const repeatMs = 60_000;
/** Far more than there are shards. The oldest entry is removed first. */
const throttleEntriesMax = 1_000;

/** Remembers what was logged, so that each problem adds only one line a minute. */
class LogThrottle {
  readonly #logged = new Map<string, { readonly reason: string; readonly atMs: number }>();

  shouldLog(what: string, reason: string, nowMs: number): boolean {
    const known = this.#logged.get(what);
    if (known?.reason === reason && nowMs - known.atMs < repeatMs) return false;
    this.#logged.delete(what);
    this.#logged.set(what, { reason, atMs: nowMs });
    const [oldest] = this.#logged.keys();
    if (this.#logged.size > throttleEntriesMax && oldest !== undefined) this.#logged.delete(oldest);
    return true;
  }
}
