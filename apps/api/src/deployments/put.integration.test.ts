/** PUT, with a stand-in for the worker. apps/single-pod tests it with real workers and kubectl. */

import { newUuid } from '@windlass/base';
import { readPod } from '@windlass/deployment-model';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createDeploymentCalls, newer, summarize, web } from '../testing/deployment-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import {
  finishOldestRevision,
  hideDeployment,
  showDeployment,
} from '../testing/worker-stand-in.ts';

const deployments = '/api/v1/deployments';
let api: TestApi;
beforeAll(async () => {
  const env = { NAMESPACE_ALLOW_LIST: 'default,shop' };
  api = await startTestApi({
    limits: { openRevisionsMax: 3 },
    nats: null,
    env: { ...env, QUOTA_REPLICAS_MAX: '100' },
  });
});
afterAll(() => api.stop());

const { put, applied } = createDeploymentCalls(() => api);

async function remove(name: string): Promise<void> {
  await api.call('alice', 'DELETE', `${deployments}/${name}`);
  await finishOldestRevision(api, name);
}

describe('PUT /deployments/:id', () => {
  it('creates, changes nothing when repeated (even before it is applied), then updates', async () => {
    const created = await put('web', { image: web.image });
    expect(summarize(created)).toBe('202 CREATE 1');
    expect(created.body).toMatchObject({ namespace: 'default', spec: { replicas: 1 } });
    expect(summarize(await put('web', { image: web.image }))).toBe('200 CREATE 1');
    await finishOldestRevision(api, 'web');
    expect(summarize(await put('web', { image: web.image, replicas: 1 }))).toBe('200 CREATE 1');
    const updated = await put('web', newer);
    expect(summarize(updated)).toBe('202 UPDATE 2');
    expect(updated.body).toMatchObject({ id: created.body.id, spec: newer });
  });

  it('accepts what Kubernetes accepts', async () => {
    const body = {
      image: '[2001:db8::1]:5000/shop/web:1.0',
      labels: { 'helm.sh/chart': 'web-1.2.3' },
      annotations: { 'kubernetes.io/change-cause': 'Release 7', 'checksum/config': 'abc' },
      env: [{ name: 'Logging:Level', value: 'info' }],
      resources: { limits: { cpu: 0.5, memory: 129e6, 'example.com/gpu': 1 } },
    };
    const resources = { limits: { cpu: '0.5', memory: '129000000', 'example.com/gpu': '1' } };
    expect((await put('usual', body)).body).toMatchObject({ spec: { ...body, resources } });
  });

  it('accepts a no-op even if the queue is full', async () => {
    for (const replicas of [0, 1, 2]) await put('full', { ...web, replicas });
    expect(summarize(await put('full', web))).toBe('200 UPDATE 3');
    expect(summarize(await put('full', newer))).toBe('409 queue-full');
  });

  it('retries after a failed creation, update or deletion', async () => {
    await put('failing', web);
    await finishOldestRevision(api, 'failing', { kind: 'failure' });
    await applied('failing');
    await put('failing', newer);
    await finishOldestRevision(api, 'failing', { kind: 'failure' });
    expect((await applied('failing', newer)).revision).toBe(4);
    await api.call('alice', 'DELETE', `${deployments}/failing`);
    await finishOldestRevision(api, 'failing', { kind: 'failure' });
    expect(summarize(await put('failing', newer))).toBe('202 UPDATE 6');
  });

  it('keeps a pause and a restart, but undoes a scale and a rollback', async () => {
    const operate = async (operation: string, body?: object) => {
      await api.call('alice', 'POST', `${deployments}/operated/${operation}`, { body });
      await finishOldestRevision(api, 'operated');
    };
    await applied('operated');
    await applied('operated', newer);
    await operate('restart');
    await operate('pause');
    expect(summarize(await put('operated', newer))).toBe('200 PAUSE 4');
    await operate('scale', { replicas: 5 });
    expect((await applied('operated', newer)).spec).toMatchObject({ ...newer, paused: true });
    await operate('rollback', { revision: 1 });
    expect((await applied('operated', newer)).spec).toMatchObject(newer);
  });

  it('is rejected during a deletion, and recreates the deployment afterwards', async () => {
    const first = await applied('reborn');
    await api.call('alice', 'DELETE', `${deployments}/reborn`);
    expect(summarize(await put('reborn', web))).toBe('409 deletion-in-progress');
    await finishOldestRevision(api, 'reborn');
    const second = await put('reborn', web);
    expect(summarize(second)).toBe('202 CREATE 3');
    expect(second.body.id).not.toBe(first.id);
  });

  it("reveals nothing about another user's deployment, but lets an admin change it", async () => {
    const { id } = await applied('private');
    for (const headers of [{}, { 'if-none-match': '*' }]) {
      const rejected = await put('private', web, headers, 'mallory');
      expect(summarize(rejected)).toBe('409 identifier-taken');
      expect(JSON.stringify(rejected.body)).not.toContain(id);
    }
    expect((await put('private', newer, {}, 'root')).body).toMatchObject({ id, userId: 'alice' });
  });

  it('keeps the namespace, and rejects another one', async () => {
    await applied('settled', { ...web, namespace: 'shop' });
    expect((await put('settled', web)).body).toMatchObject({ namespace: 'shop', revision: 1 });
    expect(await put('settled', { ...web, namespace: 'default' })).toMatchObject({
      status: 400,
      body: { errors: [{ field: 'namespace', message: expect.stringContaining('from shop') }] },
    });
  });

  it('respects If-Match and If-None-Match', async () => {
    const mismatch = '412 version-mismatch';
    expect(summarize(await put('guarded', web, { 'if-match': '*' }))).toBe(mismatch);
    expect(summarize(await put('guarded', web, { 'if-match': '"1"' }))).toBe(mismatch);
    expect(summarize(await put('guarded', web, { 'if-none-match': '"1"' }))).toMatch(/^400/);
    const onlyNew = { 'if-none-match': '*', 'x-request-id': 'only-new' };
    expect(summarize(await put('guarded', web, onlyNew))).toBe('202 CREATE 1');
    expect(summarize(await put('guarded', web, onlyNew))).toBe('200 CREATE 1');
    expect(summarize(await put('guarded', web, { 'if-none-match': '*' }))).toBe(mismatch);
    expect(summarize(await put('guarded', newer, { 'if-match': '"1"' }))).toBe('202 UPDATE 2');
    expect(summarize(await put('guarded', newer, { 'if-match': '"1"' }))).toBe(mismatch);
  });

  it('checks the rules, the policy and the quota, and is in the audit trail', async () => {
    const call = async (body: object) => summarize(await put('checked', body, {}, 'carol'));
    const rejections = async () => [
      await call({ ...web, identifier: 'checked' }),
      await call({ ...web, securityContext: { privileged: true } }),
      await call({ ...web, replicas: 101 }),
    ];
    const rejected = ['400 validation-failed', '422 policy-violation', '403 quota-exceeded'];
    expect(await rejections()).toEqual(rejected);
    await call(web);
    expect(await rejections()).toEqual(rejected);
    await call(web);
    await call(newer);
    await eventually(async () => {
      const { items } = (await api.call('carol', 'GET', '/api/v1/audit')).body;
      const entries = items.map(
        (each: Record<string, string>) => `${each['action']} ${each['target']} ${each['outcome']}`,
      );
      expect(entries.toSorted()).toEqual([
        'deployment.put checked policy-violation',
        'deployment.put checked policy-violation',
        'deployment.put checked quota-exceeded',
        'deployment.put checked quota-exceeded',
        'request.create checked accepted',
        'request.update checked accepted',
      ]);
    });
  });

  it('waits for the rollout even if it changes nothing', async () => {
    const { body } = await put('awaited', web);
    const waiting = put('awaited?wait=rollout', web);
    await finishOldestRevision(api, 'awaited');
    await showDeployment(api, body);
    expect(await waiting).toMatchObject({ status: 200, body: { waited: { outcome: 'healthy' } } });
  });

  it('repairs the cluster once, even if the result of the repair is not recorded yet', async () => {
    await applied('vanished');
    await hideDeployment(api, 'default', 'vanished');
    expect(summarize(await put('vanished', web))).toBe('202 UPDATE 2');
    expect(summarize(await put('vanished', web))).toBe('200 UPDATE 2');
    await finishOldestRevision(api, 'vanished');
    expect(summarize(await put('vanished', web))).toBe('200 UPDATE 2');
  });

  it('restores a removed field, but only once if a webhook removes it again', async () => {
    const spec = { ...web, args: ['-v'] };
    const { body } = await put('stripped', spec);
    const runs = (container: object) => {
      const pods = { spec: { containers: [{ name: 'app', image: web.image, ...container }] } };
      return showDeployment(api, body, { running: readPod(pods, '') });
    };
    await finishOldestRevision(api, 'stripped');
    await runs({ args: spec.args });
    await runs({});
    await runs({ command: ['sh'] });
    await runs({ command: ['sh'] });
    expect(summarize(await put('stripped', spec))).toBe('202 UPDATE 2');
    await finishOldestRevision(api, 'stripped');
    await runs({});
    await runs({ command: ['sh'] });
    expect(summarize(await put('stripped', spec))).toBe('200 UPDATE 2');
  });

  it("compares an adopted deployment's own container, and only the labels of its pods", async () => {
    const spec = { ...web, labels: { app: 'pods' } };
    const id = newUuid();
    await api.requests.acceptRequest({
      id,
      idempotencyKey: id,
      scope: { userId: 'alice' },
      actor: { userId: 'alice', role: 'user', remoteAddress: null },
      payloadHash: id,
      identifier: 'adopted',
      namespace: 'default',
      spec,
      adopted: {
        name: 'old',
        container: 'app',
        uid: `uid-${id}`,
        podHash: '',
        selectorLabels: {},
        managedBy: null,
      },
      quota: { deploymentsMax: 0, replicasMax: 0 },
      traceparent: null,
    });
    await finishOldestRevision(api, 'adopted');
    const fields = ['metadata.labels.app', 'spec.template.spec.containers[name=app].image'];
    const runs = (image: string) => {
      const pods = {
        metadata: { labels: spec.labels },
        spec: { containers: [{ name: 'app', image }] },
      };
      const outsideChanges = [{ manager: 'helm', at: null, fields }];
      const shown = { labels: { app: 'own' }, running: readPod(pods, 'app') };
      return showDeployment(api, { id }, { ...shown, outsideChanges });
    };
    await runs(web.image);
    expect(summarize(await put('adopted', spec))).toBe('200 ADOPT 1');
    await runs('nginx:edited');
    expect(summarize(await put('adopted', spec))).toBe('202 UPDATE 2');
  });

  it('applies both creations if two different ones are concurrent', async () => {
    const responses = await Promise.all([put('rivals', web), put('rivals', newer)]);
    expect(responses.map(summarize).toSorted()).toEqual(['202 CREATE 1', '202 UPDATE 2']);
  });
});

