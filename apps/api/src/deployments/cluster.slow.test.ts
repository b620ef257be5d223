/** Dry runs, pods, events and logs, against a real API server with KWOK nodes. */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { required } from '@windlass/base';
import { toDeployment } from '@windlass/deployment-model';
import { deployments, events, pods } from '@windlass/kube';
import { userLabelValue } from '@windlass/kube-model';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import {
  finishOldestOperation,
  finishOldestRevision,
  hideDeployment,
  showDeployment,
} from '../testing/worker-stand-in.ts';

const create = '/api/v1/deployments/requests/create';
const requests = '/api/v1/deployments/requests';
const deploymentsPath = '/api/v1/deployments';
const fieldManager = 'windlass';
/** The cluster's controllers and KWOK also handle the pods of other tests. */
const rolloutDeadlineMs = 45_000;
let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({ kubernetes: true, env: { NAMESPACE_ALLOW_LIST: '*' } });
});
afterAll(() => api.stop());

/** Creates a deployment as the worker would, including the objects in the cluster. */
async function running(identifier: string, more: object = {}) {
  const made = await api.call('alice', 'POST', create, {
    body: { identifier, image: 'nginx:1.27', ...more },
  });
  expect(made.status).toBe(202);
  const record = required(
    await api.requests.getRequest({ userId: null }, made.body.id),
    'the request',
  );
  const { id: requestId, namespace, userId, revision } = record;
  const userLabel = userLabelValue(userId, (text) => hash('sha256', text, 'hex'));
  const installation = await api.installation();
  const owner = { userId, userLabel, requestId, installation };
  const identity = { identifier, namespace, revision, ...owner };
  const manifest = toDeployment(record.spec, identity);
  await api.kube().create(deployments, { ...manifest }, { fieldManager });
  await finishOldestRevision(api, identifier);
  await showDeployment(api, made.body);
  return made.body;
}

const getDiffPaths = (response: {
  readonly body: { readonly diff: readonly { readonly path: string }[] };
}) => response.body.diff.map(({ path }) => path);

