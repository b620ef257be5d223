/** Creates the client for a target: checks that the API is reachable, and gets the token. */

import { spawn } from 'node:child_process';
import {
  type ApiClient,
  ApiProblem,
  createApiClient,
  UNEXPECTED_ANSWER,
} from '@windlass/api-client';
import { isSecureUrl } from '@windlass/proxy';
import { parseUserId } from '@windlass/team-model';
import type { Target } from './config.ts';
import { Failure } from './failure.ts';
import type { Io } from './io.ts';
import { getAccessToken } from './login/saved.ts';
import { createFetch, type Fetch, type Route } from './network.ts';

/** A ping depends on no other system, so an API that takes longer counts as down. */
const PING_DEADLINE_MS = 4_000;
/** Longer than the API waits for PostgreSQL or the cluster, so that its own error arrives. */
const CALL_DEADLINE_MS = 20_000;
/** Enough to log in with a browser. */
const TOKEN_DEADLINE_MS = 60_000;
/** Leaves time for several attempts to renew the token of an open WebSocket. */
const RENEWAL_MARGIN_MS = 30_000;

type HeaderValues = Readonly<Record<string, string>>;
type Login = { readonly userId?: string; readonly getFreshToken?: () => Promise<string> };
/** The client, and what a WebSocket needs to reach the same API as the same user. */
export type Api = ApiClient &
  Route &
  Login & {
    /** Sent with every request. */
    readonly headers: HeaderValues;
    /** A new client with the same login, and without the middleware of this one. */
    readonly withHeaders: (headers: HeaderValues) => Api;
  };

export async function connect(target: Target, io: Io): Promise<Api> {
  const { user, token, tokenCommand } = target.as;
  const { loginFile, jobAudience } = target;
  if (token ?? tokenCommand ?? loginFile ?? jobAudience) assertEncrypted(target.url, io);
  const route = { proxy: target.proxy ?? null, trust: {} };
  const fetch = createFetch(route.proxy, io, route.trust);
  await ping(target.url, fetch);
  const options = { baseUrl: target.url, deadlineMs: CALL_DEADLINE_MS, fetch };
  const create = (
    login: Login & { token?: () => Promise<string> },
    headers: HeaderValues = {},
  ): Api => ({
    ...createApiClient({ ...options, ...login, headers }),
    headers,
    withHeaders: (others) => create(login, others),
    ...route,
    ...(login.token && { getFreshToken: login.token }),
    ...login,
  });
  if (token !== undefined) {
    const header = asHeader(token, 'The token');
    return create({ token: async () => header });
  }
  if (loginFile) return create({ token: () => getAccessToken(loginFile, io) });
  const renew = jobAudience
    ? async () => (await import('./login/github.ts')).fetchJobToken(jobAudience, io)
    : tokenCommand && (() => runTokenCommand(tokenCommand, io));
  if (renew) return create(withTokenRenewal(await renew(), renew, fetch));
  return create(user === undefined ? {} : { userId: requireUserId(user) });
}

/** @throws Failure if others on the network could read a token for this URL */
export function assertEncrypted(url: string, { env }: Io): void {
  if (isSecureUrl(url) || /^(?:true|1)$/.test(env['WINDLASS_ALLOW_HTTP'] ?? '')) return;
  const notes = [
    'Use https. If a service mesh or a VPN encrypts the connection, set WINDLASS_ALLOW_HTTP=true.',
  ];
  throw new Failure(
    'usage',
    `No token is sent to ${url}, because the connection isn't encrypted.`,
    { notes },
  );
}

async function ping(baseUrl: string, fetch: Fetch): Promise<void> {
  try {
    const api = createApiClient({ baseUrl, deadlineMs: PING_DEADLINE_MS, fetch });
    await api.GET('/api/v1/ping', { parseAs: 'text' });
  } catch (error) {
    // A proxy may require credentials even for the ping. Later requests carry them.
    if (!(error instanceof ApiProblem) || error.status >= 500) throw error;
  }
}

