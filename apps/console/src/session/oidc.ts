/**
 * The authorization code flow with PKCE (RFC 7636), for a public client. Tokens are only in memory,
 * so a page that loads gets them from another tab. If there is none, it goes to the provider, which
 * usually still knows the user. Read next: shared-login.ts.
 */

import {
  adviseOnRejectedLogin,
  defaultLoginScope,
  getErrorMessage,
  isPermanentRejection,
} from '@windlass/base';
import * as oauth from 'oauth4webapi';
import { consolePath } from '../data/api-url.ts';
import type { Provider } from './settings.ts';
import { SharedLogin, type Tokens } from './shared-login.ts';
import { type Grant, keepToken } from './token-keeper.ts';

export type Login = {
  readonly token: () => Promise<string>;
  /** Also ends the session at the provider, if it offers that. */
  readonly logOut: () => void;
};

/** Has all that another tab needs to renew the login, and to end it. */
type ProviderLogin = Tokens & {
  readonly server: oauth.AuthorizationServer;
  readonly idToken: string | undefined;
};

/** What must survive the visit to the provider. It is used once. */
type Attempt = { readonly state: string; readonly verifier: string; readonly page: string };

const attemptKey = 'windlass.sign-in';
const home = `${consolePath}/`;
const redirectUri = `${location.origin}${home}`;
/** API requests wait for a renewal, so it must not hang. */
const deadlineMs = 5_000;

/**
 * Null if the browser is leaving for the login page. The messages of errors are for the user.
 *
 * @param signedOut abort it when the user signs out in any tab
 */
export async function logIn(provider: Provider, signedOut: AbortSignal): Promise<Login | null> {
  if (!isSecureContext) throw new Error('Sign-in requires HTTPS. Open the console with https://.');
  const callback = takeCallback();
  const own = callback === null ? null : await finishLogin(provider, callback);
  const shared = new SharedLogin<ProviderLogin>({
    // One origin can have several installations.
    name: `windlass.login ${consolePath} ${provider.issuer} ${provider.clientId}`,
    signedOut,
    onOtherUser: () => location.reload(),
  });
  if (own === null) await shared.join();
  else shared.publish(own);
  const goToProvider = async () => {
    if (!signedOut.aborted) await visitProvider(await discover(provider), provider);
  };
  if (shared.current === null) {
    await goToProvider();
    return null;
  }
  const { server } = shared.current;
  const token = keepToken(shared, {
    nowMs: () => Date.now(),
    refresh: (refreshToken) => refresh(server, provider, refreshToken),
    logInAgain: async () => {
      // Don't redirect while a dialog is open. Nor if the provider is down, because then the
      // browser's error page would replace the last data.
      if (document.querySelector('[role=dialog]') === null) await goToProvider();
    },
  });
  const logOut = () => {
    if (server.end_session_endpoint === undefined) return;
    const idToken = shared.current?.idToken;
    const hint = idToken === undefined ? {} : { id_token_hint: idToken };
    visit(server.end_session_endpoint, { client_id: provider.clientId, ...hint });
  };
  return { token, logOut };
}

async function finishLogin(provider: Provider, callback: Callback): Promise<ProviderLogin> {
  const server = await discover(provider);
  const response = await redeem(server, provider, callback).catch((error: unknown) =>
    explain(error, provider),
  );
  // Without an ID token, each login counts as another user's.
  const user = oauth.getValidatedIdTokenClaims(response)?.sub ?? crypto.randomUUID();
  const nowMs = Date.now();
  const idToken = response.id_token;
  return { ...toGrant(response), user, version: nowMs, receivedAtMs: nowMs, server, idToken };
}

async function refresh(
  server: oauth.AuthorizationServer,
  provider: Provider,
  refreshToken: string,
): Promise<Grant | 'rejected'> {
  const parties = [server, { client_id: provider.clientId }] as const;
  const options = getRequestOptions(provider);
  try {
    const sent = oauth.refreshTokenGrantRequest(...parties, oauth.None(), refreshToken, options);
    return toGrant(await oauth.processRefreshTokenResponse(...parties, await sent));
  } catch (error) {
    const isResponse =
      error instanceof oauth.ResponseBodyError ||
      error instanceof oauth.WWWAuthenticateChallengeError;
    if (isResponse && isPermanentRejection(error)) return 'rejected';
    throw error;
  }
}

type Callback = { readonly parameters: URLSearchParams; readonly attempt: Attempt };

