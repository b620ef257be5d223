import { fromBinary } from '@bufbuild/protobuf';
import { connectPostgres } from '@windlass/postgres';
import { RevisionWakeSchema } from '@windlass/proto/deployment/v1';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually, ownServer, startNats, testNats, testPostgres } from '@windlass/testkit';
import { connect } from 'nats';
import { describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';

const create = '/api/v1/deployments/requests/create';

/** Creates some deployments, and returns their identifiers. */
async function accepted(api: TestApi, prefix: string, count: number): Promise<readonly string[]> {
  const identifiers = Array.from({ length: count }, (_, index) => `${prefix}-${index}`);
  await Promise.all(
    identifiers.map(async (identifier) => {
      const body = { identifier, image: 'nginx:1.27' };
      expect((await api.call('alice', 'POST', create, { body })).status).toBe(202);
    }),
  );
  return identifiers;
}

/** The content of the stream of revisions: identifiers in order, and the IDs of the messages. */
async function relayed(url: string, prefix: string) {
  const connection = await connect({ servers: url });
  try {
    const manager = await connection.jetstreamManager();
    const stream = `${prefix.toUpperCase()}_REVISIONS`;
    const { state } = await manager.streams.info(stream);
    const wakes = [];
    for (let seq = state.first_seq; seq <= state.last_seq && state.messages > 0; seq += 1) {
      const message = await manager.streams.getMessage(stream, { seq });
      wakes.push({
        identifier: fromBinary(RevisionWakeSchema, message.data).identifier,
        id: message.header.get('Nats-Msg-Id'),
        traceparent: message.header.get('traceparent'),
      });
    }
    return wakes;
  } finally {
    await connection.close();
  }
}

/** Rows are marked as sent after JetStream confirms them, when messages can already be read. */
function allSent(api: TestApi): Promise<void> {
  return eventually(async () =>
    expect(await api.journal.outboxLag()).toEqual({ oldestMs: 0, unsent: 0 }),
  );
}

describe('the relay', () => {
  it('publishes every accepted revision once, with its trace', async () => {
    const nats = await testNats();
    const api = await startTestApi({ nats });
    const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
    const body = { identifier: 'traced', image: 'nginx:1.27' };
    await api.call('alice', 'POST', create, { body, headers: { traceparent } });
    await api.call('alice', 'POST', '/api/v1/deployments/traced/restart', {
      headers: { traceparent },
    });
    await eventually(async () => {
      const wakes = await relayed(nats.url, nats.prefix);
      expect(wakes.map(({ identifier }) => identifier)).toEqual(['traced', 'traced']);
      expect(wakes[0]?.traceparent).toContain('0af7651916cd43dd8448eb211c80319c');
    });
    await allSent(api);
    await api.stop();
    await nats.drop();
  });

  it('publishes the rows behind failing ones, and retries the failing rows', async () => {
    const nats = await testNats();
    const api = await startTestApi({ nats });
    const log = createLog({ app: 'test', level: 'error', format: 'text' });
    const postgres = await connectPostgres({
      url: api.databaseUrl,
      poolMax: 2,
      tls: null,
      log,
      metrics: createMetrics('test'),
    });
    // More than a batch, and older than all others.
    await postgres.pool.query(`
      INSERT INTO outbox (id, identifier, request_id, revision)
      SELECT lpad(n::text, 32, '0')::uuid, 'not a name', gen_random_uuid(), 1
        FROM generate_series(1, 130) n`);
    await accepted(api, 'behind', 1);
    await eventually(async () => expect(await relayed(nats.url, nats.prefix)).toHaveLength(1));
    expect(api.logLines.filter((line) => line.includes('outbox_row_invalid'))).not.toEqual([]);
    await postgres.pool.query(`UPDATE outbox SET identifier = 'repaired' WHERE sent_at IS NULL`);
    await allSent(api);
    await postgres.close();
    await api.stop();
    await nats.drop();
  });

  it('is safe with several processes on one outbox', async () => {
    const [nats, database] = [await testNats(), await testPostgres()];
    const options = { nats, databaseUrl: database.url };
    const apis = await Promise.all([1, 2, 3].map(() => startTestApi(options)));
    const created = await Promise.all(apis.map((api, index) => accepted(api, `many-${index}`, 40)));
    await eventually(async () => {
      const wakes = await relayed(nats.url, nats.prefix);
      const names = wakes.map(({ identifier }) => identifier);
      expect(names.toSorted()).toEqual(created.flat().toSorted());
      expect(new Set(wakes.map(({ id }) => id)).size).toBe(names.length);
    });
    for (const api of apis) await api.stop();
    await nats.drop();
    await database.drop();
  });

  it('keeps accepted revisions during a NATS outage, and publishes them after it', async () => {
    const own = await ownServer(startNats, {});
    const nats = { url: own.current().url, prefix: 'outage' };
    const api = await startTestApi({ nats });
    const before = await accepted(api, 'before', 3);
    await eventually(async () => expect(await relayed(nats.url, nats.prefix)).toHaveLength(3));
    await allSent(api);
    await own.current().process.kill();
    const during = await accepted(api, 'during', 20);
    expect((await api.journal.outboxLag()).unsent).toBe(20);
    await eventually(async () => (await api.call(null, 'GET', '/ready')).status === 200);
    await own.restart();
    await eventually(
      async () => {
        const names = (await relayed(nats.url, nats.prefix)).map(({ identifier }) => identifier);
        expect(new Set(names)).toEqual(new Set([...before, ...during]));
        expect(names).toHaveLength(23);
      },
      { deadlineMs: 30_000 },
    );
    await allSent(api);
    const after = await accepted(api, 'after', 1);
    await eventually(async () => {
      const names = (await relayed(nats.url, nats.prefix)).map(({ identifier }) => identifier);
      expect(names.at(-1)).toBe(after[0]);
    });
    await api.stop();
    await own.drop();
  });

  it('starts without NATS, accepts requests, and connects later', async () => {
    const own = await ownServer(startNats, {});
    const nats = { url: own.current().url, prefix: 'later' };
    await own.current().process.kill();
    const api = await startTestApi({ nats });
    const created = await accepted(api, 'early', 5);
    await own.restart();
    await eventually(
      async () => {
        const names = (await relayed(nats.url, nats.prefix)).map(({ identifier }) => identifier);
        expect(names.toSorted()).toEqual([...created].toSorted());
      },
      { deadlineMs: 30_000 },
    );
    await api.stop();
    await own.drop();
  });

  it('measures the lag', async () => {
    const api = await startTestApi({ nats: null });
    await accepted(api, 'lagging', 2);
    await eventually(async () => {
      const ready = await api.call(null, 'GET', '/ready');
      expect([ready.status, ready.body]).toEqual([
        200,
        {
          status: 'ready',
          dependencies: { nats: 'unavailable', postgres: 'ready', teams: 'ready' },
        },
      ]);
    });
    await eventually(
      async () => {
        const text = await api.metrics.text();
        expect(text).toMatch(/windlass_outbox_unsent\{[^}]*\} 2/);
        expect(text).toMatch(/windlass_outbox_oldest_seconds\{[^}]*\} (?!0$)[0-9.]+/m);
      },
      { deadlineMs: 30_000 },
    );
    await api.stop();
  });
});
