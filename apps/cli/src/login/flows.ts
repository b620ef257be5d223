/** The interactive logins: in a browser with PKCE (RFC 8252), or with a device code (device.ts). */
import { spawn } from 'node:child_process';
import { on, once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { adviseOnRejectedLogin, assert, defaultLoginScope } from '@windlass/base';
import * as oauth from 'oauth4webapi';
import { Failure, getRootMessage } from '../failure.ts';
import type { Io } from '../io.ts';
import type { Ask } from './consent.ts';
import { logInWithCode } from './device.ts';
import {
  findRejection,
  getRequestOptions,
  type Parties,
  type Tokens,
  toProviderFailure,
  toSecureUrl,
  toTokens,
} from './provider.ts';

type Provider = {
  readonly issuer: string;
  readonly clientId: string;
  readonly cliClientId?: string;
  readonly cliPort?: number;
  readonly scope?: string;
};
type Flow = { parties: Parties; scope: string; io: Io; signal: AbortSignal };

/** For the browser: enough to find a password and a second factor. */
const LOGIN_DEADLINE_MS = 600_000;
/** Entra ID's global cloud, and its national ones. */
const ENTRA_HOSTS = new Set([
  'login.microsoftonline.com',
  'login.microsoftonline.us',
  'login.partner.microsoftonline.cn',
]);

export async function logInAt(
  provider: Provider,
  wantsCode: boolean,
  ask: Ask,
  io: Io,
): Promise<Tokens> {
  const { issuer, clientId, cliClientId, cliPort = 0 } = provider;
  const server = await discover(issuer, io);
  await confirmOrigins(server, ask);
  if (wantsCode && !server.device_authorization_endpoint) {
    throw new Failure('usage', `${issuer} has no device codes. Omit --device-code.`);
  }
  const parties = [server, { client_id: cliClientId ?? clientId }] as const;
  const scope = provider.scope ?? chooseDefaultScope(server);
  const flow = { parties, scope, io, signal: AbortSignal.timeout(LOGIN_DEADLINE_MS) };
  try {
    const response = wantsCode ? null : await logInWithBrowser(flow, cliPort);
    return toTokens(parties, response ?? (await logInWithCode(parties, scope, io)));
  } catch (error) {
    throw toLoginFailure(error, flow, provider);
  }
}

async function discover(issuer: string, io: Io): Promise<oauth.AuthorizationServer> {
  try {
    const url = new URL(issuer);
    const response = await oauth.discoveryRequest(url, getRequestOptions(io));
    return await oauth.processDiscoveryResponse(url, response);
  } catch (error) {
    const advice =
      'If the provider is up, ask an admin to compare its issuer with url in JWT_ISSUERS.';
    throw toProviderFailure(error, issuer, [advice]);
  }
}

/** The mix-up attack (RFC 9700, section 4.4): a real login page, but the attacker gets its code. */
async function confirmOrigins(server: oauth.AuthorizationServer, ask: Ask): Promise<void> {
  const endpoints = [
    server.authorization_endpoint,
    server.device_authorization_endpoint,
    server.token_endpoint,
    server.revocation_endpoint,
  ];
  const origins = new Set(endpoints.flatMap((each) => URL.parse(each ?? '')?.origin ?? []));
  if (origins.size > 1)
    await ask(`All of these servers could act as you: ${[...origins].join(', ')}`);
}

/** Most providers only issue a refresh token for `offline_access`. */
function chooseDefaultScope(server: oauth.AuthorizationServer): string {
  const hasOfflineAccess = server.scopes_supported?.includes('offline_access') === true;
  return hasOfflineAccess ? `${defaultLoginScope} offline_access` : defaultLoginScope;
}

function toLoginFailure(
  error: unknown,
  { parties, scope, signal }: Flow,
  provider: Provider,
): Failure {
  const [{ issuer }, { client_id: clientId }] = parties;
  const clientField = provider.cliClientId === undefined ? 'clientId' : 'cliClientId';
  const isTimeout = signal.aborted && error instanceof Error && error.name === 'AbortError';
  if (isTimeout) {
    // A provider reports a wrong client or redirect URI only on its own page.
    const advice = `If the provider showed an error, ask an admin to check the client "${clientId}" (${clientField} in JWT_ISSUERS) and its redirect URIs.`;
    return new Failure('timeout', 'Timed out waiting for the login.', { notes: [advice] });
  }
  const rejection = findRejection(error);
  const notes =
    rejection === null ? [] : [adviseOnRejectedLogin(rejection, { clientId, clientField, scope })];
  return toProviderFailure(error, issuer, notes);
}

/** Null if there is no browser, and the provider has device codes. */
async function logInWithBrowser({ parties, scope, io, signal }: Flow, port: number) {
  const [server, { client_id }] = parties;
  const page = toSecureUrl(server.authorization_endpoint ?? '');
  const [state, verifier] = [oauth.generateRandomState(), oauth.generateRandomCodeVerifier()];
  const listener = await listenOnLoopback(port);
  try {
    const address = listener.address();
    assert(typeof address === 'object' && address !== null, 'the listener has a port');
    const redirect_uri = `http://127.0.0.1:${address.port}/callback`;
    const code_challenge = await oauth.calculatePKCECodeChallenge(verifier);
    const query = { client_id, redirect_uri, scope, state, code_challenge, response_type: 'code' };
    for (const [name, value] of Object.entries(query)) page.searchParams.set(name, value);
    page.searchParams.set('code_challenge_method', 'S256');
    // OpenID Connect Core, section 11. Entra ID doesn't need it, and would ask for an admin.
    if (scope.includes('offline_access') && !ENTRA_HOSTS.has(page.host)) {
      page.searchParams.set('prompt', 'consent');
    }
    const requests = on(listener, 'request', { signal });
    if (!(await openBrowser(page, io)) && server.device_authorization_endpoint) return null;
    io.stderr(`Log in with your browser. If it doesn't open, go to:\n${page.href}\n`);
    for await (const [request, response] of requests) {
      const url = URL.parse(request.url, redirect_uri);
      // Any web page can send a request to this port.
      const isOurs = url?.searchParams.get('state') === state;
      response.writeHead(isOurs ? 200 : 404, { 'content-type': 'text/plain' });
      response.end(isOurs ? 'You can close this tab, and return to the terminal.' : '');
      if (!isOurs) continue;
      const code = oauth.validateAuthResponse(...parties, url, state);
      const grant = [code, redirect_uri, verifier, getRequestOptions(io)] as const;
      const sent = oauth.authorizationCodeGrantRequest(...parties, oauth.None(), ...grant);
      return await oauth.processAuthorizationCodeResponse(...parties, await sent);
    }
    return null;
  } finally {
    listener.close().closeAllConnections();
  }
}

/** @param port 0 for any free one */
async function listenOnLoopback(port: number): Promise<Server> {
  try {
    // The port comes from the API. As a positional argument, it could also name a host or a file.
    const listener = createServer().listen({ host: '127.0.0.1', port });
    await once(listener, 'listening');
    return listener;
  } catch (error) {
    const message = `Cannot listen for the browser's redirect: ${getRootMessage(error)}`;
    const notes = ['Free the port, or add --device-code.'];
    throw new Failure('usage', message, { notes });
  }
}

/** False if no browser could be started. */
async function openBrowser(page: URL, { env }: Io): Promise<boolean> {
  const isMacDesktop = process.platform === 'darwin' && !env['SSH_CONNECTION'];
  const hasDisplay = env['DISPLAY'] || env['WAYLAND_DISPLAY'];
  const program = env['BROWSER'] || (isMacDesktop ? 'open' : hasDisplay && 'xdg-open');
  if (!program) return false;
  const child = spawn(program, [page.href], { env, stdio: 'ignore', detached: true });
  child.unref();
  return once(child, 'spawn').then(Boolean, () => false);
}
