/** No worker runs in these tests, so all messages are the API's. */
import { eventually, ownServer, startNats, testNats } from '@windlass/testkit';
import { connect } from 'nats';
import { expect, it, onTestFinished } from 'vitest';
import { startTestApi, type TestApi } from '../testing/test-api.ts';

async function create(api: TestApi, identifier: string, headers = {}): Promise<void> {
  const body = { identifier, image: 'nginx:1.27' };
  const path = '/api/v1/deployments/requests/create';
  expect((await api.call('alice', 'POST', path, { body, headers })).status).toBe(202);
}

/** The last message of a stream. */
async function readLast({ url, prefix }: { url: string; prefix: string }, kind: string) {
  const connection = await connect({ servers: url });
  try {
    const { streams } = await connection.jetstreamManager();
    const stream = `${prefix.toUpperCase()}_${kind}`;
    const { last_seq: seq } = (await streams.info(stream)).state;
    const { subject, header } = await streams.getMessage(stream, { seq });
    return { seq, key: subject.split('.').at(-1), traceparent: header.get('traceparent') };
  } finally {
    await connection.close();
  }
}

const isConnected = async (api: TestApi) =>
  (await api.call(null, 'GET', '/ready')).body.dependencies.nats === 'ready';

it('publishes a message for whatever it accepts or cancels, in the trace of the request', async () => {
  const nats = await testNats();
  onTestFinished(nats.drop);
  const api = await startTestApi({ nats });
  onTestFinished(api.stop);
  await eventually(() => isConnected(api));
  const expectLast = (kind: string, message: object) =>
    eventually(async () => expect(await readLast(nats, kind)).toMatchObject(message));

  const traceId = '0af7651916cd43dd8448eb211c80319c';
  await create(api, 'web', { traceparent: `00-${traceId}-b7ad6b7169203331-01` });
  await expectLast('REVISIONS', {
    seq: 1,
    key: 'web',
    traceparent: expect.stringContaining(traceId),
  });
  await api.call('alice', 'POST', '/api/v1/deployments/web/restart');
  await expectLast('REVISIONS', { seq: 2, key: 'web' });

  const body = { name: 'orders', engine: 'postgres' };
  await api.call('alice', 'POST', '/api/v1/databases', { body });
  const { resourceName, namespace } = (await api.call('alice', 'GET', '/api/v1/databases/orders'))
    .body;
  const key = `${resourceName}=${namespace}`;
  await expectLast('DATABASES', { seq: 1, key });
  const { items } = (await api.call('alice', 'GET', '/api/v1/databases/orders/operations')).body;
  await api.call('alice', 'POST', `/api/v1/operations/${items[0].id}/cancel`);
  await expectLast('DATABASES', { seq: 2, key });
});

it('accepts changes while NATS is down, reports that they wait, and publishes again afterwards', async () => {
  const own = await ownServer(startNats, {});
  onTestFinished(own.drop);
  const nats = { url: own.current().url, prefix: 'outage' };
  await own.current().process.kill();
  const api = await startTestApi({ nats });
  onTestFinished(api.stop);
  await create(api, 'before-the-first-connection');
  await own.restart();
  await eventually(() => isConnected(api));
  await own.current().process.kill();
  await create(api, 'during-an-outage');
  const ready = await api.call(null, 'GET', '/ready');
  expect(ready).toMatchObject({ status: 200, body: { dependencies: { nats: 'unavailable' } } });
  await eventually(async () =>
    expect(await api.metrics.text()).toMatch(/windlass_changes_due\{kind="revision".*\} 2$/m),
  );
  await own.restart();
  await eventually(async () => expect(await api.metrics.text()).toMatch(/nats_connected.* 1$/m));
  await create(api, 'after');
  await eventually(async () =>
    expect(await readLast(nats, 'REVISIONS')).toMatchObject({ key: 'after' }),
  );
});
