/** Selects the authentication mode from the settings. */
import { required } from '@windlass/base';
import type { FastifyRequest } from 'fastify';
import type { ApiSettings } from '../../config.ts';
import type { Authenticate } from '../http/caller.ts';
import { claimedUser, createAnyNameCheck, createHeaderMode } from './header-mode.ts';
import { claimedTokenUser, createJwtMode } from './jwt-mode.ts';
import { isLoopback } from './trusted-proxies.ts';

export type Access = {
  readonly authenticate: Authenticate;
  /** The user ID in the request, for the log. It isn't checked, and empty if there is none. */
  readonly claimedUser: (request: FastifyRequest) => string;
  /** Whether this client may sign in to the console by just entering a name. */
  readonly acceptsAnyName: (request: FastifyRequest) => boolean;
  /** WWW-Authenticate header of a 401; null: none. */
  readonly challenge: string | null;
};

export function createAccess(settings: ApiSettings, nowMs: () => number): Access {
  const { adminUsers, adminRole, viewerUsers, viewerRole } = settings;
  const roles = { adminUsers, adminRole, viewerUsers, viewerRole };
  switch (settings.authMode) {
    case 'header': {
      const options = {
        proxies: settings.trustedProxies,
        // A getter, because the secret can be rotated.
        get sharedSecret() {
          return settings.proxySharedSecret;
        },
        loopbackOnly: isLoopback(settings.httpHost),
        allowedHosts: settings.allowedHosts,
        groupsHeader: settings.groupsHeader,
        nowMs,
        ...roles,
      };
      return {
        authenticate: createHeaderMode(options),
        claimedUser,
        acceptsAnyName: createAnyNameCheck(options),
        challenge: null,
      };
    }
    case 'jwt':
      return {
        authenticate: createJwtMode({
          issuer: required(settings.jwtIssuer, 'JWT_ISSUER'),
          audience: required(settings.jwtAudience, 'JWT_AUDIENCE'),
          jwksUrl: required(settings.jwtJwksUrl, 'JWT_JWKS_URL'),
          userClaim: settings.jwtUserClaim,
          rolesClaim: settings.jwtRolesClaim,
          groupsClaim: settings.jwtGroupsClaim,
          idTokensAllowed: settings.jwtIdTokensAllowed,
          emailVerifiedRequired: settings.jwtEmailVerifiedRequired,
          ...roles,
        }),
        claimedUser: (request) => claimedTokenUser(request, settings.jwtUserClaim),
        acceptsAnyName: () => false,
        challenge: 'Bearer realm="windlass"',
      };
    default:
      return settings.authMode satisfies never;
  }
}
