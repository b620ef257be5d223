/** All limits and delays of the client, with their reasons. */

/** Acquires of one client that are in progress or waiting. By default, a node allows no more. */
export const operationsMax = 10_000;

/** Frames delay the node's other clients. So they use a tenth of its limits (4 MiB, 10,000). */
export const frameBytesMax = 400 * 1024;
export const frameOperationsMax = 1_000;

/** Frames whose send times are tracked. Later frames count as sent with the last tracked one. */
export const unacknowledgedFramesMax = 1_000;

/** Longer than the default TTL, so that a waiter outlasts a crashed holder. */
export const waitMsDefault = 60_000;

/**
 * How long after the end of a wait the node's response may still arrive. Then the client ends the
 * wait, and cancels it at the node.
 */
export const responseMarginMs = 250;

/** Calls that don't wait for a lock take milliseconds. This leaves time for failovers. */
export const callDeadlineMsDefault = 10_000;

/** Timers are rounded up to this, so waits that end at about the same time share one check. */
export const timerGrainMs = 5;

/**
 * If a node doesn't respond for this long, the client tries another one. The timeout doubles each
 * time, because the whole cluster may be slow. A crashed leader is replaced after 150 to 600 ms. If
 * a leader's disk is too slow, it transfers the leadership after 500 ms.
 */
export const responseTimeoutMs = 800;

/**
 * Maximum response timeout. If many clients make a cluster slow, and all of them give up sooner
 * and open new sessions again and again, it can't recover.
 */
export const responseTimeoutMaxMs = 12_800;

/**
 * How long to ignore redirects to a node that timed out, because it may be frozen. Together with the
 * response timeout, this outlasts the 1 to 1.15 s for which the other nodes wait for a frozen leader.
 */
export const timeoutSuspicionMs = 500;

/** Like timeoutSuspicionMs, after a broken connection. Most other nodes have noticed it by then. */
export const brokenSuspicionMs = 250;

/** Consecutive redirects to follow without a delay. More mean that the nodes disagree. */
export const redirectsMax = 3;

/**
 * Used while there is no leader. An election takes 150 to 600 ms, and more calls won't speed it up.
 */
export const electionBackoff = { initialMs: 20, maxMs: 200 };

/** Used while nodes are unreachable: don't overload them, but notice soon when they are back. */
export const failureBackoff = { initialMs: 20, maxMs: 500 };

/** Used in a longer outage, so that waiting clients use almost no CPU. */
export const outageBackoff = { initialMs: 1_000, maxMs: 1_000 };

/** Delay of an operation that an overloaded leader has rejected. */
export const overloadRetryMs = 100;

/** After this many failed attempts, an election isn't the reason. */
export const electionAttemptsMax = 20;

/**
 * When closing, how long withLock() callbacks can take to stop before their locks are released.
 * Kubernetes kills a process 30 s after SIGTERM.
 */
export const functionStopMs = 10_000;

/** When closing, how long to wait until the node confirms that all locks are released. */
export const closeDeadlineMs = 1_000;

/** Number of nodes with open connections. Replaced pods have new addresses. */
export const cachedConnectionsMax = 16;

/** A busy client reads its token and CA files this often. Short, because a renewal may be late. */
export const fileCacheMs = 250;

/** Timeout for one attempt of a read. After that, the node may be frozen. */
export const attemptTimeoutMs = 2_000;

/** Time until a node must have accepted a watch or an observation, including the connection. */
export const watchConnectTimeoutMs = 3_000;

/** A watch or an observation gets a message every 2 s. A node without a leader ends it after 5 s. */
export const watchIdleTimeoutMs = 6_000;

/** A connection that only fails for this long is replaced. Longer than an election. */
export const failingConnectionMs = 1_000;

/** A watch or an observation is stale after this time without a message: a heartbeat and a failover. */
export const staleAfterMs = 3_000;

/** How long a watch or an observation waits for the renewal of a token that has expired. */
export const tokenRenewalWaitMs = 60_000;
