/**
 * Shells and tunnels, from the command line through the API and Kubernetes to KWOK. KWOK runs the
 * commands on this machine, so this file has its own cluster, and allows them in one random namespace.
 * The API's access/routes.integration.test.ts tests who is denied.
 */
import { execFile } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { on, once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import * as kit from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import type { Io } from './io.ts';
import { writePrivate } from './login/files.ts';
import { getLoginFile } from './login/saved.ts';
import { type Pod, startPod } from './testing/pod.ts';
import { mainFile, runWindlass } from './testing/run.ts';

vi.setConfig({ testTimeout: 240_000, hookTimeout: 600_000 });

const shop = `shop-${randomBytes(12).toString('hex')}`;
const addresses = ["sean.o'brien@example.com", 'jürgen@example.com'];
const patience = { deadlineMs: 120_000 };
const stack = new AsyncDisposableStack();
let folder: string;
let pod: Pod;
let issuer: kit.TokenIssuer;
let kube: kit.KubeRequester;
/** The API's own database, and the server behind port 5432 of the pods. */
let [storeUrl, targetUrl] = ['', ''];

const issue = (sub: string, claims = {}) => issuer.issue('', { sub, aud: 'windlass', ...claims });

async function run(line: string, io: Partial<Io> = {}, env = {}) {
  const login = {
    WINDLASS_URL: pod.url,
    WINDLASS_TOKEN: await issue('ada'),
    WINDLASS_NAMESPACE: shop,
  };
  return runWindlass(line, { ...login, PATH: kit.findDebianPostgres() ?? '', ...env }, '', io);
}

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await run(line);
  if (code !== 0) throw new Error(`${line}: ${stderr}`);
  return stdout;
}

async function change(method: string, path: string, body: object): Promise<void> {
  const response = await kube.send(method, path, body);
  if (response.status >= 300) throw new Error(response.text);
}

async function startCluster(port: number): Promise<string> {
  const selector = { matchNamespaces: [shop] };
  const kwokObjects = Object.entries({
    ClusterExec: { selector, execs: [{ local: {} }] },
    ClusterPortForward: {
      selector,
      forwards: [{ ports: [5432], target: { address: '127.0.0.1', port } }],
    },
  }).map(([kind, spec]) => ({
    apiVersion: 'kwok.x-k8s.io/v1alpha1',
    kind,
    metadata: { name: shop },
    spec,
  }));
  const cluster = await kit.ownServer(kit.startKubernetes, { kwokObjects, nodesCount: 1 });
  stack.defer(cluster.drop);
  const { kubeconfigPath } = cluster.current();
  kube = kit.kubeRequester(kubeconfigPath);
  stack.defer(kube.close);
  const team = {
    labels: { 'windlass.dev/team': 'shop' },
    annotations: {
      'windlass.dev/users': `ada,${addresses.join(',')}`,
      'windlass.dev/groups': 'devs',
    },
  };
  await change('POST', '/api/v1/namespaces', { metadata: { name: shop, ...team } });
  return kubeconfigPath;
}

async function setUp(): Promise<void> {
  folder = stack.adopt(kit.temporaryFolder(), (each) => each.remove()).path;
  const [store, nats, target] = await Promise.all([
    kit.testPostgres(),
    kit.testNats(),
    kit.ownServer(kit.startPostgres, { debian: true }),
  ]);
  for (const each of [store, nats, target]) stack.defer(each.drop);
  [storeUrl, targetUrl] = [store.url, target.current().url];
  const kubeconfigPath = await startCluster(target.current().port);
  const files = {
    dataDir: join(folder, 'kubedb'),
    logFile: join(folder, 'kubedb.log'),
    kubeconfigPath,
  };
  const operator = await kit.startKubeDbStandIn({ ...files, port: 0, stepMs: 100 });
  stack.defer(operator.stop);
  issuer = stack.adopt(await kit.startTokenIssuer(), (each) => each.stop());
  const url = issuer.env['CLIENT_AUTH_OIDC_ISSUER'];
  pod = await startPod(store, nats, {
    KUBECONFIG: kubeconfigPath,
    AUTH_MODE: 'jwt',
    JWT_ISSUERS: JSON.stringify([{ url, audience: 'windlass', allowAllUsers: true }]),
    VIEWER_USERS: 'viewer',
    RATE_LIMIT_MAX: '0',
  });
  stack.defer(pod.stop);
  await kit.eventually(
    async () => (await run('whoami -n default')).stdout.includes(shop),
    patience,
  );
  const lines = ['web', 'plain -n default'].map((name) => `deploy ${name} --image a:1 --create`);
  await Promise.all([...lines, 'db create orders --engine postgres'].map(succeed));
  // As in a real cluster, the database must have no address outside of it.
  await operator.stop();
  const { resourceName } = JSON.parse(await succeed('get db orders -o json'));
  await change('PATCH', `/api/v1/namespaces/${shop}/services/${resourceName}`, {
    spec: { type: 'ClusterIP' },
  });
  await kit.eventually(
    async () => (await knock(`databases/orders.${shop}/tunnel`)) === 101,
    patience,
  );
}

