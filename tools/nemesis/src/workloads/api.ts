/** Requests to the REST API, retried with the same ID until they get a response. */
import { setMaxListeners } from 'node:events';
import { backoffDelayMs, pause, required, systemRandom } from '@windlass/base';

export type ApiResponse = {
  readonly status: number;
  readonly body: unknown;
  readonly attempts: number;
};

export type ApiRequest = {
  readonly userId: string;
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  readonly path: string;
  /** The X-Request-ID. Null for reads. */
  readonly key: string | null;
  readonly body: unknown;
};

/** A frozen server never responds. A healthy one does so within this time, even under load. */
const attemptDeadlineMs = 5_000;
const backoff = { initialMs: 200, maxMs: 3_000 };
/** Worth a retry: the API asks for one, or something that it needs is unavailable. */
const transientStatuses: ReadonlySet<number> = new Set([408, 429, 502, 503, 504]);

export type Api = {
  /** One attempt. Rejects if there is no response. */
  readonly once: (request: ApiRequest, signal: AbortSignal) => Promise<ApiResponse>;
  /** Null if there were only transient failures until the signal aborted. */
  readonly sendWithRetries: (
    request: ApiRequest,
    signal: AbortSignal,
  ) => Promise<ApiResponse | null>;
};

/**
 * If a request times out, it is retried at the same replica. A frozen replica may still process the
 * first attempt when it resumes, even if another replica has rejected the second one.
 *
 * @param baseUrls of all replicas, which are used round-robin
 */
export function createApi(baseUrls: readonly string[]): Api {
  let turns = 0;
  const send = async (
    request: ApiRequest,
    turn: number,
    signal: AbortSignal,
  ): Promise<ApiResponse> => {
    const baseUrl = required(baseUrls[turn % baseUrls.length], 'the address of an API');
    const response = await fetch(`${baseUrl}/api/v1${request.path}`, {
      method: request.method,
      headers: {
        'x-user-id': request.userId,
        ...(request.key === null ? {} : { 'x-request-id': request.key }),
        ...(request.body === null ? {} : { 'content-type': 'application/json' }),
      },
      body: request.body === null ? null : JSON.stringify(request.body),
      signal: AbortSignal.any([signal, AbortSignal.timeout(attemptDeadlineMs)]),
    });
    const text = await response.text();
    const body: unknown = text.startsWith('{') ? JSON.parse(text) : text;
    return { status: response.status, body, attempts: 1 };
  };
  return {
    once: (request, signal) => send(request, turns++, signal),
    sendWithRetries: async (request, signal) => {
      // All requests in progress listen to the same signal.
      setMaxListeners(0, signal);
      let turn = turns++;
      for (let attempts = 1; !signal.aborted; attempts += 1) {
        const response = await send(request, turn, signal).catch((error: unknown) => {
          if (!(error instanceof Error) || error.name !== 'TimeoutError') turn += 1;
          return null;
        });
        if (response !== null && !transientStatuses.has(response.status))
          return { ...response, attempts };
        if (response !== null) turn += 1;
        const delayMs = backoffDelayMs(attempts, backoff, systemRandom);
        await pause(delayMs, signal);
      }
      return null;
    },
  };
}

/** A field of a response body. Undefined if it doesn't exist. */
export function getField(body: unknown, name: string): unknown {
  return typeof body === 'object' && body !== null ? Reflect.get(body, name) : undefined;
}

/** More pages than this mean that the cursor is looping. */
const pagesMax = 1_000;

/** All items of a list. Rejects if a page can't be read. */
export async function listAll(
  api: Api,
  userId: string,
  path: string,
  signal: AbortSignal,
): Promise<readonly unknown[]> {
  const items: unknown[] = [];
  let cursor = '';
  for (let page = 0; page < pagesMax; page += 1) {
    const url = `${path}?limit=200${cursor}`;
    const request: ApiRequest = { userId, method: 'GET', path: url, key: null, body: null };
    const response = await api.once(request, signal);
    const pageItems = getField(response.body, 'items');
    if (response.status !== 200 || !Array.isArray(pageItems)) {
      throw new Error(`GET ${path} returned ${response.status}`);
    }
    items.push(...(pageItems as readonly unknown[]));
    const next = getField(response.body, 'nextCursor');
    if (typeof next !== 'string') return items;
    cursor = `&cursor=${encodeURIComponent(next)}`;
  }
  throw new Error(`GET ${path} has more than ${pagesMax} pages`);
}
