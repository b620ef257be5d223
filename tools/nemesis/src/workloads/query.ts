/** Reads PostgreSQL for the checks. */
import { Client } from 'pg';

/** A healthy server responds in well under a second. */
const queryDeadlineMs = 20_000;

/** Runs the statements on a new connection, because the server may have restarted. */
export async function queryOnce<Row extends object>(
  databaseUrl: string,
  statements: readonly (readonly [text: string, values: readonly unknown[]])[],
  deadlineMs: number = queryDeadlineMs,
): Promise<readonly (readonly Row[])[]> {
  const client = new Client({
    connectionString: databaseUrl,
    connectionTimeoutMillis: deadlineMs,
    query_timeout: deadlineMs,
    application_name: 'nemesis',
  });
  // The query itself also rejects. Without this listener, the error event would crash the process.
  client.on('error', () => undefined);
  await client.connect();
  try {
    const results: Row[][] = [];
    for (const [text, values] of statements) {
      results.push((await client.query<Row>(text, [...values])).rows);
    }
    return results;
  } finally {
    await client.end();
  }
}

/** Returns a counter. The statement gets the present time as $1, and the values after it. */
export function countRowsFromNow(
  databaseUrl: string,
  text: string,
  values: readonly unknown[],
): () => Promise<number> {
  const now = new Date();
  return async () => {
    const [rows = []] = await queryOnce(databaseUrl, [[text, [now, ...values]]]);
    return rows.length;
  };
}
