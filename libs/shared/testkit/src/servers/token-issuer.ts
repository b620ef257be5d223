/**
 * An OpenID Connect issuer for clients of the lock manager. Unlike Kubernetes, it issues tokens that
 * expire within seconds, and can change its key.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { assert, newUuid } from '@windlass/base';
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from 'jose';

export type TokenIssuer = {
  /** Settings with which a lock manager enforces client authentication, and trusts this issuer. */
  readonly env: Readonly<Record<string, string>>;
  /** A token of `oidc:<tenant>-app`, valid for a day. `claims` replace the usual ones. */
  readonly issue: (tenant: string, claims?: JWTPayload) => Promise<string>;
  /** Replaces the key. The old one is no longer published. */
  readonly rotate: () => Promise<void>;
  readonly stop: () => Promise<void>;
};

const alg = 'RS256';

export async function startTokenIssuer(): Promise<TokenIssuer> {
  let key = await createKey();
  // One document serves both for discovery and as the key set.
  const server = createServer((_, response) => {
    response.end(JSON.stringify({ issuer: url, jwks_uri: url, keys: [key.published] }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  assert(typeof address === 'object' && address !== null, 'the server has a port');
  const url = `http://127.0.0.1:${address.port}`;
  return {
    env: {
      CLIENT_AUTH_MODE: 'enforce',
      CLIENT_AUTH_OIDC_ISSUER: url,
      PEER_TOKEN: 'a-token-of-the-nodes',
    },
    issue: (tenant, claims) => {
      const exp = Math.floor(Date.now() / 1000) + 86_400;
      return new SignJWT({ iss: url, aud: 'lockmgr', sub: `${tenant}-app`, tenant, exp, ...claims })
        .setProtectedHeader({ alg, kid: key.published.kid })
        .sign(key.privateKey);
    },
    rotate: async () => {
      key = await createKey();
    },
    stop: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function createKey() {
  const { privateKey, publicKey } = await generateKeyPair(alg);
  return { privateKey, published: { ...(await exportJWK(publicKey)), kid: newUuid() } };
}