/** If the provider sent the browser here: restores the URL of the user's page. */
function takeCallback(): Callback | null {
  const parameters = new URLSearchParams(location.search);
  const isCallback = parameters.has('code') || parameters.has('error');
  if (location.pathname !== home || !isCallback) return null;
  const attempt: Attempt | null = JSON.parse(sessionStorage.getItem(attemptKey) ?? 'null');
  sessionStorage.removeItem(attemptKey);
  // The page never comes from the URL, and replaceState can't leave this origin.
  history.replaceState(null, '', attempt?.page ?? home);
  if (attempt === null || parameters.get('state') !== attempt.state) {
    throw new Error('This sign-in was not started in this tab.');
  }
  return { parameters, attempt };
}

async function discover(provider: Provider): Promise<oauth.AuthorizationServer> {
  const issuer = new URL(provider.issuer);
  try {
    const response = await oauth.discoveryRequest(issuer, getRequestOptions(provider));
    return await oauth.processDiscoveryResponse(issuer, response);
  } catch (cause) {
    const message = `The identity provider ${provider.issuer} is unreachable, or does not allow requests from ${location.origin}. Its issuer must be exactly this url in JWT_ISSUERS.`;
    throw new Error(message, { cause });
  }
}

async function visitProvider(server: oauth.AuthorizationServer, provider: Provider): Promise<void> {
  if (server.authorization_endpoint === undefined) {
    throw new Error(`The identity provider ${provider.issuer} has no authorization endpoint.`);
  }
  const attempt: Attempt = {
    state: oauth.generateRandomState(),
    verifier: oauth.generateRandomCodeVerifier(),
    page: `${location.pathname}${location.search}${location.hash}`,
  };
  const challenge = await oauth.calculatePKCECodeChallenge(attempt.verifier);
  sessionStorage.setItem(attemptKey, JSON.stringify(attempt));
  visit(server.authorization_endpoint, {
    client_id: provider.clientId,
    redirect_uri: redirectUri,
    response_type: 'code',
    scope: provider.scope ?? defaultLoginScope,
    state: attempt.state,
    code_challenge: challenge,
    code_challenge_method: 'S256',
  });
}

/** Replaces this page in the history. Otherwise, Back would redirect to the provider again. */
function visit(endpoint: string, parameters: Readonly<Record<string, string>>): void {
  const url = new URL(endpoint);
  for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
  location.replace(url);
}

async function redeem(
  server: oauth.AuthorizationServer,
  provider: Provider,
  { parameters, attempt }: Callback,
): Promise<oauth.TokenEndpointResponse> {
  const client = { client_id: provider.clientId };
  const response = await oauth.authorizationCodeGrantRequest(
    server,
    client,
    oauth.None(),
    oauth.validateAuthResponse(server, client, parameters, attempt.state),
    redirectUri,
    attempt.verifier,
    getRequestOptions(provider),
  );
  return oauth.processAuthorizationCodeResponse(server, client, response);
}

function explain(cause: unknown, { clientId, scope = defaultLoginScope }: Provider): never {
  if (
    cause instanceof oauth.AuthorizationResponseError ||
    cause instanceof oauth.ResponseBodyError
  ) {
    const text = cause.error_description ?? cause.error;
    const remedy = adviseOnRejectedLogin(cause, { clientId, scope });
    throw new Error(`The identity provider returned an error: "${text}". ${remedy}`, { cause });
  }
  const reason = getErrorMessage(cause);
  // A browser hides a response without CORS headers, such as Keycloak's rejection of offline_access.
  const advice = `Ask an admin to check clientId and scope in JWT_ISSUERS: the client "${clientId}" must be public, allow requests from ${location.origin}, and give you the scope "${scope}".`;
  throw new Error(`The identity provider did not issue a token: ${reason}. ${advice}`, { cause });
}

function toGrant(response: oauth.TokenEndpointResponse): Grant {
  return {
    accessToken: response.access_token,
    refreshToken: response.refresh_token ?? null,
    lifetimeMs: (response.expires_in ?? Number.POSITIVE_INFINITY) * 1_000,
  };
}

function getRequestOptions({ issuer }: Provider) {
  return {
    signal: AbortSignal.timeout(deadlineMs),
    // The API only accepts such an issuer on loopback.
    [oauth.allowInsecureRequests]: issuer.startsWith('http:'),
  };
}
