/**
 * An API that only knows who calls it, and an identity provider with device codes (RFC 8628). It is
 * also the CLI's proxy, so that the API's URL in the fixtures needs no port.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { assert } from '@windlass/base';
import { plainEnv, succeed } from '@windlass/testkit';

export const apiUrl = 'http://windlass.test';

export type StandIn = AsyncDisposable & {
  readonly issuer: string;
  /** Runs the CLI with its config below this folder, and returns its output. */
  readonly runCli: (
    main: string,
    configHome: string,
    line: string,
    input?: string,
  ) => Promise<string>;
};

export async function startStandIn(): Promise<StandIn> {
  const server = createServer((request, response) => {
    response.setHeader('content-type', 'application/json');
    void respond(issuer, request).then((body) => response.end(JSON.stringify(body)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  assert(address !== null && typeof address === 'object', 'the server has a port');
  const issuer = `http://127.0.0.1:${address.port}`;
  return {
    issuer,
    runCli: (main, configHome, line, input = '') => {
      const own = { XDG_CONFIG_HOME: configHome, http_proxy: issuer, WINDLASS_ALLOW_HTTP: 'true' };
      return succeed(process.execPath, [main, ...line.split(' ')], {
        env: { ...plainEnv(), ...own },
        input,
      });
    },
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

async function respond(issuer: string, request: IncomingMessage): Promise<object> {
  const { headers } = request;
  const form = new URLSearchParams(await text(request));
  switch (new URL(request.url ?? '', issuer).pathname) {
    case '/api/v1/login':
      return { kind: 'token', provider: { issuer, clientId: 'windlass-cli' } };
    case '/api/v1/me': {
      const userId = headers['x-user-id'] ?? headers.authorization?.replace('Bearer ', '');
      return { userId, role: 'user', teams: [], namespaces: [] };
    }
    case '/.well-known/openid-configuration':
      return {
        issuer,
        token_endpoint: `${issuer}/token`,
        device_authorization_endpoint: `${issuer}/device`,
      };
    case '/device':
      return {
        device_code: 'device',
        user_code: 'ABCD',
        verification_uri: issuer,
        expires_in: 60,
        interval: 1,
      };
    case '/token': {
      const refreshToken = form.get('refresh_token');
      const token = refreshToken === null ? 'first' : `${refreshToken}-of-${form.get('client_id')}`;
      return {
        access_token: token,
        token_type: 'Bearer',
        refresh_token: 'renewal',
        expires_in: 60,
      };
    }
    default:
      return {};
  }
}
