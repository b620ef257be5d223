import { eventually, ownServer, startNats, testKubernetes, testPostgres } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { startPod } from './testing/pod.ts';

const account = (limits: string) =>
  `accounts { ACME { users: [{ user: windlass }], jetstream { ${limits} } } }
   no_auth_user: windlass`;

it('reports a NATS account limit that is too low, and recovers when it is raised', async () => {
  const options = { config: account('max_streams: 2') };
  const [database, cluster, server] = await Promise.all([
    testPostgres(),
    testKubernetes(),
    ownServer(startNats, options),
  ]);
  const nats = { url: server.current().url, prefix: 'acme', drop: server.drop };
  const pod = startPod('limited', { database, nats, cluster });
  onTestFinished(async () => {
    pod.signal('SIGTERM');
    await pod.exited;
    await Promise.all([nats.drop(), cluster.drop(), database.drop()]);
  });
  const url = await pod.url();
  const headers = { 'x-user-id': 'ada', 'content-type': 'application/json' };
  const get = async (path: string) =>
    JSON.parse(await (await fetch(url + path, { headers })).text());
  const body = JSON.stringify({ image: 'nginx:1' });
  // A PUT is safe to repeat, for example after a 503 because the shared PostgreSQL was busy.
  await eventually(async () => {
    const response = await fetch(`${url}/api/v1/deployments/web`, { method: 'PUT', headers, body });
    if (!response.ok) throw new Error(await response.text());
  });

  await eventually(async () =>
    expect((await get('/api/v1/overview')).problems).toMatchObject([
      { name: 'NATS', severity: 'critical', causes: [expect.stringContaining('needs 3 streams')] },
    ]),
  );
  expect((await get('/ready')).dependencies.nats).toBe('unavailable');
  // Otherwise, Kubernetes would restart the API too, which would hide the reason.
  expect((await get('/health')).status).toBe('healthy');

  options.config = account('max_streams: 5, max_ack_pending: 100');
  await server.restart();
  await eventually(async () => {
    const deployment = await get('/api/v1/deployments/web');
    if (deployment.health !== 'Healthy') throw new Error(JSON.stringify(deployment));
  });
  await eventually(async () => expect((await get('/api/v1/overview')).problems).toEqual([]));
});
