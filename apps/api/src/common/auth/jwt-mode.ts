/** JWT mode: a bearer token (RFC 6750) from one of the issuers in issuers.ts. */
import { required } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { KubeClient } from '@windlass/kube';
import type { Lifetime } from '@windlass/lifecycle';
import { Issuer } from '@windlass/oidc';
import type { Log } from '@windlass/telemetry';
import type { FastifyRequest } from 'fastify';
import { decodeJwt, errors, type JWTPayload } from 'jose';
import { type Authenticate, getClientAddress, parseUserId } from '../http/caller.ts';
import { getTokenGroups } from './groups.ts';
import { clusterUrl, createNamer, type TrustedIssuer } from './issuers.ts';
import { type RoleSettings, resolveRole } from './roles.ts';
import { tokenTypeProblem } from './token-type.ts';
import {
  describePipeline,
  describeUntrustedEvent,
  findClusterTokenProblem,
  findUntrustedEvent,
  isPullRequest,
} from './workload-tokens.ts';

export type JwtDeps = {
  readonly log: Log;
  readonly lifetime: Pick<Lifetime, 'signal' | 'fail'>;
  readonly kube: Pick<KubeClient, 'getDocument'> | null;
  /** Compiling the routes blocks the process, on a busy machine for longer than a fetch may take. */
  readonly listening: Promise<unknown>;
  /** Whether any user can run pods in this namespace through Windlass. */
  readonly canDeployTo: (namespace: string) => Promise<boolean>;
};

/** By then, the issuer has been asked for its keys again. */
const retryAfterMs = 5_000;

export function createJwtMode(
  issuers: readonly TrustedIssuer[],
  roleSettings: RoleSettings,
  { log, lifetime, kube, listening, canDeployTo }: JwtDeps,
): Authenticate {
  const readFromCluster = (path: string, signal: AbortSignal) =>
    required(kube, 'access to a cluster').getDocument(path, { signal });
  const running = issuers.map((each) => {
    const source = { url: each.url, audience: required(each.audience, 'an audience') };
    const keys = new Issuer(each.url === clusterUrl ? { ...source, readFromCluster } : source, {
      log,
    });
    listening.then(() => keys.watch(lifetime.signal)).catch(lifetime.fail);
    return { ...each, keys, toName: createNamer(each, issuers) };
  });

  async function verify(token: string) {
    const issuer = findIssuer(running, decodeJwt(token));
    if (issuer === undefined) throw new errors.JWTInvalid('unexpected "iss" claim value');
    const verified = await issuer.keys.verify(token);
    if (verified !== null) return { issuer, ...verified };
    const detail = `The signing keys of the issuer ${issuer.url} could not be fetched.`;
    throw new WindlassError('unavailable', detail, { retryAfterMs });
  }

  return async (request) => {
    const token = bearerToken(request.headers.authorization);
    if (token === null) throw new WindlassError('unauthenticated', 'No bearer token was provided.');
    const { issuer, payload, protectedHeader } = await verify(token).catch(explain);
    const { toName, userClaim = 'sub', groupsClaim = 'groups', rolesClaim = 'roles' } = issuer;
    const [userId = ''] = toName(getClaim(payload, userClaim));
    const problem =
      tokenTypeProblem(protectedHeader, payload, issuer.allowIdTokens === true) ??
      emailProblem(payload, issuer) ??
      requiredClaimProblem(payload, issuer) ??
      userProblem(userId, userClaim) ??
      (await findClusterTokenProblem(payload, issuer, canDeployTo));
    if (problem !== null) throw new WindlassError('unauthenticated', problem);
    const event = findUntrustedEvent(payload, issuer);
    // Claims such as `repository` are the same for a pull request and for the main branch.
    const trusted = event === null ? payload : {};
    const groups = [getClaim(trusted, groupsClaim)].flat().flatMap(toName);
    const claim = getClaim(trusted, rolesClaim);
    const pipeline = describePipeline(payload);
    // Only scopes are separated by spaces. "Shop admin" must not give the role "admin".
    const isSplit = typeof claim === 'string' && ['scope', 'scp'].includes(rolesClaim);
    const roles = (isSplit ? claim.split(' ') : [claim].flat()).flatMap(toName);
    return {
      userId,
      role: resolveRole(roleSettings, userId, roles),
      needsTeam: issuer.allowAllUsers !== true || event !== null,
      ...(event !== null && !isPullRequest(userId) && { denial: describeUntrustedEvent(event) }),
      ...(pipeline !== null && { pipeline }),
      remoteAddress: getClientAddress(request),
      expiresAtMs: (payload.exp ?? 0) * 1000,
      ...getTokenGroups(groups, payload),
    };
  };
}

