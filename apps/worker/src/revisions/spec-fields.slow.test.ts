/** Fields of the spec that Kubernetes defaults, or that become separate objects. */
import type { DeploymentSpec } from '@windlass/deployment-model';
import { deployments, findObject, ingresses, type KubeClient } from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { testSettings, type WorkerFixture, workerFixture } from '../testing/worker-fixture.ts';

let fixture: WorkerFixture;
/** What the worker has read from Kubernetes, such as `get services`. */
const calls = new Set<string>();
beforeAll(async () => {
  fixture = await workerFixture();
  const backupEncryptionSecret = `${fixture.namespace}/backups`;
  const settings = { ...testSettings, natsSubjectPrefix: fixture.prefix, backupEncryptionSecret };
  const kube: KubeClient = {
    ...fixture.kube,
    get: (resource, key) => {
      calls.add(`get ${resource.plural}`);
      return fixture.kube.get(resource, key);
    },
    listAll: (resource, scope) => {
      calls.add(`listAll ${resource.plural}`);
      return fixture.kube.listAll(resource, scope);
    },
  };
  fixture.start({ settings, kube });
});
afterAll(async () => {
  await fixture?.close();
});

async function update(identifier: string, change: (spec: DeploymentSpec) => DeploymentSpec) {
  return fixture.finished(await fixture.change(identifier, 'UPDATE', change));
}

it('sets, changes and restores envFrom, init containers, the node selector and tolerations', async () => {
  const { kube, namespace } = fixture;
  const name = 'prepared';
  const migrate = {
    name: 'migrate',
    image: 'migrate:1',
    resources: { limits: { cpu: '0.5' } },
    volumeMounts: [{ name: 'data', mountPath: '/out' }],
  };
  const ofPod = {
    nodeSelector: { 'kubernetes.io/os': 'linux' },
    tolerations: [{ key: 'gpu', operator: 'Exists' as const }],
  };
  const envFrom = [{ configMapRef: { name: 'settings', optional: true } }];
  const volumes = [{ name: 'data', mountPath: '/data', emptyDir: {} }];
  await fixture.finished(
    await fixture.create(name, { ...ofPod, envFrom, volumes, initContainers: [migrate] }),
  );
  const fetchPodSpec = async () => (await fixture.find(name))?.spec?.template?.spec;
  expect(await fetchPodSpec()).toMatchObject({ ...ofPod, containers: [{ envFrom }] });

  const path = '/spec/template/spec/initContainers/0/workingDir';
  await kube.jsonPatch(deployments, { namespace, name }, [{ op: 'add', path, value: '/app' }], {
    fieldManager: 'kubectl-patch',
  });
  await eventually(async () => {
    await fixture.wakeSync(name);
    expect(await fixture.requests.getDeployment({ userId: 'ada' }, name)).toMatchObject({
      health: 'Healthy',
      outsideChanges: [{ fields: ['spec.template.spec.initContainers[name=migrate].workingDir'] }],
    });
  });
  const good = await fetchPodSpec();

  await update(name, ({ image, replicas }) => {
    return { image, replicas, volumes, initContainers: [{ ...migrate, image: 'migrate:2' }] };
  });
  const changed = await fetchPodSpec();
  expect(changed).toMatchObject({ initContainers: [{ image: 'migrate:2' }] });
  expect(JSON.stringify(changed)).not.toMatch(/envFrom|nodeSelector|tolerations|workingDir/);

  await fixture.finished(await fixture.change(name, 'ROLLBACK'));
  expect(await fetchPodSpec()).toEqual(good);
});

it("doesn't roll back to a sidecar that reads the backup Secret", async () => {
  const { kube, namespace } = fixture;
  const name = 'curious';
  const edit = (patch: Parameters<typeof kube.jsonPatch>[2]) =>
    kube.jsonPatch(deployments, { namespace, name }, patch, { fieldManager: 'kubectl-patch' });
  const path = '/spec/template/spec/containers/1';
  await fixture.finished(await fixture.create(name));
  const value = { name: 'debug', image: 'debug:1', envFrom: [{ secretRef: { name: 'backups' } }] };
  await edit([{ op: 'add', path, value }]);
  await eventually(async () => {
    await fixture.wakeSync(name);
    const seen = await fixture.requests.getDeployment({ userId: 'ada' }, name);
    expect(seen).toMatchObject({ health: 'Healthy', observedGeneration: 2 });
  });
  await update(name, (spec) => ({ ...spec, image: 'other:2' }));
  await edit([{ op: 'remove', path }]);
  const request = await fixture.finished(await fixture.change(name, 'ROLLBACK'));
  expect(request).toMatchObject({ status: 'FAILURE', error: { code: 'policy-violation' } });
});

const service = { ports: [{ port: 80 }] };

