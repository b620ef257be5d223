/** A real OpenID Connect provider, set up as docs/operations/authentication.md says. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { interactionPolicy, Provider } from 'oidc-provider';

const audience = 'https://windlass.example.com';

export async function startProvider(apiUrl: string) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  // Only a native client can use any port on loopback. By default, it would prompt at each login.
  const policy = interactionPolicy.base();
  policy.get('consent')?.checks.remove('native_client_prompt');
  const provider = new Provider(issuer, {
    clients: [
      {
        client_id: 'console',
        token_endpoint_auth_method: 'none',
        grant_types: [
          'authorization_code',
          'refresh_token',
          'urn:ietf:params:oauth:grant-type:device_code',
        ],
        application_type: 'native',
        redirect_uris: [`${apiUrl}/console/`, 'http://127.0.0.1/callback'],
      },
    ],
    clientBasedCORS: (_context, origin) => origin === new URL(apiUrl).origin,
    issueRefreshToken: () => true,
    interactions: { policy },
    findAccount: (_context, accountId) => ({ accountId, claims: () => ({ sub: accountId }) }),
    ttl: {
      AccessToken: 600,
      IdToken: 3_600,
      RefreshToken: 3_600,
      DeviceCode: 600,
      Grant: 3_600,
      Interaction: 3_600,
      Session: 3_600,
    },
    features: {
      deviceFlow: { enabled: true },
      revocation: { enabled: true },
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
  const entry = { url: issuer, audience, clientId: 'console' };
  return {
    entry,
    events: provider,
    env: { AUTH_MODE: 'jwt', JWT_ISSUERS: JSON.stringify([entry]) },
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
    response.end('<a href="?admin">Log in</a> <a href="?ada">Ada</a> <a href="?cancel">Cancel</a>');
  } else if (choice === 'cancel') {
    await provider.interactionFinished(request, response, { error: 'access_denied' });
  } else {
    const grant = new provider.Grant({ accountId: choice, clientId: 'console' });
    grant.addOIDCScope('openid profile email offline_access');
    grant.addResourceScope(audience, 'openid');
    const result = { login: { accountId: choice }, consent: { grantId: await grant.save() } };
    await provider.interactionFinished(request, response, result);
  }
}
