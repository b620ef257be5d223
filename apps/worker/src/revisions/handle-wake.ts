/**
 * Handles a wake-up for a deployment: leases the oldest open revision, applies it, finishes it, and
 * sends a message for the next one. So a deployment with many revisions gets one per turn.
 *
 *     wake → lease ─┬─ idle, leased by another worker, or not due ──→ ack
 *                   ├─ exhausted ──────────────→ dead letter ─┐
 *                   └─ leased → attempt ─┬─ done ──→ finish ─┼─→ wake for the next one, ack
 *                                         ├─ permanent → fail ┘
 *                                         └─ transient, or waiting → record the due time → ack
 *
 * When that time has come, or a lease has expired, the sweeper wakes a worker again.
 */
import { type BackoffPolicy, backoffDelayMs, formatCount, systemRandom } from '@windlass/base';
import type { RevisionError } from '@windlass/deployment-model';
import type {
  FinishInput,
  LeasedRevision,
  LeaseOutcome,
  RevisionQueue,
} from '@windlass/deployment-store';
import type { Deployment } from '@windlass/kube-model';
import type { Work } from '@windlass/nats';
import { currentTraceparent, type Log, runWithTraceparent, withSpan } from '@windlass/telemetry';
import type { WorkerMetrics } from '../metrics.ts';
import { type AttemptOutcome, FailureCode } from './outcome.ts';

export type HandleWakeDeps = {
  readonly revisions: Pick<
    RevisionQueue,
    'leaseRevision' | 'renewLease' | 'finishRevision' | 'requeueRevision'
  >;
  readonly log: Log;
  readonly metrics: WorkerMetrics;
  readonly workerId: string;
  readonly leaseMs: number;
  readonly attemptsMax: number;
  readonly backoff: BackoffPolicy;
  /** `isLeased` returns true while the lease is certainly still valid. */
  readonly attemptRevision: (
    lease: LeasedRevision,
    isLeased: () => boolean,
  ) => Promise<AttemptOutcome>;
  /** Adds a message for the deployment at the tail of the queue. */
  readonly wake: (work: Work) => Promise<void>;
  /** Updates the row of a written object. Never rejects, because the watcher also reports it. */
  readonly recordWritten: (lease: LeasedRevision, object: Deployment) => Promise<void>;
  /** Wakes the readers of the activity feed. */
  readonly wakeActivity: (identifier: string) => void;
};

/** A revision that is blocked for this long, by an outage or a finalizer, is dead-lettered. */
const givenUpAfterMs = 24 * 3_600_000;
const uncountedDelayMaxMs = 10_000;
/** Delay between checks of a running release. With the wait for the next sweep, it is about 2 s. */
const recheckMs = 1_500;
/** Limits Retry-After, because an API server could send a delay of days. */
const retryAfterMaxMs = 30_000;

/** A lease is renewed this many times within its duration. */
const renewalsPerLease = 3;

export async function handleWake(deps: HandleWakeDeps, identifier: string): Promise<void> {
  const isLeased = watchLease(deps.leaseMs);
  const leased = await deps.revisions.leaseRevision({
    identifier,
    workerId: deps.workerId,
    leaseMs: deps.leaseMs,
    attemptsMax: deps.attemptsMax,
    givenUpAfterMs,
  });
  if (leased.kind === 'idle' || leased.kind === 'waiting') return;
  const hasMore = await (leased.kind === 'exhausted'
    ? giveUp(deps, leased)
    : runAttempt(deps, leased.revision, isLeased));
  if (hasMore) await deps.wake({ key: identifier, namespace: leased.revision.namespace });
}

/** @returns whether another revision may be due now */
async function runAttempt(
  deps: HandleWakeDeps,
  lease: LeasedRevision,
  isLeased: () => boolean,
): Promise<boolean> {
  const { identifier, revision, operation, attempt } = lease;
  const outcome = await runWithTraceparent(chooseTraceparent(lease), () =>
    withSpan('revision.attempt', { identifier, revision, operation }, () =>
      withLeaseRenewal(deps, lease, () => deps.attemptRevision(lease, isLeased)),
    ),
  );
  deps.metrics.attempts.inc({ operation, outcome: outcome.kind });
  const fields = { identifier, revision, operation, attempt };
  switch (outcome.kind) {
    case 'done': {
      deps.log.info('revision_done', fields);
      const [hasMore] = await Promise.all([
        finishRevision(deps, lease, { kind: 'success' }),
        outcome.written === null ? undefined : deps.recordWritten(lease, outcome.written),
      ]);
      return hasMore;
    }
    case 'permanent': {
      const { error } = outcome;
      deps.log.warn('revision_failed', { ...fields, ...error });
      return finishRevision(deps, lease, { kind: 'failure', error, isDeadLetter: false });
    }
    case 'waiting':
      if (!(await deps.revisions.requeueRevision(lease, null, recheckMs, false)))
        logLostLease(deps, lease);
      return false;
    case 'transient': {
      const { error, counts } = outcome;
      const delayMs = computeRetryDelayMs(lease, outcome, deps.backoff);
      deps.log.warn('revision_attempt_failed', { ...fields, ...error, delay_ms: delayMs });
      const isOurs = await deps.revisions.requeueRevision(lease, error, delayMs, counts);
      if (!isOurs) logLostLease(deps, lease);
      return false;
    }
    default:
      return outcome satisfies never;
  }
}

