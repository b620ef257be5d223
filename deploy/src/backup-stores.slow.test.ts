/** The platform chart's `backups`. The suite `restore-tests` of tools/cluster-test writes to such a store. */
import { locateServers, ownServer, startKubernetes, succeed } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { chartDir, helmNames, render, tryRender } from './testing/charts.ts';
import { createKubectl } from './testing/kubectl.ts';
import { defineObjectStores } from './testing/object-stores.ts';

it('gives each namespace its own folder, and only creates the stores that were asked for', async () => {
  const backups = { bucket: 's3://backups/eu/' };
  const pool = { previews: { count: 2 }, hosts: ['*.example.net'], backups };
  const setJson = [`teams=${JSON.stringify({ shop: { backups }, blog: {}, pr: pool })}`];
  const stores = (await render('platform', { setJson })).filter(
    ({ kind }) => kind === 'ObjectStore',
  );
  expect(stores).toMatchObject(
    ['pr-1', 'pr-2', 'shop'].map((namespace) => ({
      metadata: { namespace },
      spec: { configuration: { destinationPath: `s3://backups/eu/${namespace}` } },
    })),
  );
});

it("uses the cloud's identity instead of a key", async () => {
  const toEntry = (bucket: string) => ({
    backups: { bucket, keyless: true },
    databases: { serviceAccount: {} },
  });
  const teams = {
    aks: toEntry('https://acme.blob.core.windows.net/backups'),
    eks: toEntry('s3://backups'),
    gke: toEntry('gs://acme_backups/eu'),
  };
  const objects = await render('platform', { setJson: [`teams=${JSON.stringify(teams)}`] });
  const stores = objects.filter(({ kind }) => kind === 'ObjectStore');
  const wal = { compression: 'gzip' };
  expect(stores.map(({ spec }) => spec?.['configuration'])).toEqual([
    {
      destinationPath: 'https://acme.blob.core.windows.net/backups/aks',
      azureCredentials: { inheritFromAzureAD: true },
      wal,
    },
    { destinationPath: 's3://backups/eks', s3Credentials: { inheritFromIAMRole: true }, wal },
    {
      destinationPath: 'gs://acme_backups/eu/gke',
      googleCredentials: { gkeEnvironment: true },
      wal,
    },
  ]);
});

it.each([
  ['bucket=backups', 'backups/bucket'],
  ['bucket=gs://backups', 'only supports keys for S3'],
  ['keyless=true', 'Set teams.shop.databases.serviceAccount'],
  ['key=sesame', "'key'"],
  ['endpointURL=https://id:sesame@s3.example.com', 'backups/endpointURL'],
  ['retentionPolicy=14', 'backups/retentionPolicy'],
])('rejects %s', async (value, named) => {
  const set = ['teams.shop.backups.bucket=s3://backups', `teams.shop.backups.${value}`];
  expect((await tryRender('platform', { set })).stderr).toContain(named);
});

it.for(helmNames)('%s never deletes or moves a store', { timeout: 400_000 }, async (helm) => {
  // Other tests need a cluster without the plugin.
  const cluster = await ownServer(startKubernetes, { nodesCount: 0 });
  onTestFinished(cluster.drop);
  const { kubeconfigPath } = cluster.current();
  const kubectl = createKubectl(kubeconfigPath);
  const runHelm = (...args: readonly string[]) =>
    succeed(locateServers().path(helm), [`--kubeconfig=${kubeconfigPath}`, '-n=windlass', ...args]);
  const upgrade = (bucket?: string) =>
    runHelm(
      'upgrade',
      '--install',
      'windlass',
      chartDir('platform'),
      '--create-namespace',
      '--no-hooks',
      ...(helm === 'helm' ? ['--force-conflicts'] : []),
      '--set=global.localImages=true,migrations.job.hook=true,teams.shop.team=shop',
      ...(bucket ? [`--set=teams.shop.backups.bucket=${bucket}`] : []),
    );
  const readPath = () =>
    kubectl(['get', 'objectstores', '-n', 'shop', '-o=jsonpath={..destinationPath}']);
  const followAdvice = async (attempt: Promise<string>, problem: string) => {
    await expect(attempt).rejects.toThrow(problem);
    for (const [command] of (await attempt.catch(String)).matchAll(/(?<= kubectl )[^&\n]+/g)) {
      await kubectl(command.trim().split(' '));
    }
  };

  await expect(upgrade('s3://first')).rejects.toThrow('needs CloudNativePG');
  await defineObjectStores(kubectl);
  expect(await upgrade('s3://first')).toContain('Backups in shop fail until its store has a key');
  await followAdvice(upgrade('s3://second'), 'writes to s3://first/shop');
  const handmade = {
    apiVersion: 'barmancloud.cnpg.io/v1',
    kind: 'ObjectStore',
    metadata: { namespace: 'shop', name: 'windlass-backups' },
    spec: { configuration: { destinationPath: 's3://second/shop' } },
  };
  await kubectl(['create', '--filename=-'], { items: [handmade] });
  await followAdvice(upgrade(), 'lacks the annotation');
  await upgrade();
  await followAdvice(upgrade('s3://second'), 'already has a store');
  await upgrade('s3://second');
  await runHelm('uninstall', 'windlass');
  expect(await readPath()).toBe('s3://second/shop');
});
