/** Prisma's client, on the connections of connection.ts. Read next: ADR 0053. */
import { EventEmitter } from 'node:events';
import { PrismaPg } from '@prisma/adapter-pg';
import type { Pool, QueryConfig } from 'pg';
import { checkOut, runStatement } from './connection.ts';
import { DriverError } from './errors.ts';
import { PrismaClient } from './generated/client.ts';

/**
 * Longer than the timeouts of the pool and the server, whose errors are more specific. Prisma's
 * defaults of 2 s and 5 s would end a transaction that only waits for a connection or a lock.
 */
const transactionOptions = { maxWait: 30_000, timeout: 120_000 };

/** It needs no `$disconnect`, which would roll back the transactions in flight. End the pool. */
export async function createPrisma(pool: Pool): Promise<PrismaClient> {
  // The adapter only accepts an instance of Pool, and sends everything through these two methods.
  const adapterPool: Pool = Object.assign(Object.create(pool), {
    query: (config: QueryConfig) => runStatement(pool, useSearchPath(config)).catch(wrapError),
    connect: async () => {
      const { query, release } = await checkOut(pool).catch(wrapError);
      return Object.assign(new EventEmitter(), {
        query: (config: QueryConfig) => query(useSearchPath(config)).catch(wrapError),
        release,
      });
    },
  });
  const prisma = new PrismaClient({
    adapter: new PrismaPg(adapterPool),
    transactionOptions,
    // The other formats capture a stack trace at each call.
    errorFormat: 'minimal',
  });
  // Loads the query compiler, so that the first request doesn't have to.
  await prisma.$connect();
  return prisma;
}

/** Prisma names the schema `public`, but the tables are wherever `search_path` leads. */
function useSearchPath(config: QueryConfig): QueryConfig {
  return { ...config, text: config.text.replaceAll('"public".', '') };
}

function wrapError(cause: unknown): never {
  throw new DriverError(cause);
}
