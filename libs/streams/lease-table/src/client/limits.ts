/** All limits of this library, with their reasons. */

/** Enough for two round trips to another region, including the TLS handshake. */
export const connectDeadlineMs = 1_000;

/** DynamoDB responds to single-row requests in about 10 ms. After this, try another connection. */
export const attemptDeadlineMs = 2_000;

/**
 * For a call with all its attempts. Less than the failover time of leases (10 s by default), so
 * that a late renewal ends before it can do harm.
 */
export const callDeadlineMs = 6_000;

/** With backoff from 50 ms, 6 attempts take up to 1.5 s, which outlasts most throttling. */
export const attemptsMax = 6;
export const retryInitialMs = 50;
export const retryMaxMs = 1_000;

/** One connection per request in flight. More than the leases that a worker renews concurrently. */
export const socketsMax = 50;

/** DynamoDB needs 5 to 20 s for a new table. */
export const tableDeadlineMs = 120_000;
export const tablePollMs = 250;

/** Enough for 200,000 leases: a page has 1 MiB, a row about 500 bytes. No stream has so many. */
export const pagesMax = 100;
