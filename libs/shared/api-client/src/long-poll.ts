/**
 * Waits for a request or an operation to finish. The API holds each response until the state
 * changes. After a timeout or a transient error, the client polls again until the deadline.
 */

import type { Deps } from './deps.ts';
import { ApiProblem, ApiUnreachable, UnreachableReason } from './problem.ts';

/** Proxies often cut off responses that take 30 or 60 seconds. */
const ROUND_SECONDS_MAX = 20;
/** Time between two polls, because an API that is shutting down responds immediately. */
const ROUND_PAUSE_MS = 100;
const WAIT_DEADLINE_MS_DEFAULT = 300_000;
/** The API only waits in whole seconds. A poll is aborted this long after the deadline. */
const LAST_POLL_GRACE_MS = 2_000;

export type WaitOptions = {
  /** Default: five minutes. The last poll may take up to two seconds longer. */
  readonly deadlineMs?: number;
  readonly signal?: AbortSignal;
};

type Target<State> = {
  /** One request with `?wait`. */
  readonly read: (timeoutSeconds: number, signal: AbortSignal) => Promise<State>;
  readonly isOpen: (state: State) => boolean;
};

/**
 * @returns the state as last seen, which is still open if the deadline came first
 * @throws the last transient error if nothing was seen before the deadline; others immediately
 */
export async function longPoll<State>(
  deps: Deps,
  options: WaitOptions,
  target: Target<State>,
): Promise<State> {
  const expired = new AbortController();
  const { deadlineMs = WAIT_DEADLINE_MS_DEFAULT } = options;
  const timer = setTimeout(() => expired.abort(), deadlineMs + LAST_POLL_GRACE_MS);
  try {
    const deadlineAtMs = deps.clock.monotonicMs() + deadlineMs;
    return await pollUntil(deps, target, { ...options, deadlineAtMs, expired: expired.signal });
  } finally {
    clearTimeout(timer);
  }
}

async function pollUntil<State>(
  { clock, pause }: Deps,
  { read, isOpen }: Target<State>,
  wait: WaitOptions & { readonly deadlineAtMs: number; readonly expired: AbortSignal },
): Promise<State> {
  const { deadlineAtMs, expired } = wait;
  const signal = wait.signal === undefined ? expired : AbortSignal.any([wait.signal, expired]);
  let seen: State | null = null;
  for (;;) {
    const leftSeconds = Math.ceil((deadlineAtMs - clock.monotonicMs()) / 1_000);
    const timeoutSeconds = Math.min(Math.max(leftSeconds, 1), ROUND_SECONDS_MAX);
    const poll = await pollOnce(read(timeoutSeconds, signal), expired);
    if (poll.kind === 'seen') {
      seen = poll.state;
      if (!isOpen(seen)) return seen;
    }
    if (clock.monotonicMs() + ROUND_PAUSE_MS >= deadlineAtMs) {
      if (seen !== null) return seen;
      if (poll.kind === 'failed') throw poll.error;
    }
    await pause(ROUND_PAUSE_MS, signal);
    wait.signal?.throwIfAborted();
  }
}

type PollResult<State> =
  | { readonly kind: 'seen'; readonly state: State }
  | { readonly kind: 'failed'; readonly error: Error };

async function pollOnce<State>(
  reading: Promise<State>,
  expired: AbortSignal,
): Promise<PollResult<State>> {
  try {
    return { kind: 'seen', state: await reading };
  } catch (error) {
    if (expired.aborted) {
      return { kind: 'failed', error: new ApiUnreachable(UnreachableReason.Deadline, 1, error) };
    }
    if (isTransient(error)) return { kind: 'failed', error };
    throw error;
  }
}

/** Whether a retry may succeed. */
export function isTransient(error: unknown): error is ApiProblem | ApiUnreachable {
  if (error instanceof ApiProblem) return [429, 502, 503, 504].includes(error.status);
  return error instanceof ApiUnreachable;
}
