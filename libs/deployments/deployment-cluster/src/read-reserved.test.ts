/** What is reserved, also if the cluster can't be read. The command line's boundaries.slow.test.ts has more attacks. */
import { type Operation, toDeployment } from '@windlass/deployment-model';
import { KubeError } from '@windlass/kube';
import { describe, expect, it } from 'vitest';
import { type ClusterReader, createClusterReader } from './cluster-reader.ts';
import { createPreflight, type PreflightSources } from './preflight.ts';
import { isReservedSecret, readReservedUses } from './read-reserved.ts';

const identity = {
  identifier: 'web',
  namespace: 'shop',
  userId: 'eve',
  userLabel: 'eve',
  requestId: '1',
  installation: '1',
  adopted: null,
  revision: 2,
};
const spec = {
  image: 'web:1',
  replicas: 1,
  serviceAccountName: 'web',
  envFrom: [{ secretRef: { name: 'keys' } }],
};

function toError(status: number) {
  const message = status === 403 ? 'it is forbidden: User "windlass" cannot read it' : 'failed';
  const reason = status === 404 ? 'NotFound' : 'Forbidden';
  return new KubeError({ operation: 'get', status, reason, about: 'object', message });
}

/** @param denied the kind that Windlass may not read */
function runCheck(operation: Operation, denied: string, annotations = {}) {
  const read = async ({ plural }: { plural: string }) => {
    if (plural === denied) throw toError(403);
    return { metadata: { annotations } };
  };
  const listMetadata = async (kind: { plural: string }) => [await read(kind)];
  const listAll = async (kind: { plural: string }) => ({ items: await listMetadata(kind) });
  const sources = { kube: { get: read, listAll, listMetadata }, backupSecret: null };
  const check = createPreflight(sources as unknown as PreflightSources, { namespace: 'shop' });
  const applied = { revision: 1, spec };
  return check({
    change: { identity, operation, spec, patch: {}, applied, uid: null },
    state: { deployment: toDeployment(spec, identity), dependents: {} },
    calls: [],
  });
}

async function listRefused(operation: Operation, denied: string, annotations = {}) {
  const { refusals } = await runCheck(operation, denied, annotations);
  return refusals.map(({ field }) => field);
}

it.each(['UPDATE', 'REPLAY', 'RESTART'] as const)('%s never fails open', async (operation) => {
  await expect(listRefused(operation, 'namespaces')).rejects.toThrow('forbidden');
  expect(await listRefused(operation, 'serviceaccounts')).toEqual(['ServiceAccount/web']);
  const secret = { 'windlass.dev/reserved-secrets': '["other" "keys"' };
  expect(await listRefused(operation, 'secrets', secret)).toEqual(['Secret/keys']);
  // The Secret could be its token.
  const account = { 'windlass.dev/reserved-service-accounts': 'ci' };
  expect(await listRefused(operation, 'secrets', account)).toEqual(['Secret/keys']);
});

it('needs no permission for Secrets unless an account is reserved', async () => {
  expect(await listRefused('UPDATE', 'secrets')).toEqual([]);
});

it.each(['SCALE', 'PAUSE', 'RESUME', 'DELETE'] as const)('%s always works', async (operation) => {
  for (const denied of ['namespaces', 'serviceaccounts'])
    expect(await listRefused(operation, denied)).toEqual([]);
});

it('warns that pods still have access to a Secret that was reserved later', async () => {
  const annotations = { 'windlass.dev/reserved-secrets': 'keys' };
  const { warnings } = await runCheck('SCALE', 'secrets', annotations);
  const warning = warnings.find(({ code }) => code === 'object-reserved');
  expect(warning?.message).toMatch(/still have access.*scaling to 0.*replace its credentials/);
});

it.each([
  [false, 0],
  [true, 1],
])("keeps a login's name reserved while it is off (%s)", async (isLoginOff, count) => {
  const name = 'orders-reader';
  const cluster = {
    readReservations: async () => ({ secrets: [name], accounts: [] }),
    readObjects: async () => new Map(),
  } as unknown as ClusterReader;
  const env = [{ name: 'URL', valueFrom: { secretKeyRef: { name, key: 'uri' } } }];
  const pod = { spec: { containers: [{ name: 'web', env }] } };
  const findDatabase = async () => ({ status: 'present', isLoginOff });
  expect(await readReservedUses(cluster, pod, findDatabase)).toHaveLength(count);
});

