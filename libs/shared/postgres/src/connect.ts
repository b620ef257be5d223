/**
 * The connection pool for PostgreSQL, shared by the SQL of the hot paths and by Prisma. Connections
 * are opened on demand and dropped when they fail. A restart of the server therefore only affects
 * the calls in flight.
 */
import { createHash } from 'node:crypto';
import { PrismaPg } from '@prisma/adapter-pg';
import { withDeadline } from '@windlass/lifecycle';
import type { Log, Metrics } from '@windlass/telemetry';
import { Pool } from 'pg';
import { connectionOptions, type PostgresTls } from './connection-options.ts';
import { passingError } from './errors.ts';
import { followCredentials } from './follow-credentials.ts';
import { PrismaClient } from './generated/client.ts';

export type ConnectOptions = {
  readonly url: string;
  /** The current URL, if it can be rotated. */
  readonly readUrl?: () => string;
  /** Maximum number of connections of this process, at least 2. */
  readonly poolMax: number;
  readonly tls: PostgresTls | null;
  readonly log: Log;
  readonly metrics: Metrics;
};

export type Postgres = {
  readonly pool: Pool;
  readonly prisma: PrismaClient;
  readonly log: Log;
  readonly metrics: Metrics;
  /** Resolves when the server answers a query. Throws `unavailable` if it doesn't within 2 s. */
  readonly ping: () => Promise<void>;
  /** Waits for the calls in flight, then closes all connections. Safe to call twice. */
  readonly close: () => Promise<void>;
};

/** Shorter than the timeout of a health probe, so that the probe can report the reason. */
const pingDeadlineMs = 2_000;
/** Our statements take milliseconds. A slower one has hit a bug or a lock. */
const statementDeadlineMs = 10_000;
/** If the server doesn't respond at all. Longer than its own timeout, whose error says more. */
const answerDeadlineMs = 12_000;
/** The longest pause inside a transaction is the relay's wait for NATS. */
const idleInTransactionDeadlineMs = 60_000;
/** Idle connections are closed after this time, for example after a burst. */
const idleMs = 30_000;
/** Maximum wait for the calls in flight at shutdown. Then the process exits anyway. */
const closeDeadlineMs = 10_000;

/**
 * The planner's session settings. Every statement here looks up a limited number of rows by an
 * index. For a small table, the planner would choose a full scan, and prepared statements would
 * keep that plan until the next ANALYZE. In a burst on a new database, that is too late.
 */
const plannerOptions =
  '-c enable_seqscan=off -c enable_hashjoin=off -c enable_mergejoin=off -c jit=off';

/** Connects on demand, so it also resolves during an outage. @throws if a TLS file can't be read */
export async function connectPostgres(options: ConnectOptions): Promise<Postgres> {
  const { log, metrics } = options;
  const app = metrics.build.app;
  const read = () =>
    connectionOptions(options.readUrl?.() ?? options.url, options.tls, `windlass-${app}`);
  const first = await read();
  const pool = new Pool({
    ...first,
    max: options.poolMax,
    idleTimeoutMillis: idleMs,
    statement_timeout: statementDeadlineMs,
    query_timeout: answerDeadlineMs,
    idle_in_transaction_session_timeout: idleInTransactionDeadlineMs,
    options: plannerOptions,
  });
  followCredentials(pool, first, read, log);
  // An idle connection failed. The pool has already dropped it.
  pool.on('error', (error) => log.warn('postgres_connection_lost', { error }));
  // A connection in use failed: its query reports it. Without a listener, the process would exit.
  pool.on('connect', (client) => client.on('error', () => undefined));
  watchPool(pool, options.poolMax, metrics);
  const prisma = new PrismaClient({
    adapter: new PrismaPg(pool, { statementNameGenerator: ({ sql }) => statementName(sql) }),
  });
  let closing: Promise<void> | null = null;
  return {
    pool,
    prisma,
    log,
    metrics,
    ping: () => ping(pool),
    close: () => (closing ??= close(pool, prisma)),
  };
}

async function ping(pool: Pool): Promise<void> {
  try {
    await withDeadline(pool.query('SELECT 1'), pingDeadlineMs, 'the ping of PostgreSQL');
  } catch (error) {
    throw passingError(error);
  }
}

async function close(pool: Pool, prisma: PrismaClient): Promise<void> {
  await prisma.$disconnect();
  await withDeadline(pool.end(), closeDeadlineMs, 'closing the connections to PostgreSQL');
}

/** Prisma generates a limited number of different texts. PostgreSQL limits names to 63 bytes. */
function statementName(sql: string): string {
  return `prisma_${createHash('sha1').update(sql).digest('hex')}`;
}

function watchPool(pool: Pool, poolMax: number, metrics: Metrics): void {
  metrics.gauge(
    'postgres_pool_connections',
    'Connections to PostgreSQL by state, and their maximum number (max).',
    ['state'],
    (gauge) => {
      gauge.set({ state: 'idle' }, pool.idleCount);
      gauge.set({ state: 'used' }, pool.totalCount - pool.idleCount);
      gauge.set({ state: 'max' }, poolMax);
    },
  );
  metrics.gauge(
    'postgres_pool_waiting',
    'Calls that wait for a connection to PostgreSQL.',
    [],
    (gauge) => gauge.set(pool.waitingCount),
  );
}
