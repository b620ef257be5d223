import type { Deployment } from '@windlass/kube-model';
import { runWithTraceparent } from '@windlass/telemetry';
import { eventually } from '@windlass/testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  classifyKubeError,
  deployments,
  type KubeClient,
  pods,
  type Resource,
  services,
} from './index.ts';
import type { FaultProxy } from './testing/fault-proxy.ts';
import {
  catchKubeError,
  configMap,
  configMaps,
  counted,
  deployment,
  getEnvironment,
  getVersion,
  inParallel,
  type TestClient,
} from './testing/kube-fixture.ts';
import { openProxiedCluster, type ProxiedCluster } from './testing/proxied-cluster.ts';

const windlass = { fieldManager: 'windlass' };

let namespace: string;
let client: KubeClient;
let proxy: FaultProxy;
let proxied: TestClient;
let cluster: ProxiedCluster;

beforeEach(async () => {
  cluster = await openProxiedCluster();
  ({ namespace, client, proxy, proxied } = cluster);
});
afterEach(() => cluster.close());

describe('calls on a real API server', () => {
  it('creates, reads, applies, patches, lists and deletes', async () => {
    const key = { namespace, name: 'web' };
    const created = await client.create(
      deployments,
      deployment(namespace, 'web', { A: '1' }),
      windlass,
    );
    expect(created.metadata.uid).toBeDefined();
    const read = await client.get(deployments, key);
    expect(getEnvironment(read)).toEqual({ A: '1' });
    const applied = await client.apply(
      deployments,
      deployment(namespace, 'other', { B: '2' }),
      windlass,
    );
    expect(getEnvironment(applied)).toEqual({ B: '2' });
    const patched = await client.jsonPatch(
      deployments,
      key,
      [{ op: 'add', path: '/metadata/annotations', value: { note: 'x' } }],
      windlass,
    );
    expect(patched.metadata.annotations?.['note']).toBe('x');
    const list = await client.list(deployments, { namespace, fieldSelector: 'metadata.name=web' });
    expect(list.items.map((item) => item.metadata.name)).toEqual(['web']);
    expect(Number(list.resourceVersion)).toBeGreaterThanOrEqual(
      Number(patched.metadata.resourceVersion),
    );
    await client.delete(deployments, key);
    await eventually(async () => {
      expect(classifyKubeError(await catchKubeError(client.get(deployments, key)))).toBe(
        'not-found',
      );
    });
  });

  it('returns the version', async () => {
    expect((await client.version()).gitVersion).toMatch(/^v1\./);
  });

  it('lists page by page and all at once, up to a limit', async () => {
    const names = Array.from({ length: 12 }, (_, index) => `page-${index}`);
    await inParallel(names, 8, (name) =>
      client.create(configMaps, configMap(namespace, name), windlass),
    );
    const labelSelector = 'windlass.test/selected=yes';
    const first = await client.list(configMaps, { namespace, labelSelector, limit: 5 });
    expect(first.items.length).toBe(5);
    const second = await client.list(configMaps, {
      namespace,
      labelSelector,
      limit: 10,
      continue: first.continue,
    });
    expect(second.items.length).toBe(7);
    expect(second.continue).toBeNull();
    expect(second.resourceVersion).toBe(first.resourceVersion);
    const all = await client.listAll(configMaps, { namespace, labelSelector });
    expect(all.items.map((item) => item.metadata.name)).toEqual(expect.arrayContaining(names));
    expect(all.items.length).toBe(names.length);
    const bounded = client.listAll(configMaps, { namespace, labelSelector, itemsMax: 11 });
    expect(await catchKubeError(bounded)).toMatchObject({ reason: 'AnswerTooLarge' });
  });

  it('restarts a list if its continue token expires', async () => {
    const names = Array.from({ length: 510 }, (_, index) => `page-${index}`);
    await inParallel(names, 16, (name) =>
      client.create(configMaps, configMap(namespace, name), windlass),
    );
    let expired = 0;
    proxy.fault = (request) => {
      if (!request.url.searchParams.has('continue')) return null;
      expired += 1;
      return expired > 1 ? null : { kind: 'respond', status: 410, body: '' };
    };
    const labelSelector = 'windlass.test/selected=yes';
    const all = await proxied.client.listAll(configMaps, { namespace, labelSelector });
    expect(all.items.length).toBe(510);
    expect(expired).toBe(2);
    proxy.fault = (request) =>
      request.url.searchParams.has('continue') ? { kind: 'respond', status: 410, body: '' } : null;
    const never = proxied.client.listAll(configMaps, { namespace, labelSelector });
    expect(classifyKubeError(await catchKubeError(never))).toBe('gone');
  });

  it('checks with dryRun and writes nothing', async () => {
    const dryRun = { ...windlass, dryRun: true };
    await client.create(deployments, deployment(namespace, 'web'), dryRun);
    await client.apply(deployments, deployment(namespace, 'web'), dryRun);
    const get = client.get(deployments, { namespace, name: 'web' });
    expect(classifyKubeError(await catchKubeError(get))).toBe('not-found');
  });

  it('deletes an object only if the preconditions match', async () => {
    const key = { namespace, name: 'a' };
    const created = await client.create(configMaps, configMap(namespace, 'a'), windlass);
    for (const preconditions of [
      { resourceVersion: '1' },
      { uid: '00000000-0000-4000-8000-000000000000' },
    ]) {
      const error = await catchKubeError(client.delete(configMaps, key, { preconditions }));
      expect(classifyKubeError(error)).toBe('conflict');
    }
    await client.delete(configMaps, key, { preconditions: getVersion(created) });
  });

  it('can use its connection again after a DELETE with a body', async () => {
    await client.create(configMaps, configMap(namespace, 'a'), windlass);
    await client.delete(configMaps, { namespace, name: 'a' });
    for (let round = 0; round < 3; round += 1) {
      expect((await client.version()).gitVersion).toMatch(/^v1\./);
      const absent = client.delete(configMaps, { namespace, name: 'absent' });
      expect((await catchKubeError(absent)).status).toBe(404);
    }
  });

  it('reads the logs of a pod', async () => {
    const error = await catchKubeError(client.podLogs({ namespace, name: 'absent', tailLines: 5 }));
    expect(classifyKubeError(error)).toBe('not-found');
    expect(error.operation).toBe(`logs pods ${namespace}/absent`);
  });

  it('sends the trace context', async () => {
    const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
    await runWithTraceparent(traceparent, () => proxied.client.version());
    expect(proxy.requests[0]?.headers['traceparent']).toBe(traceparent);
    expect(proxy.requests[0]?.headers['user-agent']).toBe('windlass');
  });

  it('counts its calls by verb, resource and outcome', async () => {
    await client.version();
    await proxied.client.version();
    await catchKubeError(proxied.client.get(deployments, { namespace, name: 'absent' }));
    proxy.fault = () => ({ kind: 'reset' });
    await catchKubeError(
      proxied.client.create(deployments, deployment(namespace, 'web'), windlass),
    );
    const of = (labels: string) =>
      counted(proxied.metrics, 'kube_request_duration_seconds_count', labels);
    expect(await of('verb="get",resource="version",code="200"')).toBe(1);
    expect(await of('verb="get",resource="deployments",code="404"')).toBe(1);
    expect(await of('verb="create",resource="deployments",code="ConnectionFailed"')).toBe(1);
    expect(await of('')).toBe(3);
  });
});

