/**
 * Waits for a request or an operation to finish. The API holds each response until the state
 * changes. After a timeout or a transient error, the client polls again until the deadline.
 */

import { fail, ok, type Result } from '@windlass/base';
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
  { clock, pause }: Deps,
  { deadlineMs = WAIT_DEADLINE_MS_DEFAULT, signal: aborted }: WaitOptions,
  { read, isOpen }: Target<State>,
): Promise<State> {
  const expiry = new AbortController();
  const timer = setTimeout(() => expiry.abort(), deadlineMs + LAST_POLL_GRACE_MS);
  const deadlineAtMs = clock.monotonicMs() + deadlineMs;
  const signal = aborted === undefined ? expiry.signal : AbortSignal.any([aborted, expiry.signal]);
  let seen: State | null = null;
  try {
    for (;;) {
      const leftSeconds = Math.ceil((deadlineAtMs - clock.monotonicMs()) / 1_000);
      const timeoutSeconds = Math.min(Math.max(leftSeconds, 1), ROUND_SECONDS_MAX);
      const poll = await pollOnce(read(timeoutSeconds, signal), expiry.signal);
      if (poll.ok) {
        seen = poll.value;
        if (!isOpen(seen)) return seen;
      }
      if (clock.monotonicMs() + ROUND_PAUSE_MS >= deadlineAtMs) {
        if (seen !== null) return seen;
        if (!poll.ok) throw poll.error;
      }
      await pause(ROUND_PAUSE_MS, signal);
      aborted?.throwIfAborted();
    }
  } finally {
    clearTimeout(timer);
  }
}

async function pollOnce<State>(
  reading: Promise<State>,
  expired: AbortSignal,
): Promise<Result<State, Error>> {
  try {
    return ok(await reading);
  } catch (error) {
    if (expired.aborted) return fail(new ApiUnreachable(UnreachableReason.Deadline, 1, error));
    if (isTransient(error)) return fail(error);
    throw error;
  }
}

/** Whether a retry may succeed. */
export function isTransient(error: unknown): error is ApiProblem | ApiUnreachable {
  if (error instanceof ApiProblem) return [429, 502, 503, 504].includes(error.status);
  return error instanceof ApiUnreachable;
}
