/** Bad input, and responses that are hard to trigger. preview.slow.test.ts uses a real API. */
import { connect } from 'node:net';
import { expect, it } from 'vitest';
import { WebSocketServer } from 'ws';
import { ExecChannel, encodeMessage } from '../../channels.ts';
import { runWindlass } from '../../testing/run.ts';
import { request, type StubResponse, standIn } from '../../testing/stand-in.ts';
import { parseDocuments } from '../../text/documents.ts';
import { addRestore, omitRestore } from '../../text/preview-documents.ts';

const web = '{deployment: web, image: a}';
const orders = '{database: orders, engine: postgres}';
const usesProduction = '{deployment: web, env: [{name: A, database: {name: orders.shop-prod}}]}';
const preview = { pool: 'a', namespace: 'a-1', name: 'pr-1', state: 'open', id: 'one', host: 'h' };
const closed = { status: 410, code: 'preview-closed', title: '', detail: 'It is closed.' };
const list = (...items: object[]): StubResponse => [200, { items }];

it.each([
  ['preview up pr-1 -f - -n shop', web, 'remove -n'],
  ['-n shop preview down pr-1', '', 'remove -n'],
  ['preview up pr-1 -f - --set HOST=a', web, 'Remove --set HOST'],
  [`preview up ${'a'.repeat(41)} -f -`, web, 'at most 40'],
  ['preview up a/pr-1 -f - --pool b', web, "doesn't match --pool"],
  ['preview up pr-1 -f -', '', 'no documents'],
  ['preview up pr-1 -f -', '{deployment: web, namespace: shop-prod}', 'field "namespace"'],
  ['preview up pr-1 -f -', '{deployment: web.shop-prod}', 'Replace "web.shop-prod"'],
  ['preview up pr-1 -f -', usesProduction, 'Replace "orders.shop-prod"'],
  ['preview up pr-1 -f - --restore web=a/b', web, 'no database "web"'],
  ['preview up pr-1 -f - --restore orders=a/b', orders, 'field "version"'],
  ['preview up pr-1 -f - --restore orders=a', orders, 'DATABASE=STORE/ARCHIVE'],
  ['preview up pr-1 -f - --secret KEY=hunter2', web, 'NAME=ENV_FILE'],
  ['preview up pr-1 -f - --secret shop=/dev/null', web, 'No KEY=value'],
  ['preview up pr-1 -f - --secret shop=-', web, 'from stdin'],
  // An unset variable in a pipeline must not select the default namespace.
  ["restart web --preview ''", '', 'not a valid name'],
  ['-n shop restart web --preview pr-1', '', 'either --preview or -n'],
  ['apply -f - --preview pr-1 --context a,b', web, 'several contexts'],
])('rejects "%s" with "%s" before any change', async (line, file, text) => {
  const { env, calls } = await standIn([list(preview)]);
  const result = await runWindlass(line, env, file);
  expect(result).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(text) });
  expect(result.stderr).not.toContain('hunter2');
  expect(calls.filter(({ method }) => method !== 'GET')).toEqual([]);
});

it("replaces production's restore with --restore", () => {
  const fields = 'restore: {database: old}';
  const file = `items: [{database: a, ${fields}}, {database: b, ${fields}}, {deployment: a}]`;
  const restore = { store: 'seed', archive: 'x' };
  const bodies = parseDocuments('file', file).map(
    (each) => addRestore(omitRestore(each), new Map([['a', restore]])).body,
  );
  expect(bodies).toEqual([{ restore }, {}, {}]);
});

it("doesn't guess between pools", async () => {
  const { run, calls } = await standIn([list(preview, { ...preview, pool: 'b' })]);
  expect((await run('preview down pr-1')).stderr).toContain('Choose one with --pool');
  expect((await run('restart web --preview pr-1')).stderr).toContain('a/pr-1, b/pr-1');
  await run('preview down pr-1 --pool b');
  const changes = calls.filter(({ method }) => method !== 'GET');
  expect(changes.map(({ url }) => url)).toEqual(['/api/v1/previews/b/pr-1']);
});

it('names the leftovers if the name is still closing after --timeout', async () => {
  const closing = { ...preview, state: 'closing', leftovers: ['Pod/web'] };
  const { env } = await standIn([list(closing), [202, closing]]);
  const result = await runWindlass('preview up pr-1 -f - --timeout 0.001s', env, web);
  expect(result).toEqual({ code: 4, stdout: '', stderr: expect.stringContaining('Pod/web') });
});

it("keeps waiting for the preview after a proxy's error", async () => {
  const closing = { ...preview, state: 'closing', leftovers: [] };
  const { env } = await standIn([list(closing), [202, closing], [502, ''], [410, closed]]);
  expect((await runWindlass('preview up pr-1 -f -', env, web)).stderr).toContain('It is closed');
});