const exec = `deployments/web.${shop}/exec?stdin=true`;

function dial(path: string, token: string, more = {}): WebSocket {
  const headers = { authorization: `Bearer ${token}`, ...more };
  return new WebSocket(`${pod.url}/api/v1/${path}`, { headers }).on('error', () => undefined);
}

/** The status of the handshake. */
async function knock(path: string, user = 'ada', headers = {}): Promise<unknown> {
  const socket = dial(path, await issue(user), headers);
  const { promise, resolve } = Promise.withResolvers();
  socket.on('open', () => resolve(101));
  socket.on('unexpected-response', (_, { statusCode }) => resolve(statusCode));
  const status = await promise.finally(() => socket.terminate());
  return status === 429 ? knock(path, user, headers) : status;
}

async function readReason(socket: WebSocket): Promise<unknown> {
  for await (const [data, isBinary] of on(socket, 'message', { close: ['close'] }))
    if (!isBinary) return JSON.parse(data).reason;
  return null;
}

/** Runs until the test ends. */
async function forward(line: string) {
  const seen = { output: '' };
  const print = (more: string) => {
    seen.output += more;
  };
  const { promise, resolve, reject } = Promise.withResolvers<() => Promise<string>>();
  const onInterrupt: Io['onInterrupt'] = (finish) => {
    resolve(finish);
    return () => undefined;
  };
  void run(line, { stdout: print, stderr: print, onInterrupt }).then(() =>
    reject(new Error(seen.output)),
  );
  const stop = await promise;
  onTestFinished(async () => void (await stop()));
  return { seen, port: Number(/127\.0\.0\.1:(\d+)/.exec(seen.output)?.[1]) };
}

