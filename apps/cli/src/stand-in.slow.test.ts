/** Uses a stub API for cases that are hard to trigger: errors, races, outages, expired tokens. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { ExitCode, errorRegistry } from '@windlass/errors';
import { eventually, plainEnv, temporaryFolder } from '@windlass/testkit';
import { afterAll, expect, it } from 'vitest';
import { runTokenCommand } from './connect.ts';
import { mainFile, runWindlass } from './testing/run.ts';

type StubResponse = readonly [status: number, body: unknown] | 'never' | 'cut';

const folder = temporaryFolder();
const servers: ReturnType<typeof createServer>[] = [];
const request = { id: 'r', identifier: 'web', operation: 'UPDATE', revision: 2, spec: {} };
const healthy = { ...request, waited: { outcome: 'healthy' } };

afterAll(() => {
  for (const server of servers) server.close().closeAllConnections();
  folder.remove();
});

/** Pings, /me and lookups of names have fixed responses. The others come in order, and the last one is repeated. */
async function standIn(
  responses: readonly StubResponse[] | ((url: string) => StubResponse),
  ping: StubResponse = [200, {}],
  lookup: StubResponse = [200, { items: [], nextCursor: null }],
  me: object = { userId: 'root', role: 'admin', teams: [], namespaces: [] },
) {
  const calls: IncomingMessage[] = [];
  const server = createServer((call, response) => {
    const fixed = call.url === '/api/v1/ping' ? ping : call.url?.includes('shortName=') && lookup;
    const isMe = call.url === '/api/v1/me';
    const count = fixed || isMe ? 0 : calls.push(call);
    const stub: StubResponse | undefined =
      (isMe ? [200, me] : fixed) ||
      (typeof responses === 'function'
        ? responses(call.url ?? '')
        : responses[Math.min(count, responses.length) - 1]);
    if (stub === 'cut') call.socket.destroy();
    if (typeof stub !== 'object') return;
    if (stub[0] === 200 && call.headers.accept === 'text/event-stream') {
      response.writeHead(200, { 'content-type': call.headers.accept }).end(stub[1]);
    } else response.writeHead(stub[0], { 'retry-after': '0' }).end(JSON.stringify(stub[1]));
  });
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const env = { WINDLASS_URL: url, XDG_CONFIG_HOME: folder.path };
  return { url, env, calls, run: (line: string) => runWindlass(line, env) };
}

it('reports each error of the API with its exit code', async () => {
  for (const [code, { status, exitCode }] of Object.entries(errorRegistry)) {
    const errors = [{ field: 'replicas', message: 'is wrong' }];
    const api = await standIn([[status, { code, detail: 'No\u001b.', errors }]]);
    const result = await api.run('scale web 3 -o json');
    expect([code, result.code]).toEqual([code, ExitCode[exitCode]]);
    expect(result.stderr).toContain('error: No.\n  <replicas> is wrong\n');
    expect(JSON.parse(result.stdout).error).toMatchObject({
      code,
      errors: [{ field: '<replicas>', message: 'is wrong' }],
    });
  }
});

it('names the deployment, and not its request, if a viewer tries to deploy', async () => {
  const api = await standIn([
    [200, { items: [request] }],
    [404, { code: 'not-found', detail: 'There is no request r.' }],
  ]);
  const stderr = 'error: Deployment web not found, or you have read-only access.\n';
  expect(await api.run('deploy web --image a:2')).toEqual({ code: 3, stdout: '', stderr });
});

it('names the address of an API that is down, unresponsive, or behind a broken proxy', async () => {
  const pings: StubResponse[] = ['cut', 'never', [502, 'Bad Gateway']];
  await Promise.all(
    pings.map(async (ping) => {
      const api = await standIn([], ping);
      const { code, stdout, stderr } = await api.run('restart web');
      expect([code, stdout, api.calls]).toEqual([4, '', []]);
      expect(stderr).toContain(api.url);
      expect(stderr).toContain('Check WINDLASS_URL');
      expect(stderr).toContain(Array.isArray(ping) ? "check the API's pods" : 'the API is down');
      expect(stderr).not.toContain('network');
    }),
  );
});

