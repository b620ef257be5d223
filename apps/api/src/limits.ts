/** Limits of the API that no installation needs to change. Tests pass lower ones to `startApi`. */
export const apiLimits = {
  /** Maximum number of pending changes per deployment or database. Further changes get 409. */
  openRevisionsMax: 50,
  /** Time window of RATE_LIMIT_MAX. */
  rateLimitWindowMs: 60_000,
  /** Maximum of `timeoutSeconds`. Higher values are capped. */
  waitTimeoutMaxMs: 120_000,
  /** Concurrent requests with `?wait` in this process. Further ones get 429. */
  waitsMax: 1_000,
  /** Open event streams in this process. Further ones get 429. */
  eventStreamsMax: 1_000,
  /** Open event streams per user in this process. */
  eventStreamsPerUserMax: 20,
  /** Interval of heartbeats on event streams and followed logs, so that proxies keep them open. */
  eventHeartbeatMs: 15_000,
  /** For reading an operator's versions. A client waits, and a database can be accepted without them. */
  catalogueDeadlineMs: 2_000,
  /** Each replica starts at most one scheduled restore test in this time. */
  restoreTestIntervalMs: 15_000,
};
