/** What the programs in bin share: the config file and the database. */
import { readFileSync } from 'node:fs';
import { Pool } from 'pg';
import { parse } from 'smol-toml';

export const config = parse(readFileSync('/etc/shop.toml', 'utf8'));

export const database = new Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 10_000,
});
// An idle connection breaks when the database restarts. The pool opens another one.
database.on('error', (error) => process.stderr.write(`${error.message}\n`));
