/** The read-only login on CloudNativePG. When an operation is done, the server must have the change. */
import { eventually } from '@windlass/testkit';
import { beforeAll, expect, it } from 'vitest';
import { kubectl } from './cluster.ts';
import { listObjects, query } from './database-objects.ts';
import { installDatabaseTeam } from './database-team.test-support.ts';
import { images } from './settings.ts';
import { connectAccount, type Windlass } from './windlass.ts';

const namespace = 'read-only';
const orders = `orders.${namespace}`;
const small = { cpu: '100m', memory: '256Mi', storage: '1Gi' };
const patiently = { deadlineMs: 120_000 };
const wrongPassword = 'password authentication failed';
let owner: Windlass;
let deployer: Windlass;
let resourceName: string;
/** The one that the backup contains. */
let archivedPassword: string;

installDatabaseTeam(namespace, { hasBackups: true });

beforeAll(async () => {
  [owner, deployer] = await Promise.all([connectAccount('ada'), connectAccount('linus')]);
  await applyFile([{ database: 'orders', engine: 'postgres', ...small }]);
  ({ resourceName } = await get('database', orders));
});

const inTeam = (...args: string[]) => kubectl('-n', namespace, ...args);
const db = (...args: string[]) => deployer.succeed('db', ...args);
const get = async (...args: string[]) =>
  JSON.parse(await deployer.succeed('get', ...args, '--output=json'));
const readPassword = async (name: string): Promise<string> =>
  (await get('credentials', name, '--read-only')).password;
const toPsql = (statements: string[]) => [
  '-qAt',
  '-vON_ERROR_STOP=1',
  ...statements.flatMap((each) => ['-c', each]),
];
const asOwner = (...statements: string[]) =>
  owner.succeed('db', 'shell', orders, '--', ...toPsql(statements));
const asReader = (...statements: string[]) =>
  db('shell', orders, '--read-only', '--', ...toPsql(statements));

/** Connects inside the database's pod, so that it doesn't depend on a tunnel. */
async function logIn(name: string, password: string, ...statements: string[]): Promise<string> {
  const pod = `${(await get('database', name)).resourceName}-1`;
  const url = `postgresql://windlass_reader:${password}@127.0.0.1/app`;
  return inTeam(
    'exec',
    pod,
    '-c',
    'postgres',
    '--',
    'psql',
    url,
    ...toPsql([...statements, 'TABLE later']),
  );
}

function toDeployment(name: string, readOnly: boolean) {
  return {
    deployment: name,
    image: images.cnpgPostgres ?? images.cnpgCatalog,
    command: ['sleep', '1200'],
    terminationGracePeriodSeconds: 1,
    env: [{ name: 'URL', database: { name: 'orders', key: 'url', readOnly } }],
  };
}

function applyFile(documents: readonly object[], ...args: string[]): Promise<string> {
  const file = documents.map((each) => JSON.stringify(each)).join('\n---\n');
  return deployer.pipe(file, 'apply', '-f', '-', '-n', namespace, ...args);
}

/** An old pod may still be terminating. */
function expectUser(deployment: string, user: string): Promise<void> {
  const command = ['sh', '-c', 'psql "$URL" -Atc "SELECT current_user"'];
  return eventually(async () => {
    expect((await inTeam('exec', `deployment/${deployment}`, '--', ...command)).trim()).toBe(user);
  }, patiently);
}

it('neither falls back to the owner, nor takes over a foreign Secret', async () => {
  await expect(asReader('SELECT 1')).rejects.toThrow('has no read-only login');
  await expect(applyFile([toDeployment('reports', true)])).rejects.toThrow('needs readOnlyLogin');
  await inTeam(
    'create',
    'secret',
    'generic',
    `${resourceName}-reader`,
    '--from-literal=password=theirs',
  );
  await expect(db('set-access', orders, '--read-only-login')).rejects.toThrow(
    'another Secret has it',
  );
  await inTeam('delete', 'secret', `${resourceName}-reader`);
});

