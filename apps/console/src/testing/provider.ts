/** A real OpenID Connect provider, set up as docs/console.md says. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Provider } from 'oidc-provider';

const audience = 'https://windlass.example.com';

export async function startProvider(apiUrl: string) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const provider = new Provider(issuer, {
    clients: [
      {
        client_id: 'console',
        token_endpoint_auth_method: 'none',
        grant_types: ['authorization_code', 'refresh_token'],
        redirect_uris: [`${apiUrl}/console/`],
      },
    ],
    clientBasedCORS: (_context, origin) => origin === new URL(apiUrl).origin,
    issueRefreshToken: () => true,
    findAccount: (_context, accountId) => ({ accountId, claims: () => ({ sub: accountId }) }),
    ttl: {
      AccessToken: 600,
      IdToken: 3_600,
      RefreshToken: 3_600,
      Grant: 3_600,
      Interaction: 3_600,
      Session: 3_600,
    },
    features: {
      devInteractions: { enabled: false },
      resourceIndicators: {
        defaultResource: () => audience,
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({ scope: 'openid', audience, accessTokenFormat: 'jwt' }),
      },
    },
  });
  const handle = provider.callback();
  server.on('request', (request, response) => {
    void (request.url?.startsWith('/interaction/')
      ? logIn(provider, request, response)
      : handle(request, response));
  });
  return {
    issuer,
    env: {
      AUTH_MODE: 'jwt',
      JWT_ISSUER: issuer,
      JWT_AUDIENCE: audience,
      JWT_JWKS_URL: `${issuer}/jwks`,
      CONSOLE_CLIENT_ID: 'console',
    },
    stop: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}

/** The login page. The provider's own one loads a font from the internet. */
async function logIn(
  provider: Provider,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const choice = request.url?.split('?')[1];
  if (choice === undefined) {
    response.setHeader('content-type', 'text/html');
    response.end('<a href="?admin">Log in</a> <a href="?cancel">Cancel</a>');
  } else if (choice === 'cancel') {
    await provider.interactionFinished(request, response, { error: 'access_denied' });
  } else {
    const grant = new provider.Grant({ accountId: choice, clientId: 'console' });
    grant.addOIDCScope('openid profile email');
    grant.addResourceScope(audience, 'openid');
    const result = { login: { accountId: choice }, consent: { grantId: await grant.save() } };
    await provider.interactionFinished(request, response, result);
  }
}
