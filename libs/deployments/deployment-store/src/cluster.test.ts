import { type KubeClient, KubeError } from '@windlass/kube';
import { expect, it } from 'vitest';
import { readDeploymentState, readRunningSpec } from './cluster.ts';

const owner = { userId: 'ada', userLabel: 'ada', requestId: 'r', installation: 'i' };
const identity = { identifier: 'web', namespace: 'shop', revision: 1, ...owner };

it('checks for an autoscaler if the cluster has a different number of replicas', async () => {
  const objects: Readonly<Record<string, object>> = {
    deployments: { metadata: { name: 'web' }, spec: { replicas: 10 } },
    services: { metadata: { name: 'web' } },
  };
  const target = (name: string) => ({ scaleTargetRef: { kind: 'Deployment', name } });
  const autoscalers = [
    { metadata: { name: 'other' }, spec: target('other') },
    { metadata: { name: 'scaler' }, spec: target('web') },
  ];
  const kube = {
    get: async ({ plural }: { readonly plural: string }) => objects[plural],
    listAll: async () => ({ items: autoscalers }),
  };
  const read = (replicas: number) =>
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the test calls nothing else
    readDeploymentState(
      kube as unknown as KubeClient,
      {
        identity,
        operation: 'UPDATE',
        spec: { image: 'nginx', replicas },
        patch: {},
        applied: null,
      },
      {},
    );
  expect((await read(1)).autoscaler).toBe('scaler');
  expect((await read(10)).autoscaler).toBeNull();
});

it('reads no other kind for a spec with only a Service', async () => {
  const calls: string[] = [];
  const record = async ({ plural }: { readonly plural: string }) => {
    calls.push(plural);
    const metadata = { annotations: { 'windlass.dev/revision': '1' } };
    return { metadata, spec: { replicas: 1, template: {} }, items: [] };
  };
  const kube = { get: record, listAll: record } as unknown as KubeClient;
  const spec = { image: 'nginx', replicas: 1, service: { ports: [{ port: 80 }] } };
  const applied = { revision: 1, spec };
  const change = { identity: { ...identity, revision: 2 }, spec, patch: {}, applied };
  for (const operation of ['UPDATE', 'UNADOPT']) {
    await readDeploymentState(kube, { ...change, operation }, {});
    expect(calls.splice(0)).toEqual(['deployments', 'services']);
  }
  await readRunningSpec(kube, identity, { metadata: {} }, {}, spec);
  expect(calls).toEqual(['services']);
});

it('only reads an Ingress if the deployment may have one, and only needs the permission if it does', async () => {
  const plain = { image: 'nginx', replicas: 1 };
  const published = { ...plain, ingress: { host: 'shop.example.com' } };
  /** Revision 3, after revision 1 was applied. */
  const read = async (spec: typeof plain, applied: typeof plain, shown = '1') => {
    let wasCalled = false;
    const get = async ({ plural }: { readonly plural: string }) => {
      const metadata = { annotations: { 'windlass.dev/revision': shown } };
      if (plural !== 'ingresses') return { metadata, spec: { replicas: 1 } };
      wasCalled = true;
      throw new KubeError({
        operation: 'get',
        status: 403,
        reason: 'Forbidden',
        message: 'forbidden',
        about: 'object',
      });
    };
    const change = {
      identity: { ...identity, revision: 3 },
      operation: 'UPDATE',
      spec,
      patch: {},
      applied: { revision: 1, spec: applied },
    };
    await readDeploymentState({ get } as unknown as KubeClient, change, {});
    return wasCalled;
  };
  expect(await read(plain, plain)).toBe(false);
  await expect(read(published, plain)).rejects.toMatchObject({ status: 403 });
  await expect(read(plain, published)).rejects.toMatchObject({ status: 403 });
  // Revision 2 was dead-lettered, but has reached the cluster.
  expect(await read(plain, plain, '2')).toBe(true);
});
