/** Publishes to streams, with acknowledgements, de-duplication, retries and limits. */
import {
  type BackoffPolicy,
  backoffDelayMs,
  fail,
  ok,
  pause,
  type Result,
  systemRandom,
} from '@windlass/base';
import { currentTraceparent } from '@windlass/telemetry';
import { type ApiFailure, toApiFailure } from '../api-failure.ts';
import type { Bus } from '../connection/bus.ts';
import { buildHeaders } from '../message.ts';
import { settleWithin } from '../waiting.ts';
import type { CorePublication } from './core.ts';
import type { Entry } from './window.ts';

/** A restart of the server takes 1 to 2 s. A caller with an open request can't wait long. */
const deadlineMsDefault = 10_000;

/** Timeout of one attempt. An acknowledgement takes 1 ms, or a few hundred on a busy disk. */
const attemptTimeoutMs = 2_000;

/** Fits into the default deadline. Retries are safe because of the ID. */
const attemptsMax = 8;

const retryBackoff: BackoffPolicy = { initialMs: 50, maxMs: 2_000 };

export type Publication = CorePublication & {
  /** Publications with the same ID within the stream's duplicate window are stored once. */
  readonly id: string;
  /** Total time until the stream's acknowledgement. Default: 10 s. */
  readonly deadlineMs?: number;
  /** Stores it only if the stream has no message with this subject. The server checks that. */
  readonly ifSubjectEmpty?: boolean;
};

type Published = {
  readonly stream: string;
  /** Position in the stream. For a duplicate, the position of the first one. */
  readonly sequence: number;
  /** True if the stream already had it. */
  readonly duplicate: boolean;
};

type PublishFailure = {
  readonly kind: /** Not acknowledged in time, but may be stored. Retry with the same ID. */
    | 'unavailable'
    /** The stream is full, or this process publishes faster than the server stores. Not stored. */
    | 'full'
    /** Only with `ifSubjectEmpty`: the subject has a message. Not stored. */
    | 'subject-taken'
    /** Too large, or forbidden. A retry would fail too. Not stored. */
    | 'rejected';
  readonly reason: string;
  readonly cause: unknown;
};

export type PublishResult = Result<Published, PublishFailure>;

/** Publishes one message, and waits until its stream has it on disk. Never throws. */
export async function publish(bus: Bus, publication: Publication): Promise<PublishResult> {
  const { link, metrics, window } = bus.internal;
  const startedMs = performance.now();
  const deadlineAtMs = startedMs + (publication.deadlineMs ?? deadlineMsDefault);
  const traceparent =
    publication.traceparent === undefined ? currentTraceparent() : publication.traceparent;
  const entry = await window.enter(deadlineAtMs - startedMs);
  const outcome =
    entry === 'entered'
      ? await publishInWindow(bus, publication, traceparent, deadlineAtMs).finally(() =>
          window.leave(),
        )
      : fail(notEntered[entry]);
  // The first three tokens identify the stream.
  const target = publication.subject.split('.', 3).join('.');
  if (outcome.ok || outcome.error.kind === 'subject-taken') link.faults.clear(target);
  else link.faults.report(target, `can't publish to ${target}: ${outcome.error.reason}`);
  metrics.published(toOutcomeLabel(outcome), (performance.now() - startedMs) / 1_000);
  return outcome;
}

function toOutcomeLabel(outcome: PublishResult): 'stored' | 'duplicate' | PublishFailure['kind'] {
  if (!outcome.ok) return outcome.error.kind;
  return outcome.value.duplicate ? 'duplicate' : 'stored';
}

const notEntered: Readonly<Record<Exclude<Entry, 'entered'>, PublishFailure>> = {
  full: { kind: 'full', reason: 'too many messages are waiting in this process', cause: null },
  late: { kind: 'unavailable', reason: 'timed out behind other messages', cause: null },
};

async function publishInWindow(
  bus: Bus,
  publication: Publication,
  traceparent: string | null,
  deadlineAtMs: number,
): Promise<PublishResult> {
  const { link, streams } = bus.internal;
  const remainingMs = () => deadlineAtMs - performance.now();
  let last: ApiFailure | null = null;
  for (let attempt = 1; attempt <= attemptsMax && remainingMs() > 0; attempt += 1) {
    const clients = await link.whenConnected(Math.max(0, remainingMs()));
    if (clients === null) break;
    const result = await publishOnce(
      clients.jetstream,
      publication,
      traceparent,
      Math.max(1, Math.min(attemptTimeoutMs, remainingMs())),
    );
    if (result.ok) return result;
    last = result.error;
    if (last.kind === 'rejected' || last.kind === 'full' || last.kind === 'subject-taken') {
      return fail({ kind: last.kind, reason: last.message, cause: last.error });
    }
    if (last.kind === 'no-responders') await settleWithin(streams.restore(), remainingMs());
    const pauseMs = backoffDelayMs(attempt, retryBackoff, systemRandom);
    await pause(Math.max(0, Math.min(pauseMs, remainingMs())), link.closed);
  }
  const reason = last?.message ?? 'no connection to NATS';
  return fail({ kind: 'unavailable', reason, cause: last?.error ?? null });
}

/** Like `publish`, for callers that repeat their own work after an error. */
export async function publishOrThrow(bus: Bus, publication: Publication): Promise<void> {
  const published = await publish(bus, publication);
  if (published.ok || published.error.kind === 'subject-taken') return;
  throw new Error(published.error.reason, { cause: published.error.cause });
}

async function publishOnce(
  jetstream: Bus['jetstream'],
  publication: Publication,
  traceparent: string | null,
  timeoutMs: number,
): Promise<Result<Published, ApiFailure>> {
  const { subject, type, id, payload } = publication;
  try {
    const headers = buildHeaders(type, id, traceparent);
    const expect = publication.ifSubjectEmpty ? { lastSubjectSequence: 0 } : {};
    const stored = await jetstream.publish(subject, payload, {
      headers,
      expect,
      timeout: timeoutMs,
    });
    return ok({ stream: stored.stream, sequence: stored.seq, duplicate: stored.duplicate });
  } catch (error) {
    return fail(toApiFailure(error));
  }
}
