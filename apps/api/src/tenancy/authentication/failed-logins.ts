/**
 * Logs failed logins, so that attempts to guess or forge an identity leave a trace. They aren't in the
 * audit trail, because they belong to no user.
 */
import { escapeInvisible, userIdBytesMax } from '@windlass/team-model';
import type { Log, Metrics } from '@windlass/telemetry';
import { createRateCheck, outsidersMax, perUserMax } from '../../audit/rate-check.ts';

export type FailedLogins = {
  /** Never pass a token or a secret. */
  readonly record: (login: {
    readonly remoteAddress: string;
    /** The user ID in the request; empty if it has none. */
    readonly unverifiedUser: string;
    readonly reason: string;
  }) => void;
};

export function createFailedLogins(options: {
  readonly nowMs: () => number;
  readonly log: Log;
  readonly metrics: Metrics;
}): FailedLogins {
  const isWithinRate = createRateCheck(options.nowMs, perUserMax);
  const isWithinTotal = createRateCheck(options.nowMs, outsidersMax);
  const dropped = options.metrics.counter(
    'failed_logins_dropped_total',
    'Failed logins that were not logged because of the rate limit.',
  );
  return {
    record: ({ remoteAddress, unverifiedUser, reason }) => {
      if (!isWithinRate(`${remoteAddress} ${sanitize(unverifiedUser)}`) || !isWithinTotal()) {
        dropped.inc();
        return;
      }
      options.log.warn('login_failed', {
        remote_address: remoteAddress,
        unverified_user: sanitize(unverifiedUser),
        reason: sanitize(reason),
      });
    },
  };
}

/** Bounds client input, and shows what could forge or hide lines. A valid user ID stays as it is. */
function sanitize(text: string): string {
  const isTooLong = text.length > userIdBytesMax;
  return escapeInvisible(isTooLong ? `${text.slice(0, userIdBytesMax)}...` : text);
}
