/** Requests to the OpenID Connect provider, as a public client. Read next: flows.ts. */
import { isPermanentRejection, type LoginRejection, readBody } from '@windlass/base';
import { isSecureUrl } from '@windlass/proxy';
import * as oauth from 'oauth4webapi';
import { Failure, getRootMessage } from '../failure.ts';
import type { Io } from '../io.ts';
import { createFetch } from '../network.ts';
import { findProxy } from '../proxy.ts';

/** The first two arguments of most functions of oauth4webapi. */
export type Parties = readonly [oauth.AuthorizationServer, oauth.Client];

export type Tokens = {
  readonly accessToken: string;
  /** Missing if the user supplied the token. Saved, so that the API can't redirect a renewal. */
  readonly parties?: Parties;
  readonly renewal?: { readonly token: string; readonly dueAtMs: number };
};

/** Other commands may be waiting for this request. */
const REQUEST_DEADLINE_MS = 10_000;
/** Discovery documents and tokens have a few KiB. */
const RESPONSE_BYTES_MAX = 2 ** 20;
/** A token is renewed early, so that it doesn't expire on its way to the API. */
const RENEWAL_MARGIN_MS = 30_000;

/** The options for every request of oauth4webapi. */
type RequestOptions = {
  readonly signal: () => AbortSignal;
  readonly [oauth.allowInsecureRequests]: boolean;
  readonly [oauth.customFetch]: (url: string, init: object) => Promise<Response>;
};

export function getRequestOptions(io: Io): RequestOptions {
  return {
    signal: () => AbortSignal.timeout(REQUEST_DEADLINE_MS),
    // Replaced by a check that allows loopback.
    [oauth.allowInsecureRequests]: true,
    [oauth.customFetch]: async (url: string, init: object) => {
      const fetch = createFetch(findProxy(toSecureUrl(url), io.env), io);
      const response = await fetch(new Request(url, init));
      return new Response(await readBody(response, RESPONSE_BYTES_MAX), response);
    },
  };
}

export function toSecureUrl(url: string): URL {
  if (isSecureUrl(url)) return new URL(url);
  throw new Failure('usage', `"${url}" must be an https URL. Only localhost can use http.`);
}

export function toTokens(parties: Parties, response: oauth.TokenEndpointResponse): Tokens {
  const { access_token: accessToken, refresh_token: token, expires_in: seconds = 60 } = response;
  const dueAtMs = Date.now() + Math.max(seconds * 1_000 - RENEWAL_MARGIN_MS, seconds * 500);
  return { accessToken, parties, ...(token && { renewal: { token, dueAtMs } }) };
}

/** Drops a rejected refresh token. The old access token stays, and the API reports its expiry. */
export async function refresh({ renewal, ...old }: Tokens, io: Io): Promise<Tokens> {
  const { parties } = old;
  if (parties === undefined || renewal === undefined) return old;
  try {
    const options = getRequestOptions(io);
    const sent = oauth.refreshTokenGrantRequest(...parties, oauth.None(), renewal.token, options);
    const response = await oauth.processRefreshTokenResponse(...parties, await sent);
    return toTokens(parties, { refresh_token: renewal.token, ...response });
  } catch (error) {
    const isResponse =
      error instanceof oauth.ResponseBodyError ||
      error instanceof oauth.WWWAuthenticateChallengeError;
    if (isResponse && isPermanentRejection(error)) return old;
    throw toProviderFailure(error, parties[0].issuer);
  }
}

/** Revokes the refresh token (RFC 7009), if the provider supports that. */
export async function revoke({ parties, renewal }: Tokens, io: Io): Promise<void> {
  if (renewal === undefined || parties?.[0].revocation_endpoint === undefined) return;
  await oauth.processRevocationResponse(
    await oauth.revocationRequest(...parties, oauth.None(), renewal.token, getRequestOptions(io)),
  );
}

/** Null unless the provider has responded with an error of OAuth. */
export function findRejection(error: unknown): LoginRejection | null {
  if (error instanceof oauth.ResponseBodyError) return error;
  if (error instanceof oauth.AuthorizationResponseError) return error;
  // The provider wants a client secret: RFC 6749, section 5.2.
  return error instanceof oauth.WWWAuthenticateChallengeError ? { error: 'invalid_client' } : null;
}

export function toProviderFailure(
  error: unknown,
  issuer: string,
  notes: readonly string[] = [],
): Failure {
  if (error instanceof Failure) return error;
  const rejection = findRejection(error);
  if (rejection === null) {
    const text = `Unable to get a token from ${issuer}: ${getRootMessage(error)}`;
    return new Failure('unreachable', text, { notes });
  }
  const reason = rejection.error_description ?? rejection.error;
  return new Failure('unauthenticated', `${issuer} rejected the login: ${reason}`, { notes });
}
