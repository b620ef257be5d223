/** A hostile API, which also plays the provider, and the hostile files of a colleague. */
import { once } from 'node:events';
import { symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { mainFile, runWindlass } from './testing/run.ts';

const log = ' ::add-mask::a\na ##[error]b\n::1 localhost';

/** Except for the log, responds to all paths with the same fields. */
async function startServer(audiences: readonly string[] = [], more = {}) {
  const tokens: string[] = [];
  const server = createServer(({ headers, url: path }, response) => {
    if (headers.authorization) tokens.push(headers.authorization);
    const claims = { iss: 'https://id.example.com', aud: [url, ...audiences] };
    const body = {
      provider: { issuer: url, clientId: 'a', scope: 'a' },
      issuer: url,
      token_endpoint: url,
      device_authorization_endpoint: url,
      device_code: 'a',
      user_code: 'a',
      verification_uri: url,
      expires_in: 60,
      interval: 0.001,
      token_type: 'bearer',
      access_token: `a.${btoa(JSON.stringify(claims))}.a`,
      code: 'forbidden',
      items: [],
      nextCursor: null,
      ...more,
    };
    response.writeHead(headers.authorization ? 403 : 200, { 'content-type': 'application/json' });
    response.end(path?.includes('/logs') ? log : JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { path, remove } = temporaryFolder();
  onTestFinished(() => {
    server.close().closeAllConnections();
    remove();
  });
  const env = { XDG_CONFIG_HOME: path, WINDLASS_URL: url };
  const login = (answer?: string) =>
    runWindlass(`login ${url} --device-code`, env, '', {
      prompt: answer === undefined ? null : async () => answer,
    });
  return { env, tokens, login };
}

it('asks once before it sends a token that another API accepts', async () => {
  const { login, tokens } = await startServer(['real']);
  expect((await login()).stderr).toMatch(/"https:\/\/id.example.com".*"real".*add --yes/s);
  await login('');
  expect(tokens).toEqual([]);
  expect([(await login('y')).code, (await login()).code, tokens.length]).toEqual([0, 0, 2]);
});

it('does not ask if the token is only for this API', async () => {
  expect(await (await startServer()).login()).toMatchObject({ code: 0 });
});

it('asks before a login page whose code would go to another server', async () => {
  const { login } = await startServer([], { authorization_endpoint: 'https://id.example.com' });
  expect((await login()).stderr).toMatch(/^All of these servers.*add --yes/s);
});

it("limits a provider's responses", async () => {
  const { login } = await startServer([], { padding: ' '.repeat(2 ** 20) });
  expect((await login()).stderr).toContain('more than 1048576 bytes');
});

it('sends a token over plain HTTP only with a setting', async () => {
  const { env, tokens } = await startServer();
  const plain = {
    HTTP_PROXY: env.WINDLASS_URL,
    WINDLASS_URL: 'http://api.test',
    WINDLASS_TOKEN: 'a',
  };
  expect((await runWindlass('whoami', plain)).stderr).toContain("isn't encrypted");
  expect(tokens).toEqual([]);
  await runWindlass('whoami', { ...plain, WINDLASS_ALLOW_HTTP: 'true' });
  expect(tokens).toEqual(['Bearer a']);
});

const id = '7c9e6679-7425-40de-944b-e07fc1f90ae7';

it('passes no connection options to psql', async () => {
  const { env } = await startServer([], {
    role: 'admin',
    host: 'localhost',
    port: 1,
    external: null,
    database: 'service=prod',
    namespaces: [],
  });
  expect((await runWindlass(`db shell ${id}`, env)).stderr).toContain('unexpected characters');
});

it("does not let a colleague's file leave its namespace or its folder", async () => {
  const { env } = await startServer();
  const deletion = await runWindlass('delete -f - -n mine --yes', env, `database: db/${id}`);
  expect(deletion.stderr).toContain('not its ID');
  symlinkSync(mainFile, join(env.XDG_CONFIG_HOME, 'a.yaml'));
  expect((await runWindlass(`apply -f ${env.XDG_CONFIG_HOME}`, env)).stderr).toContain(
    'is outside',
  );
});

it("does not pass a pod's output on to the runner of GitHub Actions", async () => {
  const { env } = await startServer();
  const { stdout } = await runWindlass('logs deployment/web', { ...env, GITHUB_ACTIONS: 'true' });
  expect(stdout).toBe(' : :add-mask::a\na ## [error]b\n::1 localhost\n');
});
