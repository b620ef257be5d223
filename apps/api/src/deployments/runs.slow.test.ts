/** One-off commands, against a real API server with KWOK nodes. */
import { deployments, jobs, KubeError } from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { createAdoptionCalls } from '../testing/adoption-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestRevision } from '../testing/worker-stand-in.ts';

let api: TestApi;

beforeAll(async () => {
  api = await startTestApi({ kubernetes: true, env: { IMAGE_VERSION_REQUIRED: 'true' } });
  await api.setTeams([{ namespace: api.namespace, team: 'shop' }]);
});
afterAll(() => api.stop());

const { deploy, adoptAs } = createAdoptionCalls(() => api);

describe('one-off commands', () => {
  /** Adopts a Deployment, and marks it as the worker would. Its pods change afterwards. */
  async function prepare(name: string, containers?: readonly object[]) {
    await deploy(name);
    const { id } = (await adoptAs(name, name)).body;
    await finishOldestRevision(api, name);
    const key = { namespace: api.namespace, name };
    const metadata = { annotations: { 'windlass.dev/request': id } };
    const patch = { metadata, spec: { template: { spec: { containers } } } };
    await api.kube().mergePatch(deployments, key, patch, { fieldManager: 'kubectl' });
    const path = `/api/v1/deployments/${name}`;
    const call = (method: string, rest: string, options = {}) =>
      api.call('root', method, `${path}${rest}`, options);
    const start = (body: object, headers = {}) => call('POST', '/runs', { body, headers });
    return { key, call, start };
  }

  it('start once per request ID, and keep their arguments out of the audit trail', async () => {
    const { key, call, start } = await prepare('n'.repeat(63));
    const [body, headers] = [{ command: ['psql', 'hunter2'] }, { 'x-request-id': 'once' }];
    const attempts = await Promise.all([1, 2, 3].map(() => start(body, headers)));
    expect(attempts.map(({ status }) => status).sort((a, b) => a - b)).toEqual([200, 200, 202]);
    expect((await start({ command: ['other'] }, headers)).status).toBe(422);
    expect((await start({})).status).toBe(400);
    expect((await start({ job: 'nightly' })).status).toBe(404);
    const name = await eventually(async (): Promise<string> => {
      const { items } = (await call('GET', '/runs')).body;
      expect(items).toMatchObject([{ state: 'succeeded', exitCode: 0, startedBy: 'root' }]);
      return items[0].name;
    });
    const { items } = (await api.call('root', 'GET', `/api/v1/audit?target=${key.name}`)).body;
    const details = items.flatMap(({ detail }: { detail: string | null }) => detail ?? []);
    expect(details).toEqual([`Started psql as ${name}; Images: shop:1`, 'Images: shop:1']);
    // A finished run keeps its pod. Its log needs no observed Deployment.
    await call('POST', `/runs/${name}/stop`);
    expect((await api.kube().get(jobs, { ...key, name })).spec?.activeDeadlineSeconds).toBe(3_900);
    expect((await call('GET', `/logs?run=${name}`)).body).toContain('KWOK');
    const other = await prepare('neighbour');
    expect((await other.call('GET', `/logs?run=${name}`)).status).toBe(404);
    expect((await other.call('POST', `/runs/${name}/stop`)).status).toBe(404);
  });

  it("pass args to the image's entrypoint, and not to the deployment's command", async () => {
    const app = { name: 'app', image: 'shop:1', command: ['serve'], args: ['--port=80'] };
    const { key, start } = await prepare('entered', [app]);
    const run = async (body: object) => {
      const { name } = (await start(body)).body;
      const job = await api.kube().get(jobs, { ...key, name });
      const { command, args } = job.spec?.template?.spec?.containers[0] ?? {};
      const { items } = (await api.call('root', 'GET', '/api/v1/audit?target=entered')).body;
      const entry = items.find(({ detail }: { detail: string | null }) => detail?.includes(name));
      return { command, args, audited: entry.detail.split(' as ')[0] };
    };
    expect(await run({ args: ['gitea', '$HOME'] })).toEqual({
      args: ['gitea', '$$HOME'],
      audited: 'Started gitea',
    });
    expect(await run({ command: ['mysql'], args: ['shop'] })).toEqual({
      command: ['mysql'],
      args: ['shop'],
      audited: 'Started mysql',
    });
    expect(await run({ args: ['-phunter2'] })).toMatchObject({ audited: 'Started a command' });
    expect((await start({ args: ['a'], job: 'nightly' })).status).toBe(400);
  });

  it('are limited to five at once, and can be stopped', async () => {
    const { call, start } = await prepare('busy');
    const body = { command: ['sleep', '600'] };
    const attempts = await Promise.all(Array.from({ length: 7 }, () => start(body)));
    const started = attempts.filter(({ status }) => status === 202);
    expect(started).toHaveLength(5);
    const name = started[0]?.body.name;
    const denial = new KubeError({ operation: 'patch', status: 403, reason: '', message: 'no' });
    const mergePatch = vi.spyOn(api.kube(), 'mergePatch').mockRejectedValue(denial);
    const denied = await call('POST', `/runs/${name}/stop`).finally(() => mergePatch.mockRestore());
    expect(denied.status).toBe(409);
    await eventually(async () => {
      const { items } = (await api.call('root', 'GET', '/api/v1/audit?target=busy')).body;
      const stops = items.filter(({ action }: { action: string }) => action === 'run.stop');
      expect(stops).toMatchObject([{ outcome: 'refused-by-kubernetes' }]);
    });
    await call('POST', `/runs/${name}/stop`);
    await eventually(async () => {
      const { items } = (await call('GET', `/runs?name=${name}`)).body;
      expect(items).toMatchObject([{ active: false, message: 'was stopped by root' }]);
    });
    expect((await start(body)).status).toBe(202);
  });

  it("get a sidecar's privileges no more than a change of the spec does", async () => {
    const app = { name: 'app', image: 'shop:1' };
    const securityContext = { capabilities: { add: ['NET_ADMIN'] } };
    const body = { command: ['sh'] };
    const guarded = await prepare('guarded', [
      app,
      { name: 'vpn', image: 'vpn:1', securityContext },
    ]);
    expect((await guarded.start(body)).status).toBe(202);
    const exposed = await prepare('exposed', [{ ...app, securityContext }]);
    for (const each of [body, { args: ['sh'] }])
      expect((await exposed.start(each)).body).toMatchObject({ code: 'policy-violation' });
  });
});
