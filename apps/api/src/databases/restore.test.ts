/** Restores from archives, with a cluster in memory: that of the integration tests must not have CloudNativePG. */
import { defaultSpec } from '@windlass/database-model';
import { WindlassError } from '@windlass/errors';
import { expect, it } from 'vitest';
import type { Caller } from '../common/http/caller.ts';
import { prepareCreation } from './create.ts';
import type { DatabaseDeps } from './dependencies.ts';
import type { CreateDatabaseBody } from './schemas/database.ts';

const name = 'barman-cloud.cloudnative-pg.io';
const toPlugin = (serverName: string) => ({
  name,
  parameters: { barmanObjectName: 'windlass-backups', serverName },
});
const toBackup = (backupId: string, cluster: string, archive: string, majorVersion: number) => ({
  metadata: { name: backupId },
  spec: { cluster: { name: cluster }, method: 'plugin', pluginConfiguration: toPlugin(archive) },
  status: { phase: 'completed', backupId, majorVersion, stoppedAt: '2020-01-01T03:00:00Z' },
});
const own = [
  toBackup('new', 'orders-x', 'orders-x-pg17', 17),
  toBackup('old', 'orders-x', 'orders-x', 16),
];
const foreign = toBackup('foreign', 'secret-x', 'secret-x', 17);
const catalogue = { metadata: { name: 'main' }, spec: { images: [{ major: 16 }, { major: 17 }] } };

type Fields = Partial<CreateDatabaseBody>;

/** The new database's spec, or the problem. The original runs an image that no catalogue has. */
async function restore(
  fields: Fields,
  { backups = own, catalogues = [catalogue], storage = '10Gi' } = {},
) {
  type Kind = { readonly plural: string };
  const database = {
    id: 'id',
    name: 'orders',
    namespace: 'shop',
    resourceName: 'orders-x',
    status: 'present',
    testOf: null,
    engine: 'postgres',
    operator: 'cloudnative-pg',
    spec: { ...defaultSpec, version: 'pg:17.2', storage },
  };
  const cluster = { metadata: {}, spec: { plugins: [toPlugin('orders-x-pg17')] } };
  const kube = {
    serves: async () => true,
    listAll: async ({ plural }: Kind) => ({ items: plural === 'backups' ? backups : catalogues }),
    get: async ({ plural }: Kind, key: { name: string }) =>
      plural === 'backups'
        ? [...backups, foreign].find(({ metadata }) => metadata.name === key.name)
        : cluster,
  };
  const deps = {
    kube,
    databases: { getLastDatabase: async () => database, isArchiveHidden: async () => false },
    recovery: { listUnknown: async () => [] },
    namespaceAdmission: () => null,
  };
  const roles = new Map([['shop', 'deployer']]);
  const caller = { role: 'user', teams: { roles, own: ['shop'], all: ['shop'], find: () => null } };
  const body = { name: 'copy.shop', engine: 'postgres', ...fields } as const;
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
  return prepareCreation(deps as unknown as DatabaseDeps, caller as unknown as Caller, body).then(
    (creation) => creation.spec,
    (error: unknown) => (error instanceof WindlassError ? error.fields[0] : error),
  );
}

const database = 'orders';
const stored = { store: 'lost', archive: 'orders-y' };
const time = '2020-01-02T00:00:00Z';

it.each<[Fields, string, object]>([
  [{ restore: { database } }, 'pg:17.2', { archive: 'orders-x-pg17', databaseId: 'id' }],
  [{ restore: { database, time }, version: '17' }, 'pg:17.2', { time }],
  [{ restore: { database, backup: 'old' } }, '16-main', { archive: 'orders-x', backupId: 'old' }],
  [{ restore: { ...stored, time }, version: '16' }, '16-main', { ...stored, time }],
])('accepts %j', async (fields, version, restoredFrom) => {
  const config = { max_logical_replication_workers: '0', 'cron.launch_active_jobs': 'off' };
  expect(await restore(fields)).toMatchObject({ version, restoredFrom, config });
});

const window = /^must be between 2020-01-01T03:00:01.000Z and /;

it.each<[Fields, string, RegExp]>([
  [{ restore: { database, time: '2020-01-01T03:00:00Z' } }, 'restore.time', window],
  [{ restore: { database, time: new Date().toISOString() } }, 'restore.time', window],
  [{ restore: { database, backup: 'foreign' } }, 'restore.backup', /of orders/],
  [{ restore: { database, backup: 'old' }, version: '17' }, 'version', /must be 16/],
  [{ restore: { database }, version: 'own-image:17' }, 'version', /offers/],
  [{ restore: stored, version: 'own-image:17' }, 'version', /offers/],
  [{ restore: stored }, 'version', /required/],
])('rejects %j', async (fields, field, message) => {
  expect(await restore(fields)).toEqual({ field, message: expect.stringMatching(message) });
});

it('lets the copy of a database below the minimum have the same size, but no less', async () => {
  const original = { storage: '100Mi' };
  expect(await restore({ restore: { database } }, original)).toMatchObject(original);
  const smaller = await restore({ restore: { database }, storage: '1Mi' }, original);
  expect(smaller).toMatchObject({ field: 'storage', limit: '256Mi' });
});

it("doesn't fall back to an older archive", async () => {
  const found = await restore({ restore: { database } }, { backups: own.slice(1) });
  expect(found).toMatchObject({ field: 'restore.database' });
});

it("uses the operator's image without a catalogue, and never the user's", async () => {
  const run = (version: string) => restore({ restore: stored, version }, { catalogues: [] });
  expect(await run('17')).toMatchObject({ version: null });
  expect(await run('own-image:17')).toMatchObject({ field: 'version' });
});
