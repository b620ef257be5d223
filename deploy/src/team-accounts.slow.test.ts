/** The platform chart's `serviceAccounts` and `databases`. */
import { required } from '@windlass/base';
import { beforeAll, expect, it } from 'vitest';
import { render, tryRender } from './testing/charts.ts';
import type { Manifest } from './testing/manifest.ts';

const role = { 'eks.amazonaws.com/role-arn': 'arn:aws:iam::1:role/shop' };
const placement = {
  affinity: { nodeSelector: { pool: 'db' }, tolerations: [{ key: 'db', operator: 'Exists' }] },
  inheritedMetadata: { labels: { 'azure.workload.identity/use': 'true' } },
};
const teams = {
  shop: {
    serviceAccounts: { uploads: { annotations: role }, 123: {} },
    databases: { serviceAccount: { annotations: role }, ...placement },
  },
  pr: {
    previews: { count: 2 },
    hosts: ['*.example.net'],
    serviceAccounts: { uploads: {} },
    databases: { serviceAccount: {} },
  },
  blog: { databases: placement },
  wiki: {},
};
let objects: readonly Manifest[];

beforeAll(async () => {
  objects = await render('platform', { setJson: [`teams=${JSON.stringify(teams)}`] });
});

function listNamed(name: string, namespace?: string) {
  return objects.filter(
    ({ metadata }) => metadata.name === name && metadata.namespace === namespace,
  );
}

it("creates the applications' accounts without a token, also in each namespace of a pool", () => {
  const account = { kind: 'ServiceAccount', automountServiceAccountToken: false };
  expect(listNamed('uploads', 'shop')).toMatchObject([
    { ...account, metadata: { annotations: role } },
  ]);
  expect(listNamed('123', 'shop')).toMatchObject([account]);
  expect(listNamed('uploads', 'pr-2')).toMatchObject([account]);
});

it("creates the databases' account with its Role, and never deletes them", () => {
  const name = 'windlass-databases';
  const annotations = {
    'helm.sh/resource-policy': 'keep',
    'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  };
  const metadata = { annotations };
  expect(listNamed(name, 'pr-2')).toMatchObject([
    { kind: 'ServiceAccount', metadata, automountServiceAccountToken: true },
    {
      kind: 'Role',
      metadata,
      rules: [
        { resources: ['objectstores'], verbs: ['get', 'list', 'watch'] },
        { resources: ['objectstores/status'], verbs: ['update'] },
        { resources: ['secrets'], resourceNames: ['windlass-backups'] },
      ],
    },
    { kind: 'RoleBinding', metadata, roleRef: { name }, subjects: [{ name, namespace: 'pr-2' }] },
  ]);
  expect(listNamed(name, 'shop')[0]?.metadata.annotations).toEqual({ ...annotations, ...role });
  expect(listNamed(name, 'blog')).toEqual([]);
});

it('describes new databases in their namespace', () => {
  const readDefaults = (namespace: string): unknown => {
    const { annotations } = required(listNamed(namespace)[0], namespace).metadata;
    return JSON.parse(annotations?.['windlass.dev/database-defaults'] ?? 'null');
  };
  const account = { serviceAccountName: 'windlass-databases' };
  expect(['shop', 'pr-1', 'blog', 'wiki'].map(readDefaults)).toEqual([
    { ...account, ...placement },
    account,
    placement,
    null,
  ]);
});

it.each([
  [{ serviceAccounts: { default: {} } }, 'the account default is reserved'],
  [{ serviceAccounts: { 'windlass-databases': {} } }, 'Choose another name'],
  [{ databases: { nodeSelector: {} } }, "'nodeSelector'"],
  [{ databases: { inheritedMetadata: { labels: { tier: 'a b' } } } }, 'labels/tier'],
])('rejects %j', async (shop, message) => {
  const { stderr } = await tryRender('platform', {
    setJson: [`teams=${JSON.stringify({ shop })}`],
  });
  expect(stderr).toContain(message);
});