describe('?dryRun=server', () => {
  it('of a creation: shows the manifest and the new object, but queues nothing', async () => {
    const response = await api.call('alice', 'POST', `${create}?dryRun=server`, {
      body: { identifier: 'tried', image: 'nginx:1.27', service: { ports: [{ port: 80 }] } },
    });
    expect(response.status).toBe(200);
    expect(response.body).toMatchObject({ valid: true, problems: [] });
    expect(response.body.manifest).toMatchObject({
      kind: 'Deployment',
      metadata: { name: 'tried', namespace: api.namespace },
    });
    expect(response.body.service.kind).toBe('Service');
    expect(response.body.diff.map((each: { object: string }) => each.object)).toEqual([
      'Deployment',
      'Service',
    ]);
    expect(response.body.diff[0]).toMatchObject({ path: '', before: null });
    expect((await api.call('alice', 'GET', `${requests}?identifier=tried`)).body.items).toEqual([]);
    await expect(
      api.kube().get(deployments, { namespace: api.namespace, name: 'tried' }),
    ).rejects.toMatchObject({ status: 404 });
  });

  it('of a change: shows the differences to the live object, including removed fields', async () => {
    const request = await running('changing', {
      replicas: 1,
      env: [
        { name: 'KEPT', value: '1' },
        { name: 'REMOVED', value: '2' },
      ],
      minReadySeconds: 5,
    });
    const response = await api.call('alice', 'PATCH', `${requests}/${request.id}?dryRun=server`, {
      body: {
        image: 'nginx:1.28',
        replicas: 3,
        env: [{ name: 'KEPT', value: '1' }],
        minReadySeconds: null,
      },
    });
    expect(response.body).toMatchObject({ valid: true, problems: [] });
    expect(getDiffPaths(response)).toEqual([
      'spec.minReadySeconds',
      'spec.replicas',
      'spec.template.spec.containers[name=changing].env[name=REMOVED]',
      'spec.template.spec.containers[name=changing].image',
    ]);
    expect(response.body.diff[1]).toMatchObject({ object: 'Deployment', before: 1, after: 3 });
    const scaled = await api.call(
      'alice',
      'POST',
      `${deploymentsPath}/changing/scale?dryRun=server`,
      {
        body: { replicas: 2 },
      },
    );
    expect(getDiffPaths(scaled)).toEqual(['spec.replicas']);
    const same = await api.call(
      'alice',
      'POST',
      `${deploymentsPath}/changing/resume?dryRun=server`,
    );
    expect(getDiffPaths(same)).toEqual([]);
    const removed = await api.call('alice', 'DELETE', `${requests}/${request.id}?dryRun=server`);
    expect(removed.body).toMatchObject({ valid: true, manifest: null, diff: [{ after: null }] });
    const read = await api.call('alice', 'GET', `${requests}/${request.id}`);
    expect(read.body.revision).toBe(1);
    const live = await api.kube().get(deployments, { namespace: api.namespace, name: 'changing' });
    expect(live.spec?.replicas).toBe(1);
  });

  it('of a change: can switch the probe and strategy type, even right after creation', async () => {
    const request = await running('kinds', {
      livenessProbe: { httpGet: { path: '/', port: 80 } },
    });
    const response = await api.call('alice', 'PATCH', `${requests}/${request.id}?dryRun=server`, {
      body: {
        livenessProbe: { httpGet: null, tcpSocket: { port: 80 } },
        strategy: { type: 'Recreate' },
      },
    });
    expect(response.body).toMatchObject({ valid: true, problems: [] });
    const container = 'spec.template.spec.containers[name=kinds]';
    expect(getDiffPaths(response)).toEqual(
      expect.arrayContaining([
        'spec.strategy.type',
        `${container}.livenessProbe.httpGet`,
        `${container}.livenessProbe.tcpSocket`,
      ]),
    );
  });

  it('of a rollback: shows the differences to the earlier revision', async () => {
    const request = await running('rolling');
    await api.call('alice', 'PATCH', `${requests}/${request.id}`, {
      body: { image: 'nginx:1.28' },
    });
    await finishOldestRevision(api, 'rolling');
    const response = await api.call(
      'alice',
      'POST',
      `${deploymentsPath}/rolling/rollback?dryRun=server`,
    );
    expect(response.body.manifest.spec.template.spec.containers[0].image).toBe('nginx:1.27');
    expect(response.body.rollbackTarget).toEqual({ revision: 1, warning: null });
    const findWarning = async (revision: number) => {
      const path = `${deploymentsPath}/rolling/rollback?dryRun=server`;
      return (await api.call('alice', 'POST', path, { body: { revision } })).body.rollbackTarget
        .warning;
    };
    expect(await findWarning(1)).toBeNull();
    expect(await findWarning(2)).toBe('Revision 2 never became healthy.');
    await showDeployment(api, request);
    await showDeployment(api, request, {
      health: 'Degraded',
      healthReason: 'CrashLoopBackOff',
      readyReplicas: 0,
    });
    expect(await findWarning(2)).toBe('Revision 2 crashed soon after its rollout.');
    const history = await api.call('alice', 'GET', `${deploymentsPath}/rolling/history`);
    expect(history.body.items).toMatchObject([{ crashed: true }, { crashed: false }]);
    const missing = await api.call(
      'alice',
      'POST',
      `${deploymentsPath}/rolling/rollback?dryRun=server`,
      {
        body: { revision: 77 },
      },
    );
    expect(missing.status).toBe(404);
  });

  it("shows nothing of another user's objects", async () => {
    const secret = { env: [{ name: 'PASSWORD', value: 'only-for-alice' }] };
    const ports = [{ port: 80 }];
    const former = await api.call('mallory', 'POST', create, {
      body: { identifier: 'private', image: 'nginx:1' },
    });
    await finishOldestRevision(api, 'private');
    await api.call('mallory', 'DELETE', `${requests}/${former.body.id}`);
    await finishOldestRevision(api, 'private');
    await running('private', { ...secret, service: { ports } });
    const creation = await api.call('mallory', 'POST', `${create}?dryRun=server`, {
      body: {
        identifier: 'private',
        image: 'nginx:1',
        env: [{ name: 'PASSWORD', value: 'guessed' }],
      },
    });
    expect(creation.body).toMatchObject({ valid: false, diff: [] });
    const deletion = await api.call(
      'mallory',
      'DELETE',
      `${requests}/${former.body.id}?dryRun=server`,
    );
    expect(deletion.body).toMatchObject({ diff: [] });
  });

  it("rejects the Secrets of another user's database, as the real request does", async () => {
    const database = { name: 'orders', engine: 'postgres' };
    const { body } = await api.call('alice', 'POST', '/api/v1/databases', { body: database });
    const secret = `${body.database.resourceName}-auth`;
    const reading = {
      env: [{ name: 'PASSWORD', secretKeyRef: { name: secret, key: 'password' } }],
      volumes: [{ name: 'auth', mountPath: '/auth', secret: { secretName: secret } }],
    };
    const creation = { identifier: 'curious', image: 'nginx:1.27' };
    const own = await api.call('mallory', 'POST', create, { body: creation });
    const fields = ['env[0].secretKeyRef.name', 'volumes[0].secret.secretName'];
    const errors = fields.map((field) => ({ field }));
    for (const [method, path, change] of [
      ['POST', create, { ...creation, identifier: 'thief', ...reading }],
      ['PATCH', `${requests}/${own.body.id}`, reading],
    ] as const) {
      const rejected = await api.call('mallory', method, path, { body: change });
      expect(rejected).toMatchObject({ status: 422, body: { code: 'policy-violation', errors } });
      const dryRunResponse = await api.call('mallory', method, `${path}?dryRun=server`, {
        body: change,
      });
      expect(dryRunResponse).toMatchObject({
        status: 200,
        body: { valid: false, problems: errors },
      });
    }
    const owners = { ...creation, identifier: 'shop', ...reading };
    expect((await api.call('alice', 'POST', create, { body: owners })).status).toBe(202);
  });

  it('shows all problems: policy, identifier, quota, foreign objects, and errors of the cluster', async () => {
    const dryRun = (body: object, user = 'alice') =>
      api.call(user, 'POST', `${create}?dryRun=server`, { body });
    const getProblemCodes = async (body: object, user?: string) =>
      (await dryRun(body, user)).body.problems.map(({ code }: { code: string }) => code);
    const base = { identifier: 'refused', image: 'nginx:1.27' };
    expect(await getProblemCodes({ ...base, securityContext: { privileged: true } })).toEqual([
      'policy-violation',
    ]);
    await running('taken');
    expect(await getProblemCodes({ ...base, identifier: 'taken' }, 'bob')).toContain(
      'identifier-taken',
    );
    await api.kube().create(
      deployments,
      {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name: 'foreign', namespace: api.namespace },
        spec: {
          selector: { matchLabels: { app: 'foreign' } },
          template: {
            metadata: { labels: { app: 'foreign' } },
            spec: { containers: [{ name: 'a', image: 'a' }] },
          },
        },
      },
      { fieldManager: 'somebody' },
    );
    expect(await getProblemCodes({ ...base, identifier: 'foreign' })).toEqual(['foreign-object']);
    const elsewhere = await dryRun({ ...base, namespace: 'no-such-namespace' });
    expect(elsewhere.body.valid).toBe(false);
    expect(elsewhere.body.problems[0]).toMatchObject({ code: 'NotFound' });
  });
});

