/** The client: typed calls, and functions that combine several calls. See `createApiClient`. */
import { bodyOf, createCalls, type Schemas } from './calls.ts';
import type { ChangeOptions } from './change.ts';
import { putDatabase, waitForOperation } from './databases.ts';
import { createDeploymentMethods } from './deployments.ts';
import { systemDeps } from './deps.ts';
import { type EventsOptions, streamEvents } from './events.ts';
import { type FollowLogsOptions, followLogs, type LogOwner } from './follow-logs.ts';
import { type ListArguments, type ListPath, listItems } from './list.ts';
import type { WaitOptions } from './long-poll.ts';
import { createSend } from './send.ts';
import { type WaitForRequestOptions, waitForRequest } from './wait-for-request.ts';

/** Responses take milliseconds. This leaves time for a restart of the API. */
const DEADLINE_MS_DEFAULT = 30_000;

export type ApiClientOptions = {
  /** Address of the API, such as `http://127.0.0.1:8000`. */
  readonly baseUrl: string;
  /** Sent as X-User-ID, if the API runs with AUTH_MODE=header. */
  readonly userId?: string;
  /** Sent as X-User-Groups, if the API runs with GROUPS_HEADER=X-User-Groups. */
  readonly groups?: readonly string[];
  /** Bearer token, if the API runs with AUTH_MODE=jwt. A function is called before each attempt. */
  readonly token?: string | (() => string | Promise<string>);
  /** Sent with every call. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Replaces the global fetch, for example to use a proxy, or in tests. */
  readonly fetch?: (request: Request) => Promise<Response>;
  /** For the whole call, including retries. Default: 30 s. The time of `wait` is added. */
  readonly deadlineMs?: number;
};

export type ApiClient = Readonly<ReturnType<typeof createApiClient>>;

/**
 * Calls (`api.GET(path, …)`, `POST`, `PUT`, `PATCH`, `DELETE`) work as in openapi-fetch. Each has a
 * deadline, is retried if that is safe, and throws `ApiProblem` or `ApiUnreachable`. You don't need
 * to close the client.
 *
 * @throws TypeError if `baseUrl` has no scheme
 */
export function createApiClient(options: ApiClientOptions) {
  const { deadlineMs = DEADLINE_MS_DEFAULT, headers = {} } = options;
  const baseUrl = options.baseUrl.replace(/\/+$/, '');
  // Otherwise, each call would be retried until its deadline.
  if (!/^https?:\/\//i.test(baseUrl)) {
    throw new TypeError(`baseUrl must start with http:// or https://, but is "${baseUrl}"`);
  }
  const deps = { ...systemDeps, fetch: options.fetch ?? systemDeps.fetch };
  const credentials = () => getCredentialHeaders(options);
  const send = createSend({ deps, deadlineMs, credentials });
  const calls = createCalls({ baseUrl, headers, send, nowMs: deps.clock.nowMs });
  const source = {
    baseUrl,
    deps,
    deadlineMs,
    headers: async () => ({ ...headers, ...(await credentials()) }),
  };
  // Unlike a spread, this keeps the type `Calls` whole, which the published declarations need.
  return Object.assign({}, calls, {
    ...createDeploymentMethods(calls),
    /** The caller's groups and teams, and the namespaces in which it can create resources. */
    me: (settings: { readonly signal?: AbortSignal } = {}): Promise<Schemas['Me']> =>
      bodyOf(calls.GET('/api/v1/me', settings)),
    /** Waits until a request is applied, or its rollout has finished. Survives API restarts. */
    waitForRequest: (id: string, settings?: WaitForRequestOptions) =>
      waitForRequest(calls, deps, id, settings),
    /** Creates a database, or updates it. It matches the body when all `operations` are done. */
    putDatabase: (name: string, body: Schemas['PutDatabase'], settings?: ChangeOptions) =>
      putDatabase(calls, name, body, settings),
    /** Waits until a database operation has finished. Survives API restarts. */
    waitForOperation: (id: string, settings?: WaitOptions) =>
      waitForOperation(calls, deps, id, settings),
    /** All items of a list: `for await (const item of api.list('/api/v1/deployments'))`. */
    list: <Path extends ListPath>(path: Path, ...settings: ListArguments<Path>) =>
      listItems(calls, path, ...settings),
    /** Follows events, and reconnects if necessary. To close the stream, leave the loop. */
    events: (settings?: EventsOptions) => streamEvents(source, settings),
    /** Follows the logs of a deployment or database, for at most an hour. To stop, leave the loop. */
    followLogs: (owner: LogOwner, settings?: FollowLogsOptions) =>
      followLogs(source, owner, settings),
  });
}

async function getCredentialHeaders(options: ApiClientOptions): Promise<Record<string, string>> {
  const { userId, groups, token } = options;
  const bearer = typeof token === 'function' ? await token() : token;
  return {
    ...(userId === undefined ? {} : { 'x-user-id': toUtf8Header(userId) }),
    ...(groups === undefined ? {} : { 'x-user-groups': toUtf8Header(groups.join(',')) }),
    ...(bearer === undefined ? {} : { authorization: `Bearer ${bearer}` }),
  };
}

/** fetch sends each character of a header as one byte. The API reads names as UTF-8. */
export function toUtf8Header(text: string): string {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');
}