describe('a retry with the same request ID', () => {
  const id = (name: string) => ({ 'x-request-id': name });

  it('undoes no later change, whether the PUT created, updated or did nothing', async () => {
    await applied('retried', web, id('created'));
    await applied('retried', newer, id('updated'));
    expect(summarize(await put('retried', newer, id('unchanged')))).toBe('200 UPDATE 2');
    await applied('retried', { image: 'nginx:1.29' });
    expect(summarize(await put('retried', web, id('created')))).toBe('200 UPDATE 3');
    expect(summarize(await put('retried', newer, id('updated')))).toBe('200 UPDATE 3');
    expect(summarize(await put('retried', newer, id('unchanged')))).toBe('200 UPDATE 3');
    const mismatch = '422 idempotency-payload-mismatch';
    expect(summarize(await put('retried', newer, id('created')))).toBe(mismatch);
    expect(summarize(await put('another', web, id('created')))).toBe(mismatch);
  });

  it('is a conflict after the deletion, and creates nothing', async () => {
    const body = { identifier: 'late', ...web };
    const post = () =>
      api.call('alice', 'POST', `${deployments}/requests/create`, { body, headers: id('late-1') });
    const posted = (await post()).body;
    await finishOldestRevision(api, 'late');
    await remove('late');
    const old = await applied('late', web, id('late-2'));
    await applied('late', newer, id('late-3'));
    await remove('late');
    const conflictWith = ({ id: request }: { readonly id: string }) => ({
      status: 409,
      body: { code: 'conflict', request, detail: expect.stringContaining('a new X-Request-ID') },
    });
    const retries = async () => [
      await post(),
      await put('late', web, id('late-2')),
      await put('late', newer, id('late-3')),
    ];
    expect(await retries()).toMatchObject([posted, old, old].map(conflictWith));
    expect(summarize(await put('late', { image: 'nginx:1.29' }))).toBe('202 CREATE 6');
    expect(await retries()).toMatchObject([posted, old, old].map(conflictWith));
  });
});
