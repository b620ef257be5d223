import { defaultSpec } from '@windlass/database-model';
import { KubeError } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { createClusterReader } from './read-cluster.ts';

const postgres = (name: string, version: number, replicas = 1): KubeObject & { spec: object } => ({
  metadata: { name, namespace: 'default', resourceVersion: String(version) },
  spec: { version: defaultSpec.version, replicas },
});

/** A cluster that only has KubeDB's PostgreSQL. It records which objects were read in full. */
function createFakeCluster(
  objects: Map<string, KubeObject>,
  requests: readonly KubeObject[] = [],
  afterList: () => void = () => undefined,
) {
  const read: string[] = [];
  const isPostgres = ({ plural }: { plural: string }) => plural === 'postgreses';
  const kube = {
    serves: async (resource: { plural: string }) => isPostgres(resource),
    list: async (resource: { plural: string }) => {
      const found = isPostgres(resource) ? [...objects.values()] : [];
      const items = resource.plural === 'postgresopsrequests' ? [...requests] : found;
      read.push(...found.map(({ metadata }) => metadata.name ?? ''));
      afterList();
      return { items, continue: null };
    },
    listMetadata: async () => [...objects.values()].map(({ metadata }) => ({ metadata })),
    get: async (_resource: unknown, { name }: { name: string }) => {
      read.push(name);
      const found = objects.get(name);
      if (found !== undefined) return found;
      const missing = { status: 404, reason: 'NotFound', about: 'object', message: '' } as const;
      throw new KubeError({ operation: 'get', ...missing });
    },
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
  return { kube: kube as unknown as Parameters<typeof createClusterReader>[0], read };
}

it('rereads only changed resources, and forgets deleted ones', async () => {
  const objects = new Map(['a', 'b', 'c'].map((name) => [name, postgres(name, 1)]));
  const { kube, read } = createFakeCluster(objects);
  const readCluster = createClusterReader(kube);
  const { signal } = new AbortController();
  const replicas = async () =>
    [...(await readCluster(signal)).resources].map(([name, { reading }]) => [
      name,
      reading.spec.replicas,
    ]);
  expect(await replicas()).toEqual([
    ['a.default', 1],
    ['b.default', 1],
    ['c.default', 1],
  ]);
  read.length = 0;
  objects.set('b', postgres('b', 2, 3));
  objects.delete('c');
  expect(await replicas()).toEqual([
    ['a.default', 1],
    ['b.default', 3],
  ]);
  expect(read).toEqual(['b']);
});

it('finds the request behind each change, even if it finishes during the read', async () => {
  const { signal } = new AbortController();
  const request = (phase: string) => ({
    metadata: { name: 'autoscaler-1', namespace: 'default' },
    spec: { databaseRef: { name: 'a' }, horizontalScaling: { replicas: 5 } },
    status: { phase },
  });
  const objects = new Map([['a', postgres('a', 1, 3)]]);
  const requests = [request('Progressing')];
  const running = await createClusterReader(createFakeCluster(objects, requests).kube)(signal);
  expect(running.resources.get('a.default')).toMatchObject({
    reading: { isPaused: true },
    requests: [],
  });

  const { kube } = createFakeCluster(objects, requests, () => {
    objects.set('a', postgres('a', 2, 5));
    requests[0] = request('Successful');
  });
  const finished = await createClusterReader(kube)(signal);
  expect(finished.resources.get('a.default')).toMatchObject({
    reading: { isPaused: false, spec: { replicas: 3 } },
    requests: [{ name: 'autoscaler-1', change: { replicas: 5 } }],
  });
});
