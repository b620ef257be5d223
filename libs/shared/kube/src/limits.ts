/** All limits of this adapter, with their reasons. */

/**
 * Sockets for calls to one API server. High enough that some stay free even if all handlers hang in
 * an admission webhook.
 */
export const callSocketsMax = 256;
/** Sockets for watches: one per list-and-watch (two per database engine), and its successor. */
export const watchSocketsMax = 32;
/** Sockets for followed logs, one per container. The API follows 100 logs with 10 pods each. */
export const logSocketsMax = 1_000;
/** Idle sockets are closed after this. The API server's own limit is 90 s, many proxies' 60 s. */
export const idleSocketMs = 30_000;
/** First TCP keep-alive probe on a quiet socket. The kernel gives up about 10 s later. */
export const tcpKeepAliveMs = 5_000;

/** Default deadline of a call. The API server itself gives up after 60 s. */
export const callDeadlineDefaultMs = 15_000;
/** Maximum size of a response. 500 Deployments with their managed fields have about 3 MiB. */
export const responseBytesMax = 64 * 1024 * 1024;
/** Maximum size of the error response to a watch or a log. */
export const errorBodyBytesMax = 64 * 1024;
/** Maximum length of a message from Kubernetes or a proxy. It is stored, and sent to users. */
export const errorMessageCharactersMax = 2_048;
/** Maximum number of causes of an error. An invalid object rarely has more invalid fields. */
export const errorCausesMax = 32;

/** Objects per page, as in kubectl and client-go. */
export const pageLimit = 500;
/**
 * Divides the `limit` of a page that was too large. Each failed attempt reads `responseBytesMax`, so
 * one step is usually enough: 32 objects of etcd's 1.5 MiB fit.
 */
export const pageShrinkFactor = 16;
/** Maximum full pages per list (500,000 objects), in case a server never ends a list. */
export const pagesMax = 1_000;
/** How often a list restarts because its continue token expired. */
export const listRestartsMax = 3;

/** Default for the returned bytes of a log. */
export const logBytesDefault = 256 * 1024;
/** Maximum bytes of a log that a caller can request, because they are held in memory. */
export const logBytesMax = 4 * 1024 * 1024;
/** Maximum lines of a log that a caller can request. */
export const logLinesMax = 100_000;

/** Credentials are checked again after this: tokens and certificates rotate on disk. */
export const credentialsMaxAgeMs = 10_000;
/** Timeout for a credential plugin or token endpoint. The next request retries it. */
export const credentialsDeadlineMs = 30_000;
/** Minimum time between reloads of the credentials after a 401, because a plugin can be slow. */
export const credentialsReloadMs = 5_000;

/**
 * Duration of one watch. It is short, because a normal end proves that the connection still works:
 * the API server sends a bookmark 2 s before it, and then ends the watch. If neither arrives, the
 * connection was dropped silently. This is noticed within watchSecondsMax + watchGraceMs, which is
 * 17 s. The state may be stale for 30 s. A new watch reuses the socket, so this costs the API
 * server one request per 12 s.
 */
export const watchSecondsMin = 10;
export const watchSecondsMax = 14;
/** How late a watch may end on a busy machine before it counts as dropped. */
export const watchGraceMs = 3_000;
/** Timeout for the API server to accept a watch. */
export const watchOpenMs = 5_000;
/** A watch was successful if it lasted this long, or received anything. */
export const watchHealthyMs = 1_000;
/** After this many failed watches in a row, everything is listed again. */
export const watchFailuresMax = 5;

/** Timeout for a page of a list next to a watch. It can be long, because nothing waits for it. */
export const listDeadlineMs = 30_000;
/** Interval of the full lists that find anything the watch missed. Jittered by 10 %. */
export const relistDefaultMs = 300_000;
/** First delay after a failed list or watch. A single reset must not cost a second. */
export const retryInitialMs = 100;
/** Maximum delay, so that the state is up to date 5 s after the API server is back. */
export const retryMaxMs = 5_000;
/** Maximum Retry-After that is respected. */
export const retryAfterMaxMs = 30_000;
/** If more lists than this in a row are older than the known state, the history was rewritten. */
export const staleListsMax = 5;

/** One message of a WebSocket. Kubernetes sends at most 32 KiB at once, and Node reads 64 KiB. */
export const socketMessageBytesMax = 128 * 1024;
