/** Ends followed logs, tunnels and shells when their caller may no longer have them. */
import { pause } from '@windlass/base';
import type { Scope } from '@windlass/postgres';
import type { Log } from '@windlass/telemetry';
import { type Caller, getCurrentScope } from '../http/caller.ts';

/** How long a caller who has lost access stays connected. Each check is one query. */
export const accessCheckMs = 5_000;

export const sharedEndMessages = {
  'token-expired': 'Your token has expired.',
  'access-lost': 'The resource was deleted, or you no longer have access to it.',
  unavailable: 'The server is shutting down or unavailable. Try again.',
} as const;

export type SuperviseOptions = {
  readonly heartbeatMs: number;
  /** Aborts when the process stops. */
  readonly stopping: AbortSignal;
  readonly nowMs: () => number;
  readonly log: Log;
};

export type Grant = {
  /** Replaced when the client renews its token. */
  caller: Caller;
  /** Whether the deployment or database still exists in this scope. */
  readonly isVisible: (scope: Scope) => Promise<boolean>;
};

type Connection = {
  readonly ended: AbortSignal;
  readonly end: (reason: keyof typeof sharedEndMessages | 'time-limit') => void;
  readonly sendHeartbeat: () => void;
};

/** Sends heartbeats until the time limit is reached, the token expires, or the process stops. */
export function scheduleEnd(
  grant: Grant,
  { ended, end, sendHeartbeat }: Connection,
  { heartbeatMs, stopping, nowMs, durationMsMax }: SuperviseOptions & { durationMsMax: number },
): void {
  const limit = setTimeout(() => end('time-limit'), durationMsMax);
  let expiry: NodeJS.Timeout | undefined;
  const watchToken = ({ caller }: Grant) => {
    const leftMs = (caller.expiresAtMs ?? Number.POSITIVE_INFINITY) - nowMs();
    const expire = () => (grant.caller === caller ? end('token-expired') : watchToken(grant));
    if (leftMs < durationMsMax) expiry = setTimeout(expire, Math.max(0, leftMs));
  };
  watchToken(grant);
  const heartbeat = setInterval(sendHeartbeat, heartbeatMs);
  const stop = () => end('unavailable');
  stopping.addEventListener('abort', stop);
  ended.addEventListener('abort', () => {
    for (const timer of [limit, expiry]) clearTimeout(timer);
    clearInterval(heartbeat);
    stopping.removeEventListener('abort', stop);
  });
  if (stopping.aborted) stop();
}

export async function watchAccess(grant: Grant, { ended, end }: Connection): Promise<void> {
  for (;;) {
    await pause(accessCheckMs, ended);
    if (ended.aborted) return;
    if (!(await grant.isVisible(getCurrentScope(grant.caller)))) end('access-lost');
  }
}
