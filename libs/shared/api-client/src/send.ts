/**
 * Sends an HTTP request, and retries it until its deadline, if that is safe and may help.
 *
 * Retries are safe for calls that change nothing, and for those with a request ID: the API makes
 * only one request per ID. Patching a secret is idempotent too. After a 429, the API has done
 * nothing, so any call can be retried.
 */
import { type BackoffPolicy, backoffDelayMs, readBody } from '@windlass/base';
import type { Deps } from './deps.ts';
import {
  ApiUnreachable,
  parseRetryAfterMs,
  RESPONSE_BYTES_MAX,
  UnreachableReason,
} from './problem.ts';

/** With the delays, this takes 5 to 11 seconds: enough for a restart of the API. */
export const ATTEMPTS_MAX = 8;
/** Short at first: most failures are a single broken connection. */
const backoff: BackoffPolicy = { initialMs: 100, maxMs: 5_000 };

/** How long the API delays a response for `?wait` without `timeoutSeconds`. */
const WAIT_SECONDS_DEFAULT = 30;

/** How long the API may check a file before it accepts it. */
const FILE_CHECK_MS = 60_000;

/** Headers that identify a retried request. */
export const keyHeaders = ['x-request-id', 'idempotency-key'] as const;

export type SendOptions = {
  readonly deps: Deps;
  /** For the whole call: all attempts, the delays and the body. The time of `?wait` is added. */
  readonly deadlineMs: number;
  /** Called before each attempt, because the token may have changed. */
  readonly credentials: () => Promise<Readonly<Record<string, string>>>;
};

export type Send = (request: Request) => Promise<Response>;

type Outcome =
  | { readonly kind: 'response'; readonly response: Response }
  | { readonly kind: 'no-response'; readonly cause: unknown };

/** Waits for the complete body, so a call is also retried if the body breaks off. */
export function createSend(options: SendOptions): Send {
  const { clock } = options.deps;
  return async (request) => {
    const deadlineMs = options.deadlineMs + getServerWaitMs(request);
    const deadline = new AbortController();
    const timer = setTimeout(() => deadline.abort(), deadlineMs);
    try {
      return await sendUntil(options, request, {
        deadlineAtMs: clock.monotonicMs() + deadlineMs,
        expired: deadline.signal,
      });
    } finally {
      clearTimeout(timer);
    }
  };
}

async function sendUntil(
  options: SendOptions,
  request: Request,
  deadline: { readonly deadlineAtMs: number; readonly expired: AbortSignal },
): Promise<Response> {
  const { deps } = options;
  const { clock, random } = deps;
  const signal = AbortSignal.any([request.signal, deadline.expired]);
  const body = request.body === null ? null : await request.text();
  let lastResponse: Response | null = null;
  for (let attempts = 1; ; attempts += 1) {
    const startedAtMs = clock.monotonicMs();
    const outcome = await sendOnce(options, request, body, signal);
    request.signal.throwIfAborted();
    if (outcome.kind === 'no-response' && deadline.expired.aborted) {
      // An earlier error names the cause. Only for reads: the last attempt of a change may have
      // worked.
      if (lastResponse !== null && request.method === 'GET') return lastResponse;
      throw new ApiUnreachable(UnreachableReason.Deadline, attempts, outcome.cause);
    }
    lastResponse = outcome.kind === 'response' ? outcome.response : null;
    const delayMs =
      delayBeforeNextMs(outcome, clock.nowMs()) ?? backoffDelayMs(attempts, backoff, random);
    // An attempt that the deadline cuts off would replace the API's reason with a timeout. So the
    // next one needs the time that this response took, with a margin.
    const neededMs = lastResponse === null ? 0 : 1.5 * (clock.monotonicMs() - startedAtMs);
    const inTime = clock.monotonicMs() + delayMs + neededMs < deadline.deadlineAtMs;
    if (attempts < ATTEMPTS_MAX && inTime && mayRetry(request, outcome)) {
      await deps.pause(delayMs, signal);
      request.signal.throwIfAborted();
      continue;
    }
    if (outcome.kind === 'response') return outcome.response;
    const reason = inTime ? UnreachableReason.Network : UnreachableReason.Deadline;
    throw new ApiUnreachable(reason, attempts, outcome.cause);
  }
}

async function sendOnce(
  options: SendOptions,
  request: Request,
  body: string | null,
  signal: AbortSignal,
): Promise<Outcome> {
  const headers = new Headers(request.headers);
  for (const [name, value] of Object.entries(await options.credentials())) headers.set(name, value);
  // Don't follow redirects: they would send the credentials to another server.
  const { url, method } = request;
  const once = new Request(url, { method, headers, body, signal, redirect: 'manual' });
  try {
    const received = await options.deps.fetch(once);
    const bytes = await readBody(received, RESPONSE_BYTES_MAX);
    const { status, statusText } = received;
    const response = new Response(bytes, {
      status,
      statusText,
      headers: received.headers,
    });
    return { kind: 'response', response };
  } catch (cause) {
    return { kind: 'no-response', cause };
  }
}

function delayBeforeNextMs(outcome: Outcome, nowMs: number): number | null {
  return outcome.kind === 'response' ? parseRetryAfterMs(outcome.response.headers, nowMs) : null;
}

function mayRetry(request: Request, outcome: Outcome): boolean {
  const isSecretPatch = request.method === 'PATCH' && request.url.includes('/api/v1/secrets/');
  const safe =
    request.method === 'GET' ||
    isSecretPatch ||
    keyHeaders.some((name) => request.headers.has(name));
  if (outcome.kind === 'no-response') return safe;
  const { status } = outcome.response;
  // 502: a proxy couldn't reach the API.
  return status === 429 || (safe && (status === 502 || status === 503));
}

function getServerWaitMs(request: Request): number {
  const { pathname, searchParams } = new URL(request.url);
  if (pathname.endsWith('/api/v1/files')) return FILE_CHECK_MS;
  if (!searchParams.has('wait')) return 0;
  return Number(searchParams.get('timeoutSeconds') ?? WAIT_SECONDS_DEFAULT) * 1_000;
}