it('only patches the image if the deployment is created concurrently', async () => {
  const api = await standIn([
    [200, { items: [] }],
    [412, { code: 'version-mismatch' }],
    [200, { items: [request] }],
    [202, request],
  ]);
  expect((await api.run('deploy web --image a:2 --create --no-wait')).code).toBe(0);
  expect(api.calls.map(({ method }) => method)).toEqual(['GET', 'PUT', 'GET', 'PATCH']);
  expect(api.calls[1]?.headers['if-none-match']).toBe('*');
});

it('makes a change once and waits for it, while the API restarts', async () => {
  const api = await standIn(['cut', [202, request], 'cut', [503, ''], [200, healthy]]);
  expect(await api.run('restart web')).toMatchObject({ code: 0 });
  const [first, second] = api.calls.map(({ headers }) => headers['x-request-id']);
  expect(second).toBe(first ?? 'a key');
});

it.each([
  [{ waited: { outcome: 'timeout' } }, 4, 'The change continues'],
  [{ revision: 3, waited: { outcome: 'superseded' } }, 3, 'superseded by revision 3'],
  [{ revision: 3, waited: { outcome: 'suspended' } }, 3, 'is paused'],
  [{ revision: 3, waited: { outcome: 'drifted' } }, 3, 'is not healthy'],
])('does not report success after %j', async (last, code, text) => {
  const api = await standIn([
    [202, request],
    [200, { ...request, ...last }],
  ]);
  const result = await api.run('restart web --timeout 1s');
  expect(result).toMatchObject({ code, stdout: '', stderr: expect.stringContaining(text) });
});

it('does not succeed with a database that is unchanged, but unhealthy', async () => {
  const api = await standIn([
    [200, { valid: true, problems: [], operations: [], settings: {} }],
    [200, { database: { id: 'd-1' }, changed: false, operations: [] }],
    [200, { healthStatus: 'unhealthy' }],
  ]);
  const file = 'database: orders\nengine: postgres';
  expect(await runWindlass('apply -f - --timeout 1s', api.env, file)).toMatchObject({ code: 4 });
});

const dryRun = (...problems: object[]): StubResponse => [
  200,
  {
    valid: problems.length === 0,
    problems: problems.map((each) => ({ message: '', ...each })),
    changes: [],
    diff: [],
  },
];
const found = (spec = {}): StubResponse => [200, { items: [{ ...request, spec }] }];
const taken = { code: 'conflict', field: 'ingress.host' };

it.each([
  ['an address that the first one gives up', 'a.test', dryRun(taken), 0],
  ['an address of another deployment', 'b.test', dryRun(taken), 3],
  ['a quota', 'b.test', dryRun({ code: 'quota-exceeded', field: 'replicas' }), 3],
  ['a dry run that the API may not make', 'b.test', dryRun({ code: 'permission-missing' }), 0],
])('checks the second document first: %s', async (_, host, second, code) => {
  const first = [found({ ingress: { host: 'a.test' } }), dryRun()];
  const api = await standIn([...first, found(), second, [202, request]]);
  const file = `items: [{deployment: a}, {deployment: b, ingress: {host: ${host}}}]`;
  expect(await runWindlass('apply -f - --no-wait', api.env, file)).toMatchObject({ code });
  expect(api.calls).toHaveLength(code === 0 ? 6 : 4);
});

it('reports all documents and files that cannot be read', async () => {
  const { env } = await standIn([]);
  const file = 'apiVersion: v1\n---\ndeployment: a\n---\nb: [';
  const { stdout, stderr } = await runWindlass('apply -f missing.yaml -f - -o json', env, file);
  expect(stderr).toMatch(/missing.yaml.*document 1.* deployment: web\n.*document 3/s);
  expect(JSON.parse(stdout).otherErrors).toHaveLength(2);
});

it('suggests --set if a rejected field still has a placeholder', async () => {
  const api = await standIn([found(), dryRun({ code: 'validation-failed', field: 'env[0].name' })]);
  const file = `{deployment: a, env: [{name: "\${KEY}", value: "\${HOME}"}]}`;
  const { stderr } = await runWindlass('apply -f -', api.env, file);
  expect(stderr).toMatch(/^warning: .*add --set HOME=VALUE/);
  expect(stderr).toMatch(/add --set KEY=VALUE.\n$/);
});