it("gives a deployer the login and ca.crt, but none of the operator's keys", async () => {
  const mount = (suffix: string, items?: object[]) => {
    const secret = { secretName: `${resourceName}-${suffix}`, items };
    const volumes = [{ name: 'tls', mountPath: '/tls', secret }];
    return applyFile([{ ...toDeployment('verified', false), volumes }]);
  };
  for (const suffix of ['replication', 'ca', 'server'])
    await expect(mount(suffix)).rejects.toThrow("is reserved for a database's operator");
  await mount('ca', [{ key: 'ca.crt', path: 'ca.crt' }]);
  const verified = 'PGSSLMODE=verify-ca PGSSLROOTCERT=/tls/ca.crt';
  const script = `ls /tls && ${verified} psql "$URL" -Atc "SELECT current_user"`;
  await eventually(async () => {
    const output = await inTeam('exec', 'deployment/verified', '--', 'sh', '-c', script);
    expect(output.trim()).toBe('ca.crt\napp');
  }, patiently);
  await owner.succeed('delete', `verified.${namespace}`, '--yes');
});

it('turns it on and uses it in one file, and keeps other roles', async () => {
  const cluster = `clusters.postgresql.cnpg.io/${resourceName}`;
  await inTeam(
    'patch',
    cluster,
    '--type=merge',
    '--patch={"spec":{"managed":{"roles":[{"name":"audit"}]}}}',
  );
  await applyFile([toDeployment('shop', false), toDeployment('reports', false)]);
  const file = [
    { database: 'orders', engine: 'postgres', readOnlyLogin: true },
    toDeployment('reports', true),
  ];
  expect(await applyFile(file, '--dry-run')).toMatch(/set-access.*reports.* would be changed/s);
  await applyFile(file);
  await expectUser('reports', 'windlass_reader');
  expect(await inTeam('get', cluster, '--output=jsonpath={.spec.managed.roles[*].name}')).toBe(
    'audit windlass_reader',
  );
  const exported = await deployer.succeed(
    'export',
    'database/orders',
    'deployment/reports',
    '-n',
    namespace,
  );
  expect(exported).toMatch(/readOnlyLogin: true.*readOnly: true/s);
});

it('reads tables that are created later, and changes nothing', async () => {
  await asOwner(
    'CREATE TABLE later AS SELECT 42 AS n',
    'CREATE SCHEMA more',
    'CREATE TABLE more.ids (id serial)',
  );
  expect(await asReader('TABLE later', 'TABLE more.ids')).toBe('42\n');
  for (const statement of [
    'INSERT INTO later VALUES (1)',
    'TRUNCATE later',
    'DROP TABLE later',
    'CREATE TABLE mine ()',
    'CREATE SCHEMA mine',
    "SELECT nextval('more.ids_id_seq')",
    'SET ROLE app',
  ]) {
    await expect(asReader(statement)).rejects.toThrow(/permission denied|must be owner/);
  }
});

it('has the limits that the guide lists', async () => {
  expect(await asReader("SELECT rolpassword FROM pg_authid WHERE rolname = 'app'")).toMatch(
    /^SCRAM-SHA-256/,
  );
  await asOwner(
    "CREATE FUNCTION add_id() RETURNS void SECURITY DEFINER LANGUAGE sql AS 'INSERT INTO more.ids DEFAULT VALUES'",
  );
  const revocable = ['CREATE TEMPORARY TABLE scratch ()', 'SELECT add_id()'];
  await asReader(...revocable, "SELECT lo_from_bytea(0, 'data')");
  await asOwner(
    'REVOKE TEMPORARY ON DATABASE app FROM PUBLIC',
    'REVOKE EXECUTE ON FUNCTION add_id FROM PUBLIC',
  );
  for (const statement of revocable)
    await expect(asReader(statement)).rejects.toThrow('permission denied');
});