/** The API's response to a change has one of these fields, or the status 204. */
const confirmation = /"(?:id|valid|summary|replayed|changedKeys|active)"\s*:/;

/** A gateway's `{"error": "Log in"}` with the status 200 must not count as a success. */
export async function requireConfirmation(call: {
  request: Request;
  response: Response;
}): Promise<void> {
  const { request, response } = call;
  if (request.method === 'GET' || !response.ok || response.status === 204) return;
  if (confirmation.test(await response.clone().text())) return;
  throw new ApiProblem({
    status: response.status,
    code: UNEXPECTED_ANSWER,
    title: response.statusText,
    detail: 'The response does not confirm the change.',
    errors: [],
    retryAfterMs: null,
  });
}

function requireUserId(text: string): string {
  const parsed = parseUserId(text);
  if (parsed.ok) return parsed.value;
  throw new Failure('usage', `The user ${parsed.error}.`);
}

/** The error of fetch for an invalid header would show the token. */
function asHeader(value: string, what: string): string {
  if (/^[!-~]+$/.test(value)) return value;
  throw new Failure('usage', `${what} must be printable ASCII without spaces.`);
}

type TokenRenewal = {
  /** The current token. */
  readonly token: () => Promise<string>;
  /** Renews the token first if it is about to expire. */
  readonly getFreshToken: () => Promise<string>;
  readonly fetch: Fetch;
};

/** A 401 after a successful request means that the token expired: renews it, and retries once. */
export function withTokenRenewal(
  first: string,
  renew: () => Promise<string>,
  fetch: Fetch,
): TokenRenewal {
  let token = Promise.resolve(first);
  let hasWorked = false;
  return {
    token: () => token,
    // An open WebSocket gets no 401, so it needs the next token before this one expires.
    getFreshToken: async () => {
      const newest = token;
      const claims = Buffer.from((await newest).split('.')[1] ?? '', 'base64url').toString();
      const leftMs = Number(/"exp":\s*(\d+)/.exec(claims)?.[1]) * 1_000 - Date.now();
      if (leftMs < RENEWAL_MARGIN_MS && token === newest) token = renew().catch(() => newest);
      return token;
    },
    fetch: async (request: Request) => {
      const sent = request.headers.get('authorization');
      const again = request.clone();
      const response = await fetch(request);
      hasWorked ||= response.status !== 401;
      if (response.status !== 401 || !hasWorked) return response;
      // Requests run concurrently, so another one may already have renewed the token.
      const newest = token;
      if (sent === `Bearer ${await newest}` && token === newest) token = renew();
      again.headers.set('authorization', `Bearer ${await token}`);
      await response.body?.cancel();
      return fetch(again);
    },
  };
}

export async function runTokenCommand(
  command: string,
  io: Pick<Io, 'env' | 'stderr'>,
  deadlineMs = TOKEN_DEADLINE_MS,
): Promise<string> {
  // The command gets no stdin, which may hold the files of `apply -f -`.
  const child = spawn(command, { shell: true, env: io.env, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
  });
  child.stderr.setEncoding('utf8').on('data', io.stderr);
  const { promise, resolve } = Promise.withResolvers<string | null>();
  const timer = setTimeout(() => resolve(`timed out after ${deadlineMs / 1_000} s`), deadlineMs);
  child.once('error', (error) => resolve(`could not be started: ${error.message}`));
  child.once('close', (code, signal) =>
    resolve(code === 0 ? null : `failed with ${signal ?? `exit code ${code}`}`),
  );
  const problem = await promise;
  clearTimeout(timer);
  if (problem === null) return asHeader(output.trim(), 'The output of the tokenCommand');
  child.kill('SIGKILL');
  // Its own children may still have the pipes open.
  child.stdout.destroy();
  child.stderr.destroy();
  throw new Failure('unauthenticated', `The tokenCommand ${problem}.`);
}