it('deletes nothing if the cluster would reject one deletion', async () => {
  const api = await standIn([found(), found(), dryRun(), dryRun({ code: 'Forbidden' })]);
  const file = 'items: [{deployment: a}, {deployment: b}]';
  const { stderr } = await runWindlass('delete -f - --yes --no-wait', api.env, file);
  expect(stderr).toContain('item 1 (deployment a): The change would be rejected');
  const deletions = api.calls.filter(({ method }) => method === 'DELETE');
  expect(deletions.map(({ url }) => url?.endsWith('?dryRun=server'))).toEqual([true, true]);
});

it("requires the namespace before an admin changes a team's deployment", async () => {
  const items = [{ identifier: 'web.shop', namespace: 'shop', team: 'shop', userId: 'ada' }];
  const api = await standIn([], undefined, [200, { items, nextCursor: null }]);
  const stderr = expect.stringContaining('add -n shop');
  expect(await api.run('restart web')).toMatchObject({ code: 2, stderr });
});

it("doesn't mistake a shared namespace with a wildcard for that of others", async () => {
  const me = { role: 'user', namespaces: [{ name: 'dev-*', team: null }] };
  const api = await standIn([[200, { items: [] }]], undefined, undefined, me);
  expect(await api.run('get deployments -n dev-1')).toMatchObject({ code: 0 });
  expect(await api.run('get deployments -n my-dev-1')).toMatchObject({ code: 3 });
});

it('shows the recovery window below the backups', async () => {
  const items = [{ name: 'first', status: 'done', size: null, createdAt: '2026-12-27T03:00:00Z' }];
  const window = { archive: 'orders-x7k2p', earliestRestoreAt: '2026-12-27T03:01:00Z' };
  const api = await standIn([[200, { items, ...window, latestRestoreAt: null }]]);
  expect((await api.run('get backups orders')).stdout).toMatch(
    /archive +orders-x7k2p\nearliest restore +2026-12-27T03:01:00Z\nlatest restore +none so far/,
  );
});

it('does not say that unlisted problems are in the namespace, or that it has none', async () => {
  const overview = { problemCount: 3, problems: [{ namespace: 'blog' }], parts: [] };
  const api = await standIn([[200, { ...overview, changes: { items: [] } }]]);
  const stdout = expect.stringMatching(/^Up to 2 problems in shop/);
  expect(await api.run('status -n shop')).toMatchObject({ code: 1, stdout });
});

it.each([
  ['a restart that crashes', ['RESTART'], 'degraded', 1],
  ['a restart that crashes, and was scaled', ['SCALE', 'RESTART'], 'degraded', 1],
  ['a restart that is paused', ['RESTART', 'PAUSE'], 'suspended', 3],
  ['a restart that has worked, and a pause', ['PAUSE', 'RESTART healthy'], 'suspended', 0],
  ['a restart, and a scale to 0', ['SCALE', 'RESTART'], 'unverified', 0],
  ['a restart, and an edit with kubectl', ['RESTART'], 'superseded', 0],
  ['a later change, which the next `apply` may fix', ['UPDATE', 'RESTART'], 'degraded', 0],
])('sets an unchanged secret after %s', async (_, history, outcome, code) => {
  const deployments = [{ identifier: 'web', request: 'r', outcome: 'up-to-date', revision: 2 }];
  const items = history.map((each) => each.split(' '));
  const newest = { ...request, namespace: 'shop', error: null, spec: { replicas: 0 } };
  const api = await standIn([
    [200, { changedKeys: [], deployments }],
    [200, newest],
    [200, { items: items.map(([operation, healthy]) => ({ operation, healthy })) }],
    [200, { ...newest, waited: { outcome } }],
  ]);
  expect(await runWindlass('secret set keys A -n shop', api.env, 'no')).toMatchObject({ code });
});

it('says what is missing or was done', async () => {
  const engine = { engine: 'postgres', operator: 'cloudnative-pg', versions: [] };
  const api = await standIn([
    [200, { items: [engine], changedKeys: ['B'], deployments: [], usedBy: ['web'] }],
  ]);
  for (const [line, text] of [
    ['promote web --from staging', 'Add --to'],
    ['secret list -n shop --context us,eu', 'take several contexts'],
    ['secret unset keys B -n shop', 'updated: removed B'],
    ['secret unset keys B -n shop', 'It is used by web. No pods need a restart.'],
    ['get engines', 'chosen by the operator'],
  ] as const) {
    const { stdout, stderr } = await api.run(line);
    expect.soft(stdout + stderr).toContain(text);
  }
});

