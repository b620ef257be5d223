/** Sends the same requests to the cluster in memory and to a real API server. */
import { omitUndefined, systemClock } from '@windlass/base';
import {
  classifyKubeError,
  configMaps,
  connectKube,
  deployments,
  type JsonPatchOperation,
  type KubeClient,
  KubeError,
  type KubeInput,
  ownsField,
  secrets,
} from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually, testKubernetes } from '@windlass/testkit';
import { afterAll, expect, test } from 'vitest';
import { createMemoryCluster } from './memory-cluster.ts';
import { read } from './memory-fields.ts';

const { kubeconfigPath, namespace, drop } = await testKubernetes();
const real = await connectKube({
  kubeconfigPath,
  context: null,
  log: createLog({ app: 'memory-cluster-test', level: 'error', format: 'text' }),
  metrics: createMetrics('memory-cluster-test'),
});
afterAll(async () => {
  real.close();
  await drop();
});

const us = { fieldManager: 'us' };
const them = { fieldManager: 'them' };
const dryRun = { ...us, dryRun: true };
const otherUid = { uid: 'f0000000-0000-4000-8000-000000000000' };
const oldVersion = { resourceVersion: '1' };

/** Requests for one ConfigMap, which starts with the data `a` and `b`, and the label `tier=web`. */
function createRequests(kube: KubeClient, name: string) {
  const key = { namespace, name };
  const toObject = (metadata: object, data: object) => ({
    metadata: { ...key, ...metadata },
    data,
  });
  return {
    create: (options = us) =>
      kube.create(configMaps, toObject({ labels: { tier: 'web' } }, { a: '1', b: '1' }), options),
    get: () => kube.get(configMaps, key),
    list: (labelSelector: string) =>
      kube.list(configMaps, { namespace, labelSelector, fieldSelector: `metadata.name=${name}` }),
    apply: (metadata: object, data: object, mustNotExist = false) =>
      kube.apply(configMaps, toObject(metadata, data), { ...us, force: true, mustNotExist }),
    merge: (metadata: object, data: object = {}, options = us) =>
      kube.mergePatch(configMaps, key, { metadata, data }, options),
    patch: (...operations: JsonPatchOperation[]) => kube.jsonPatch(configMaps, key, operations, us),
    delete: (options = {}) => kube.delete(configMaps, key, options),
  };
}

/** `live` has the uid and the resource version of the last object that a step has returned. */
type Step = (map: ReturnType<typeof createRequests>, live: Identity) => Promise<unknown>;
type Identity = { readonly uid?: string; readonly resourceVersion?: string };

const create: Step = (map) => map.create();
const get: Step = (map) => map.get();
const remove: Step = (map) => map.delete();
const selectors = ['tier', '!tier', 'tier=web', 'tier!=web', 'tier in (db,web),!other'];
const negations = ['tier notin (db,web)', 'other notin (db)', 'other!=db', 'tier=web,other'];

const table: Record<string, readonly Step[]> = {
  'missing-object': [get, remove, (map) => map.merge({}), (map) => map.patch()],
  creation: [(map) => map.create(dryRun), get, create, create, remove, get, create],
  selectors: [
    create,
    ...[...selectors, ...negations].map(
      (selector): Step =>
        (map) =>
          map.list(selector),
    ),
  ],
  'merge-patch': [
    create,
    (map) => map.merge({}, { a: '1' }, them),
    (map, live) => map.merge(live, { a: '2', b: null }, them),
    (map) => map.merge(oldVersion, { a: '3' }),
    (map) => map.merge(otherUid, { a: '3' }),
    (map) => map.merge({ ...otherUid, ...oldVersion }, { a: '3' }),
    (map) => map.merge({ labels: { tier: null } }),
    (map) => map.merge({}, { a: '4' }, dryRun),
    get,
  ],
  'json-patch': [
    create,
    (map) => map.patch({ op: 'add', path: '/metadata/labels/a.io~1b', value: 'c' }),
    (map) => map.patch({ op: 'add', path: '/metadata/annotations/a', value: 'c' }),
    (map) => map.patch({ op: 'remove', path: '/data/c' }),
    (map) =>
      map.patch({ op: 'remove', path: '/data/b' }, { op: 'test', path: '/data/a', value: '' }),
    (map) => map.patch({ op: 'replace', path: '/data/a', value: '2' }),
    (map) => map.patch({ op: 'add', path: '/metadata/resourceVersion', value: '1' }),
    (map, live) =>
      map.patch({ op: 'add', path: '/metadata/resourceVersion', value: live.resourceVersion }),
    (map) => map.patch({ op: 'add', path: '/metadata/finalizers', value: ['a.io/a'] }),
    (map) => map.patch({ op: 'add', path: '/metadata/finalizers/-', value: 'a.io/b' }),
    (map) => map.patch({ op: 'remove', path: '/metadata/finalizers/0' }),
    (map) => map.patch({ op: 'remove', path: '/metadata/finalizers' }),
  ],
  apply: [
    (map) => map.apply({ ...otherUid, ...oldVersion }, { a: '1' }),
    (map) => map.apply({}, { a: '1', b: '1' }, true),
    (map) => map.apply({}, { a: '2' }, true),
    (map) => map.apply({ ...otherUid, ...oldVersion }, { a: '2' }),
    (map) => map.apply({}, { a: '1', b: '1' }),
    (map) => map.merge({}, { a: '2', c: '1' }, them),
    (map, live) => map.apply(live, { a: '3' }),
  ],
  deletion: [
    create,
    (map) => map.delete({ preconditions: otherUid }),
    (map) => map.delete({ preconditions: oldVersion }),
    (map) => map.delete({ dryRun: true }),
    (map, live) => map.delete({ preconditions: live }),
    get,
  ],
  finalizers: [
    create,
    (map) => map.merge({ finalizers: ['a.io/a'] }),
    remove,
    remove,
    create,
    async (map) => void (await map.merge({ finalizers: null })),
    get,
  ],
};

