/**
 * The examples of two guides: URLs that are built from single keys, and Redis without KubeDB. And
 * what shells, tunnels and logs say when their pod stops.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { kubectl } from './cluster.ts';
import { findPrimary } from './database-objects.ts';
import { installDatabaseTeam } from './database-team.test-support.ts';
import { images, root } from './settings.ts';
import { until } from './until.test-support.ts';
import { connectAccount, type Windlass } from './windlass.ts';

const inTeam = ['-n', 'connections'];
const password = 'p@ss/w:rd#?&%zz $(DB_HOST)';
let windlass: Windlass;

installDatabaseTeam('connections');
beforeAll(async () => {
  windlass = await connectAccount('ada');
});

it('connects with both URLs, although the password would need escaping', async () => {
  const small = ['--engine=postgres', '--cpu=100m', '--memory=256Mi', '--storage=1Gi'];
  await windlass.succeed('db', 'create', 'books', ...inTeam, ...small);
  const pod = JSON.parse(
    await kubectl(...inTeam, 'get', await findPrimary('books.connections'), '-o=json'),
  );
  const resource = pod.metadata.labels['cnpg.io/cluster'];
  const secret = `secret/${resource}-app`;
  const url = atob(await kubectl(...inTeam, 'get', secret, '-o=jsonpath={.data.uri}'));
  expect(url).toMatch(/^postgresql:\/\//);
  await kubectl(
    ...inTeam,
    'patch',
    secret,
    `--patch=${JSON.stringify({ stringData: { password } })}`,
  );
  await deployExample('urls.md', {
    image: pod.spec.containers[0].image,
    command: ['sleep', '600'],
    terminationGracePeriodSeconds: 1,
  });

  const address = `${resource}-rw.connections.svc:5432/app`;
  expect(await runIn('checkout', 'printenv DATABASE_URL JDBC_URL PGPASSWORD')).toBe(
    `postgres://app@${address}\njdbc:postgresql://${address}\n${password}`,
  );
  // The image has no Java, but the rest of a JDBC URL is also valid for psql.
  for (const target of ['"$DATABASE_URL"', '-U "$DB_USER" "$(echo "$JDBC_URL" | cut -d: -f2-)"']) {
    const readUser = () => runIn('checkout', `psql -Atc 'SELECT current_user' ${target}`);
    expect(await until(readUser)).toBe('app');
  }
});

it('runs Redis with a password, and keeps its data through a restart', async () => {
  await windlass.pipe(password, 'secret', 'set', 'cache', 'PASSWORD', ...inTeam);
  await deployExample('redis.md', { image: images.redis });
  // The Service follows its pod a moment later.
  const send = (command: string) => until(() => runIn('cache', `redis-cli -e -h cache ${command}`));
  expect(await send('set answer 42')).toBe('OK');
  expect(await runIn('cache', 'env -u REDISCLI_AUTH redis-cli get answer')).toContain('NOAUTH');
  await windlass.succeed('restart', 'cache', ...inTeam);
  expect(await send('get answer')).toBe('42');
});

describe('the end of a connection', () => {
  /** The container runs the script that a test writes to /dev/shm/last. */
  const waiter = 'echo up; until [ -s /dev/shm/last ]; do sleep 0.2; done; . /dev/shm/last';
  const exec = (name: string, script: string) =>
    windlass.run('exec', name, ...inTeam, '--', 'sh', '-c', script);

  /** Returns the name of its pod. */
  async function deployWaiter(name: string): Promise<string> {
    const document = {
      deployment: name,
      image: images.busybox,
      command: ['sh', '-c', waiter],
      terminationGracePeriodSeconds: 1,
      resources: { requests: { cpu: '50m', memory: '32Mi' }, limits: { memory: '32Mi' } },
    };
    await windlass.pipe(JSON.stringify(document), 'apply', '-f', '-', ...inTeam);
    onTestFinished(async () => void (await windlass.succeed('delete', name, '--yes', ...inTeam)));
    return runIn(name, 'hostname');
  }

  const endWith = (script: string) => (pod: string) =>
    kubectl(...inTeam, 'exec', pod, '--', 'sh', '-c', `echo 'sleep 1; ${script}' > /dev/shm/last`);

  it.each<[string, string, (pod: string) => Promise<unknown>]>([
    [
      'replaced',
      'was replaced or deleted.',
      () => windlass.succeed('restart', 'replaced', ...inTeam),
    ],
    ['crashed', 'exited with code 3', endWith('exit 3')],
    ['oom-killed', 'ran out of memory', endWith('a=x; while true; do a=$a$a; done')],
  ])('is explained if the container is %s', async (name, cause, stop) => {
    const pod = await deployWaiter(name);
    const log = windlass.run('logs', name, '--follow', ...inTeam);
    await until(async () => {
      const { items } = JSON.parse(
        await windlass.succeed('get', 'audit', name, '--output=json', ...inTeam),
      );
      const entry = { action: 'deployment.logs', target: `${name}.connections` };
      expect(items).toContainEqual(expect.objectContaining(entry));
    });
    const shell = exec(name, 'touch /dev/shm/entered; sleep 600');
    await until(() => runIn(name, 'ls /dev/shm/entered'));
    await stop(pod);
    const stderr = expect.stringContaining(cause);
    expect(await shell).toMatchObject({ exitCode: 137, stderr });
    expect(await log).toMatchObject({ exitCode: 4, stdout: 'up\n', stderr });
  });

  it("isn't explained if the command itself exits with 137", async () => {
    await deployWaiter('healthy');
    expect(await exec('healthy', 'exit 137')).toEqual({ exitCode: 137, stdout: '', stderr: '' });
  });

  it('is explained to a client of a database', async () => {
    const primary = await findPrimary('books.connections');
    const client = windlass.run(
      'db',
      'shell',
      'books',
      ...inTeam,
      '--',
      '-c',
      'SELECT pg_sleep(600)',
    );
    const sleepers = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
    await until(async () => {
      expect(await kubectl(...inTeam, 'exec', primary, '--', 'psql', '-Atc', sleepers)).toContain(
        '1',
      );
    });
    await kubectl(...inTeam, 'delete', primary, '--grace-period=1');
    const stderr = expect.stringContaining('was replaced or deleted.');
    expect(await client).toMatchObject({ exitCode: 2, stderr });
  });
});

async function deployExample(page: string, changes: object): Promise<void> {
  const guide = readFileSync(join(root, 'docs/databases', page), 'utf8');
  const example = parse(
    required(/^```yaml\n(.*?)^```/ms.exec(guide)?.[1], `the example of ${page}`),
  );
  await windlass.pipe(JSON.stringify({ ...example, ...changes }), 'apply', '-f', '-', ...inTeam);
}

async function runIn(deployment: string, script: string): Promise<string> {
  const output = await windlass.succeed('exec', deployment, ...inTeam, '--', 'sh', '-c', script);
  return output.trim();
}
