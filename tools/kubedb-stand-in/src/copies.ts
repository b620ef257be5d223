/** Copies the files of a PostgreSQL server. */
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'pg';

const run = promisify(execFile);
const copyDeadlineMs = 60_000;

/**
 * Copies the files that startPostgres keeps for a server. Also keeps their owners, because the
 * server doesn't start without them.
 */
export async function copy(from: string, to: string): Promise<void> {
  mkdirSync(to, { recursive: true });
  const parts = ['data', 'password'].map((name) => join(from, name));
  await run('cp', ['-a', ...parts, to], { timeout: copyDeadlineMs });
}

/**
 * Makes a low-level backup of a running PostgreSQL server. Changes during the copy are in the
 * write-ahead log, which is copied last.
 *
 * @param from the folder with which the server was started
 * @returns size in bytes
 * @see https://www.postgresql.org/docs/17/continuous-archiving.html#BACKUP-LOWLEVEL-BASE-BACKUP
 */
export async function copyRunning(url: string, from: string, to: string): Promise<number> {
  const client = new Client({ connectionString: url, connectionTimeoutMillis: copyDeadlineMs });
  // The database may be halted meanwhile. The next query then fails, instead of the whole process.
  client.on('error', () => undefined);
  await client.connect();
  try {
    await client.query("SELECT pg_backup_start('stand-in', true)");
    await copy(from, to);
    const stopped = await client.query<{ readonly labelfile: string }>(
      'SELECT labelfile FROM pg_backup_stop(false)',
    );
    // The end of the backup is in the log, but not on disk yet. This statement flushes it.
    await client.query("SELECT pg_logical_emit_message(false, 'stand-in', '', true)");
    const data = join(to, 'data');
    const label = join(data, 'backup_label');
    // Creates a file that belongs to the server's user.
    await run('cp', ['-a', join(data, 'PG_VERSION'), label]);
    writeFileSync(label, stopped.rows[0]?.labelfile ?? '');
    // `-T` replaces the older files instead of creating a subfolder.
    await run('cp', ['-aT', join(from, 'data', 'pg_wal'), join(data, 'pg_wal')]);
    await run('rm', ['-f', join(data, 'postmaster.pid')]);
    const size = await client.query<{ readonly bytes: string }>(
      'SELECT sum(pg_database_size(datname)) AS bytes FROM pg_database',
    );
    return Number(size.rows[0]?.bytes ?? 0);
  } finally {
    await client.end();
  }
}
