/** Ends followed logs, tunnels and shells when their caller may no longer have them. */

import { pause } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { withDeadline } from '@windlass/lifecycle';
import { isInScope, type Scope } from '@windlass/team-model';
import type { Log } from '@windlass/telemetry';
import { type Caller, getCurrentScope } from '../http/caller.ts';
import { isPreviewClosed, type PreviewReader, previewClosed } from '../use-cases/open-preview.ts';

/** How long a caller who has lost access stays connected. Each check is one query, or two in a preview. */
export const accessCheckMs = 5_000;
/** A connection outlasts an outage of this length, which is enough for a PostgreSQL failover. */
export const outageMsMax = 60_000;

export const sharedEndMessages = {
  'token-expired': 'Your token has expired.',
  'access-lost': 'The resource was deleted, or you no longer have access to it.',
  'preview-closed': previewClosed().detail,
  'connection-lost': 'The API has lost its connection to the pod.',
  unavailable: 'The API had an unexpected error. Its log has the details.',
} as const;

export type SuperviseOptions = {
  readonly previews: PreviewReader;
  readonly heartbeatMs: number;
  /** Aborts when the process stops. */
  readonly stopping: AbortSignal;
  readonly nowMs: () => number;
  readonly log: Log;
};

export type Grant = {
  /** Replaced when the client renews its token. */
  caller: Caller;
  readonly namespace: string;
  /** Whether the deployment or database still exists in this scope. */
  readonly isVisible: (scope: Scope) => Promise<boolean>;
};

type Connection = {
  readonly ended: AbortSignal;
  readonly end: (reason: keyof typeof sharedEndMessages | 'time-limit', message?: string) => void;
  readonly sendHeartbeat: () => void;
};

/**
 * Sends heartbeats until the time limit is reached, the token expires, or the process stops.
 *
 * @returns a function that replaces the grant's caller, after the client has renewed its token
 */
export function scheduleEnd(
  grant: Grant,
  { ended, end, sendHeartbeat }: Connection,
  { heartbeatMs, stopping, nowMs, durationMsMax }: SuperviseOptions & { durationMsMax: number },
): (renewed: Caller) => void {
  const limit = setTimeout(() => end('time-limit'), durationMsMax);
  let expiry: NodeJS.Timeout | undefined;
  const setCaller = (caller: Caller) => {
    if (ended.aborted) return;
    grant.caller = caller;
    clearTimeout(expiry);
    const leftMs = (caller.expiresAtMs ?? Number.POSITIVE_INFINITY) - nowMs();
    if (leftMs < durationMsMax)
      expiry = setTimeout(() => end('token-expired'), Math.max(0, leftMs));
  };
  setCaller(grant.caller);
  const heartbeat = setInterval(sendHeartbeat, heartbeatMs);
  const stop = () => end('unavailable', 'The API is restarting or shutting down.');
  stopping.addEventListener('abort', stop);
  ended.addEventListener('abort', () => {
    for (const timer of [limit, expiry]) clearTimeout(timer);
    clearInterval(heartbeat);
    stopping.removeEventListener('abort', stop);
  });
  if (stopping.aborted) stop();
  return setCaller;
}

/**
 * Rechecks the caller's access until the connection ends. A denial ends it at once. A check that
 * fails or hangs only ends it if all checks have failed for `outageMsMax`. Never rejects.
 */
export async function watchAccess(
  grant: Grant,
  connection: Connection,
  { previews, nowMs, log }: SuperviseOptions,
): Promise<void> {
  let failingSinceMs: number | null = null;
  for (;;) {
    await pause(accessCheckMs, connection.ended);
    if (connection.ended.aborted) return;
    const startedAtMs = nowMs();
    try {
      await withDeadline(
        endIfDenied(previews, grant, connection),
        accessCheckMs,
        'checking access',
      );
      failingSinceMs = null;
    } catch (error) {
      if (failingSinceMs === null) {
        log.warn('access_check_failed', { user_id: grant.caller.userId, error });
        failingSinceMs = startedAtMs;
      }
      const isOverdue = startedAtMs - failingSinceMs >= outageMsMax;
      if (isOverdue) connection.end('unavailable', describeOutage(error));
    }
  }
}

async function endIfDenied(
  previews: PreviewReader,
  { caller, namespace, isVisible }: Grant,
  { end }: Connection,
): Promise<void> {
  const scope = getCurrentScope(caller);
  // This needs no query, so an outage doesn't delay a denial that is already known.
  const mayUseNamespace = isInScope(scope, { userId: caller.userId, namespace });
  if (!mayUseNamespace) end('access-lost');
  else if (await isPreviewClosed(previews, caller)) end('preview-closed');
  else if (!(await isVisible(scope))) end('access-lost');
}

/** The text of an unexpected error is only logged. */
function describeOutage(error: unknown): string {
  const summary = `The API could not check your access in its own database for ${outageMsMax / 1_000} seconds.`;
  const isOutage = error instanceof WindlassError && error.code === 'unavailable';
  return isOutage ? `${summary} ${error.detail}` : summary;
}