/** Delays after an outage are shorter than after a failure, so that work resumes soon. */
function computeRetryDelayMs(
  { attempt }: LeasedRevision,
  { retryAfterMs, counts }: Extract<AttemptOutcome, { readonly kind: 'transient' }>,
  backoff: BackoffPolicy,
): number {
  const maxMs = counts ? backoff.maxMs : Math.min(backoff.maxMs, uncountedDelayMaxMs);
  const delayMs = backoffDelayMs(attempt, { ...backoff, maxMs }, systemRandom);
  return Math.max(delayMs, Math.min(retryAfterMs ?? 0, retryAfterMaxMs));
}

/**
 * The work belongs to the trace of the request. The message that woke the worker may have another
 * trace, because it can come from another revision or from the sweeper.
 */
function chooseTraceparent({ traceparent }: LeasedRevision): string | null {
  const current = currentTraceparent();
  if (traceparent === null) return current;
  return current !== null && getTraceId(current) === getTraceId(traceparent)
    ? current
    : traceparent;
}

/** The trace ID of a traceparent of version 00: 32 hexadecimal digits. */
function getTraceId(traceparent: string): string {
  return traceparent.slice(3, 35);
}

function giveUp(
  deps: HandleWakeDeps,
  { revision: lease, attempts, lastError }: Extract<LeaseOutcome, { readonly kind: 'exhausted' }>,
): Promise<boolean> {
  const error: RevisionError = {
    ...lastError,
    code: lastError?.code ?? FailureCode.AttemptsExhausted,
    message: `The change failed after ${formatCount(attempts, 'attempt')}. ${lastError?.message ?? 'The worker crashed each time.'}`,
  };
  const { identifier, revision } = lease;
  const { code, message } = error;
  deps.log.error('revision_dead_lettered', { identifier, revision, attempts, code, message });
  return finishRevision(deps, lease, { kind: 'failure', error, isDeadLetter: true });
}

async function finishRevision(
  deps: HandleWakeDeps,
  lease: LeasedRevision,
  outcome: FinishInput['outcome'],
): Promise<boolean> {
  const finished = await deps.revisions.finishRevision({ lease, outcome });
  if (finished.kind === 'lost') {
    logLostLease(deps, lease);
    return true;
  }
  deps.metrics.revisionSeconds.observe(
    { operation: lease.operation, outcome: outcome.kind },
    (Date.now() - lease.createdAt.getTime()) / 1_000,
  );
  deps.wakeActivity(lease.identifier);
  return finished.more;
}

/** This worker was paused for longer than its lease, and another one has leased the revision. */
function logLostLease({ log }: HandleWakeDeps, { identifier, revision }: LeasedRevision): void {
  log.warn('revision_lease_lost', { identifier, revision });
}

/** Renews the lease during the attempt. Finishing the revision shows whether the lease was lost. */
async function withLeaseRenewal<Value>(
  deps: HandleWakeDeps,
  lease: LeasedRevision,
  run: () => Promise<Value>,
): Promise<Value> {
  const timer = setInterval(() => {
    deps.revisions.renewLease(lease, deps.leaseMs).catch((error: unknown) => {
      deps.log.warn('revision_lease_renewal_failed', { identifier: lease.identifier, error });
    });
  }, deps.leaseMs / renewalsPerLease);
  try {
    return await run();
  } finally {
    clearInterval(timer);
  }
}

/** Safety margin, because the clocks of two machines run at slightly different speeds. */
const safeShare = 0.8;

/**
 * Tracks how long a lease is certainly valid, without a query. Call it before leasing.
 *
 * @returns whether the lease is still valid. Uses the clock that has advanced further: the
 *   monotonic one stops while a machine is suspended, and the wall clock can be set.
 */
function watchLease(leaseMs: number): () => boolean {
  const [monotonic, wall] = [performance.now(), Date.now()];
  return () => Math.max(performance.now() - monotonic, Date.now() - wall) < leaseMs * safeShare;
}
