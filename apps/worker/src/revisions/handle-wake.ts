/**
 * Handles a wake-up for a deployment: claims the oldest open revision, applies it, finishes it, and
 * continues with the next one.
 *
 *     wake → claim ─┬─ idle ──────────────────────────────────────→ ack
 *                   ├─ waiting (claimed, or backing off) ─────────→ requeue
 *                   ├─ exhausted → dead letter ────────→ finish ─┐
 *                   └─ claimed → attempt ─┬─ done ─────→ finish ─┼→ claim the next one, or ack
 *                                         ├─ permanent → finish ─┘
 *                                         ├─ waiting ──→ release ─→ requeue in 2 s
 *                                         └─ transient → release ─→ requeue with back-off
 */
import { type BackoffPolicy, backoffDelayMs, formatCount, systemRandom } from '@windlass/base';
import type {
  ClaimedRevision,
  ClaimOutcome,
  FinishInput,
  RevisionQueue,
} from '@windlass/deployment-store';
import type { Deployment } from '@windlass/kube';
import type { Verdict } from '@windlass/nats';
import type { Failure } from '@windlass/postgres';
import { currentTraceparent, type Log, runWithTraceparent, withSpan } from '@windlass/telemetry';
import type { WorkerMetrics } from '../metrics.ts';
import { type AttemptOutcome, FailureCode } from './outcome.ts';

export type HandleWakeDeps = {
  readonly revisions: Pick<
    RevisionQueue,
    'claimRevision' | 'renewClaim' | 'finishRevision' | 'requeueRevision'
  >;
  readonly log: Log;
  readonly metrics: WorkerMetrics;
  readonly workerId: string;
  readonly claimLeaseMs: number;
  readonly attemptsMax: number;
  readonly backoff: BackoffPolicy;
  /** `isLeased` returns true while the claim is certainly still valid. */
  readonly attemptRevision: (
    claim: ClaimedRevision,
    isLeased: () => boolean,
  ) => Promise<AttemptOutcome>;
  /** Publishes to the dead-letter stream, and waits for its acknowledgement. */
  readonly publishDeadLetter: (
    claim: ClaimedRevision,
    reason: string,
    attempts: number,
  ) => Promise<void>;
  /** Updates the row of a written object. Never rejects, because the watcher also reports it. */
  readonly recordWritten: (claim: ClaimedRevision, object: Deployment) => Promise<void>;
  /** Wakes the readers of the activity feed. */
  readonly wakeActivity: (identifier: string) => void;
};

/** Revisions per message, so that the long queue of one deployment doesn't block a slot. */
const revisionsPerWakeMax = 16;

/** A revision that is blocked for this long, by an outage or a finalizer, is dead-lettered. */
const givenUpAfterMs = 24 * 3_600_000;
const uncountedDelayMaxMs = 10_000;
/**
 * After this many deliveries, the message is dropped, and the sweeper sends a new one when the revision
 * is due. So a long wait never uses up a message's deliveries, and duplicates don't accumulate.
 */
const redeliveriesMax = 50;
/** How often a running release is checked. */
const recheckMs = 2_000;
/** Limits Retry-After, because an API server could send a delay of days. */
const retryAfterMaxMs = 30_000;

/** The claim is renewed this many times per lease. */
const renewalsPerLease = 3;

/** The label `outcome` of `revision_tries_total`. Its values are public, and must not change. */
const outcomeLabels = {
  done: 'done',
  permanent: 'final',
  transient: 'passing',
  waiting: 'waiting',
} as const;

export async function handleWake(
  deps: HandleWakeDeps,
  identifier: string,
  deliveries: number,
): Promise<Verdict> {
  const verdict = await applyRevisions(deps, identifier);
  return deliveries > redeliveriesMax ? { kind: 'ack' } : verdict;
}

async function applyRevisions(deps: HandleWakeDeps, identifier: string): Promise<Verdict> {
  for (let done = 0; done < revisionsPerWakeMax; done += 1) {
    const isLeased = watchLease(deps.claimLeaseMs);
    const claimed = await deps.revisions.claimRevision({
      identifier,
      workerId: deps.workerId,
      leaseMs: deps.claimLeaseMs,
      attemptsMax: deps.attemptsMax,
      givenUpAfterMs,
    });
    switch (claimed.kind) {
      case 'idle':
        return { kind: 'ack' };
      case 'waiting':
        return {
          kind: 'retry',
          delayMs: claimed.delayMs,
          reason: 'claimed by another worker, or waiting for a retry',
        };
      case 'exhausted': {
        await giveUp(deps, claimed);
        break;
      }
      case 'claimed': {
        const verdict = await runAttempt(deps, claimed.revision, isLeased);
        if (verdict !== 'next') return verdict;
        break;
      }
      default:
        return claimed satisfies never;
    }
  }
  return { kind: 'retry', delayMs: 0, reason: 'more revisions than the limit per message' };
}

