/**
 * Follows events as they happen. If the stream ends, breaks or stalls, the client reconnects
 * and continues after the last event. So no event is lost or repeated. If the API no longer has the
 * missed events, it sends a `gap`.
 */
import { type BackoffPolicy, backoffDelayMs } from '@windlass/base';
import type { Deps } from './deps.ts';
import { isTransient } from './long-poll.ts';
import { type ApiProblem, ApiUnreachable, readProblem, UnreachableReason } from './problem.ts';
import {
  EVENT_STREAM,
  type EventReader,
  readEvents,
  SILENCE_MS_DEFAULT,
  type SseEvent,
} from './read-events.ts';

/** Longer than a rollout of the API takes. */
const GIVE_UP_AFTER_MS_DEFAULT = 300_000;
/** The first delay is about what the API requests. The longest one protects a failing API. */
const backoff: BackoffPolicy = { initialMs: 1_000, maxMs: 15_000 };

export type ApiEvent =
  /** The client is connected, and gets new events from now on. Sent after each connection. */
  | { readonly kind: 'ready'; readonly id: string | null }
  /** The API no longer has some of the missed events. Read the current state again. */
  | { readonly kind: 'gap'; readonly id: string | null }
  | {
      readonly kind: 'activity';
      /** To continue after this event. */
      readonly id: string | null;
      /** Such as `request.succeeded`. There may be new types in the future. */
      readonly type: string;
      /** The identifier of the deployment. */
      readonly identifier: string;
      readonly requestId: string | null;
      /** ISO 8601. */
      readonly at: string;
      readonly data: Readonly<Record<string, unknown>>;
    };

export type EventsOptions = {
  /** Only events of this request ID. */
  readonly request?: string;
  /** Only events of the deployment with this identifier. */
  readonly deployment?: string;
  /** Continue after the event with this ID. By default, only new events are sent. */
  readonly lastEventId?: string;
  /** Reconnect after this time without any data. Must exceed the API's heartbeat interval. */
  readonly silenceMs?: number;
  /** Throw an error after this time without a connection. */
  readonly giveUpAfterMs?: number;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal;
};

export type EventSource = {
  readonly baseUrl: string;
  readonly deps: Deps;
  /** Time limit for opening a stream. */
  readonly deadlineMs: number;
  /** All headers except those of the stream. Called before each connection. */
  readonly headers: () => Promise<Readonly<Record<string, string>>>;
};

/** @throws ApiProblem if the API returns an error; ApiUnreachable if the client gives up */
export async function* streamEvents(
  source: EventSource,
  options: EventsOptions = {},
): AsyncGenerator<ApiEvent, void, undefined> {
  const { clock, random, pause } = source.deps;
  const giveUpAfterMs = options.giveUpAfterMs ?? GIVE_UP_AFTER_MS_DEFAULT;
  const signal = options.signal ?? new AbortController().signal;
  let lastEventId = options.lastEventId ?? null;
  let aliveMs = clock.monotonicMs();
  let failures = 0;
  while (!signal.aborted) {
    const connection = await connect(source, options, lastEventId, signal);
    if (connection.kind === 'rejected' && !isTransient(connection.error)) throw connection.error;
    let requestedDelayMs = connection.kind === 'rejected' ? connection.error.retryAfterMs : null;
    if (connection.kind === 'open') {
      try {
        for await (const event of connection.events()) {
          failures = 0;
          lastEventId = event.id ?? lastEventId;
          yield toApiEvent(event);
        }
      } finally {
        connection.close();
      }
      aliveMs = clock.monotonicMs();
      requestedDelayMs = connection.retryMs();
    }
    failures += 1;
    if (!signal.aborted && clock.monotonicMs() - aliveMs > giveUpAfterMs) {
      throw connection.kind === 'rejected'
        ? connection.error
        : new ApiUnreachable(UnreachableReason.Network, failures, connection.cause());
    }
    const delayMs = Math.max(requestedDelayMs ?? 0, backoffDelayMs(failures, backoff, random));
    await pause(delayMs, signal);
  }
}

type Connection =
  | ({ readonly kind: 'open' } & EventReader)
  | { readonly kind: 'rejected'; readonly error: ApiProblem }
  | { readonly kind: 'lost'; readonly cause: () => unknown };

async function connect(
  source: EventSource,
  options: EventsOptions,
  lastEventId: string | null,
  signal: AbortSignal,
): Promise<Connection> {
  const { fetch, clock } = source.deps;
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), source.deadlineMs);
  try {
    const request = new Request(eventsUrl(source.baseUrl, options), {
      headers: {
        ...(await source.headers()),
        accept: EVENT_STREAM,
        ...(lastEventId === null ? {} : { 'last-event-id': lastEventId }),
      },
      redirect: 'manual',
      signal: AbortSignal.any([timeout.signal, signal]),
    });
    const response = await fetch(request);
    const contentType = response.headers.get('content-type') ?? '';
    if (!response.ok || response.body === null || !contentType.startsWith(EVENT_STREAM)) {
      return { kind: 'rejected', error: await readProblem(response, clock.nowMs()) };
    }
    const silenceMs = options.silenceMs ?? SILENCE_MS_DEFAULT;
    return { kind: 'open', ...readEvents(response.body, signal, silenceMs) };
  } catch (error) {
    return { kind: 'lost', cause: () => error };
  } finally {
    clearTimeout(timer);
  }
}

function eventsUrl(baseUrl: string, { request, deployment }: EventsOptions): URL {
  const url = new URL(`${baseUrl}/api/v1/events`);
  if (request !== undefined) url.searchParams.set('request', request);
  if (deployment !== undefined) url.searchParams.set('deployment', deployment);
  return url;
}

function toApiEvent({ id, event, data: text }: SseEvent): ApiEvent {
  if (event === 'ready' || event === 'gap') return { kind: event, id };
  const { type, identifier, requestId, at, data } = JSON.parse(text);
  return { kind: 'activity', id, type, identifier, requestId, at, data };
}
