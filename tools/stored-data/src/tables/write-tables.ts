/** Runs the old control plane, and saves its tables and some of its objects in the cluster. */
import { writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { assert } from '@windlass/base';
import {
  freePorts,
  locateServers,
  plainEnv,
  startKubeDbStandIn,
  startKubernetes,
  startNats,
  startPostgres,
  succeed,
} from '@windlass/testkit';
import { type Job, writeJson } from '../fixtures.ts';
import { type Api, readLists, startApi } from './api.ts';
import { countRows } from './count-rows.ts';
import {
  causeDeadLetter,
  changeDatabases,
  changeDeployments,
  createTeam,
  type Kubectl,
  leaveWorkOpen,
} from './use-windlass.ts';

export async function writeTables({ checkout, work, output }: Job): Promise<void> {
  const settings = await startServers(work);
  const { DATABASE_URL: databaseUrl } = settings;
  const migrate = join(checkout, 'libs/shared/postgres/src/migrate/main.ts');
  await succeed(process.execPath, [migrate], { env: { ...plainEnv(), DATABASE_URL: databaseUrl } });
  const kubectl = createKubectl(settings.KUBECONFIG, work);
  {
    const program = join(checkout, 'apps/single-pod/src/main.ts');
    const worker = { WORKER_ATTEMPTS_MAX: '1', BACKUP_ENCRYPTION_SECRET: 'default/backups' };
    await using pod = await startApi(program, work, { ...settings, ...worker });
    await createTeam(pod, kubectl);
    await Promise.all([changeDeployments(pod, kubectl), changeDatabases(pod)]);
    const [closedPort = 0] = await freePorts(1);
    await causeDeadLetter(pod, kubectl, closedPort);
    writeJson(output, 'cluster.json', await readCluster(pod, kubectl));
  }
  await using api = await startApi(join(checkout, 'apps/api/src/main.ts'), work, settings);
  await leaveWorkOpen(api);
  writeJson(output, 'responses.json', await readLists(api));
  const empty = Object.entries(await countRows(databaseUrl)).filter(([, count]) => count === 0);
  assert(empty.length === 0, `every table has rows, unlike ${empty.join(', ')}`);
  writeFileSync(join(output, 'tables.sql'), await dump(databaseUrl));
}

/** Returns the settings with which apps reach them. */
async function startServers(work: string) {
  const toOptions = (name: string) => ({
    dataDir: join(work, name),
    logFile: join(work, `${name}.log`),
    port: 0,
    durable: false,
  });
  const [postgres, nats, { kubeconfigPath }] = await Promise.all([
    startPostgres(toOptions('postgres')),
    startNats(toOptions('nats')),
    startKubernetes(toOptions('kubernetes')),
  ]);
  await startKubeDbStandIn({ ...toOptions('kubedb'), kubeconfigPath, stepMs: 100 });
  return { DATABASE_URL: postgres.url, NATS_URL: nats.url, KUBECONFIG: kubeconfigPath };
}

function createKubectl(kubeconfig: string, work: string): Kubectl {
  const env = { ...plainEnv(), HOME: work, KUBECONFIG: kubeconfig };
  return (args, input = {}) =>
    succeed(locateServers().path('kubectl'), args.split(' '), {
      env,
      input: JSON.stringify(input),
    });
}

/** The objects, and the records that they belong to. */
async function readCluster(api: Api, kubectl: Kubectl): Promise<object> {
  const read = async (name: string) =>
    JSON.parse(await kubectl(`get ${name} -n shop -o json --show-managed-fields`));
  const [request] = (await api.call('GET deployments/requests?identifier=web.shop')).items;
  const database = await api.call('GET databases/orders.shop');
  const [operation] = (await api.call('GET databases/orders.shop/operations')).items;
  const { id, userId, revision, spec } = request;
  return {
    deployment: await read('deployment/web'),
    service: await read('service/web'),
    request: { id, userId, revision, spec },
    resource: await read(`postgres.kubedb.com/${database.resourceName}`),
    databaseSpec: database.spec,
    operation: { id: operation.id, type: operation.type },
  };
}

const isNoise = (line: string) => /^(?:$|--|\\|SET transaction_timeout)/.test(line);

/** As plain statements, without the commands and settings that only psql 18 understands. */
async function dump(databaseUrl: string): Promise<string> {
  const PATH = [dirname(locateServers().path('postgres')), process.env['PATH']].join(delimiter);
  const args = ['--inserts', '--no-owner', '--no-privileges', databaseUrl];
  const text = await succeed('pg_dump', args, { env: { ...plainEnv(), PATH } });
  const lines = text.split('\n').filter((line) => !isNoise(line));
  return `${lines.join('\n')}\n`;
}
