/**
 * Finds out whose token it is: a person's, or that of a client that has logged in as itself, with
 * client credentials (RFC 6749, section 4.4). See docs/design-decisions/0092-clients-have-their-own-names.md.
 */
import { fail, ok, type Result } from '@windlass/base';
import { describeClaim, formatClaim } from '@windlass/oidc';
import type { JWTPayload } from 'jose';
import { clientPrefix, type TrustedIssuer } from './issuers.ts';

/** Providers only set these for people. `uid` is Okta's. */
const personalClaims = ['uid', 'email', 'auth_time'];

/**
 * The user's name, without the issuer's prefix. An error completes "The token is not valid: …".
 * Invariant: only a client's name starts with `client:`.
 */
export function readTokenUser(
  payload: JWTPayload,
  issuer: Partial<TrustedIssuer>,
): Result<string, string> {
  const client = findClient(payload, issuer);
  if (client !== null) return ok(`${clientPrefix}${client}`);
  const { userClaim = 'sub' } = issuer;
  const name = getClaim(payload, userClaim);
  if (typeof name !== 'string' || name === '') {
    const problem = describeClaim(userClaim, name, "the user's name");
    const claims = formatClaim(Object.keys(payload));
    return fail(`${problem}. It has the claims ${claims}. See userClaim and scope in JWT_ISSUERS`);
  }
  if (name.startsWith(clientPrefix)) {
    return fail(describeClaim(userClaim, name, `a name that doesn't start with "${clientPrefix}"`));
  }
  const problem = findEmailProblem(payload, issuer);
  return problem === null ? ok(name) : fail(problem);
}

/** The ID of the client, if the token is the client's own. */
export function findClient(payload: JWTPayload, issuer: Partial<TrustedIssuer>): string | null {
  const client = readClientMark(payload);
  if (typeof client !== 'string' || client === '') return null;
  // A public client has no credentials, so all its tokens belong to people.
  const isPublic = client === issuer.clientId || client === issuer.cliClientId;
  return isPublic ? null : client;
}

/**
 * People's tokens also name a client, and people can omit their address or choose their user name.
 * So only a mark that the provider reserves for client credentials counts.
 */
function readClientMark(payload: JWTPayload): unknown {
  // Entra ID
  if (payload['idtyp'] === 'app') return payload['azp'];
  // Keycloak
  if (payload['clientHost'] !== undefined) return payload['client_id'];
  // RFC 9068, section 2.2, and Okta
  const client = payload['client_id'] ?? payload['cid'];
  const isPersonal = personalClaims.some((claim) => payload[claim] !== undefined);
  return client === payload.sub && !isPersonal ? client : undefined;
}

/** Requires a verified e-mail address. Otherwise, users could enter any address at the provider. */
function findEmailProblem(
  payload: JWTPayload,
  { userClaim = 'sub', assumeEmailVerified }: Partial<TrustedIssuer>,
): string | null {
  if (userClaim.split('.').at(-1) !== 'email') return null;
  const verified = getClaim(payload, `${userClaim}_verified`) ?? payload['email_verified'];
  // Amazon Cognito sends a string.
  if (verified === true || verified === 'true') return null;
  const problem = describeClaim('email_verified', verified, 'true');
  const address = formatClaim(getClaim(payload, userClaim));
  if (verified !== undefined) {
    return `${problem}. The provider has not verified the e-mail address ${address}`;
  }
  if (assumeEmailVerified) return null;
  return `${problem}. If the provider never sends it, an admin can set assumeEmailVerified in JWT_ISSUERS`;
}

/** @param path a name, which can have dots, or `a.b` for the field `b` of the claim `a` */
export function getClaim(payload: JWTPayload, path: string): unknown {
  if (Object.hasOwn(payload, path)) return payload[path];
  let value: unknown = payload;
  for (const name of path.split('.')) {
    if (value === null || typeof value !== 'object') return undefined;
    const member = Object.entries(value).find(([key]) => key === name);
    value = member?.[1];
  }
  return value;
}