describe('the cluster endpoints of a deployment', () => {
  it('list its pods, with readiness and node', async () => {
    const request = await running('shown', { replicas: 2 });
    const path = `${deploymentsPath}/shown/pods`;
    const response = await eventually(
      async () => {
        const list = await api.call('alice', 'GET', path);
        expect(list.body.items.map(({ ready }: { ready: boolean }) => ready)).toEqual([true, true]);
        return list;
      },
      { deadlineMs: rolloutDeadlineMs },
    );
    expect(response.body.items[0]).toMatchObject({
      phase: 'Running',
      image: 'nginx:1.27',
      restarts: 0,
      node: expect.any(String),
      containers: [{ name: 'shown', ready: true, state: 'running' }],
    });
    expect(response.body.nextCursor).toBeNull();
    expect(request.identifier).toBe('shown');
  });

  it('show the revision of each pod while old and new pods are running', async () => {
    await running('mixed');
    const change = (revision: string, spec: object) =>
      api
        .kube()
        .mergePatch(
          deployments,
          { namespace: api.namespace, name: 'mixed' },
          { metadata: { annotations: { 'windlass.dev/revision': revision } }, spec },
          { fieldManager },
        );
    const shows = (revisions: readonly (number | null)[]) =>
      eventually(
        async () => {
          const { items } = (await api.call('alice', 'GET', `${deploymentsPath}/mixed/pods`)).body;
          const shown = items.map(({ revision }: { revision: number }) => revision);
          expect(shown.toSorted()).toEqual(revisions);
        },
        { deadlineMs: rolloutDeadlineMs },
      );
    await shows([1]);
    await change('2', { replicas: 2 });
    await shows([2, 2]);
    // No node fits, so the rollout stays at its first pod.
    await change('3', { template: { spec: { nodeSelector: { disk: 'none' } } } });
    await shows([2, 2, 3]);
  });

  it('list only the events of the deployment, its replica sets and its pods', async () => {
    await running('eventful');
    await running('other');
    // Waits until the other deployment has events, which must not be in the list below.
    await eventually(
      async () => {
        const all = await api.kube().list(events, { namespace: api.namespace });
        return all.items.some((event) => event.involvedObject.name?.startsWith('other'));
      },
      { deadlineMs: rolloutDeadlineMs },
    );
    const path = `${deploymentsPath}/eventful/events`;
    const { items } = await eventually(
      async () => {
        const found = (await api.call('alice', 'GET', path)).body.items;
        const kinds = new Set(
          found.map((event: { object: { kind: string } }) => event.object.kind),
        );
        expect(kinds).toEqual(new Set(['Deployment', 'ReplicaSet', 'Pod']));
        return { items: found };
      },
      { deadlineMs: rolloutDeadlineMs },
    );
    for (const event of items) expect(event.object.name).toMatch(/^eventful/);
  });

  it('return the logs of its own pods only, and audit each read', async () => {
    await running('logging');
    const path = `${deploymentsPath}/logging/logs`;
    const own = await eventually(
      async () => {
        const list = await api.kube().list(pods, { namespace: api.namespace });
        const pod = list.items.find((each) => each.metadata.name?.startsWith('logging-'));
        return required(pod?.metadata.name, 'a pod');
      },
      { deadlineMs: rolloutDeadlineMs },
    );
    // KWOK's pods have no containers, so there is no log. The test only checks that the request
    // reaches the cluster.
    const response = await api.call('alice', 'GET', `${path}?pod=${own}&tailLines=5`);
    expect([200, 404, 409, 503]).toContain(response.status);
    expect(response.body.detail).not.toBe('The pod or container was not found.');
    const foreign = await api.call('alice', 'GET', `${path}?pod=another-pod`);
    expect(foreign.status).toBe(404);
    const container = await api.call('alice', 'GET', `${path}?pod=${own}&container=sidecar`);
    expect(container.status).toBe(404);
    const trail = (await api.call('alice', 'GET', '/api/v1/audit')).body.items;
    const reads = trail.filter(
      (entry: { action: string; outcome: string }) =>
        entry.action === 'deployment.logs' && entry.outcome === 'accepted',
    );
    expect(reads).toHaveLength(3);
    expect(reads[0].target).toBe('logging');
  });

  it('follow logs until the client disconnects or the deployment is deleted', async () => {
    await running('followed', { replicas: 2 });
    await eventually(
      async () => {
        const { items } = (await api.call('alice', 'GET', `${deploymentsPath}/followed/pods`)).body;
        expect(items).toMatchObject([{ ready: true }, { ready: true }]);
      },
      { deadlineMs: rolloutDeadlineMs },
    );
    // KWOK's pods have no logs.
    const open = new Set<object>();
    const standIn = vi.spyOn(api.kube(), 'followPodLogs').mockImplementation(async (call) => {
      open.add(call);
      const closed = once(call.signal, 'abort').then(() => open.delete(call));
      return (async function* () {
        yield 'hello\n';
        await closed;
      })();
    });
    onTestFinished(() => standIn.mockRestore());
    const url = `${api.url}${deploymentsPath}/followed/logs?follow=true&allPods=true`;
    const follow = () => fetch(url, { headers: { 'x-user-id': 'alice' } });

    const left = await follow();
    expect(left.headers.get('content-type')).toMatch(/^text\/event-stream/);
    expect(open.size).toBe(2);
    await left.body?.cancel();
    await eventually(() => expect(open.size).toBe(0));

    const lost = await follow();
    await api.call('alice', 'DELETE', `${deploymentsPath}/followed`);
    await finishOldestRevision(api, 'followed');
    await hideDeployment(api, api.namespace, 'followed');
    const text = await lost.text();
    expect(text.match(/^data: followed-\S+ hello$/gm)).toHaveLength(2);
    expect(text).toContain('"reason":"access-lost"');
  });
});