test.each(Object.entries(table))('both clusters respond alike: %s', async (name, steps) => {
  const { kube } = createMemoryCluster({ clock: systemClock });
  expect(await runSteps(kube, name, steps)).toEqual(await runSteps(real, name, steps));
});

async function runSteps(kube: KubeClient, name: string, steps: readonly Step[]) {
  const results: unknown[] = [];
  let live: Identity = {};
  for (const step of steps) {
    const response = await step(createRequests(kube, name), live).catch((error: unknown) => error);
    results.push(summarize(response, live));
    const { uid, resourceVersion } = (read(response, ['metadata']) ?? live) as Identity;
    live = omitUndefined({ uid, resourceVersion });
  }
  return results;
}

/** What the worker can conclude from a response. */
function summarize(response: unknown, before: Identity): unknown {
  if (response instanceof Error) {
    const kind = classifyKubeError(response);
    const hasSubject = kind !== 'permanent' && response instanceof KubeError;
    return { kind, about: hasSubject ? response.about : null };
  }
  if (read(response, ['metadata']) === undefined) return read(response, ['items', 'length']);
  const { metadata, ...fields } = response as KubeInput;
  const { labels, finalizers, generation } = metadata;
  return {
    fields,
    labels,
    finalizers,
    generation,
    isSameObject: metadata.uid === before.uid,
    isSameVersion: metadata.resourceVersion === before.resourceVersion,
    isTerminating: metadata.deletionTimestamp !== undefined,
    owners: ['us', 'them'].filter((manager) => ownsField({ metadata }, manager, ['data', 'a'])),
  };
}

test('both clusters count generations, encode Secrets, and delete what has lost its owner', async () => {
  const { kube, collectGarbage } = createMemoryCluster({ clock: systemClock });
  expect(await runOwnerSteps(kube, collectGarbage)).toEqual(await runOwnerSteps(real));
});

async function runOwnerSteps(kube: KubeClient, collectGarbage = async () => {}) {
  const key = { namespace, name: 'owner' };
  const labels = { app: 'owner' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'a', image: 'a' }] } };
  // While it is paused, the controller adds no annotation, which would be a new generation.
  const spec = { paused: true, replicas: 0, selector: { matchLabels: labels }, template };
  const status = { op: 'add', path: '/status', value: { replicas: 1 } } as const;
  const versions: KubeObject[] = [
    await kube.create(deployments, { metadata: key, spec }, us),
    await kube.mergePatch(deployments, key, { metadata: { labels } }, us),
    await kube.mergePatch(deployments, key, { metadata: { annotations: labels } }, us),
    await kube.mergePatch(deployments, key, { spec: { minReadySeconds: 1 } }, us),
    await kube.jsonPatch(deployments, key, [status], { ...us, subresource: 'status' }),
  ];
  const uid = versions[0]?.metadata.uid ?? '';
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name: key.name, uid }];
  const secret = { metadata: { ...key, ownerReferences }, stringData: { password: 'é' } };
  const { data, stringData } = await kube.create(secrets, secret, us);

  await kube.delete(deployments, key);
  await collectGarbage();
  await eventually(() => expect(kube.get(secrets, key)).rejects.toBeInstanceOf(KubeError), {
    deadlineMs: 60_000,
  });
  return { data, stringData, generations: versions.map(({ metadata }) => metadata.generation) };
}