/**
 * Reads the deployment and writes it. Repeats this if a controller has changed the status in
 * between, as every user of versions must do.
 */
async function withFresh<Value>(
  name: string,
  write: (fresh: Deployment) => Promise<Value>,
): Promise<Value> {
  const { written } = await eventually(async () => ({
    written: await write(await client.get(deployments, { namespace, name })),
  }));
  return written;
}

describe('versions and owners', () => {
  it('reports a conflict for an apply and a patch at an old version, and does not change the object', async () => {
    const key = { namespace, name: 'web' };
    const old = await client.create(
      deployments,
      deployment(namespace, 'web', { A: '1' }),
      windlass,
    );
    await withFresh('web', (fresh) => {
      const { resourceVersion } = fresh.metadata;
      const metadata = { resourceVersion, annotations: { newer: 'yes' } };
      return client.mergePatch(deployments, key, { metadata }, windlass);
    });
    const late = deployment(namespace, 'web', { A: 'late' }, getVersion(old));
    const { resourceVersion } = old.metadata;
    const patch = { metadata: { resourceVersion }, spec: { replicas: 9 } };
    const applied = client.apply(deployments, late, { ...windlass, force: true });
    expect(classifyKubeError(await catchKubeError(applied))).toBe('conflict');
    const patched = client.mergePatch(deployments, key, patch, windlass);
    expect(classifyKubeError(await catchKubeError(patched))).toBe('conflict');
    const found = await client.get(deployments, key);
    expect(getEnvironment(found)).toEqual({ A: '1' });
    expect(found.metadata.annotations).toMatchObject({ newer: 'yes' });
  });

  it('distinguishes objects with a finalizer from deleted ones', async () => {
    const key = { namespace, name: 'web' };
    const finalizers = ['example.com/held'];
    const { metadata, ...rest } = deployment(namespace, 'web');
    await client.create(deployments, { ...rest, metadata: { ...metadata, finalizers } }, windlass);
    expect((await client.delete(deployments, key))?.metadata).toMatchObject({ finalizers });
    await client.mergePatch(deployments, key, { metadata: { finalizers: null } }, windlass);
    await client.create(
      services,
      {
        metadata: { namespace, name: 'web' },
        spec: { ports: [{ port: 80 }] },
      },
      windlass,
    );
    expect(await client.delete(services, key)).toBeNull();
  });

  it('never recreates a deleted object, and tells a new object from the old one', async () => {
    const key = { namespace, name: 'web' };
    const old = await client.create(
      deployments,
      deployment(namespace, 'web', { A: '1' }),
      windlass,
    );
    await client.delete(deployments, key);
    await eventually(async () => {
      expect((await catchKubeError(client.get(deployments, key))).status).toBe(404);
    });
    const late = deployment(namespace, 'web', { A: 'late' }, getVersion(old));
    const apply = () => client.apply(deployments, late, { ...windlass, force: true });
    expect(classifyKubeError(await catchKubeError(apply()))).toBe('conflict');
    expect((await catchKubeError(client.get(deployments, key))).status).toBe(404);
    await client.create(deployments, deployment(namespace, 'web', { A: 'new' }), windlass);
    expect(classifyKubeError(await catchKubeError(apply()))).toBe('conflict');
    expect(getEnvironment(await client.get(deployments, key))).toEqual({ A: 'new' });
  });

  it('applies an object that must not exist only once', async () => {
    const options = { ...windlass, force: true, mustNotExist: true };
    const apply = (A: string) =>
      client.apply(deployments, deployment(namespace, 'web', { A }), options);
    await apply('first');
    expect(classifyKubeError(await catchKubeError(apply('late')))).toBe('conflict');
    const live = await client.get(deployments, { namespace, name: 'web' });
    expect(getEnvironment(live)).toEqual({ A: 'first' });
  });
});