describe("the databases' accounts", () => {
  /** No account exists. Each Secret is a token of the account with its name. */
  function findReasons(podSpec: object, clustersStatus = 200) {
    const kube = {
      get: async ({ plural }: { plural: string }, { name }: { name: string }) => {
        if (plural !== 'secrets') throw toError(404);
        return { metadata: { name, annotations: { 'kubernetes.io/service-account.name': name } } };
      },
      listAll: async () => ({ items: [] }),
      listMetadata: async ({ plural }: { plural: string }) => {
        if (plural !== 'clusters') return [];
        if (clustersStatus !== 200) throw toError(clustersStatus);
        return [{ metadata: { name: 'handmade' } }];
      },
    } as unknown as PreflightSources['kube'];
    const cluster = createClusterReader(kube, { namespace: 'shop' });
    const pod = { spec: { containers: [], ...podSpec } };
    return readReservedUses(cluster, pod, async () => null).then((uses) =>
      uses.map(({ reason }) => reason),
    );
  }

  it.each(['windlass-databases', 'handmade'])('reserve %s before it exists', async (name) => {
    const volumes = [{ secret: { secretName: name } }];
    for (const podSpec of [{ serviceAccountName: name }, { serviceAccount: name }, { volumes }]) {
      expect(await findReasons(podSpec)).toEqual([expect.stringContaining('for databases')]);
    }
  });

  it('leave other names free, also without CloudNativePG, but never guess', async () => {
    const podSpec = { serviceAccountName: 'uploads' };
    for (const status of [200, 403, 404]) expect(await findReasons(podSpec, status)).toEqual([]);
    await expect(findReasons(podSpec, 503)).rejects.toThrow('failed');
  });
});

describe("without an admin's list", () => {
  const ownedBy = (apiVersion: string) => ({ ownerReferences: [{ apiVersion }] });
  const managedBy = (name: string) => ({ labels: { 'app.kubernetes.io/managed-by': name } });
  /** Windlass only has a record of `orders` and `cache`, whose Secrets don't exist yet. */
  const secrets: Record<string, { metadata: object; type?: string }> = {
    'handmade-replication': { metadata: ownedBy('postgresql.cnpg.io/v1') },
    'handmade-app': { metadata: ownedBy('postgresql.cnpg.io/v1') },
    'kept-config': { metadata: managedBy('kubedb.com') },
    record: { metadata: {}, type: 'helm.sh/release.v1' },
    'from-chart': { metadata: managedBy('Helm') },
    'own-tls': { metadata: ownedBy('cert-manager.io/v1') },
    'django-superuser': { metadata: {} },
  };
  const stores: Record<string, object> = {
    objectstores: {
      configuration: { s3Credentials: { accessKeyId: { name: 'bucket', key: 'id' } } },
      instanceSidecarConfiguration: {
        env: [
          { name: 'a', valueFrom: { secretKeyRef: { name: 'proxy', key: 'url' } } },
          { name: 'b', valueFrom: { configMapKeyRef: { name: 'region', key: 'name' } } },
        ],
      },
    },
    backupstorages: { storage: { s3: { secretName: 'stash' } } },
  };
  const byName = [
    'orders-replication',
    'orders-ca',
    'orders-server',
    'orders-superuser',
    'cache-client-cert',
    'sh.helm.release.v1.shop.v7',
    'web-windlass-tls',
    'web-windlass-tls-x7k2p',
    'windlass-backups',
  ];
  const byOwner = ['handmade-replication', 'kept-config', 'record'];
  const byStore = ['bucket', 'proxy', 'stash'];
  const free = [
    'orders-app',
    'handmade-app',
    'from-chart',
    'own-tls',
    'django-superuser',
    'corp-ca',
    'region',
  ];
  const all = [...byName, ...byOwner, ...byStore, ...free];

  /** @param failures the status with which each kind responds */
  function connect(failures: Record<string, number> = {}, annotations = {}) {
    const kube = {
      listMetadata: async () => [{ metadata: { annotations } }],
      get: async (_kind: unknown, { name }: { name: string }) => {
        const found = secrets[name];
        if (failures['secrets'] || !found) throw toError(failures['secrets'] ?? 404);
        return { ...found, metadata: { ...found.metadata, name } };
      },
      listAll: async ({ plural }: { plural: string }) => {
        if (failures[plural]) throw toError(failures[plural]);
        return { items: [{ spec: stores[plural] }] };
      },
    };
    return createClusterReader(kube as unknown as PreflightSources['kube'], { namespace: 'shop' });
  }

  async function isRejected(cluster: ClusterReader, container: object, ...volumes: object[]) {
    const pod = { spec: { containers: [{ name: 'web', ...container }], volumes } } as never;
    const findDatabase = async (login: string) =>
      ['orders-app', 'cache-auth'].includes(login) ? { status: 'present' } : null;
    return (await readReservedUses(cluster, pod, findDatabase)).length > 0;
  }

  async function listReserved(cluster: ClusterReader) {
    const reserved = [];
    for (const secretName of all) {
      if (await isRejected(cluster, {}, { secret: { secretName } })) reserved.push(secretName);
    }
    return reserved;
  }

  it('reserves the Secrets of operators, backup stores, Helm and cert-manager', async () => {
    expect(await listReserved(connect())).toEqual([...byName, ...byOwner, ...byStore]);
  });

  it('reserves their names without permissions, and nothing else', async () => {
    const denied = { secrets: 403, objectstores: 403, backupstorages: 403 };
    expect(await listReserved(connect(denied))).toEqual(byName);
  });

  it('needs only one kind of store, but fails if a store is unavailable', async () => {
    expect(await listReserved(connect({ backupstorages: 404 }))).toContain('bucket');
    await expect(listReserved(connect({ objectstores: 503 }))).rejects.toThrow('failed');
  });

  it("lets an admin lift these reservations, but not those of the admin's list", async () => {
    const annotations = {
      'windlass.dev/unreserved-secrets': '*',
      'windlass.dev/reserved-secrets': 'orders-ca',
    };
    expect(await listReserved(connect({}, annotations))).toEqual(['orders-ca']);
  });

  it('keeps members from writing them', async () => {
    for (const name of ['web-windlass-tls', 'bucket'])
      expect(await isReservedSecret(connect(), name)).toBe(true);
    expect(await isReservedSecret(connect(), 'corp-ca')).toBe(false);
  });

  const name = 'orders-ca';
  const toVariable = (key: string) => ({ env: [{ valueFrom: { secretKeyRef: { name, key } } }] });
  const toItems = (...keys: string[]) => keys.map((key) => ({ key, path: 'ca.crt' }));
  const certificate = { secret: { secretName: name, items: toItems('ca.crt') } };

  it.each([
    [toVariable('ca.crt'), {}],
    [{}, certificate],
    [{}, { projected: { sources: [{ secret: { name, items: toItems('ca.crt') } }] } }],
  ])('allows the key ca.crt: %j %j', async (container, volume) => {
    expect(await isRejected(connect(), container, volume)).toBe(false);
  });

  it.each([
    [toVariable('ca.key'), certificate],
    [{ envFrom: [{ secretRef: { name, key: 'ca.crt' } }] }, {}],
    [{}, { secret: { secretName: name, items: toItems('ca.crt', 'ca.key') } }],
    [{}, { secret: { secretName: name, items: [] } }],
    [{}, { projected: { sources: [{ secret: { name, items: toItems('ca.key') } }] } }],
    [toVariable('ca.crt'), { csi: { nodePublishSecretRef: { name } } }],
  ])('rejects any other key: %j %j', async (container, volume) => {
    expect(await isRejected(connect(), container, volume)).toBe(true);
  });
});

