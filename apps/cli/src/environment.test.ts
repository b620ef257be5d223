/** The CLI's environment: proxies, certificates, login pages and terminals. */
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { temporaryFolder, testAuthority } from '@windlass/testkit';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { runWindlass } from './testing/run.ts';

const folder = temporaryFolder();
afterAll(() => folder.remove());

async function listen(server: Server): Promise<number> {
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

async function serve(listener: RequestListener) {
  return { WINDLASS_URL: `http://127.0.0.1:${await listen(createServer(listener))}` };
}

/** An API that has a log with this line. */
function withLog(line: string): RequestListener {
  return ({ headers, url }, response) => {
    if (headers.accept !== 'text/event-stream') {
      response.end(url?.includes('/names/') ? '{"name": "web"}' : `${line}\n`);
      return;
    }
    response.writeHead(200, { 'content-type': headers.accept });
    response.end(`data: ${line}\n\nevent: end\ndata: {"reason":"finished"}\n\n`);
  };
}

describe('the network', () => {
  it('works with a proxy with a password, and a private certificate authority', async () => {
    const authority = await testAuthority('acme');
    const { certificate: cert, key } = await authority.issue('api', ['api.invalid']);
    const apiPort = await listen(createTlsServer({ cert, key }, withLog('hello')));
    const seen = new Set<string>();
    const record = ({ method, url = '', headers }: IncomingMessage) => {
      const login = atob(headers['proxy-authorization']?.replace('Basic ', '') ?? '');
      seen.add(`${method} ${url.replace(/\/api\/v1.*/, '')} ${login}`);
    };
    const proxy = createServer(withLog('hello')).on('request', record);
    proxy.on('connect', (request, socket) => {
      record(request);
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      const api = connect(apiPort, '127.0.0.1');
      for (const each of [api, socket]) each.on('error', () => undefined);
      socket.pipe(api).pipe(socket);
    });
    const address = `ada:p%40ss@127.0.0.1:${await listen(proxy)}`;
    const file = join(folder.path, 'acme.pem');
    writeFileSync(file, authority.certificate);
    // The first use of a proxy loads its modules, which can outlast the ping on a busy machine.
    await runWindlass('whoami', { WINDLASS_URL: 'https://api.invalid', HTTPS_PROXY: address });
    for (const env of [
      {
        WINDLASS_URL: 'https://api.invalid',
        HTTPS_PROXY: `http://${address}`,
        SSL_CERT_FILE: file,
      },
      { WINDLASS_URL: 'https://api.invalid', https_proxy: address, SSL_CERT_DIR: folder.path },
      { WINDLASS_URL: 'http://api.invalid', HTTP_PROXY: address },
    ]) {
      const result = await runWindlass('logs deployment/web --follow', env);
      expect(result).toMatchObject({ code: 0, stdout: 'hello\n' });
    }
    expect([...seen]).toEqual([
      'CONNECT api.invalid:443 ada:p@ss',
      'GET http://api.invalid ada:p@ss',
    ]);
  });

  it.each([
    ['status', 200, 'text/html', '<html>Log in</html>'],
    ['logs deployment/web', 200, 'text/html', '<html>Log in</html>'],
    ['drop a', 200, 'text/html', '<html>Log in</html>'],
    ['db protect a', 200, 'application/json', '{"error":"Log in"}'],
    ['status', 200, 'application/json', '{"problems":['],
    ['status', 200, 'application/json', '{"error":"Log in"}'],
    ['get deployments', 200, 'application/json', 'null'],
    ['status', 302, 'text/html', ''],
  ])('responds to "%s" with %i %s %s', async (line, status, type, body) => {
    const location = 'https://sso.example.com/login';
    const env = await serve((_, response) => {
      response.writeHead(status, { 'content-type': type, location: `${location}?state=1` });
      response.end(body);
    });
    const { code, stdout, stderr } = await runWindlass(`${line} -o json`, env);
    expect([code, JSON.parse(stdout).error?.code]).toEqual([1, 'unexpected-answer']);
    expect(stderr).toContain(status === 302 ? `${location}.` : env.WINDLASS_URL);
  });
});

it.each([200, 302, 401, 403])(
  'explains how to log in if a proxy responds with %i',
  async (status) => {
    const { WINDLASS_URL: url } = await serve((_, response) => {
      response.writeHead(status, { 'content-type': 'text/html', location: '/oauth2/start' });
      response.end('<html>Log in</html>');
    });
    const { stderr } = await runWindlass(`login ${url}`, {
      XDG_CONFIG_HOME: join(folder.path, 'new'),
    });
    expect(stderr).toMatch(/let \/api\/v1\/login and bearer tokens through.*--token-stdin/s);
  },
);

it("doesn't take a log that has broken off for one that has ended", async () => {
  const env = await serve((request, response) => {
    if (request.headers.accept !== 'text/event-stream') return withLog('')(request, response);
    response.writeHead(200, { 'content-type': 'text/event-stream', 'x-pod': 'web-1' });
    response.write('event: warning\ndata: {"pod":"web-1","message":"connection lost"}\n\n');
    response.end('event: end\ndata: {"reason":"pod-stopped","message":"evicted"}\n\n');
  });
  const result = await runWindlass('logs deployment/web --follow', env);
  expect(result).toMatchObject({ code: 4, stderr: 'web-1: connection lost\nevicted\n' });
});

it('needs no config file if the environment has the address and the login', async () => {
  mkdirSync(join(folder.path, 'broken/windlass/config.yaml'), { recursive: true });
  const config = { XDG_CONFIG_HOME: join(folder.path, 'broken') };
  const env = { ...(await serve(withLog('hello'))), ...config, WINDLASS_TOKEN: 't' };
  expect(await runWindlass('logs deployment/web', env)).toMatchObject({ code: 0 });
});

it.each([0o666, 0o664])('runs no tokenCommand from a file with the mode %i', async (mode) => {
  const [file, proof] = [join(folder.path, 'windlass/config.yaml'), join(folder.path, 'has-run')];
  const { WINDLASS_URL: url } = await serve(withLog('hello'));
  mkdirSync(join(folder.path, 'windlass'), { recursive: true });
  writeFileSync(
    file,
    JSON.stringify({ contexts: [{ name: 'a', url, tokenCommand: `>${proof}` }] }),
  );
  chmodSync(file, mode);
  const { stderr } = await runWindlass('whoami', { XDG_CONFIG_HOME: folder.path });
  expect([stderr, existsSync(proof)]).toEqual([expect.stringContaining('chmod 600'), false]);
});

describe('a hostile log', () => {
  const line = '\u001b[31mred\u001b]52;c;aGk=\u0007\u001b[2J\u009b1A\u202e!';

  it.each(['', ' --follow'])('keeps only its colours on a terminal%s', async (option) => {
    const env = await serve(withLog(line));
    const run = (isTerminal: boolean) =>
      runWindlass(`logs deployment/web${option}`, env, '', { isTerminal });
    expect((await run(true)).stdout).toBe('\u001b[31mred!\u001b[0m\n');
    expect((await run(false)).stdout).toBe(`${line}\n`);
  });

  it.each(['json', 'yaml', 'json --follow'])('is escaped, but complete, with -o %s', async (to) => {
    for (const text of [line, 'a\u202eb']) {
      const env = await serve(withLog(text));
      const { stdout } = await runWindlass(`logs deployment/web -o ${to}`, env);
      expect(stdout).toMatch(/^[\n -~]+$/);
      expect(parse(stdout).line ?? parse(stdout).lines[0]).toBe(text);
    }
  });
});
