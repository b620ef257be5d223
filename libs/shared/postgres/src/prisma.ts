import { PrismaPg } from '@prisma/adapter-pg';
import type { Pool } from 'pg';
import { PrismaClient } from './generated/client.ts';

/**
 * Longer than the timeouts of the pool and the server, whose errors are more specific. Prisma's
 * defaults of 2 s and 5 s would end a transaction that only waits for a connection or a lock.
 */
const transactionOptions = { maxWait: 30_000, timeout: 120_000 };

/** It needs no `$disconnect`, which would roll back the transactions in flight. End the pool. */
export function createPrisma(pool: Pool): PrismaClient {
  const { provider, adapterName } = new PrismaPg(pool);
  // Only the server knows where `search_path` leads, and it may be down when the app starts.
  // Prisma repeats this until it succeeds. See problems.slow.test.ts.
  const connect = async () => new PrismaPg(pool, await findSchema(pool)).connect();
  return new PrismaClient({
    adapter: { provider, adapterName, connect },
    transactionOptions,
    // The other formats capture a stack trace at each call.
    errorFormat: 'minimal',
  });
}

async function findSchema(pool: Pool) {
  const { rows } = await pool.query<{ schema: string }>(`
    SELECT nspname AS schema FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
     WHERE c.oid = 'installation'::regclass`);
  return rows[0];
}