describe.skipIf(kit.isMissing('postgresql-15'))('access to pods', () => {
  beforeAll(setUp);
  afterAll(() => stack.disposeAsync());

  it('runs a command, also through a proxy with TLS, and audits only its program', async () => {
    using proxy = await kit.startEgressProxy();
    const env = {
      ...proxy.env,
      SSL_CERT_FILE: proxy.env.NODE_EXTRA_CA_CERTS,
      WINDLASS_URL: await proxy.expose(pod.url),
    };
    const result = await run("exec web -- sh -c 'echo ü; echo hunter2 >&2'", {}, env);
    expect(result).toEqual({ code: 0, stdout: 'ü\n', stderr: 'hunter2\n' });
    expect((await run('exec web -- false')).code).not.toBe(0);
    const audit = await succeed('get audit -o json');
    expect(audit).toContain('Started sh in pod web-');
    expect(audit).not.toContain('hunter2');
  });

  it('works in a pipe, as a process of its own', async () => {
    const env = {
      WINDLASS_URL: pod.url,
      WINDLASS_TOKEN: await issue('ada'),
      XDG_CONFIG_HOME: folder,
    };
    const args = [mainFile, 'exec', 'web', '--', 'echo', 'hello'];
    expect((await promisify(execFile)(process.execPath, args, { env })).stdout).toBe('hello\n');
  });

  it('passes on binary output unchanged', async () => {
    const [file, content] = [join(folder, 'random'), randomBytes(5_000_000)];
    writeFileSync(file, content);
    const streams = { stdin: new PassThrough(), stdout: new PassThrough() };
    const received = buffer(streams.stdout);
    expect(await run(`exec web -- cat ${file}`, { streams })).toMatchObject({ code: 0 });
    streams.stdout.end();
    expect(content.equals(await received)).toBe(true);
  });

  it('follows the size of the terminal, and restores it', async () => {
    const setRawMode = vi.fn<(mode: boolean) => never>();
    const stdin = Object.assign(new PassThrough(), { setRawMode });
    const stdout = Object.assign(new PassThrough(), { columns: 91, rows: 17 });
    let screen = '';
    stdout.on('data', (data) => {
      screen += data;
    });
    const result = run('exec web', { isTerminal: true, streams: { stdin, stdout } });
    const awaitSize = (size: string) =>
      kit.eventually(() => stdin.write('stty size\n') && screen.includes(size), patience);
    await awaitSize('17 91');
    Object.assign(stdout, { rows: 40 }).emit('resize');
    await awaitSize('40 91');
    stdin.write('exit 0\n');
    expect([(await result).code, setRawMode.mock.calls]).toEqual([0, [[true], [false]]]);
  });

  it('dumps and restores a database, and tells how to connect to it', async () => {
    const { seen, port } = await forward('db port-forward orders 0');
    const [, advice] = /password: windlass (.*)/.exec(seen.output) ?? [];
    const { username, password } = JSON.parse(await succeed(`${advice} -o json`));
    expect(seen.output).toContain(`psql -h 127.0.0.1 -p ${port} -U ${username} -d postgres\n`);
    await kit.queryOnce(targetUrl, `CREATE USER ${username} SUPERUSER PASSWORD '${password}'`);
    const direct = Object.assign(new URL(targetUrl), { pathname: '/postgres' }).href;
    const tunnelled = Object.assign(new URL(direct), { port }).href;
    await kit.queryOnce(
      tunnelled,
      'CREATE TABLE t AS SELECT md5(n::text) FROM generate_series(1, 50000) n',
    );
    await kit.succeed(`${kit.findDebianPostgres()}/pg_dump`, ['-f', `${folder}/direct`, direct]);
    await succeed(`db shell orders --client pg_dump -- -Fc -f ${folder}/dump`);
    await kit.queryOnce(direct, 'DROP TABLE t');
    await succeed(`db shell orders --client pg_restore -- ${folder}/dump`);
    await succeed(`db shell orders --client pg_dump -- -f ${folder}/tunnelled`);
    // Each dump has a random key.
    const read = (name: string) =>
      readFileSync(join(folder, name), 'utf8').replaceAll(/restrict .*/g, '');
    expect(read('tunnelled') === read('direct')).toBe(true);
  });

  it('forwards a port of a deployment, unless the local one is taken', async () => {
    const { port } = await forward('port-forward web 0:5432');
    const { href } = Object.assign(new URL(targetUrl), { port });
    expect(await kit.queryOnce(href, 'SELECT 1 AS a')).toEqual([{ a: 1 }]);
    expect((await run(`port-forward web ${port}:1`)).stderr).toContain('Choose another local port');
  });

  it('reaches nothing with the configuration of `make run`', async () => {
    expect((await run('exec plain -n default -- true')).stderr).toContain('pods are simulated');
    const { seen, port } = await forward('port-forward plain 0:5432 -n default');
    expect(await text(connect(port, '127.0.0.1'))).toBe('');
    expect(seen.output).toContain('pods are simulated');
  });

  it('rejects the pods of others, a shell in a database, and invalid commands', async () => {
    const other = (await succeed('get pods database/orders -o name')).split('\n')[0];
    expect((await run(`exec web --pod ${other}`)).stderr).toContain(`has no pod ${other}`);
    expect(await knock(`databases/orders.${shop}/exec`)).toBe(404);
    expect(await knock(`databases/orders.${shop}/tunnel?port=22`)).toBe(400);
    for (const command of ['%', '[]', '[1]', '"sh"', '["a\\u0000"]'])
      expect(await knock(exec, 'ada', { 'x-command': command })).toBe(400);
  });

  it.each([
    ['ada', 'forbidden'],
    ['viewer', 'access-lost'],
  ])('ends when a viewer in the team sends a token of %s without groups', async (user, reason) => {
    const socket = dial(exec, await issue('viewer', { groups: ['devs'] }));
    const ended = readReason(socket);
    await once(socket, 'open');
    socket.send(JSON.stringify({ token: await issue(user) }));
    expect(await ended).toBe(reason);
  });

  it.each(addresses)('takes %s from the namespace to the objects and tables', async (user) => {
    const env = { WINDLASS_TOKEN: await issue(user) };
    const name = `app-${addresses.indexOf(user)}`;
    const read = async (path: string) => JSON.parse((await kube.send('GET', path)).text).metadata;
    expect(await run(`deploy ${name} --image a:1 --create`, {}, env)).toMatchObject({ code: 0 });
    expect(await read(`/apis/apps/v1/namespaces/${shop}/deployments/${name}`)).toMatchObject({
      annotations: { 'windlass.dev/user-id': user },
      labels: { 'windlass.dev/user': expect.stringMatching(/^sha256-/) },
    });
    await run(`secret set ${name} A`, { prompt: async () => 'a' }, env);
    expect(await succeed('secret list')).toContain(user);
    expect(await run(`exec ${name} -- true`, {}, env)).toMatchObject({ code: 0 });
    const hint = await run('whoami', {}, { WINDLASS_TOKEN: await issue(user.toUpperCase()) });
    expect(hint.stderr).toContain(`${user}, which differs from your user ID only in letter case`);
    expect(hint.stdout).toMatch(/^teams +-$/m);
  });

  it('opens and renews with 500 groups, and names the cause beyond that', async () => {
    const issueWith = (user: string, count: number) =>
      issue(user, { groups: ['devs', ...Array.from({ length: count - 1 }, () => randomUUID())] });
    const token = await issueWith('grace', 500);
    expect(await run('exec web -- true', {}, { WINDLASS_TOKEN: token })).toMatchObject({ code: 0 });
    const socket = dial(exec, token);
    const ended = readReason(socket);
    await once(socket, 'open');
    // The API can only deny this token after it has read and verified all of it.
    socket.send(JSON.stringify({ token: await issueWith('eve', 500) }));
    expect(await ended).toBe('forbidden');
    const { stderr } = await run('whoami', {}, { WINDLASS_TOKEN: await issueWith('grace', 2_000) });
    expect(stderr).toContain('too many groups');
  });

  it('does not connect without an audit entry', async () => {
    await kit.queryOnce(storeUrl, "ALTER TABLE audit_log ADD CHECK (user_id <> 'bob') NOT VALID");
    const socket = dial(exec, await issue('bob', { groups: ['devs'] }), {
      'x-command': '["true"]',
    });
    expect(await readReason(socket)).toBe('unavailable');
  });

  it('sends the token that another command has renewed', async () => {
    const file = getLoginFile(join(folder, 'windlass/config.yaml'), 'a', pod.url);
    mkdirSync(join(folder, 'windlass/logins'), { recursive: true, mode: 0o700 });
    const save = async (user: string) =>
      writePrivate(file, JSON.stringify({ accessToken: await issue(user) }));
    writePrivate(
      join(folder, 'windlass/config.yaml'),
      JSON.stringify({ contexts: [{ name: 'a', url: pod.url }] }),
    );
    await save('ada');
    const { result } = await openShell({
      XDG_CONFIG_HOME: folder,
      WINDLASS_URL: undefined,
      WINDLASS_TOKEN: undefined,
    });
    await save('eve');
    expect((await result).stderr).toContain('The token belongs to another user.');
  });

  it('reports a shutdown as a failure that a pipeline must not retry', async () => {
    const { result } = await openShell();
    await pod.stop();
    expect(await result).toMatchObject({
      code: 125,
      stderr: expect.stringMatching(/API is restarting.*may still be running/),
    });
  });
});

async function openShell(env = {}) {
  const streams = { stdin: new PassThrough(), stdout: new PassThrough() };
  const result = run('exec web', { streams }, env);
  streams.stdin.write('echo\n');
  await Promise.race([once(streams.stdout, 'data'), result]);
  return { result };
}
