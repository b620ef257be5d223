/** For the integration tests of the stores: a separate, migrated database. */
import { readFile } from 'node:fs/promises';
import type { Actor } from '@windlass/team-model';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually, testPostgres } from '@windlass/testkit';
import type { QueryResultRow } from 'pg';
import { expect } from 'vitest';
import { connectPostgres, type Postgres } from '../connect.ts';

export const quietLog = createLog({
  app: 'test',
  level: 'error',
  format: 'json',
  destination: { write: () => undefined },
});

export const alice: Actor = { userId: 'alice', role: 'user', remoteAddress: '127.0.0.1' };
export const bob: Actor = { userId: 'bob', role: 'user', remoteAddress: null };
export const admin: Actor = { userId: 'root', role: 'admin', remoteAddress: null };
export const everything = { userId: null } as const;
export const firstPage = { limit: 100, after: null } as const;

export type TestDatabase = {
  readonly url: string;
  readonly postgres: Postgres;
  /** Simulates another process: its own pool on the same database. */
  readonly connectAgain: (poolMax?: number) => Promise<Postgres>;
  readonly rows: <Row extends QueryResultRow>(
    sql: string,
    values?: unknown[],
  ) => Promise<readonly Row[]>;
  /** The values that a CHECK constraint allows. */
  readonly allowedBy: (constraint: string) => Promise<ReadonlySet<string | undefined>>;
  /** Fails if a connection wasn't returned to its pool. */
  readonly close: () => Promise<void>;
};

export function readMigration(name: string): Promise<string> {
  return readFile(
    new URL(`../../prisma/migrations/${name}/migration.sql`, import.meta.url),
    'utf8',
  );
}

export function connectForTest(url: string, poolMax = 10): Promise<Postgres> {
  const metrics = createMetrics('test');
  return connectPostgres({ url, poolMax, tls: null, log: quietLog, metrics });
}

/** Connecting can take 5 s. Only after that is a connection in use a leak. */
const settlingMs = 6_000;

export async function openTestDatabase(): Promise<TestDatabase> {
  const database = await testPostgres();
  const postgres = await connectForTest(database.url);
  const opened = [postgres];
  const rows = async <Row extends QueryResultRow>(sql: string, values: unknown[] = []) =>
    (await postgres.pool.query<Row>(sql, values)).rows;
  return {
    url: database.url,
    postgres,
    connectAgain: async (poolMax) => {
      const other = await connectForTest(database.url, poolMax);
      opened.push(other);
      return other;
    },
    rows,
    allowedBy: async (constraint) => {
      const [check] = await rows<{ readonly text: string }>(
        'SELECT pg_get_constraintdef(oid) AS text FROM pg_constraint WHERE conname = $1',
        [constraint],
      );
      return new Set(
        [...(check?.text ?? '').matchAll(/'([^']+)'::text/g)].map(([, value]) => value),
      );
    },
    close: async () => {
      const leaksNow = () =>
        opened.map(({ pool }) => ({
          used: pool.totalCount - pool.idleCount,
          waiting: pool.waitingCount,
        }));
      // A connection that a burst requested may still be opening.
      await eventually(() => leaksNow().every(({ used }) => used === 0), {
        deadlineMs: settlingMs,
      }).catch(() => undefined);
      const leaks = leaksNow();
      for (const each of opened) await each.close();
      await database.drop();
      expect(leaks).toEqual(leaks.map(() => ({ used: 0, waiting: 0 })));
    },
  };
}