it('gives deployers only this login, and responders none', async () => {
  await expect(db('shell', orders)).rejects.toThrow('needs the role owner');
  const responder = await connectAccount('ken');
  await expect(responder.succeed('get', 'credentials', orders, '--read-only')).rejects.toThrow(
    'needs the role deployer',
  );
  const audit = await owner.succeed('get', 'audit', orders);
  expect(audit).toContain('database.read-only-credentials');
  expect(audit).toContain('database.read-only-tunnel');
});

it('rotates each password alone, and only restarts its users', async () => {
  const rotate = async (...args: string[]) =>
    JSON.parse(await db('rotate-credentials', orders, '--output=json', ...args)).restarts;
  const old = await readPassword(orders);
  expect(await rotate('--read-only')).toMatchObject([{ identifier: `reports.${namespace}` }]);
  await expect(logIn(orders, old)).rejects.toThrow(wrongPassword);
  expect(await rotate()).toMatchObject([{ identifier: `shop.${namespace}` }]);
  await expectUser('reports', 'windlass_reader');
});

it('gives a copy its own password, and deletes that with it', async () => {
  const copy = `copy.${namespace}`;
  archivedPassword = await readPassword(orders);
  await db('backup', orders);
  await db('restore', orders, copy, '--backup-schedule=none');
  await expect(logIn(copy, archivedPassword)).rejects.toThrow(wrongPassword);
  expect(await logIn(copy, await readPassword(copy))).toContain('42');
  await owner.succeed('db', 'delete', copy, '--delete-data', '--yes');
  expect(await listObjects(copy, 'secrets')).toEqual([]);
});

it('disables the role in a copy that only knows the store', async () => {
  const copy = `stored.${namespace}`;
  const { archive } = await get('backups', orders);
  const major = await query(orders, "SELECT current_setting('server_version_num')::int / 10000");
  const source = ['--store=windlass-backups', `--archive=${archive}`, `--version=${major}`];
  const sizes = Object.entries(small).map(([name, value]) => `--${name}=${value}`);
  await db('restore', copy, ...source, ...sizes, '--backup-schedule=none');
  await expect(logIn(copy, archivedPassword)).rejects.toThrow(wrongPassword);
  expect(await query(copy, 'TABLE later')).toBe('42');
  await owner.succeed('db', 'delete', copy, '--delete-data', '--yes');
});

it('turns it off, also for an open session, and on again with a new password', async () => {
  const password = await readPassword(orders);
  const [{ revision }] = (await get('revisions', `reports.${namespace}`)).items;
  const turnOff = () => db('set-access', orders, '--read-only-login=false');
  await expect(turnOff()).rejects.toThrow('used by reports');
  await applyFile([toDeployment('reports', false)]);
  const sleep =
    'DO $$ BEGIN PERFORM pg_sleep(300); EXCEPTION WHEN query_canceled THEN NULL; END $$';
  const sleeping = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
  const session = logIn(orders, password, sleep).catch(String);
  await eventually(
    async () => (await query(orders, `SELECT count(*) ${sleeping}`)) === '1',
    patiently,
  );
  await turnOff();
  await query(orders, `SELECT pg_cancel_backend(pid) ${sleeping}`);
  expect(await session).toContain('permission denied for table later');
  await expect(logIn(orders, password)).rejects.toThrow(wrongPassword);
  expect(await inTeam('get', 'secret', `${resourceName}-reader`, '--ignore-not-found')).toBe('');
  const rollback = await deployer.run(
    'rollback',
    `reports.${namespace}`,
    String(revision),
    '--dry-run',
  );
  expect(rollback.stderr).toContain('which is off');

  await db('set-access', orders, '--read-only-login=true');
  expect(await asReader('TABLE later')).toBe('42\n');
  await expect(logIn(orders, password)).rejects.toThrow(wrongPassword);
});
