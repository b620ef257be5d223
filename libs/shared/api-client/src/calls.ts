/** The operations of the API as typed calls: openapi-fetch with `send`. Errors are thrown. */
import { newUuid } from '@windlass/base';
import createClient, { type Client, type Middleware } from 'openapi-fetch';
import type { components, paths } from './gen/openapi.ts';
import { parseObject, readProblem, unexpectedResponse } from './problem.ts';
import { keyHeaders, type Send } from './send.ts';

export type Schemas = components['schemas'];

/** All paths except the event stream, which has its own iterator. */
export type CallPaths = Omit<paths, '/api/v1/events'>;

export type Calls = Client<CallPaths>;

/** Operations under these paths take a request ID if they change something. */
const KEYED_PATHS = [
  '/api/v1/deployments',
  '/api/v1/databases',
  '/api/v1/files',
  '/api/v1/operations',
];
const NOT_MODIFIED = 304;

/** Each call throws ApiProblem for a response with an error status. */
export function createCalls(options: {
  readonly baseUrl: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly send: Send;
  readonly nowMs: () => number;
}): Calls {
  const { baseUrl, headers, send, nowMs } = options;
  const calls = createClient<CallPaths>({ baseUrl, headers, fetch: send });
  const middleware: Middleware = {
    onRequest: ({ request, schemaPath }) => {
      const isKeyed = KEYED_PATHS.some((path) => schemaPath.startsWith(path));
      if (request.method === 'GET' || !isKeyed) return;
      if (keyHeaders.some((name) => request.headers.has(name))) return;
      request.headers.set('x-request-id', newUuid());
    },
    onResponse: async ({ response, options: { parseAs } }) => {
      if (response.status === NOT_MODIFIED) return;
      if (response.ok && (await isExpected(response, parseAs))) return;
      throw await readProblem(response, nowMs());
    },
  };
  calls.use(middleware);
  return calls;
}

/** A proxy can send its login page, or half of a body, with the status 200. */
async function isExpected(response: Response, parseAs: string): Promise<boolean> {
  if (parseAs !== 'json') return !response.headers.get('content-type')?.startsWith('text/html');
  return response.body === null || parseObject(await response.clone().text()) !== null;
}

/** The result of a call with openapi-fetch. */
export type FetchResult<Body> =
  | { readonly data: Body; readonly response: Response }
  | { readonly data?: never; readonly response: Response };

/**
 * The response body of a call: `await bodyOf(api.GET('/api/v1/ping'))`. Don't use it for calls
 * without a body: those that return 204, or have If-None-Match.
 *
 * @throws ApiProblem `unexpected-answer` if there is no body
 */
export async function bodyOf<Body>(call: Promise<FetchResult<Body>>): Promise<Body> {
  const { data, response } = await call;
  if (data !== undefined) return data;
  throw unexpectedResponse(response, 'The response has no body.');
}