it.each([
  ['restart web', '/restart', 3],
  ['logs deployment/web --follow', 'follow=true', 3],
  ['exec web -- true', '/exec', 125],
])('sends the ID with each request of "%s"', async (line, path, exitCode) => {
  const { run, calls } = await standIn((url) => {
    if (url === '/api/v1/previews') return list(preview);
    return url.includes(path) ? [410, closed] : list();
  });
  const { code, stderr } = await run(`--preview pr-1 ${line}`);
  expect(`${code} ${stderr}`).toMatch(new RegExp(`^${exitCode} .*It is closed`, 's'));
  const withoutId = calls.filter(({ headers }) => headers['x-preview-id'] !== preview.id);
  expect(withoutId.map(({ url }) => url)).toEqual(['/api/v1/previews']);
});

it('only renews the preview that was open when `up` started', async () => {
  const { env, calls } = await standIn([list(preview), [410, closed]]);
  expect(await runWindlass('preview up pr-1 -f -', env, web)).toMatchObject({ code: 3 });
  expect(calls.at(-1)).toMatchObject({ method: 'PUT', headers: { 'x-preview-id': preview.id } });
});

it.each(['', '--no-wait'])('removes nothing if `up %s` cannot check the files', async (option) => {
  const old = { ...request, identifier: 'old.a-1', requestId: 'preview-up-1' };
  const unavailable = {
    status: 503,
    code: 'unavailable',
    title: '',
    detail: 'It is down.',
  };
  const { env, calls } = await standIn((url) => {
    if (url === '/api/v1/previews') return list(preview);
    if (url.includes('/previews/')) return [200, preview];
    if (url.includes('requests?namespace')) return list(old);
    return url.includes('dryRun') ? [503, unavailable] : list();
  });
  const { stderr } = await runWindlass(`preview up pr-1 -f - ${option}`.trim(), env, web);
  expect(stderr).toContain('It is down.');
  expect(calls.filter(({ method }) => method === 'DELETE')).toEqual([]);
  const files = calls.filter(({ url }) => url?.startsWith('/api/v1/files'));
  expect(new Set(files.map(({ url }) => url))).toEqual(new Set(['/api/v1/files?dryRun=server']));
});

const logEnd = 'event: end\ndata: {"reason":"preview-closed","message":"It is closed."}\n\n';

it.each<[string, StubResponse[]]>([
  ['get deployments --watch', [list(), [410, closed]]],
  ['logs deployment/web --follow', [[200, logEnd]]],
  [
    'restart web',
    [
      [202, request],
      [410, closed],
    ],
  ],
])('stops "%s" when the preview is closed meanwhile', async (line, responses) => {
  const { run } = await standIn([list(preview), ...responses]);
  const { code, stderr } = await run(`--preview pr-1 ${line}`);
  expect(`${code} ${stderr}`).toMatch(/^3 .*It is closed/s);
  expect(stderr).not.toContain('continues in the background');
});

it('stops a tunnel when a connection finds that the preview is closed', async () => {
  const { server, env } = await standIn([list(preview)]);
  const end = JSON.stringify({ reason: closed.code, message: closed.detail });
  const messages = [Buffer.from([0, 0, 0]), end];
  new WebSocketServer({ server }).on('connection', (socket) => socket.send(messages.shift() ?? ''));
  const useTunnel = (text: string) =>
    connect(Number(/:(\d+)/.exec(text)?.[1]), '127.0.0.1').resume();
  const line = '--preview pr-1 port-forward web 0:80';
  const { code, stderr } = await runWindlass(line, env, '', { stdout: useTunnel });
  expect(`${code} ${stderr}`).toMatch(/^3 .*error: It is closed/s);
});

it.each(['preview-closed', 'access-lost'])(
  'says why a command was killed, if the API reports %s before the pod shows a cause',
  async (reason) => {
    const { server, run } = await standIn([list(preview)]);
    const killed = { reason: 'NonZeroExitCode', details: { causes: [{ message: '137' }] } };
    new WebSocketServer({ server }).on('connection', (socket) => {
      socket.send(encodeMessage(ExecChannel.Status, Buffer.from(JSON.stringify(killed))));
      socket.once('message', () => socket.send(JSON.stringify({ reason, message: 'It is gone.' })));
    });
    const { code, stderr } = await run('--preview pr-1 exec web -- sleep 60');
    expect(`${code} ${stderr}`).toBe('137 error: The command ended with code 137. It is gone.\n');
  },
);

it('explains a deployment once, although both forms of its name find it', async () => {
  const texts = { title: '', summary: '', stillWorks: null, causes: [], next: [] };
  const web1 = { ...texts, kind: 'deployment', name: 'web.a-1', namespace: 'a-1' };
  const { run } = await standIn([list(preview), list(web1)]);
  const { stdout, stderr } = await run('--preview pr-1 why deployment/web -o name');
  expect(stdout + stderr).toBe('deployment/web.a-1\n');
});
