/** Runs real PostgreSQL servers for a limited number of databases, so users can connect. */
import { existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type RunningPostgres, startPostgres } from '@windlass/testkit';
import { Client } from 'pg';
import { copy, copyRunning } from './copies.ts';

export type Credentials = {
  readonly username: string;
  readonly password: string;
  /** A database to create, owned by the user. Without one, the user is a superuser. */
  readonly database?: string;
};

export type Servers = {
  /**
   * Starts the database's server if it doesn't run, and sets this password for the user. Null if
   * the maximum number of servers is reached.
   */
  readonly run: (
    name: string,
    credentials: Credentials,
  ) => Promise<{ readonly port: number } | null>;
  /** True if the database has data, and its server isn't running but could be started. */
  readonly needsStart: (name: string) => boolean;
  readonly stop: (name: string) => Promise<void>;
  /** Copies a running server's data. Returns its size in bytes, or 0 without a server. */
  readonly save: (name: string, backup: string) => Promise<number>;
  /** Replaces the database's data with a copy. Its server must then be started again. */
  readonly restore: (name: string, backup: string) => Promise<void>;
  /** Deletes the data, because the volume was deleted. */
  readonly wipe: (name: string) => Promise<void>;
  readonly close: () => Promise<void>;
};

/** Names a database's server or backup. It is unique, because a namespace can't contain a dot. */
export function toServerName(namespace: string, name: string): string {
  return `${name}.${namespace}`;
}

/** Maximum number of databases with a real server. Each needs about 50 MB. */
const serversMax = 20;
/** The server whose files each new database starts with. `toServerName` never returns this name. */
const templateName = 'template';
/** For a database that has just started on this machine. */
const connectDeadlineMs = 10_000;

/** @param folder contains a subfolder with the data of each database */
export function createServers(folder: string): Servers {
  const running = new Map<string, RunningPostgres>();
  const saved = (backup: string) => join(folder, 'backups', backup);
  const start = (name: string) =>
    startPostgres({
      dataDir: join(folder, name),
      port: 0,
      logFile: join(folder, `${name}.log`),
      walLevel: 'replica',
    });
  let template: Promise<void> | null = null;
  /** Copying the files of an empty server takes a fraction of the CPU time of initdb. */
  const createData = async (name: string): Promise<void> => {
    template ??= start(templateName).then((server) => server.stop());
    await template.catch((error: unknown) => {
      template = null;
      throw error;
    });
    // An interrupted copy must not look like a database.
    const unfinished = join(folder, 'unfinished', name);
    rmSync(unfinished, { recursive: true, force: true });
    await copy(join(folder, templateName), unfinished);
    renameSync(unfinished, join(folder, name));
  };
  const stop = async (name: string): Promise<void> => {
    const server = running.get(name);
    running.delete(name);
    await server?.stop();
  };
  return {
    run: async (name, credentials) => {
      if (!running.has(name)) {
        if (running.size >= serversMax) return null;
        if (!existsSync(join(folder, name))) await createData(name);
        running.set(name, await start(name));
      }
      const server = running.get(name);
      if (server === undefined) return null;
      await setPassword(server.url, credentials);
      return { port: server.port };
    },
    needsStart: (name) =>
      !running.has(name) && running.size < serversMax && existsSync(join(folder, name)),
    stop,
    save: async (name, backup) => {
      const server = running.get(name);
      return server === undefined ? 0 : copyRunning(server.url, join(folder, name), saved(backup));
    },
    restore: async (name, backup) => {
      if (!existsSync(saved(backup))) return;
      await stop(name);
      rmSync(join(folder, name), { recursive: true, force: true });
      await copy(saved(backup), join(folder, name));
    },
    wipe: async (name) => {
      await stop(name);
      rmSync(join(folder, name), { recursive: true, force: true });
    },
    close: async () => {
      await Promise.all([...running.keys()].map(stop));
    },
  };
}

async function setPassword(url: string, credentials: Credentials): Promise<void> {
  const { username, password, database } = credentials;
  const client = new Client({ connectionString: url, connectionTimeoutMillis: connectDeadlineMs });
  // The server may be stopped meanwhile. The next query then fails, instead of the whole process.
  client.on('error', () => undefined);
  await client.connect();
  try {
    const role = client.escapeIdentifier(username);
    const { rowCount } = await client.query('SELECT FROM pg_roles WHERE rolname = $1', [username]);
    const verb = rowCount === 0 ? 'CREATE' : 'ALTER';
    const rights = database === undefined ? 'SUPERUSER' : 'NOSUPERUSER';
    const secret = client.escapeLiteral(password);
    await client.query(`${verb} ROLE ${role} ${rights} LOGIN PASSWORD ${secret}`);
    if (database !== undefined) await makeDatabase(client, database, role);
  } finally {
    await client.end();
  }
}

async function makeDatabase(client: Client, database: string, owner: string): Promise<void> {
  const { rowCount } = await client.query('SELECT FROM pg_database WHERE datname = $1', [database]);
  if (rowCount !== 0) return;
  await client.query(`CREATE DATABASE ${client.escapeIdentifier(database)} OWNER ${owner}`);
}