it.each<[string, StubResponse, number, RegExp]>([
  ['run web -- bill', [504, ''], 1, /^(?!.*Try again).*may have run.*windlass get runs web/s],
  ['drop a', 'cut', 4, /may have been made.*windlass get audit/],
  ['drop a', [409, { code: 'conflict', detail: 'No.' }], 3, /^error: No.\n$/],
])('says whether the outcome of `%s` is unknown after %j', async (line, response, code, text) => {
  const api = await standIn([response]);
  expect(await api.run(line)).toMatchObject({ code, stderr: expect.stringMatching(text) });
});

it.each([
  [true, 'a:2', 'Promoting a:2'],
  [false, 'a:2', 'Cannot promote'],
  [true, 'a:2-kubectl', 'Cannot promote'],
])('promotes while pods are added, if they have worked: %s, %s', async (healthy, image, text) => {
  const api = await standIn(() => {
    const items = [{ ...request, healthy, spec: { image: 'a:2' } }];
    const live = { health: 'Progressing', readyReplicas: 1, image };
    return [200, { ...request, ...live, items }];
  });
  expect((await api.run('promote web --from a --to b --no-wait')).stderr).toContain(text);
});

it('replays and drops dead letters', async () => {
  const api = await standIn([
    [202, { ...request, operation: 'REPLAY' }],
    [200, healthy],
    [204, ''],
  ]);
  expect((await api.run('replay a')).stdout).toBe(
    'deployment web replayed: revision 2 is healthy\n',
  );
  expect((await api.run('drop b c -o name')).stdout).toBe('b\nc\n');
});

it('does not mistake the list of engines for a database', async () => {
  const api = await standIn([[200, { items: [] }]]);
  expect(await api.run('get databases engines')).toMatchObject({ code: 2 });
});

it('runs the tokenCommand once, and again when the token expires in a watch', async () => {
  const list: StubResponse = [200, { items: [], nextCursor: null }];
  const api = await standIn([list, [401, { code: 'unauthenticated' }]]);
  const count = join(folder.path, 'count');
  const tokenCommand = `printf x >> ${count}; cat ${count}`;
  mkdirSync(join(folder.path, 'windlass'));
  const config = { contexts: [{ name: 'a', url: api.url, tokenCommand }] };
  writeFileSync(join(folder.path, 'windlass/config.yaml'), JSON.stringify(config), { mode: 0o600 });
  const { code, stdout } = await api.run('get deployments --watch -o json');
  expect([code, readFileSync(count, 'utf8')]).toEqual([3, 'xx']);
  expect(stdout).toContain('"items": []');
  const tokens = api.calls.map(({ headers }) => headers.authorization);
  expect(tokens).toEqual(['Bearer x', 'Bearer x', 'Bearer xx']);
  const io = { env: plainEnv(), stderr: () => undefined };
  await expect(runTokenCommand('exec sleep 60', io, 10)).rejects.toThrow('timed out after');
});

it.each([
  ['postgres', 'psql', 'PGPASSWORD', '-h 127.0.0.1 -p PORT -U u -d app'],
  ['mysql', 'mysql', 'MYSQL_PWD', '--no-defaults -h 127.0.0.1 -P PORT -u u app'],
  ['redis', 'redis-cli', 'REDISCLI_AUTH', '-h 127.0.0.1 -p PORT'],
])(
  'gives the password of a reachable %s only to %s, in %s',
  async (engine, client, variable, login) => {
    const id = '01930f0e-8c5a-7d2b-9d6e-0a4f5b1c2d3e';
    const database = { name: 'orders.shop', namespace: 'shop', engine };
    const { port } = new URL((await standIn([])).url);
    const external = { host: '127.0.0.1', port: Number(port) };
    const api = await standIn([
      [200, database],
      [200, { host: 'orders-rw.shop.invalid', port: 5432, database: 'app', external }],
      [200, { username: 'u', password: 'p w' }],
    ]);
    const script = `#!/bin/sh\necho "$${variable}: $*" > "$0.log"; exit 7`;
    writeFileSync(join(folder.path, client), script, { mode: 0o755 });
    const line = `db shell ${id} -- -c x`;
    expect((await runWindlass(line, { ...api.env, PATH: folder.path })).code).toBe(7);
    const log = readFileSync(join(folder.path, `${client}.log`), 'utf8');
    expect(log).toBe(`p w: ${login.replace('PORT', port)} -c x\n`);
  },
);