describe('errors of a real API server', () => {
  it('already-exists', async () => {
    await client.create(deployments, deployment(namespace, 'web'), windlass);
    const error = await catchKubeError(
      client.create(deployments, deployment(namespace, 'web'), windlass),
    );
    expect(classifyKubeError(error)).toBe('already-exists');
  });

  it('permanent: a missing namespace, for create and for apply', async () => {
    const elsewhere = {
      ...deployment(namespace, 'web'),
      metadata: { name: 'web', namespace: 'absent' },
    };
    for (const call of [client.create, client.apply]) {
      const error = await catchKubeError(call(deployments, elsewhere, windlass));
      expect(classifyKubeError(error)).toBe('permanent');
      expect(error.message).toBe('namespaces "absent" not found');
    }
  });

  it('permanent: an invalid object, with all invalid fields', async () => {
    const object = { metadata: { name: 'Bad_Name', namespace }, spec: {} };
    const error = await catchKubeError(client.create(deployments, object, windlass));
    expect(classifyKubeError(error)).toBe('permanent');
    expect(error.causes.map((cause) => cause.field)).toContain('metadata.name');
    expect(error.causes.length).toBeGreaterThan(2);
  });

  it.each([
    ['inside', { spec: { replicas: 1, nope: 1 } }],
    ['at the top', { nope: 1 }],
  ])(
    'permanent: an unknown field %s, by name, for create and for apply',
    async (_where, fields) => {
      const object = { ...deployment(namespace, 'web'), ...fields };
      for (const call of [client.create, client.apply]) {
        const error = await catchKubeError(call(deployments, object, windlass));
        expect(classifyKubeError(error)).toBe('permanent');
        expect(error.message).toContain('nope');
      }
    },
  );

  it('permanent: an object over the limit', async () => {
    // Just above 3 MiB. If a body is much too long, the API server stops reading, and may reset the
    // connection before the client has read the response.
    const object = configMap(namespace, 'big', 'x'.repeat(3 * 1024 * 1024));
    const error = await catchKubeError(client.create(configMaps, object, windlass));
    expect(classifyKubeError(error)).toBe('permanent');
  });

  it('conflict with another manager', async () => {
    await client.apply(deployments, deployment(namespace, 'web', { A: '1' }), windlass);
    const other = { fieldManager: 'other-tool' };
    const apply = client.apply(deployments, deployment(namespace, 'web', { A: '2' }), other);
    const error = await catchKubeError(apply);
    expect(classifyKubeError(error)).toBe('conflict');
    expect(error.causes[0]).toMatchObject({
      reason: 'FieldManagerConflict',
      message: expect.stringContaining('windlass'),
    });
  });

  it('transient: an unknown resource, which is not a missing object', async () => {
    const absent: Resource = {
      group: 'absent.example',
      version: 'v1',
      plural: 'things',
      kind: 'Thing',
      namespaced: true,
    };
    const error = await catchKubeError(client.get(absent, { namespace, name: 'a' }));
    expect(error.status).toBe(404);
    expect(classifyKubeError(error)).toBe('transient');
  });

  it('permanent: a broken continue token', async () => {
    const error = await catchKubeError(client.list(pods, { namespace, continue: 'broken' }));
    expect(classifyKubeError(error)).toBe('permanent');
  });
});