async function runAttempt(
  deps: HandleWakeDeps,
  claim: ClaimedRevision,
  isLeased: () => boolean,
): Promise<Verdict | 'next'> {
  const { identifier, revision, operation, attempt } = claim;
  const outcome = await runWithTraceparent(chooseTraceparent(claim), () =>
    withSpan('revision.try', { identifier, revision, operation }, () =>
      withClaimRenewal(deps, claim, () => deps.attemptRevision(claim, isLeased)),
    ),
  );
  deps.metrics.attempts.inc({ operation, outcome: outcomeLabels[outcome.kind] });
  const fields = { identifier, revision, operation, attempt };
  switch (outcome.kind) {
    case 'done': {
      deps.log.info('revision_done', fields);
      const [verdict] = await Promise.all([
        finishRevision(deps, claim, { kind: 'success' }),
        outcome.written === null ? undefined : deps.recordWritten(claim, outcome.written),
      ]);
      return verdict;
    }
    case 'permanent': {
      const { error } = outcome;
      deps.log.warn('revision_failed', { ...fields, ...error });
      return finishRevision(deps, claim, { kind: 'failure', error, deadLetter: null });
    }
    case 'waiting':
      if (!(await deps.revisions.requeueRevision(claim, null, recheckMs, false)))
        logLostClaim(deps, claim);
      return { kind: 'retry', delayMs: recheckMs, reason: 'the release is running' };
    case 'transient': {
      const { error, counts } = outcome;
      const delayMs = computeRetryDelayMs(claim, outcome, deps.backoff);
      deps.log.warn('revision_try_failed', { ...fields, ...error, delay_ms: delayMs });
      const isOurs = await deps.revisions.requeueRevision(claim, error, delayMs, counts);
      if (!isOurs) logLostClaim(deps, claim);
      return { kind: 'retry', delayMs, reason: error.code };
    }
    default:
      return outcome satisfies never;
  }
}

/** Delays after an outage are shorter than after a failure, so that work resumes soon. */
function computeRetryDelayMs(
  { attempt }: ClaimedRevision,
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
function chooseTraceparent({ traceparent }: ClaimedRevision): string | null {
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

/** The stream must acknowledge the dead letter before the revision finishes. */
async function giveUp(
  deps: HandleWakeDeps,
  { revision: claim, attempts, lastError }: Extract<ClaimOutcome, { readonly kind: 'exhausted' }>,
): Promise<void> {
  const error: Failure = {
    code: lastError?.code ?? FailureCode.AttemptsExhausted,
    message: `The change failed after ${formatCount(attempts, 'attempt')}. ${lastError?.message ?? 'The worker crashed each time.'}`,
  };
  await deps.publishDeadLetter(claim, error.message, attempts);
  const { identifier, revision } = claim;
  deps.log.error('revision_dead_lettered', { identifier, revision, attempts, ...error });
  const deadLetter = {
    // Stable across retries, so that the table stores the dead letter only once.
    deduplicationId: `revision:${identifier}:${revision}`,
    stream: '',
    subject: '',
    payload: new Uint8Array(0),
    reason: error.message,
    attempts,
  };
  await finishRevision(deps, claim, { kind: 'failure', error, deadLetter });
}

async function finishRevision(
  deps: HandleWakeDeps,
  claim: ClaimedRevision,
  outcome: FinishInput['outcome'],
): Promise<Verdict | 'next'> {
  const finished = await deps.revisions.finishRevision({ claim, outcome });
  if (finished.kind === 'lost') {
    logLostClaim(deps, claim);
    return 'next';
  }
  deps.metrics.revisionSeconds.observe(
    { operation: claim.operation, outcome: outcome.kind },
    (Date.now() - claim.createdAt.getTime()) / 1_000,
  );
  deps.wakeActivity(claim.identifier);
  return finished.more ? 'next' : { kind: 'ack' };
}

/** This worker was paused for longer than its lease, and another one has claimed the revision. */
function logLostClaim({ log }: HandleWakeDeps, { identifier, revision }: ClaimedRevision): void {
  log.warn('claim_lost', { identifier, revision });
}

/** Renews the claim during the attempt. Finishing the revision shows whether the claim was lost. */
async function withClaimRenewal<Value>(
  deps: HandleWakeDeps,
  claim: ClaimedRevision,
  run: () => Promise<Value>,
): Promise<Value> {
  const timer = setInterval(() => {
    deps.revisions.renewClaim(claim, deps.claimLeaseMs).catch((error: unknown) => {
      deps.log.warn('claim_renewal_failed', { identifier: claim.identifier, error });
    });
  }, deps.claimLeaseMs / renewalsPerLease);
  try {
    return await run();
  } finally {
    clearInterval(timer);
  }
}

/** Safety margin, because the clocks of two machines run at slightly different speeds. */
const safeShare = 0.8;

/**
 * Tracks how long a claim is certainly valid, without a query. Call it before claiming.
 *
 * @returns whether the lease is still valid. Uses the clock that has advanced further: the
 *   monotonic one stops while a machine is suspended, and the wall clock can be set.
 */
function watchLease(leaseMs: number): () => boolean {
  const [monotonic, wall] = [performance.now(), Date.now()];
  return () => Math.max(performance.now() - monotonic, Date.now() - wall) < leaseMs * safeShare;
}
