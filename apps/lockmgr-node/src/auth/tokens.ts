/**
 * Verifies the tokens of clients: those of Kubernetes' service accounts, and those of one other
 * OpenID Connect issuer. Each token is verified once, and then cached until it expires.
 *
 * Read next: issuers.ts (the keys), rights.ts (what a client may do), ../services/callers.ts.
 */

import { status } from '@grpc/grpc-js';
import { isObject } from '@windlass/base';
import { GrpcError } from '@windlass/grpc';
import { LockCode } from '@windlass/lock-wire';
import {
  clusterTokenHoursMax,
  describeClaim,
  findExcessiveHours,
  InvalidToken,
  readClaims,
  unknownIssuer,
} from '@windlass/oidc';
import type { JWTPayload } from 'jose';
import { tenantPattern } from '../base/client-auth-settings.ts';
import type { LockmgrDeps } from '../base/deps.ts';
import { LockFailure } from '../base/lock-failure.ts';
import { startIssuers } from './issuers.ts';
import type { Identity } from './rights.ts';

/** About 15 MB. Further tokens replace the oldest ones, which are then verified again. */
const cachedTokensMax = 10_000;

/** Identities are stored with each session, and shown in lists. */
const nameLengthMax = 255;

export type VerifiedToken = Identity & { readonly expiresAtMs: number };

export type Tokens = {
  /** The cached result for this value of `authorization`, unless the token has expired. */
  readonly find: (authorization: string) => VerifiedToken | undefined;
  /** @throws UNAUTHENTICATED for an invalid token, UNAVAILABLE if the keys are missing */
  readonly verify: (authorization: string, token: string) => Promise<VerifiedToken>;
  /** Resolves when this node has the keys of an issuer. */
  readonly ready: Promise<void>;
};

/** The data folder must exist. */
export async function openTokens(deps: LockmgrDeps): Promise<Tokens> {
  const { kubernetesUrl, oidcIssuer, oidcTenantClaim, readers, regionId } = deps.settings;
  const cache = new Map<string, VerifiedToken>();
  const ready = Promise.withResolvers<void>();
  const { kubernetes, oidc } = await startIssuers(deps, () => {
    cache.clear();
    ready.resolve();
  });

  async function verify(token: string): Promise<VerifiedToken> {
    const { iss } = readClaims(token);
    const isOidc = iss === oidcIssuer;
    const otherIssuers = isOidc || oidcIssuer === null ? [] : [oidcIssuer];
    const issuer = isOidc ? oidc : kubernetes;
    if (issuer === null) throw unknownIssuer(iss, otherIssuers);
    const payload = (await issuer.verify(token, otherIssuers))?.payload;
    if (payload === undefined) {
      const message = `the token can't be verified, because this node can't get the public keys from ${isOidc ? oidcIssuer : kubernetesUrl}`;
      throw new LockFailure(LockCode.Unavailable, message);
    }
    const expiresAtMs = (payload.exp ?? 0) * 1000;
    const tenant = isOidc ? payload[oidcTenantClaim] : getNamespace(payload);
    if (typeof tenant !== 'string' || !tenantPattern.test(tenant)) {
      const claim = isOidc ? oidcTenantClaim : 'kubernetes.io.namespace';
      throw new InvalidToken(describeClaim(claim, tenant, 'the name of a tenant'), claim);
    }
    const hours = findExcessiveHours(payload);
    if (hours !== null) {
      const message = `it lasts ${hours} hours, but a Kubernetes token can last at most ${clusterTokenHoursMax}. Lower its expirationSeconds or --duration`;
      throw new InvalidToken(message, 'exp');
    }
    // With the prefix, the other issuer can't imitate the name of a service account.
    const subject = `${isOidc ? 'oidc:' : ''}${payload.sub}`.replaceAll(/\p{Cc}/gu, ' ');
    const name = subject.slice(0, nameLengthMax).toWellFormed();
    return { region: regionId, tenant, name, isReader: readers.includes(tenant), expiresAtMs };
  }

  return {
    ready: ready.promise,
    find: (authorization) => {
      const verified = cache.get(authorization);
      return verified !== undefined && Date.now() < verified.expiresAtMs ? verified : undefined;
    },
    verify: async (authorization, token) => {
      const verified = await verify(token).catch((error: unknown) => {
        if (!(error instanceof InvalidToken)) throw error;
        throw new GrpcError(status.UNAUTHENTICATED, `the token isn't valid: ${error.message}`);
      });
      if (cache.size >= cachedTokensMax) cache.delete(cache.keys().next().value ?? '');
      cache.set(authorization, verified);
      return verified;
    },
  };
}

function getNamespace(payload: JWTPayload): unknown {
  const claim = payload['kubernetes.io'];
  return isObject(claim) ? claim.namespace : undefined;
}