function start(args: readonly string[], env: object) {
  const child = spawn(process.execPath, [mainFile, ...args], { env: { ...plainEnv(), ...env } });
  const seen = { stderr: '' };
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    seen.stderr += text;
  });
  return { child, seen, exited: once(child, 'close') };
}

it('ignores SIGUSR1, and reports after Ctrl+C that the change continues', async () => {
  const api = await standIn([[202, request], 'never']);
  const { child, seen, exited } = start(['restart', 'web'], api.env);
  await eventually(() => expect(seen.stderr).toContain('Waiting'));
  child.kill('SIGUSR1');
  child.kill('SIGINT');
  // After an exit code, even 130, a shell would run the next command of its script.
  expect(await exited).toEqual([null, 'SIGINT']);
  expect(seen.stderr).not.toContain('Debugger');
  expect(seen.stderr).toContain('To check on it, run: windlass why deployment/web');
});

const running = { name: 'job', state: 'running', active: true, startedAt: 'then', message: null };

it('run prints each line once and returns the exit code, even if the log keeps breaking', async () => {
  const logs = ['data: a\n\n', 'data: a\n\ndata: b\n\n'];
  const failed = { ...running, state: 'failed', active: false, exitCode: 7, message: 'exited' };
  const api = await standIn((url) => {
    if (url.includes('/logs')) return [200, logs.shift()];
    return url.endsWith('/runs') ? [202, running] : [200, { items: [logs[1] ? running : failed] }];
  });
  const stderr = expect.stringContaining('The log is incomplete.');
  expect(await api.run('run web -- false')).toEqual({ code: 7, stdout: 'a\nb\n', stderr });
});

it('Ctrl+C stops a run', async () => {
  const api = await standIn((url) => (url.includes('?') ? 'never' : [200, running]));
  const { child, seen, exited } = start(['run', 'web', '--', 'sleep', '9'], api.env);
  await eventually(() => expect(seen.stderr).toContain('Started'));
  child.kill('SIGINT');
  expect(await exited).toEqual([null, 'SIGINT']);
  expect(api.calls.map(({ url }) => url)).toContain('/api/v1/deployments/web/runs/job/stop');
});

it('works for a user without a home folder', async () => {
  const api = await standIn([[204, '']]);
  const withoutHome = `data:text/javascript,import os from 'node:os'; import m from 'node:module';
    os.homedir = () => { throw new Error('ENOENT') }; m.syncBuiltinESMExports();`;
  const NODE_OPTIONS = `--import ${encodeURI(withoutHome)}`;
  const { seen, exited } = start(['drop', 'a'], { WINDLASS_URL: api.url, HOME: '', NODE_OPTIONS });
  expect([await exited, seen.stderr]).toEqual([[0, null], '']);
});

it('exits quietly if stdout is closed', async () => {
  const { child, seen, exited } = start(['--help'], {});
  child.stdout.destroy();
  expect([await exited, seen.stderr]).toEqual([[141, null], '']);
});

it.each([
  ['apply -f - --no-wait', 202, 0],
  ['apply -f - --no-wait', 409, 3],
  ['drop a b c', 204, 0],
])(
  'finishes `%s` without stdout and stderr, if the last response is %i',
  async (line, last, code) => {
    const api = await standIn((url) => {
      if (url.includes('?')) return url.includes('dryRun') ? dryRun() : found();
      return url.endsWith('/c') ? [last, { ...request, code: 'conflict' }] : [202, request];
    });
    const { child, exited } = start(line.split(' '), api.env);
    child.stdout.destroy();
    child.stderr.destroy();
    child.stdin.end('items: [{deployment: a}, {deployment: b}, {deployment: c}]');
    expect([await exited, api.calls.at(-1)?.url]).toEqual([
      [code, null],
      expect.stringMatching(/\/c$/),
    ]);
  },
);

it('stops watching if stdout is closed', async () => {
  const api = await standIn([[200, { items: [] }]]);
  const { child, exited } = start(['get', 'deployments', '--watch', '-o', 'json'], api.env);
  child.stdout.destroy();
  expect(await exited).toEqual([141, null]);
});
