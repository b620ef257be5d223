/**
 * The databases part of the tour. It creates a database, and connects with the address and password
 * from the API. It changes the database with kubectl, and waits until the platform has repaired it.
 * A deployment uses the database. In the end, the tour deletes it with its data.
 */
import { ApiProblem, bodyOf, type Schemas } from '@windlass/api-client';
import { Client } from 'pg';
import { TourFailure } from './api.ts';
import { removeRequest, type TourContext, until } from './steps.ts';

type Database = Schemas['Database'];
type Show = (step: Promise<string | null>) => Promise<void>;

/** Each operator's resource, and its field for the number of replicas. */
const replicaFields: Readonly<Record<string, { resource: string; field: string }>> = {
  kubedb: { resource: 'postgreses.kubedb.com', field: 'replicas' },
  'cloudnative-pg': { resource: 'clusters.postgresql.cnpg.io', field: 'instances' },
};

const name = 'tour-orders';
const clientIdentifier = 'tour-orders-app';

export async function tourDatabases(context: TourContext, show: Show): Promise<void> {
  await show(deleteLeftovers(context));
  await show(create(context));
  await show(use(context));
  await show(driftAndRepair(context));
  await show(deployClient(context));
  await show(remove(context));
}

async function deleteLeftovers(context: TourContext): Promise<string | null> {
  if ((await find(context)) === null) return null;
  await remove(context);
  return 'Deleted leftovers from an earlier tour';
}

async function create({ api, namespace, ...context }: TourContext): Promise<string> {
  // Backups would outlast the tour, and without a choice, `status` would warn.
  const body = {
    name,
    engine: 'postgres',
    namespace,
    storage: '1Gi',
    backupSchedule: null,
  } as const;
  const { operation } = await bodyOf(api.POST('/api/v1/databases', { body }));
  await waitForOperation({ api, namespace, ...context }, operation.id);
  const { spec, operator } = await getDatabase({ api, namespace, ...context });
  return `Created database ${name} (PostgreSQL ${spec.version} on ${operator}). It is healthy`;
}

async function use(context: TourContext): Promise<string> {
  const { api } = context;
  const params = { path: { id: name } };
  const {
    external,
    port: ownPort,
    database,
  } = await bodyOf(api.GET('/api/v1/databases/{id}/connection', { params }));
  const { username, password } = await bodyOf(
    api.GET('/api/v1/databases/{id}/credentials', { params }),
  );
  const { host, port } = external ?? { host: await findPrimaryAddress(context), port: ownPort };
  const client = new Client({ host, port, user: username, password, database: database ?? '' });
  await client.connect();
  try {
    await client.query('CREATE TABLE IF NOT EXISTS greetings (text text)');
    await client.query("INSERT INTO greetings VALUES ('ahoy')");
    const { rows } = await client.query<{ text: string }>('SELECT text FROM greetings');
    if (rows[0]?.text !== 'ahoy') throw new TourFailure('the database returned the wrong data');
  } finally {
    await client.end();
  }
  return `Connected to ${host}:${port} with credentials from the API, wrote a row and read it back`;
}

/**
 * With CloudNativePG, databases have no address outside the cluster. But the pods of the local
 * cluster are all on this machine.
 */
async function findPrimaryAddress(context: TourContext): Promise<string> {
  const { operator, resourceName } = await getDatabase(context);
  if (operator === 'kubedb') {
    throw new TourFailure(
      'the limit of local database servers is reached. Delete one of your databases',
    );
  }
  const labels = `cnpg.io/cluster=${resourceName},cnpg.io/instanceRole=primary`;
  const { cluster, namespace } = context;
  const address = 'jsonpath={.items[0].status.podIP}';
  return cluster.run('get', 'pods', '-n', namespace, '-l', labels, '-o', address);
}

/** Changes the database with kubectl, and waits for the repair. */
async function driftAndRepair(context: TourContext): Promise<string> {
  const { operator, resourceName, spec } = await getDatabase(context);
  const { api, cluster, namespace } = context;
  const instances = replicaFields[operator ?? ''];
  if (instances === undefined) throw new TourFailure(`unknown operator: ${operator}`);
  const { resource, field } = instances;
  const patch = JSON.stringify({ spec: { [field]: spec.replicas + 1 } });
  await cluster.run('patch', resource, resourceName, '-n', namespace, '--type=merge', '-p', patch);
  let found: Schemas['DatabaseOperation'] | undefined;
  await until(context, 'the database was not repaired', async () => {
    const params = { path: { id: name } };
    const page = await bodyOf(api.GET('/api/v1/databases/{id}/operations', { params }));
    found = page.items.find(({ origin, status }) => origin === 'drift' && status === 'done');
    return found !== undefined;
  });
  return `Changed its replicas with kubectl. Windlass repaired the drift (operation: ${found?.type})`;
}

async function deployClient({ api, namespace, ...context }: TourContext): Promise<string> {
  const params = { path: { id: name } };
  const { host, secret } = await bodyOf(api.GET('/api/v1/databases/{id}/connection', { params }));
  const { request } = await api.createRequest({
    identifier: clientIdentifier,
    image: 'nginx:1.27',
    namespace,
    env: [
      { name: 'PGHOST', value: host },
      { name: 'PGUSER', secretKeyRef: { name: secret.name, key: secret.usernameKey } },
      { name: 'PGPASSWORD', secretKeyRef: { name: secret.name, key: secret.passwordKey } },
    ],
  });
  const { stepDeadlineMs } = context;
  const { status } = await api.waitForRequest(request.id, { deadlineMs: stepDeadlineMs });
  if (status !== 'SUCCESS') throw new TourFailure(`the deployment is ${status}`);
  await removeRequest({ api, namespace, ...context }, request.id, clientIdentifier);
  return 'Deployed an app with the database address and password in its environment';
}

async function remove(context: TourContext): Promise<string> {
  const params = { path: { id: name }, query: { data: 'delete' as const } };
  const { operation } = await bodyOf(context.api.DELETE('/api/v1/databases/{id}', { params }));
  await waitForOperation(context, operation.id);
  return 'Deleted the database and its data';
}

async function waitForOperation({ api, stepDeadlineMs }: TourContext, id: string): Promise<void> {
  const { status, reason } = await api.waitForOperation(id, { deadlineMs: stepDeadlineMs });
  if (status !== 'done') throw new TourFailure(`the operation is ${status}: ${reason}`);
}

async function find({ api }: TourContext): Promise<Database | null> {
  try {
    return await bodyOf(api.GET('/api/v1/databases/{id}', { params: { path: { id: name } } }));
  } catch (error) {
    if (error instanceof ApiProblem && error.code === 'not-found') return null;
    throw error;
  }
}

async function getDatabase(context: TourContext): Promise<Database> {
  const database = await find(context);
  if (database === null) throw new TourFailure('the database was not found');
  return database;
}