/** Creates a database, and records that an operator runs it. Returns the name of its resource. */
async function runningDatabase(user: string, name: string, more: object = {}): Promise<string> {
  const body = { name, engine: 'postgres', ...more };
  const made = await api.call(user, 'POST', '/api/v1/databases', { body });
  await finishOldestOperation(api, made.body.database.resourceName);
  return made.body.database.resourceName;
}

describe('the cluster endpoints of a database', () => {
  it('return its own pods and their logs', async () => {
    const resourceName = await runningDatabase('alice', 'stock');
    for (const instance of [resourceName, 'another']) {
      const labels = { 'app.kubernetes.io/instance': instance };
      const pod = {
        metadata: { name: `${instance}-0`, namespace: api.namespace, labels },
        spec: { containers: [{ name: 'postgres', image: 'postgres:17' }] },
      };
      await api.kube().create(pods, pod, { fieldManager });
    }
    const path = '/api/v1/databases/stock';
    await eventually(async () => {
      const { items } = (await api.call('alice', 'GET', `${path}/pods`)).body;
      expect(items).toMatchObject([{ name: `${resourceName}-0`, revision: null, ready: true }]);
    });
    const podLogs = vi.spyOn(api.kube(), 'podLogs').mockResolvedValue('ready\n');
    onTestFinished(() => podLogs.mockRestore());
    const logs = await api.call('alice', 'GET', `${path}/logs?allPods=true`);
    expect(logs.body).toBe(`${resourceName}-0 ready\n`);
    expect(podLogs.mock.calls).toMatchObject([[{ tailLines: 500 }]]);
    const previous = await api.call('alice', 'GET', `${path}/logs?previous=true`);
    expect(previous.body.detail).toContain("hasn't restarted");
    const both = await api.call('alice', 'GET', `${path}/logs?allPods=true&pod=a`);
    expect(both.body.errors).toMatchObject([{ field: 'query.allPods' }]);
  });
});

