/** What the CLI prints about states that the simulated cluster doesn't reach. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runWindlass } from './testing/run.ts';

/** @param bodies by the last part of the path; null denies the request. Other lists are empty. */
async function run(line: string, bodies: Readonly<Record<string, object | null>>, input = '') {
  const all: typeof bodies = { me: { role: 'user', teams: [], namespaces: [] }, ...bodies };
  const server = createServer(({ url = '' }, response) => {
    const { [url.replace(/^.*\/|\?.*/g, '')]: body = { items: [], nextCursor: null } } = all;
    response.writeHead(body ? 200 : 403).end(JSON.stringify(body ?? { code: 'forbidden' }));
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return runWindlass(line, { WINDLASS_URL: `http://127.0.0.1:${port}` }, input);
}

describe('a database with an archive', () => {
  const operation = {
    id: 'o',
    database: 'orders',
    type: 'update',
    status: 'queued',
    reason: '',
    endedAt: null,
  };
  const spec = { version: '17.2', backupSchedule: '0 3 * * *' };
  const orders = { name: 'orders', operator: 'cloudnative-pg', usedBy: [], spec, operation };
  const warning = (text: string) => text && expect.stringMatching(`^warning: .*${text}.*\n$`);

  it.each([
    ['update orders --version 18.0', ''],
    ['schedule-backups orders --backup-schedule none', 'backups off.*db backup orders'],
  ])('only gets a warning if writes stay out of the archive: %s', async (line, text) => {
    const result = await run(`db ${line} --no-wait`, { orders, operations: { operation } });
    expect(result).toMatchObject({ code: 0, stderr: warning(text) });
  });

  const window = { earliestRestoreAt: 'FIRST', latestRestoreAt: 'LAST', isArchiving: true };
  it.each([
    ['it has no backup', { ...window, earliestRestoreAt: null }, true, 'nothing can be restored'],
    ['uploads fail', { ...window, isArchiving: false }, true, 'since LAST'],
    ['it runs', window, false, ''],
    ['its backups are unknown', null, false, ''],
    ['it is halted', window, true, ''],
  ])('is deleted with a warning of any loss if %s', async (_, backups, halted, text) => {
    const bodies = { orders: { ...orders, spec: { ...spec, halted } }, backups };
    const result = await run('db delete orders --delete-data --yes --no-wait', bodies);
    expect(result).toMatchObject({ code: 0, stderr: warning(text) });
  });

  it('is only brought back when its volumes have grown too', async () => {
    const done = { ...operation, status: 'done', createdAt: 'T', endedAt: 'T' };
    const recreate = { ...done, id: 'r', type: 'recreate' };
    const grow = { ...done, id: 'g', type: 'grow' };
    const bodies = {
      databases: { operation: recreate },
      operations: { items: [{ ...grow, id: 'later', createdAt: 'U' }, grow, recreate] },
    };
    const { stdout } = await run('db create orders --engine postgres --no-wait', bodies);
    expect(stdout).toMatch(/^.*recreate.*\n.*grow.*\n$/);
  });

  it('gets the same warning if a file deletes it', async () => {
    const bodies = { orders, backups: { ...window, earliestRestoreAt: null } };
    const { stderr } = await run('delete -f - --delete-data', bodies, 'database: orders');
    expect(stderr).toMatch(/^warning: .*orders.*nothing can be restored/m);
  });
});

it('shows the fields that an adoption would set, or why it would be rejected', async () => {
  const line = 'db adopt shop/orders --dry-run';
  const operations = [{ change: { replicas: 3, cpu: null, storage: '5Gi' } }];
  const orders = { name: 'orders.shop', state: 'missing' };
  const accepted = await run(line, { orders, adopt: { valid: true, problems: [], operations } });
  expect(accepted.stdout).toMatch(/would be adopted.*\n +replicas: 3\n +storage: 5Gi\n$/);
  const problems = [{ code: 'conflict', field: null, message: 'Helm manages it.' }];
  const rejected = await run(line, { orders, adopt: { valid: false, problems, operations: [] } });
  expect(rejected).toEqual({ code: 3, stdout: '', stderr: expect.stringContaining('Helm') });
});

/** The first row of the table that starts with this column. */
function readRow(text: string, column: string) {
  const rows = text.split('\n').map((line) => line.split(/ {2,}/));
  const [titles = [], cells = []] = rows.slice(rows.findIndex(([first]) => first === column));
  return Object.fromEntries(titles.map((title, index) => [title, cells[index]]));
}

it('shows the desired and the live value of a field that has drifted', async () => {
  const items = [{ field: 'replicas', wanted: 3, found: 1, action: 'repair', reason: 'edited' }];
  const { stdout } = await run('get drift orders', { drift: { items } });
  expect(readRow(stdout, 'FIELD')).toEqual({
    FIELD: 'replicas',
    DESIRED: '3',
    LIVE: '1',
    ACTION: 'repair',
    REASON: 'edited',
  });
});

it('lists stream applications, and shows the lagging and moved shards of one', async () => {
  const finding = { title: 'Behind', summary: 'Behind', severity: 'warning', causes: [] };
  const application = {
    name: 'clicks',
    stream: 'web',
    shardCount: 8,
    workerCount: 2,
    diagnosis: { kind: 'stream', name: 'clicks', ...finding },
    workers: [],
    unread: [],
    behind: [{ name: 'shard 7', worker: 'b', summary: 'slow' }],
    moves: [{ name: 'shard 3', at: new Date(0), from: 'a', to: 'b', reason: 'hot' }],
  };
  const bodies = { streams: { state: 'current', applications: [application] } };
  const list = await run('get streams', bodies);
  expect(readRow(list.stdout, 'NAME')).toEqual({
    NAME: 'clicks',
    STREAM: 'web',
    SHARDS: '8',
    WORKERS: '2',
    STATE: 'Behind',
  });
  const { stdout, stderr } = await run('get streams clicks', bodies);
  expect(stderr).toBe('');
  expect(readRow(stdout, 'BEHIND')).toEqual({ BEHIND: 'shard 7', WORKER: 'b', STATE: 'slow' });
  expect(readRow(stdout, 'MOVED')).toEqual({
    MOVED: 'shard 3',
    WHEN: expect.stringMatching(/^\d.* ago$/),
    FROM: 'a',
    TO: 'b',
    REASON: 'hot',
  });
});