it('changes nothing if Kubernetes rejects a value', async () => {
  const name = 'judged';
  const lifecycle = { preStop: { sleep: { seconds: 5 } } };
  await fixture.finished(await fixture.create(name, { lifecycle, service }));
  const before = (await fixture.find(name))?.spec;
  expect(before?.template.spec?.containers).toMatchObject([{ lifecycle }]);
  const wrong = { image: 'other:2', hostAliases: [{ ip: 'nowhere' }], ingress };
  expect(await update(name, (spec) => ({ ...spec, ...wrong }))).toMatchObject({
    status: 'FAILURE',
    error: { code: 'refused-by-kubernetes', message: expect.stringContaining('hostAliases[0].ip') },
  });
  expect((await fixture.find(name))?.spec).toEqual(before);
  expect(await findIngress(name)).toBeNull();
});

const ingress = { host: 'shop.example.com' };
const findIngress = (name: string) =>
  findObject(fixture.kube, ingresses, { namespace: fixture.namespace, name });

it('creates, changes and removes the Ingress, which belongs to the Deployment', async () => {
  const name = 'published';
  await fixture.finished(await fixture.create(name, { service, ingress }));
  const uid = (await fixture.find(name))?.metadata.uid;
  expect(await findIngress(name)).toMatchObject({
    metadata: { ownerReferences: [{ kind: 'Deployment', uid }] },
    spec: { rules: [ingress] },
  });

  const moved = { host: 'www.example.com', aliases: [ingress.host], path: '/shop' };
  await update(name, (spec) => ({ ...spec, ingress: moved }));
  expect(await findIngress(name)).toMatchObject({
    spec: { rules: [{ host: moved.host, http: { paths: [{ path: moved.path }] } }, ingress] },
  });
  const scope = { userId: 'ada' };
  const shown = { identifier: name, url: 'https://www.example.com/shop' };
  expect(await fixture.requests.getDeployment(scope, name)).toMatchObject(shown);
  const { items } = await fixture.requests.listDeployments(scope, {}, { limit: 10, after: null });
  expect(items).toContainEqual(expect.objectContaining(shown));

  await update(name, ({ ingress: _ingress, ...spec }) => spec);
  expect(await findIngress(name)).toBeNull();
  expect(await fixture.requests.getDeployment(scope, name)).toMatchObject({ url: null });

  await update(name, (spec) => ({ ...spec, ingress }));
  expect(await findIngress(name)).not.toBeNull();
  await fixture.finished(await fixture.change(name, 'DELETE'));
  await eventually(async () => expect(await findIngress(name)).toBeNull());
});

it('writes nothing if an unmanaged Ingress has the same name', async () => {
  const { kube, namespace } = fixture;
  const name = 'taken';
  const object = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { namespace, name },
    spec: { rules: [{ host: 'theirs.example.com' }] },
  };
  const theirs = await kube.create(ingresses, object, { fieldManager: 'kubectl-create' });
  const request = await fixture.finished(await fixture.create(name, { service, ingress }));
  expect(request).toMatchObject({ status: 'FAILURE', error: { code: 'foreign-object' } });
  expect(await fixture.find(name)).toBeNull();
  expect(await findIngress(name)).toEqual(theirs);
});

it('rejects an Ingress host that the team has lost since the change was accepted', async () => {
  await fixture.finished(
    await fixture.create('moved', { service, ingress: { host: 'a.example.com' } }),
  );
  await fixture.kube.jsonPatch(
    ingresses,
    { namespace: fixture.namespace, name: 'moved' },
    [{ op: 'replace', path: '/spec/rules/0/host', value: 'b.example.com' }],
    { fieldManager: 'kubectl-patch' },
  );
  const team = { namespace: fixture.namespace, team: 'shop', members: [], hosts: [], pool: null };
  await eventually(async () => {
    await fixture.teams.saveList(await fixture.teams.listVersion(), [team]);
    expect(await fixture.teams.listNamespaces()).toContainEqual(
      expect.objectContaining({ namespace: team.namespace }),
    );
  });
  const late = { service, ingress: { host: 'late.example.com' } };
  const request = await fixture.finished(await fixture.create('late', late));
  expect(request).toMatchObject({ status: 'FAILURE', error: { code: 'policy-violation' } });
  expect(await findIngress('late')).toBeNull();
  const changed = await update('moved', (spec) => ({
    ...spec,
    service: { ports: [{ port: 81 }] },
  }));
  expect(changed).toMatchObject({ status: 'FAILURE', error: { code: 'policy-violation' } });
});

it('uses no new kind for a spec without the fields of a whole application', async () => {
  calls.clear();
  await fixture.finished(await fixture.create('plain', { service: { ports: [{ port: 80 }] } }));
  await update('plain', (spec) => ({ ...spec, image: 'nginx:1.28', replicas: 2 }));
  const deleted = await fixture.finished(await fixture.change('plain', 'DELETE'));
  expect(deleted.status).toBe('SUCCESS');
  // The drift check lists these for the deployments of the other tests.
  calls.delete('listAll ingresses');
  calls.delete('listAll httproutes');
  // Any deployment can have one-off commands. This request may be denied.
  calls.delete('listMetadata jobs');
  // The preflight check continues without this permission too.
  calls.delete('listAll resourcequotas');
  const old = / (?:deployments|services|replicasets|pods|events|namespaces)$/;
  expect([...calls].filter((call) => !old.test(call))).toEqual([
    'listAll horizontalpodautoscalers',
  ]);
});
