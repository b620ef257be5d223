/** The documents of a file count towards Windlass's own quotas together. */
import { eventually, testKubernetes, testNats, testPostgres } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startPod } from '../../testing/pod.ts';
import { runWindlass } from '../../testing/run.ts';

const cleanups = new AsyncDisposableStack();
let [url, namespace] = ['', ''];

beforeAll(async () => {
  const servers = await Promise.all([testPostgres(), testNats(), testKubernetes({ kubedb: true })]);
  for (const { drop } of servers) cleanups.defer(drop);
  const [database, nats, cluster] = servers;
  namespace = cluster.namespace;
  const settings = {
    KUBECONFIG: cluster.kubeconfigPath,
    RATE_LIMIT_MAX: '0',
    DEFAULT_NAMESPACE: namespace,
    QUOTA_DEPLOYMENTS_MAX: '2',
    QUOTA_REPLICAS_MAX: '5',
    QUOTA_DATABASES_MAX: '2',
    QUOTA_DATABASE_STORAGE_MAX: String(10 * 2 ** 30),
  };
  ({ url } = cleanups.adopt(await startPod(database, nats, settings), ({ stop }) => stop()));
  await eventually(async () =>
    (await run('ada', 'apply --dry-run -f -', app('first', 1))).startsWith('0 '),
  );
});

afterAll(() => cleanups.disposeAsync());

/** Each user has separate quotas. Returns the exit code, followed by all output. */
async function run(user: string, line: string, ...items: object[]) {
  const env = { WINDLASS_URL: url, WINDLASS_USER: user, WINDLASS_NAMESPACE: namespace };
  const { code, stdout, stderr } = await runWindlass(line, env, JSON.stringify({ items }));
  return `${code} ${stdout}${stderr}`;
}

const app = (deployment: string, replicas: number) => ({ deployment, image: 'shop:1', replicas });
const mysql = (database: string, storage: string) => ({ database, engine: 'mysql', storage });

it.for([
  ['deployments', [app('one', 1), app('two', 1), app('last', 1)]],
  ['replicas', [app('one', 3), app('last', 3)]],
  ['databases', [mysql('one', '1Gi'), mysql('two', '1Gi'), mysql('last', '1Gi')]],
  ['storage', [mysql('one', '6Gi'), mysql('last', '6Gi')]],
] as const)('changes nothing if the %s only fit one at a time', async ([, file]) => {
  expect(await run('ada', 'apply --dry-run -f -', ...file.slice(1))).toMatch(/^0 /);
  expect(await run('ada', 'apply -f -', ...file)).toMatch(/^3 .* last.*your limit/s);
  expect(await run('ada', 'get deployments -o name')).not.toContain('one');
  expect(await run('ada', 'get databases -o name')).not.toContain('one');
});

it('lets a document use the replicas that an earlier one frees, but no more', async () => {
  expect(await run('bob', 'apply -f -', app('old', 4), app('new', 1))).toMatch(/^0 /);
  expect(await run('bob', 'apply -f -', app('old', 3), app('new', 3))).toMatch(
    /^3 .*new.*your limit/s,
  );
  expect(await run('bob', 'apply --dry-run -f -', app('old', 4))).toContain('unchanged');
  expect(await run('bob', 'apply -f -', app('old', 2), app('new', 3))).toMatch(/^0 /);
});

it('counts the growth of an earlier database', async () => {
  expect(await run('eve', 'apply --no-wait -f -', mysql('grown', '2Gi'))).toMatch(/^0 /);
  const dryRun = (size: string) =>
    run('eve', 'apply --dry-run -f -', mysql('grown', '6Gi'), mysql('added', size));
  expect(await dryRun('4Gi')).toMatch(/^0 /);
  expect(await dryRun('5Gi')).toMatch(/^3 .*added.*your limit/s);
});
