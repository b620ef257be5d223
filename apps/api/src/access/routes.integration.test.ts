/**
 * Who is denied a shell or a tunnel. The command line's access.slow.test.ts tests the connections
 * that are allowed.
 */
import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { required } from '@windlass/base';
import { deployments, fieldManager, pods, services } from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import type { Pod } from '../common/cluster/schemas.ts';
import { createDeploymentCalls } from '../testing/deployment-calls.ts';
import { startTestApi, type TestApi } from '../testing/test-api.ts';
import { finishOldestOperation } from '../testing/worker-stand-in.ts';

/** The cluster's controllers and KWOK also handle the pods of other tests. */
const patience = { deadlineMs: 60_000 };
const exec = 'deployments/web/exec?stdin=true';
let api: TestApi;
const { runningInCluster } = createDeploymentCalls(() => api);

beforeAll(async () => {
  const env = { IMAGE_ALLOW_LIST: 'docker.io/library/**' };
  api = await startTestApi({ env, kubernetes: true, kubedb: true, nats: null });
  await api.setTeams([
    { namespace: api.namespace, team: 'shop', users: ['alice'], roles: { dan: 'deployer' } },
  ]);
  await runningInCluster('web');
  await runningInCluster('host');
  await runningInCluster('mirrored');
  await startDatabase('orders');
  await waitForPod('deployments/web');
  await waitForPod('databases/orders');
});
afterAll(() => api.stop());

/** Creates a database, and the pod and the Service that its operator would create. */
async function startDatabase(name: string): Promise<void> {
  const body = { name, engine: 'postgres' };
  const created = await api.call('alice', 'POST', '/api/v1/databases', { body });
  const { resourceName } = created.body.database;
  await finishOldestOperation(api, resourceName);
  const labels = { 'app.kubernetes.io/instance': resourceName };
  const metadata = { name: resourceName, namespace: api.namespace, labels };
  const pod = { metadata, spec: { containers: [{ name: 'postgres', image: 'postgres:17' }] } };
  const service = { metadata, spec: { selector: labels, ports: [{ port: 5432 }] } };
  await api.kube().create(pods, pod, { fieldManager });
  await api.kube().create(services, service, { fieldManager });
}

async function waitForPod(path: string): Promise<void> {
  await eventually(async () => {
    const { body } = await api.call('alice', 'GET', `/api/v1/${path}/pods`);
    expect(body.items).toMatchObject([{ ready: true }]);
  }, patience);
}

/** The status of the handshake. */
function knock(path: string, user: string, more = {}): Promise<number> {
  const headers = { 'x-user-id': user, ...more };
  const socket = new WebSocket(`${api.url}/api/v1/${path}`, { headers });
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  socket.on('open', () => resolve(101));
  socket.on('unexpected-response', (_, { statusCode = 0 }) => resolve(statusCode));
  socket.on('error', reject);
  return promise.finally(() => socket.terminate());
}

describe('access to pods', () => {
  it.each([exec, 'deployments/web/tunnel?port=1', 'databases/orders/tunnel'])(
    'denies deployers, viewers, strangers and browsers (%#)',
    async (path) => {
      expect([await knock(path, 'viewer'), await knock(path, 'eve')]).toEqual([404, 404]);
      expect(await knock(path, 'dan')).toBe(403);
      expect(await knock(path, 'alice', { origin: api.url })).toBe(403);
      expect((await api.call('alice', 'GET', `/api/v1/${path}`)).status).toBe(400);
    },
  );

  it("keeps even admins out of a pod on the node's network", async () => {
    const spec = { template: { spec: { hostNetwork: true } } };
    const key = { namespace: api.namespace, name: 'host' };
    await api.kube().mergePatch(deployments, key, { spec }, { fieldManager: 'kubectl' });
    for (const path of ['tunnel?port=1', 'exec'])
      await eventually(async () => {
        expect(await knock(`deployments/host/${path}`, 'root')).toBe(422);
      }, patience);
  });

  it('judges the image that was requested, and not what a webhook made of it', async () => {
    const { namespace } = api;
    const path = '/api/v1/deployments/mirrored';
    const knockAt = (image: string) =>
      eventually(async () => {
        const listed: Pod[] = (await api.call('alice', 'GET', `${path}/pods`)).body.items;
        const pod = listed.find((each) => each.ready && each.image === image);
        return knock(`deployments/mirrored/exec?pod=${required(pod, image).name}`, 'alice');
      }, patience);
    const run = async () => {
      const options = { body: { command: ['true'] }, headers: { 'x-request-id': randomUUID() } };
      return (await api.call('alice', 'POST', `${path}/runs`, options)).status;
    };
    await waitForPod('deployments/mirrored');
    const [{ name }] = (await api.call('alice', 'GET', `${path}/pods`)).body.items;
    const { spec } = await api.kube().get(pods, { namespace, name });
    const containers = spec?.containers.map((each) => ({ ...each, image: 'mirror.test/a:1' }));
    await api
      .kube()
      .mergePatch(pods, { namespace, name }, { spec: { containers } }, { fieldManager });
    expect(await knockAt('mirror.test/a:1')).toBe(101);

    // Kubernetes attributes a webhook's change to the writer whose request it has changed.
    const setImage = (image: string, writer: string) => {
      const template = { spec: { containers: [{ name: spec?.containers[0]?.name, image }] } };
      const key = { namespace, name: 'mirrored' };
      return api
        .kube()
        .mergePatch(deployments, key, { spec: { template } }, { fieldManager: writer });
    };
    await setImage('mirror.test/b:1', fieldManager);
    expect([await knockAt('mirror.test/b:1'), await run()]).toEqual([101, 202]);
    await setImage('forbidden.test/c:1', 'kubectl');
    expect([await knockAt('forbidden.test/c:1'), await run()]).toEqual([422, 422]);
  });

  it('ignores other upgrades, and closes the connection after a rejected one', async () => {
    const send = (path: string, headers: string) => {
      const socket = connect(Number(new URL(api.url).port), '127.0.0.1');
      socket.write(`GET /api/v1/${path} HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n\r\n`);
      return text(socket.setTimeout(60_000, () => socket.destroy()));
    };
    const login = 'X-User-ID: alice';
    expect(await send('me', `${login}\r\nConnection: upgrade, close\r\nUpgrade: h2c`)).toContain(
      '200 OK',
    );
    expect(await send(exec, 'Connection: upgrade\r\nUpgrade: websocket')).toContain('HTTP/1.1 401');
  });
});
