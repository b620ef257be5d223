import type { Postgres } from '@windlass/postgres';
import { migrate } from '@windlass/postgres/migrate';
import { connectForTest, quietLog } from '@windlass/postgres/testing';
import {
  eventually,
  type OwnServer,
  ownServer,
  type RunningPostgres,
  startPostgres,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type AllStores, accepting, allStores, leasing, scaling } from './testing/test-store.ts';

/** These tests restart servers, which takes seconds each on a busy machine. */
describe('the store during outages of PostgreSQL', { timeout: 240_000 }, () => {
  let server: OwnServer<RunningPostgres>;
  let postgres: Postgres;
  let store: AllStores;
  beforeAll(async () => {
    // Accepted requests must survive the kill. By default, the server doesn't flush here.
    server = await ownServer(startPostgres, { durable: true });
    await migrate({ databaseUrl: server.current().url, log: quietLog });
    postgres = await connectForTest(server.current().url, 4);
    store = allStores(postgres);
  });
  afterAll(async () => {
    await postgres.close();
    await server.drop();
  });

  it('keeps every accepted request when PostgreSQL is killed and restarted under load', async () => {
    const promised = new Set<string>();
    const stop = new AbortController();
    const failures: unknown[] = [];
    let count = 0;
    const client = async () => {
      while (!stop.signal.aborted) {
        const identifier = `kill-${(count += 1)}`;
        try {
          const outcome = await store.acceptRequest(accepting(identifier));
          if (outcome.kind === 'accepted') promised.add(identifier);
          await store.changeRequest(scaling(identifier, 2));
          const leased = await store.leaseRevision(leasing(identifier));
          if (leased.kind !== 'leased') continue;
          await store.finishRevision({ lease: leased.revision, outcome: { kind: 'success' } });
        } catch (error) {
          failures.push(error);
        }
      }
    };
    const clients = Promise.all(Array.from({ length: 8 }, client));
    for (let round = 0; round < 3; round += 1) {
      const before = promised.size;
      await eventually(() => promised.size > before + 20);
      await server.current().process.kill();
      await server.restart();
    }
    const before = promised.size;
    await eventually(() => promised.size > before + 20);
    stop.abort();
    await clients;
    expect(failures.length).toBeGreaterThan(0);
    for (const error of failures) expect(error).toMatchObject({ code: 'unavailable' });
    const { rows } = await postgres.pool.query<{ readonly identifier: string }>(
      `SELECT x.identifier
         FROM identifiers x
         JOIN deployment_requests q ON q.id = x.request_id
         JOIN revisions r ON r.identifier = x.identifier AND r.revision = 1
         JOIN idempotency_keys k ON k.request_id = q.id
         JOIN audit_log a ON a.target = x.identifier AND a.revision = 1
         JOIN activity f ON f.request_id = q.id AND f.type = 'request.created'`,
    );
    const stored = rows.map(({ identifier }) => identifier);
    expect(new Set(stored).size).toBe(stored.length);
    expect([...promised].filter((identifier) => !stored.includes(identifier))).toEqual([]);
    const { pool } = postgres;
    // A connection may still be opening.
    await eventually(() =>
      expect({ used: pool.totalCount - pool.idleCount, waiting: pool.waitingCount }).toEqual({
        used: 0,
        waiting: 0,
      }),
    );
  });

  it('throws unavailable during an outage, within the deadline, and recovers', async () => {
    await server.current().stop();
    await expect(postgres.ping()).rejects.toMatchObject({ code: 'unavailable' });
    await expect(
      store.listRequests({ userId: null }, {}, { limit: 1, after: null }),
    ).rejects.toMatchObject({ code: 'unavailable' });
    await expect(store.acceptRequest(accepting('outage'))).rejects.toMatchObject({
      code: 'unavailable',
    });
    await server.restart();
    await postgres.ping();
    expect((await store.acceptRequest(accepting('outage'))).kind).toBe('accepted');
    expect(await postgres.metrics.text()).toMatch(
      /windlass_postgres_batch_items_count\{[^}]*operation="accept"/,
    );
  });

  it('times out if the server keeps its connections open but does not respond', async () => {
    await postgres.ping();
    await server.current().process.pause();
    try {
      // The signal takes a moment to arrive.
      await eventually(async () => {
        await expect(postgres.ping()).rejects.toMatchObject({ code: 'deadline' });
      });
      await expect(store.acceptRequest(accepting('hung'))).rejects.toMatchObject({
        code: 'unavailable',
      });
    } finally {
      await server.current().process.resume();
    }
    await eventually(() => postgres.ping());
    const again = await store.acceptRequest(accepting('hung'));
    expect(['accepted', 'replayed', 'identifier-taken']).toContain(again.kind);
  });
});
