import { type DeploymentSpec, Operation } from '@windlass/deployment-model';
import { type KubeClient, KubeError } from '@windlass/kube';
import { describe, expect, it } from 'vitest';
import { readDeploymentState, readRunningSpec } from './read-deployment-state.ts';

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

/** A cluster with the roles from before `files`, `jobs` and `autoscale`. Its Deployment has this revision. */
function connectWithOldRoles(revision: number) {
  const allowed =
    /^(?:get (?:deployments|services|ingresses)|list (?:replicasets|horizontalpodautoscalers))$/;
  const annotations = { 'windlass.dev/revision': String(revision) };
  const live = { metadata: { annotations }, spec: { replicas: 1, selector: {}, template: {} } };
  const calls: string[] = [];
  const respond =
    (verb: string) =>
    async ({ plural }: { readonly plural: string }) => {
      calls.push(`${verb} ${plural}`);
      if (allowed.test(`${verb} ${plural}`)) return { ...live, items: [] };
      const denial = { operation: verb, status: 403, reason: 'Forbidden', message: 'forbidden' };
      throw new KubeError({ ...denial, about: 'object' });
    };
  const kube = { get: respond('get'), listAll: respond('list') } as unknown as KubeClient;
  return { kube, live, calls };
}

const plain = { image: 'nginx', replicas: 1 };
const service = { ports: [{ port: 80 }] };
const published = { ...plain, service, ingress: { host: 'shop.example.com' } };

/** Revision 3, after revision 1 was applied. */
async function listReads(operation: Operation, spec: DeploymentSpec, before = spec, shown = 1) {
  const { kube, calls } = connectWithOldRoles(shown);
  const applied = { revision: 1, spec: before };
  const change = { identity: { ...identity, revision: 3 }, operation, spec, patch: {}, applied };
  await readDeploymentState(kube, change, {});
  return calls;
}

describe('a spec without the fields of a whole application needs no new permission or call', () => {
  const basics = ['get deployments', 'get services'];

  it.each(Object.values(Operation))('for %s', async (operation) => {
    const sets = operation === 'ROLLBACK' ? ['list replicasets'] : [];
    expect(await listReads(operation, plain)).toEqual([...basics, ...sets]);
    expect(await listReads(operation, published)).toEqual([
      ...basics,
      'get ingresses',
      'get httproutes',
      ...sets,
    ]);
  });

  it('for an export', async () => {
    const { kube, live, calls } = connectWithOldRoles(1);
    await readRunningSpec(kube, identity, live, {}, published);
    expect(calls).toEqual(['get services', 'get ingresses', 'get httproutes']);
  });
});

it('tries all kinds if the records are incomplete, and needs no permission for that', async () => {
  // Revision 2 was dead-lettered, but has reached the cluster.
  const afterDeadLetter = await listReads('UPDATE', plain, plain, 2);
  const { kube, live, calls: forTakeover } = connectWithOldRoles(1);
  await readRunningSpec(kube, identity, live, {});
  const expected = expect.arrayContaining(['get ingresses', 'list cronjobs']);
  expect([afterDeadLetter, forTakeover]).toEqual([expected, expected]);
});

it('needs the permission for a kind that the desired or the applied spec uses', async () => {
  const guarded = { ...plain, disruptionBudget: { maxUnavailable: 1 } };
  await expect(listReads('UPDATE', guarded, plain)).rejects.toMatchObject({ status: 403 });
  await expect(listReads('UPDATE', plain, guarded)).rejects.toMatchObject({ status: 403 });
  await expect(listReads('DELETE', guarded)).resolves.toBeDefined();
});
