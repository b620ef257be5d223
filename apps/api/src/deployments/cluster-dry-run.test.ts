import { toDeployment } from '@windlass/deployment-model';
import { deployments, type KubeClient, KubeError, secrets } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { createSlots } from '../common/http/slots.ts';
import { testCaller } from '../testing/teams.ts';
import { dryRun, limitedDryRun } from './cluster-dry-run.ts';

const rejection = (status: number, reason: string) =>
  new KubeError({ operation: 'test', status, reason, message: reason, about: 'object' });

const listAll = async () => ({ items: [] });

const input = {
  identity: {
    identifier: 'web',
    namespace: 'shop',
    userId: 'alice',
    requestId: 'r-1',
    installation: 'i-1',
    revision: 1,
  },
  spec: { image: 'nginx:1.27', replicas: 1 },
  patch: null,
  applied: null,
  uid: null,
  sources: {
    backupSecret: null,
    ignoreIngressAddress: true,
    findDatabase: async () => null,
    listTeamNamespaces: async () => [],
    readLastingWarnings: async () => [],
    findHealthySpec: async () => null,
    findNeighbors: async () => [],
  },
  operation: 'UPDATE',
} as const;

it('retries if the object changes meanwhile, for example during a rollout', async () => {
  let attempts = 0;
  const kube = {
    get: () => Promise.reject(rejection(404, 'NotFound')),
    listAll,
    create: (_resource: unknown, object: KubeObject) => {
      attempts += 1;
      return attempts < 3 ? Promise.reject(rejection(409, 'Conflict')) : Promise.resolve(object);
    },
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the test calls nothing else
  const shown = await dryRun(kube as unknown as KubeClient, input);
  expect(shown.problems).toEqual([]);
  expect(attempts).toBe(3);
});

it('responds even if the Deployment changes during every attempt', async () => {
  const { spec, identity } = input;
  const written = toDeployment(spec, { ...identity, userLabel: 'alice' });
  const live = { ...written, metadata: { ...written.metadata, uid: 'u-1', resourceVersion: '7' } };
  const kube = {
    get: (resource: unknown) =>
      resource === deployments ? Promise.resolve(live) : Promise.reject(rejection(404, 'NotFound')),
    listAll,
    mergePatch: (_resource: unknown, _key: unknown, { metadata }: KubeObject) =>
      metadata.resourceVersion ? Promise.reject(rejection(409, 'Conflict')) : Promise.resolve(live),
  };
  const patch = { image: 'nginx:1.28' };
  const update = {
    ...input,
    identity: { ...identity, revision: 2 },
    spec: { ...spec, ...patch },
    patch,
    applied: { revision: 1, spec },
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the test calls nothing else
  expect((await dryRun(kube as unknown as KubeClient, update)).problems).toEqual([]);
});

it.each([
  ['web is forbidden: User "api" cannot create resource "deployments"', 'permission-missing'],
  ['web is forbidden: exceeded quota', 'refused-by-kubernetes'],
])('reports "%s" as %s', async (message, code) => {
  const denial = new KubeError({ operation: 'test', status: 403, reason: 'Forbidden', message });
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the test calls nothing else
  const kube = {
    get: () => Promise.reject(rejection(404, 'NotFound')),
    listAll,
    create: () => Promise.reject(denial),
  } as unknown as KubeClient;
  expect((await dryRun(kube, input)).problems).toMatchObject([{ code }]);
});

it('limits the number of pending dry runs per user', async () => {
  const webhook = Promise.withResolvers<void>();
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the test calls nothing else
  const kube = {
    get: () => Promise.reject(rejection(404, 'NotFound')),
    listAll,
    create: (_resource: unknown, object: KubeObject) => webhook.promise.then(() => object),
  } as unknown as KubeClient;
  const slots = createSlots({ max: 2, perUserMax: 1 });
  const start = (userId: string) => limitedDryRun(kube, slots, testCaller(userId), input);
  const first = start('alice');
  expect(() => start('alice')).toThrow('Too many dry runs');
  const other = start('bob');
  webhook.resolve();
  await Promise.all([first, other]);
  await start('alice');
});

it.each([
  [{ name: 'orders-abc12-url', key: 'url' }, 'UPDATE', ['refused-by-kubernetes']],
  [{ name: 'orders-abc12-url', key: 'url' }, 'DELETE', []],
  [{ name: 'orders-abc12-app', key: 'uri' }, 'UPDATE', []],
] as const)(
  'needs access to Secrets only if the worker writes a URL: %j, %s',
  async (secretKeyRef, operation, codes) => {
    const message = 'secrets is forbidden: User "api" cannot create resource "secrets"';
    const denial = new KubeError({ operation: 'test', status: 403, reason: 'Forbidden', message });
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the test calls nothing else
    const kube = {
      get: () => Promise.reject(rejection(404, 'NotFound')),
      listAll,
      listMetadata: () => Promise.resolve([]),
      create: (resource: unknown, object: KubeObject) =>
        resource === secrets ? Promise.reject(denial) : Promise.resolve(object),
    } as unknown as KubeClient;
    const env = [{ name: 'URL', database: { name: 'orders', key: 'url' }, secretKeyRef }] as const;
    const { problems } = await dryRun(kube, { ...input, operation, spec: { ...input.spec, env } });
    expect(problems.map(({ code }) => code)).toEqual(codes);
  },
);
