/** Reads a database of CloudNativePG, given as `name.namespace`, without asking Windlass. */
import { required } from '@windlass/base';
import { kubectl } from './cluster.ts';

type Backup = {
  readonly metadata: { readonly name: string };
  readonly status?: { readonly phase?: string; readonly stoppedAt?: string };
};

export async function listCompletedBackups(database: string): Promise<readonly Backup[]> {
  const backups = await listObjects<Backup>(database, 'backups.postgresql.cnpg.io');
  return backups.filter(({ status }) => status?.phase === 'completed');
}

export async function findPrimary(database: string): Promise<string> {
  const [pod] = await listObjects(database, 'pods', '--selector=cnpg.io/instanceRole=primary');
  return `pod/${required(pod, `the primary of ${database}`).metadata.name}`;
}

export async function listObjects<Item extends Pick<Backup, 'metadata'>>(
  database: string,
  ...args: readonly string[]
): Promise<readonly Item[]> {
  const [name, namespace = ''] = database.split('.');
  const output = await kubectl('-n', namespace, 'get', ...args, '--output=json');
  const items: readonly Item[] = JSON.parse(output).items;
  const prefix = new RegExp(`^${name}-[a-z0-9]{5}\\b`);
  return items.filter(({ metadata }) => prefix.test(metadata.name));
}

/** Runs SQL on the primary, as its superuser. */
export async function query(database: string, statement: string): Promise<string> {
  const exec = ['exec', await findPrimary(database), '--container=postgres', '--'];
  const psql = ['psql', 'app', '-Atc', statement];
  return (await kubectl('-n', database.split('.')[1] ?? '', ...exec, ...psql)).trim();
}

export async function readNumbers(database: string): Promise<readonly number[]> {
  return (await query(database, 'SELECT n FROM numbers ORDER BY n')).split('\n').map(Number);
}