describe('without a cluster', () => {
  it('requests that need the cluster return 503, and all others work', async () => {
    const own = await startTestApi();
    const body = { identifier: 'alone', image: 'nginx:1.27' };
    const made = await own.call('alice', 'POST', create, { body });
    expect(made.status).toBe(202);
    await finishOldestRevision(own, 'alone');
    await showDeployment(own, made.body);
    for (const subresource of ['pods', 'events', 'logs', 'runs']) {
      const response = await own.call('alice', 'GET', `${deploymentsPath}/alone/${subresource}`);
      expect({ part: subresource, status: response.status }).toEqual({
        part: subresource,
        status: 503,
      });
      expect(response.headers.get('retry-after')).not.toBeNull();
    }
    expect((await own.call('alice', 'POST', `${create}?dryRun=server`, { body })).status).toBe(503);
    const read = () => own.call('alice', 'GET', `${deploymentsPath}/alone`);
    const before = await read();
    expect(before).toMatchObject({ status: 200, body: { health: 'Healthy' } });
    await own.observed.recordReading(1);
    const during = await eventually(async () => {
      const response = await read();
      expect(response.body).toMatchObject({ health: 'Unknown', healthReason: 'NotRead' });
      return response;
    });
    const { parts } = (
      await own.call('alice', 'GET', '/api/v1/overview', { headers: { prefer: 'wait=10' } })
    ).body;
    expect(parts).toContainEqual(expect.objectContaining({ summary: '1 in total, 1 unknown' }));
    expect(during.headers.get('etag')).not.toBe(before.headers.get('etag'));
    await own.stop();
  });
});
