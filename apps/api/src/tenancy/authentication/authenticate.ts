/** Selects the authentication mode from the settings. */

import type { FastifyRequest } from 'fastify';
import type { Authenticate } from '../../common/http/caller.ts';
import type { ApiSettings } from '../../config.ts';
import { createAnyNameCheck, createHeaderMode, readUnverifiedUser } from './header-mode.ts';
import type { TrustedIssuer } from './issuers.ts';
import { createJwtMode, type JwtDeps, readUnverifiedTokenUser } from './jwt-mode.ts';
import type { DescribeLogin } from './login-route.ts';
import { isLoopback } from './trusted-proxies.ts';

export type Access = {
  readonly authenticate: Authenticate;
  /** The user ID in the request, for the log. It isn't checked, and empty if there is none. */
  readonly readUnverifiedUser: (request: FastifyRequest) => string;
  readonly describeLogin: DescribeLogin;
  /** WWW-Authenticate header of a 401; null: none. */
  readonly challenge: string | null;
};

export function createAccess(settings: ApiSettings, nowMs: () => number, deps: JwtDeps): Access {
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
      const acceptsAnyName = createAnyNameCheck(options);
      return {
        authenticate: createHeaderMode(options),
        readUnverifiedUser,
        describeLogin: (request) => ({ kind: acceptsAnyName(request) ? 'name' : 'proxy' }),
        challenge: null,
      };
    }
    case 'jwt': {
      const { jwtIssuers } = settings;
      const provider = findLoginProvider(jwtIssuers);
      return {
        authenticate: createJwtMode(jwtIssuers, roles, deps),
        readUnverifiedUser: (request) => readUnverifiedTokenUser(request, jwtIssuers),
        // Clients ask without a token, so a proxy has added it.
        describeLogin: ({ headers }) =>
          headers.authorization
            ? { kind: 'proxy' }
            : { kind: 'token', ...(provider && { provider }) },
        challenge: 'Bearer realm="windlass"',
      };
    }
    default:
      return settings.authMode satisfies never;
  }
}

/** The fields that the console and the CLI need for a login. Anybody can read them. */
function findLoginProvider(issuers: readonly TrustedIssuer[]) {
  const issuer = issuers.find((each) => each.clientId !== undefined);
  if (issuer?.clientId === undefined) return null;
  const { url, clientId, cliClientId, cliPort, scope } = issuer;
  return {
    issuer: url,
    clientId,
    ...(cliClientId && { cliClientId }),
    ...(cliPort && { cliPort }),
    ...(scope && { scope }),
  };
}