it.each([
  ['a registry password in a pool', 'kubernetes.io/dockerconfigjson', {}, 'pr', 1],
  ['a TLS key in a pool', 'kubernetes.io/tls', {}, 'pr', 1],
  ["a preview's own key", 'kubernetes.io/tls', { 'windlass.dev/secret': 'true' }, 'pr', 0],
  ['test data in a pool', 'Opaque', {}, 'pr', 0],
  ["a team's TLS key", 'kubernetes.io/tls', {}, '', 0],
])('judges %s', async (_name, type, labels, pool, count) => {
  const kube = {
    get: async () => ({ metadata: { name: 'shared', labels }, type }),
    listAll: async () => ({ items: [] }),
    listMetadata: async () => [
      { metadata: { name: 'pr-1', labels: { 'windlass.dev/pool': pool } } },
    ],
  } as unknown as PreflightSources['kube'];
  const findUses = (fields: object) => {
    const pod = { spec: { containers: [], ...fields } };
    return readReservedUses(
      createClusterReader(kube, { namespace: 'pr-1' }),
      pod,
      async () => null,
    );
  };
  expect(await findUses({ volumes: [{ secret: { secretName: 'shared' } }] })).toHaveLength(count);
  expect(await findUses({ imagePullSecrets: [{ name: 'shared' }] })).toEqual([]);
});

it("reserves the login of a restore test's copy, also for a variable", async () => {
  const cluster = {
    readReservations: async () => ({ secrets: [], accounts: [], unreservedSecrets: [] }),
    readObjects: async () => new Map(),
    listStoreSecrets: async () => [],
  } as unknown as ClusterReader;
  const env = [{ name: 'URL', valueFrom: { secretKeyRef: { name: 'copy-app', key: 'uri' } } }];
  const pod = { spec: { containers: [{ name: 'web', env }] } };
  const findDatabase = async () => ({ status: 'present', testOf: 'orders' });
  expect(await readReservedUses(cluster, pod, findDatabase)).toMatchObject([
    { reason: 'is reserved for a restore test' },
  ]);
});
