/** Runs one statement over a new connection. For statements that tests need only rarely. */
import type { QueryResultRow } from 'pg';

const connectDeadlineMs = 30_000;
/** On an overloaded machine, DROP DATABASE has taken more than 30 s. */
const statementDeadlineMs = 120_000;

export async function queryOnce<Row extends QueryResultRow>(
  url: string,
  text: string,
  values: readonly unknown[] = [],
): Promise<Row[]> {
  // Loaded only when needed: callers that only start servers don't need it.
  const { Client } = await import('pg');
  const client = new Client({
    connectionString: url,
    application_name: 'testkit',
    connectionTimeoutMillis: connectDeadlineMs,
    query_timeout: statementDeadlineMs,
  });
  await client.connect();
  try {
    return (await client.query<Row>(text, [...values])).rows;
  } finally {
    await client.end();
  }
}

/** The URL of another database, with the same server and user. */
export function withDatabaseName(url: string, name: string): string {
  const changed = new URL(url);
  changed.pathname = `/${name}`;
  return changed.href;
}
