/** Inserts numbered rows, each in its own transaction. Arguments: the database's URL, and the first number. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Pool } from 'pg';

/** A row whose commit was acknowledged. `atMs` is the server's time just before the commit. */
export type Row = { readonly n: number; readonly atMs: number };

const pauseMs = 100;
/** A connection to a killed primary may never be closed. */
const timeoutMs = 5_000;

const [connectionString, first] = process.argv.slice(2);
const pool = new Pool({
  connectionString,
  connectionTimeoutMillis: timeoutMs,
  query_timeout: timeoutMs,
});
const acknowledged: Row[] = [];

pool.on('error', console.error);
await pool.query('CREATE TABLE IF NOT EXISTS numbers (n int PRIMARY KEY, at timestamptz)');
process.stdin.resume();
console.log('started');
// After an error, the row may or may not exist, so its number isn't used again.
for (let n = Number(first); !process.stdin.readableEnded; n += 1) {
  const insert = 'INSERT INTO numbers VALUES ($1, clock_timestamp()) RETURNING at';
  try {
    const { rows } = await pool.query(insert, [n]);
    acknowledged.push({ n, atMs: rows[0].at.getTime() });
  } catch (error) {
    console.error(n, String(error));
  }
  await sleep(pauseMs);
}
await pool.end();
console.log(JSON.stringify(acknowledged));
