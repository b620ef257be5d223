/** The pods, events, logs and graphs of deployments and databases, on a real API server with KWOK nodes. */
import { once } from 'node:events';
import { required } from '@windlass/base';
import { deployments, events, pods } from '@windlass/kube';
import { firstPage } from '@windlass/postgres/testing';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { readGraphSubject } from './deployments/graphs.ts';
import { createDeploymentCalls } from './testing/deployment-calls.ts';
import { startTestApi, type TestApi } from './testing/test-api.ts';
import {
  finishOldestOperation,
  finishOldestRevision,
  hideDeployment,
  showDeployment,
} from './testing/worker-stand-in.ts';

const create = '/api/v1/deployments/requests/create';
const deploymentsPath = '/api/v1/deployments';
const fieldManager = 'windlass';
/** The cluster's controllers and KWOK also handle the pods of other tests. */
const rolloutDeadlineMs = 45_000;
let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({ kubernetes: true, kubedb: true, env: { NAMESPACE_ALLOW_LIST: '*' } });
});
afterAll(() => api.stop());

const { applied, created, put, runningInCluster } = createDeploymentCalls(() => api);

/** Oldest first. */
async function listOutcomes(target: string, action: string): Promise<string[]> {
  const { items } = await api.journal.listAudit({ userId: null }, { target }, firstPage);
  const entries = items.filter((entry) => entry.action === action);
  return entries.map(({ outcome }) => outcome).toReversed();
}

describe('the cluster endpoints of a deployment', () => {
  it('list its pods, with readiness and node', async () => {
    const request = await runningInCluster('shown', { replicas: 2 });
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
    await runningInCluster('mixed');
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
    await runningInCluster('eventful');
    await runningInCluster('other');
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
    await runningInCluster('logging');
    const path = `${deploymentsPath}/logging/logs`;
    const own = await eventually(
      async () => {
        const list = await api.kube().list(pods, { namespace: api.namespace });
        const pod = list.items.find((each) => each.metadata.name?.startsWith('logging-'));
        return required(pod?.metadata.name, 'a pod');
      },
      { deadlineMs: rolloutDeadlineMs },
    );
    await eventually(
      async () => {
        const { items } = (await api.call('alice', 'GET', `${deploymentsPath}/logging/pods`)).body;
        expect(items).toMatchObject([{ ready: true }]);
      },
      { deadlineMs: rolloutDeadlineMs },
    );
    // KWOK's pods have no logs.
    const podLogs = vi
      .spyOn(api.kube(), 'podLogs')
      .mockResolvedValue({ text: 'hunter2\n', cutLines: 0 });
    onTestFinished(() => podLogs.mockRestore());
    const read = (query: string) => api.call('alice', 'GET', `${path}?${query}`);
    expect((await read(`pod=${own}&tailLines=5`)).body).toBe('hunter2\n');
    for (const query of ['pod=another-pod', 'container=sidecar', 'revision=1', 'run=none'])
      expect((await read(query)).status).toBe(404);
    await expect
      .poll(() => listOutcomes('logging', 'deployment.logs'))
      .toEqual(['accepted', ...Array(4).fill('not-found')]);

    const audit = vi.spyOn(api.journal, 'audit').mockRejectedValue(new Error('The disk is full.'));
    onTestFinished(() => audit.mockRestore());
    expect(await read('')).toMatchObject({ status: 500 });
  });

  it('follow logs until the client disconnects or the deployment is deleted', async () => {
    await runningInCluster('followed', { replicas: 2 });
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

    const audit = vi.spyOn(api.journal, 'audit').mockRejectedValue(new Error('The disk is full.'));
    const unaudited = await follow().finally(() => audit.mockRestore());
    expect(unaudited.status).toBe(500);
    expect(await unaudited.text()).not.toContain('hello');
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
    const podLogs = vi
      .spyOn(api.kube(), 'podLogs')
      .mockResolvedValue({ text: 'ready\n', cutLines: 0 });
    onTestFinished(() => podLogs.mockRestore());
    const logs = await api.call('alice', 'GET', `${path}/logs?allPods=true`);
    expect(logs.body).toBe(`${resourceName}-0 ready\n`);
    expect(podLogs.mock.calls).toMatchObject([[{ tailLines: 500 }]]);
    const previous = await api.call('alice', 'GET', `${path}/logs?previous=true`);
    expect(previous.body.detail).toContain("hasn't restarted");
    const both = await api.call('alice', 'GET', `${path}/logs?allPods=true&pod=a`);
    expect(both.body.errors).toMatchObject([{ field: 'query.allPods' }]);
    await expect
      .poll(() => listOutcomes('stock', 'database.logs'))
      .toEqual(['accepted', 'conflict']);
  });

  it('only record the rejection if the credentials are missing', async () => {
    await runningDatabase('alice', 'keyless');
    const response = await api.call('alice', 'GET', '/api/v1/databases/keyless/credentials');
    expect(response.status).toBe(409);
    await expect.poll(() => listOutcomes('keyless', 'database.credentials')).toEqual(['conflict']);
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
    const { parts } = (await own.call('alice', 'GET', '/api/v1/overview')).body;
    expect(parts).toContainEqual(expect.objectContaining({ summary: '1 in total, 1 unknown' }));
    expect(during.headers.get('etag')).not.toBe(before.headers.get('etag'));
    await own.stop();
  });
});

describe('the graphs', () => {
  const listLabels = async (user: string, path: string) => {
    const { body } = await api.call(user, 'GET', `/api/v1/${path}/graphs`);
    expect(body).toMatchObject({ graphs: [], note: expect.stringContaining('PROMETHEUS_URL') });
    return body.markers.map(({ label }: { label: string }) => label);
  };

  it('mark each revision, but only take limits from those that were applied', async () => {
    const toSpec = (memory: string) => ({ image: 'nginx:1.27', resources: { limits: { memory } } });
    for (let size = 101; size <= 126; size++) await applied('graphed', toSpec(`${size}Mi`));
    await put('graphed', toSpec('1Gi'));
    await finishOldestRevision(api, 'graphed', { kind: 'failure' });
    expect(await listLabels('alice', 'deployments/graphed')).toHaveLength(27);
    const subject = await readGraphSubject(api.requests, { userId: 'alice' }, 'graphed', 0);
    const limits = subject.markers.map(
      ({ at }) => subject.getBounds('memory', 'graphed', Date.parse(at)).limit,
    );
    expect([limits[0], limits.at(-1)]).toEqual(['126Mi', '101Mi']);
  });

  it("have none of a predecessor's revisions", async () => {
    await applied('reused');
    await api.call('alice', 'DELETE', `${deploymentsPath}/reused`);
    await finishOldestRevision(api, 'reused');
    await hideDeployment(api, api.namespace, 'reused');
    const request = await created('bob', 'reused');
    await finishOldestRevision(api, 'reused');
    await showDeployment(api, request);
    expect(await listLabels('root', 'deployments/reused')).toEqual(['#3']);
    expect((await api.call('alice', 'GET', `${deploymentsPath}/reused/graphs`)).status).toBe(404);
  });
});
