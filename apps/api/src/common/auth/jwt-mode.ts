/**
 * JWT mode: a bearer token from an OpenID Connect provider (RFC 6750, RFC 8725). Issuer, audience,
 * expiry and signature are checked against the provider's published keys. Only the configured
 * algorithms are accepted, and all of them are asymmetric.
 */

import { WindlassError } from '@windlass/errors';
import { sendGet } from '@windlass/proxy';
import type { FastifyRequest } from 'fastify';
import {
  createRemoteJWKSet,
  customFetch,
  decodeJwt,
  errors,
  type JWTPayload,
  type JWTVerifyResult,
  jwtVerify,
} from 'jose';
import { type Authenticate, getClientAddress, type Identity, parseUserId } from '../http/caller.ts';
import { getTokenGroups } from './groups.ts';
import { type RoleSettings, resolveRole } from './roles.ts';
import { tokenTypeProblem } from './token-type.ts';

type JwtModeOptions = RoleSettings & {
  readonly issuer: string;
  readonly audience: string;
  readonly jwksUrl: string;
  /** Claim with the user ID: a name such as `sub`, or a path such as `ext.user`. */
  readonly userClaim: string;
  /** Claim with the roles, a list or a string with spaces: a path such as `realm_access.roles`. */
  readonly rolesClaim: string;
  /** Claim with the groups: a path, or a name with dots, such as `https://example.com/groups`. */
  readonly groupsClaim: string;
  readonly idTokensAllowed: boolean;
  /** False: a token without `email_verified` counts as verified. */
  readonly emailVerifiedRequired: boolean;
};

/** Allowed difference to the provider's clock. */
const clockToleranceMs = 30_000;

/** `none` and symmetric algorithms are not allowed. */
const algorithms = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
  'Ed25519',
] as const;

/** A provider that takes longer counts as unavailable. */
const jwksTimeoutMs = 3_000;
/** Keys are fetched again after this time, so that revoked keys stop working. */
const jwksCacheAgeMs = 10 * 60_000;
/** Minimum time between requests to the provider, even if tokens have unknown key IDs. */
const jwksCooldownMs = 10_000;

/** Verifies bearer tokens (RFC 7519). The result throws `unauthenticated` for a bad one. */
export function createJwtMode(options: JwtModeOptions): Authenticate {
  const keys = createRemoteJWKSet(new URL(options.jwksUrl), {
    timeoutDuration: jwksTimeoutMs,
    cacheMaxAge: jwksCacheAgeMs,
    cooldownDuration: jwksCooldownMs,
    [customFetch]: (url, init) =>
      sendGet(url, { ...init, headers: Object.fromEntries(init.headers) }),
  });

  return async (request: FastifyRequest): Promise<Identity> => {
    const token = bearerToken(request.headers.authorization);
    if (token === null) {
      throw new WindlassError('unauthenticated', 'No bearer token was provided.');
    }
    const { payload, protectedHeader } = await verify(token);
    const problem =
      tokenTypeProblem(protectedHeader, payload, options.idTokensAllowed) ??
      emailProblem(payload, options);
    if (problem !== null) throw new WindlassError('unauthenticated', problem);
    const userId = getClaim(payload, options.userClaim);
    const parsed = typeof userId === 'string' ? parseUserId(userId) : null;
    if (parsed === null || !parsed.ok) {
      throw new WindlassError(
        'unauthenticated',
        `The token's claim ${options.userClaim} is not a valid user ID.`,
      );
    }
    const groups = payload[options.groupsClaim] ?? getClaim(payload, options.groupsClaim);
    // A single group is one name, so "Shop admin" must not give the role "admin".
    const areGroups = options.rolesClaim === options.groupsClaim;
    const roles = parseRoles(areGroups ? [groups].flat() : getClaim(payload, options.rolesClaim));
    return {
      userId: parsed.value,
      role: resolveRole(options, parsed.value, roles),
      remoteAddress: getClientAddress(request),
      expiresAtMs: payload.exp === undefined ? null : payload.exp * 1000,
      ...getTokenGroups(groups, payload),
    };
  };

  async function verify(token: string): Promise<JWTVerifyResult> {
    try {
      return await jwtVerify(token, keys, {
        issuer: options.issuer,
        audience: options.audience,
        algorithms: [...algorithms],
        clockTolerance: clockToleranceMs / 1000,
        requiredClaims: ['exp'],
      });
    } catch (error) {
      throw toAuthError(error);
    }
  }
}

/** The unverified user ID in the request's token. Empty if there is none. */
export function claimedTokenUser({ headers }: FastifyRequest, userClaim: string): string {
  try {
    const userId = getClaim(decodeJwt(bearerToken(headers.authorization) ?? ''), userClaim);
    return typeof userId === 'string' ? userId : '';
  } catch {
    return '';
  }
}

/** Requires a verified e-mail address. Otherwise, users could claim any address at the provider. */
export function emailProblem(
  payload: JWTPayload,
  { userClaim, emailVerifiedRequired }: Pick<JwtModeOptions, 'userClaim' | 'emailVerifiedRequired'>,
): string | null {
  if (userClaim.split('.').at(-1) !== 'email') return null;
  const verified = getClaim(payload, `${userClaim}_verified`) ?? payload['email_verified'];
  // Amazon Cognito sends a string.
  if (verified === true || verified === 'true') return null;
  if (verified !== undefined) return "The provider has not verified the token's e-mail address.";
  return emailVerifiedRequired
    ? 'The token has no email_verified claim. If the provider never sends it, an admin can set JWT_EMAIL_VERIFIED_REQUIRED to false.'
    : null;
}

/** 503 if the provider's keys can't be read. Otherwise, the token is wrong (401). */
function toAuthError(error: unknown): WindlassError {
  if (error instanceof errors.JWTExpired) {
    return new WindlassError('unauthenticated', 'The token has expired.', { cause: error });
  }
  const isAboutTheToken =
    error instanceof errors.JOSEError &&
    !(error instanceof errors.JWKSTimeout) &&
    !(error instanceof errors.JWKSInvalid) &&
    error.code !== 'ERR_JOSE_GENERIC';
  if (isAboutTheToken) {
    // The library's messages name the failed check, but contain no values of the token.
    const detail = `The token is not valid: ${error.message}.`;
    return new WindlassError('unauthenticated', detail, { cause: error });
  }
  const detail = "The identity provider's signing keys could not be fetched.";
  return new WindlassError('unavailable', detail, { cause: error, retryAfterMs: jwksCooldownMs });
}

function bearerToken(header: string | undefined): string | null {
  return /^Bearer +([\w~+/.=-]+) *$/i.exec(header ?? '')?.[1] ?? null;
}

function getClaim(payload: JWTPayload, path: string): unknown {
  let value: unknown = payload;
  for (const name of path.split('.')) {
    if (value === null || typeof value !== 'object') return undefined;
    const member = Object.entries(value).find(([key]) => key === name);
    value = member?.[1];
  }
  return value;
}

function parseRoles(claim: unknown): readonly string[] {
  if (typeof claim === 'string') return claim.split(' ');
  return Array.isArray(claim) ? claim.filter((role) => typeof role === 'string') : [];
}
