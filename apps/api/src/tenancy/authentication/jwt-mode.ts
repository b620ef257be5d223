/** JWT mode: a bearer token (RFC 6750) from one of the issuers in issuers.ts. */

import { required } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { KubeClient } from '@windlass/kube';
import { type Lifetime, runLoop } from '@windlass/lifecycle';
import {
  describeClaim,
  formatAllowed,
  formatClaim,
  InvalidToken,
  Issuer,
  readClaims,
  unknownIssuer,
} from '@windlass/oidc';
import { parseUserId } from '@windlass/team-model';
import type { Log, Metrics } from '@windlass/telemetry';
import type { FastifyRequest } from 'fastify';
import type { JWTPayload } from 'jose';
import { type Authenticate, getClientAddress } from '../../common/http/caller.ts';
import { type RoleSettings, resolveRole } from '../authorization/roles.ts';
import { getTokenGroups } from './groups.ts';
import { clientPrefix, clusterUrl, createNamer, type TrustedIssuer } from './issuers.ts';
import { tokenTypeProblem } from './token-type.ts';
import { findClient, getClaim, readTokenUser } from './token-user.ts';
import {
  describePipeline,
  describeUntrustedEvent,
  findClusterTokenProblem,
  findUntrustedEvent,
  isPullRequest,
} from './workload-tokens.ts';

export type JwtDeps = {
  readonly log: Log;
  readonly metrics: Metrics;
  readonly lifetime: Pick<Lifetime, 'signal' | 'fail'>;
  readonly kube: Pick<KubeClient, 'getDocument'> | null;
  /** Compiling the routes blocks the process, on a busy machine for longer than a fetch may take. */
  readonly listening: Promise<unknown>;
  /** Whether any user can run pods in this namespace through Windlass. */
  readonly canDeployTo: (namespace: string) => Promise<boolean>;
};

/** By then, the issuer has been asked for its keys again. */
const retryAfterMs = 5_000;

const adviceByClaim: Readonly<Record<string, string>> = {
  iss: 'See url in JWT_ISSUERS.',
  aud: "Get a token for that audience, or ask an admin to compare audience in JWT_ISSUERS with the provider's settings.",
};

export function createJwtMode(
  issuers: readonly TrustedIssuer[],
  roleSettings: RoleSettings,
  { log, metrics, lifetime, kube, listening, canDeployTo }: JwtDeps,
): Authenticate {
  const readFromCluster = (path: string, signal: AbortSignal) =>
    required(kube, 'access to a cluster').getDocument(path, { signal });
  const running = issuers.map((each) => {
    const source = { url: each.url, audience: required(each.audience, 'an audience') };
    const keys = new Issuer(each.url === clusterUrl ? { ...source, readFromCluster } : source, {
      log,
    });
    listening
      .then(() => runLoop(keys.toLoop(each.url), lifetime.signal, { log, metrics }))
      .catch(lifetime.fail);
    return { ...each, keys, toName: createNamer(each, issuers) };
  });

  async function verify(token: string) {
    const claims = readClaims(token);
    const issuer = findIssuer(running, claims);
    const otherIssuers = running.filter((each) => each !== issuer).map(({ url }) => url);
    if (issuer === undefined) throw unknownIssuer(claims.iss, otherIssuers);
    const verified = await issuer.keys.verify(token, otherIssuers);
    if (verified !== null) return { issuer, ...verified };
    const detail = `The signing keys of the issuer ${issuer.url} could not be fetched.`;
    throw new WindlassError('unavailable', detail, { retryAfterMs });
  }

  return async (request) => {
    const token = bearerToken(request.headers.authorization);
    if (token === null) throw new WindlassError('unauthenticated', 'No bearer token was provided.');
    const { issuer, payload, protectedHeader } = await verify(token).catch(explain);
    const { toName, groupsClaim = 'groups', rolesClaim = 'roles' } = issuer;
    const problem =
      tokenTypeProblem(protectedHeader, payload, issuer.allowIdTokens === true) ??
      (await findClusterTokenProblem(payload, issuer, canDeployTo));
    if (problem !== null) throw new WindlassError('unauthenticated', problem);
    checkRequiredClaims(payload, issuer);
    const userId = getUserId(payload, issuer, toName);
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
    const payload = readClaims(bearerToken(headers.authorization) ?? '');
    const issuer: Partial<TrustedIssuer> = findIssuer(issuers, payload) ?? {};
    const { prefix = '', userClaim = 'sub' } = issuer;
    const client = findClient(payload, issuer);
    const userId = client === null ? getClaim(payload, userClaim) : `${clientPrefix}${client}`;
    return typeof userId === 'string' ? `${prefix}${userId}` : '';
  } catch {
    return '';
  }
}

function getUserId(
  payload: JWTPayload,
  issuer: TrustedIssuer,
  toName: (name: string) => string[],
): string {
  const user = readTokenUser(payload, issuer);
  if (!user.ok) throw rejection(user.error);
  const subject = `its user ${formatClaim(user.value)}`;
  const [userId] = toName(user.value);
  if (userId === undefined) throw rejection(`${subject} must not have another issuer's prefix`);
  const parsed = parseUserId(userId);
  if (!parsed.ok) throw rejection(`${subject} ${parsed.error}`);
  return userId;
}

function checkRequiredClaims(payload: JWTPayload, { requiredClaims = {} }: TrustedIssuer): void {
  for (const [name, setting] of Object.entries(requiredClaims)) {
    const allowed = [setting].flat();
    const found = getClaim(payload, name);
    const values = [found ?? []].flat().map(String);
    if (allowed.some((each) => values.includes(each))) continue;
    const problem = describeClaim(name, found, formatAllowed(allowed));
    throw rejection(problem, 'See requiredClaims in JWT_ISSUERS.');
  }
}

function explain(error: unknown): never {
  if (!(error instanceof InvalidToken)) throw error;
  throw rejection(error.message, adviceByClaim[error.claim ?? '']);
}

function rejection(problem: string, advice = ''): WindlassError {
  const detail = `The token is not valid: ${problem}. ${advice}`;
  return new WindlassError('unauthenticated', detail.trimEnd());
}

function bearerToken(header: string | undefined): string | null {
  return /^Bearer +(\S+) *$/i.exec(header ?? '')?.[1] ?? null;
}