/** Only the cluster knows its own `iss`, so it gets all other tokens. */
function findIssuer<Found extends TrustedIssuer>(issuers: readonly Found[], { iss }: JWTPayload) {
  return issuers.find(({ url }) => url === iss) ?? issuers.find(({ url }) => url === clusterUrl);
}

/** The unverified user ID in the request's token. Empty if there is none. */
export function readUnverifiedTokenUser(
  { headers }: FastifyRequest,
  issuers: readonly TrustedIssuer[],
): string {
  try {
    const payload = decodeJwt(bearerToken(headers.authorization) ?? '');
    const { prefix = '', userClaim = 'sub' } = findIssuer(issuers, payload) ?? {};
    const userId = getClaim(payload, userClaim);
    return typeof userId === 'string' ? `${prefix}${userId}` : '';
  } catch {
    return '';
  }
}

function userProblem(userId: string, claim: string): string | null {
  const parsed = parseUserId(userId);
  if (parsed.ok) return null;
  const reason = userId === '' ? 'is missing, or has the prefix of another issuer' : parsed.error;
  return `The token's claim ${claim} ${reason}.`;
}

function requiredClaimProblem(payload: JWTPayload, { requiredClaims = {} }: TrustedIssuer) {
  const unmet = Object.entries(requiredClaims).find(([name, allowed]) => {
    const values = [getClaim(payload, name) ?? []].flat().map(String);
    return ![allowed].flat().some((each) => values.includes(each));
  });
  return unmet ? `The token's claim ${unmet[0]} does not have the required value.` : null;
}

/** Requires a verified e-mail address. Otherwise, users could enter any address at the provider. */
export function emailProblem(
  payload: JWTPayload,
  { userClaim = 'sub', assumeEmailVerified }: Partial<TrustedIssuer>,
): string | null {
  if (userClaim.split('.').at(-1) !== 'email') return null;
  const verified = getClaim(payload, `${userClaim}_verified`) ?? payload['email_verified'];
  // Amazon Cognito sends a string.
  if (verified === true || verified === 'true') return null;
  if (verified !== undefined) return "The provider has not verified the token's e-mail address.";
  if (assumeEmailVerified) return null;
  return 'The token has no email_verified claim. If the provider never sends it, an admin can set assumeEmailVerified in JWT_ISSUERS.';
}

function explain(cause: unknown): never {
  if (!(cause instanceof errors.JOSEError)) throw cause;
  const state =
    cause instanceof errors.JWTExpired ? 'has expired' : `is not valid: ${cause.message}`;
  throw new WindlassError('unauthenticated', `The token ${state}.`, { cause });
}

function bearerToken(header: string | undefined): string | null {
  return /^Bearer +([\w~+/.=-]+) *$/i.exec(header ?? '')?.[1] ?? null;
}

/** @param path a name, which can have dots, or `a.b` for the field `b` of the claim `a` */
function getClaim(payload: JWTPayload, path: string): unknown {
  if (Object.hasOwn(payload, path)) return payload[path];
  let value: unknown = payload;
  for (const name of path.split('.')) {
    if (value === null || typeof value !== 'object') return undefined;
    const member = Object.entries(value).find(([key]) => key === name);
    value = member?.[1];
  }
  return value;
}
