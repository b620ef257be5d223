/** All limits of the HTTP server, with their reasons. */
export type HttpLimits = {
  /** Size of a body. A full deployment spec has about 20 KiB. */
  readonly bodyBytesMax: number;
  /** Request line and headers together. Node's default. The API has more, for users' tokens. */
  readonly headersBytesMax: number;
  /** Path and query. Our longest one, a cursor with all filters, has less than 4 KiB. */
  readonly urlLengthMax: number;
  /** One path parameter. Identifiers have at most 127 characters, request IDs at most 255. */
  readonly paramLengthMax: number;
  /** Nesting depth of JSON. A spec has 8 levels. Deeper ones are probably attacks on recursion. */
  readonly jsonDepthMax: number;
  /** Values in a body, at any depth. Each can cause errors in a validator. A spec has at most 1,500. */
  readonly jsonValuesMax: number;
  /** Problems in one response: enough for any user, and still a small response. */
  readonly fieldProblemsMax: number;
  /** All headers must arrive within this time, because each slow client occupies a connection. */
  readonly headersTimeoutMs: number;
  /** The whole request must arrive within this time. 256 KiB take 26 s at 10 KiB/s. */
  readonly requestTimeoutMs: number;
  /** A response must be sent within this time, unless it is a stream. 1 MiB needs 35 KiB/s. */
  readonly responseTimeoutMs: number;
  /** Requests that wait behind another one on a connection. With more, the connection is closed. */
  readonly pipelinedRequestsMax: number;
  /**
   * Pipelined requests that start in one turn of the event loop, on all connections together. Even
   * rejecting hundreds makes a turn long, and another user's change needs dozens of turns.
   */
  readonly pipelinedStartsPerTurnMax: number;
  /**
   * A connection without data for this long is closed, even if a handler is running. Streams must
   * send heartbeats more often, and handlers must respond sooner.
   */
  readonly idleTimeoutMs: number;
  /** For idle keep-alive connections. Above the 60 s of most load balancers, which close first. */
  readonly keepAliveTimeoutMs: number;
  /** How often Node checks for timeouts. Requests can take this much longer. */
  readonly timeoutCheckIntervalMs: number;
  /** Open connections, about 50 KiB each. Further ones are closed immediately. */
  readonly connectionsMax: number;
};

export const defaultHttpLimits: HttpLimits = {
  bodyBytesMax: 256 * 1024,
  headersBytesMax: 16 * 1024,
  urlLengthMax: 8 * 1024,
  paramLengthMax: 512,
  jsonDepthMax: 32,
  jsonValuesMax: 3_000,
  fieldProblemsMax: 100,
  headersTimeoutMs: 10_000,
  requestTimeoutMs: 30_000,
  responseTimeoutMs: 30_000,
  pipelinedRequestsMax: 32,
  pipelinedStartsPerTurnMax: 8,
  idleTimeoutMs: 120_000,
  keepAliveTimeoutMs: 75_000,
  timeoutCheckIntervalMs: 2_000,
  connectionsMax: 10_000,
};
