/** Clients that are generated from /openapi.json only change the fields that their caller sets. */
import { existsSync } from 'node:fs';
import { cp, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDir, lacksPython, succeed, temporaryFolder } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from './testing/test-api.ts';

/** The first run downloads the generators, and compiles one. Both are cached. */
const deadlineMs = 600_000;
const folder = temporaryFolder();
let api: TestApi;

beforeAll(async () => {
  api = await startTestApi();
  await api.setTeams([{ namespace: 'shop', team: 'shop', users: ['ada'], hosts: ['*.shop.test'] }]);
  await cp(new URL('../testdata/clients', import.meta.url), folder.path, { recursive: true });
  const { body } = await api.call(null, 'GET', '/openapi.json');
  await writeFile(join(folder.path, 'openapi.json'), JSON.stringify(body));
});

afterAll(async () => {
  folder.remove();
  await api.stop();
});

function execute(line: string): Promise<string> {
  const [program = '', ...args] = line.split(' ');
  // The same flags as for the pinned servers, so Go's own packages are already in the cache.
  const env = { ...process.env, GOFLAGS: '-gcflags=all=-dwarf=false' };
  return succeed(program, args, { cwd: folder.path, env, deadlineMs });
}

/** Checks what the program has changed. Returns the statuses that it has printed. */
async function checkClient(name: string, program: string): Promise<string> {
  const call = async (method: string, path: string, body?: object) => {
    const headers = { 'x-request-id': path.split('/').at(-1) ?? '' };
    return (await api.call('ada', method, `/api/v1/${path}`, { body, headers })).body;
  };
  const namespace = 'shop';
  const spec = {
    env: [{ name: 'MODE', value: 'fast' }],
    ports: [{ containerPort: 80 }],
    service: { ports: [{ port: 80 }] },
    ingress: { host: `${name}.shop.test` },
    jobs: [{ name: 'report', schedule: '0 3 * * *', command: ['report'] }],
  };
  await call('PUT', `deployments/${name}`, { namespace, image: 'shop:1', ...spec });
  const database = `databases/${name}-db`;
  await call('PUT', database, { namespace, engine: 'postgres', backupSchedule: '0 3 * * *' });

  const statuses = await execute(`${program} ${api.url} ${name}`);
  const request = await call('GET', `deployments/requests/${name}`);
  const { items } = await call('GET', `${database}/operations`);
  expect.soft(request.spec).toEqual({ ...spec, image: 'shop:2', replicas: 2 });
  expect.soft(items).toMatchObject([{ type: 'restart' }, { type: 'scale' }, { type: 'create' }]);
  return statuses;
}

describe('a generated client keeps the fields that are not set', { timeout: deadlineMs }, () => {
  it('Go, by oapi-codegen', async () => {
    // `go tool` would ignore the compiler's flags, and so compile Go's own packages again.
    const generator = 'go run github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen';
    await execute(`${generator} -generate types,client -package main -o client.go openapi.json`);
    expect(await checkClient('go', 'go run .')).toBe('202\n202\n202\n');
  });

  it.skipIf(lacksPython())('Python, by openapi-python-client', async () => {
    const venv = join(cacheDir(), 'openapi-python-client');
    if (!['pip', 'python'].every((name) => existsSync(join(venv, 'bin', name))))
      await succeed('python3', ['-m', 'venv', '--clear', venv]);
    await symlink(venv, join(folder.path, '.venv'));
    await execute('.venv/bin/pip install --no-deps --no-compile -r requirements.txt');
    const options = '--meta none --config python.yaml --output-path windlass --fail-on-warning';
    await execute(`.venv/bin/openapi-python-client generate --path openapi.json ${options}`);
    expect(await checkClient('python', '.venv/bin/python -B main.py')).toBe('202\n202\n202\n');
  });
});
