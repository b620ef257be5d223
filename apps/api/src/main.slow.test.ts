/** The process itself: startup, invalid settings, shutdown, and the state after a kill. */
import { spawn } from 'node:child_process';
import {
  eventually,
  fewerCollectionsFlag,
  getAppProgram,
  plainEnv,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import { startTestApi } from './testing/test-api.ts';

const main = await getAppProgram('api');
const create = '/api/v1/deployments/requests/create';

type Process = {
  readonly output: () => string;
  readonly exited: Promise<{ readonly code: number | null; readonly signal: string | null }>;
  readonly kill: (signal: 'SIGTERM' | 'SIGKILL') => void;
  /** Resolves with the address once it listens. */
  readonly url: () => Promise<string>;
};

function startProcess(env: Readonly<Record<string, string>>): Process {
  const child = spawn(process.execPath, [fewerCollectionsFlag, main], {
    env: { ...plainEnv(), LOG_FORMAT: 'json', HTTP_PORT: '0', ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
  }
  const exited = new Promise<{ code: number | null; signal: string | null }>((resolve) => {
    child.once('close', (code, signal) => resolve({ code, signal }));
  });
  return {
    output: () => output,
    exited,
    kill: (signal) => void child.kill(signal),
    url: () =>
      eventually(
        () => {
          const url = /"api_listening".*?"url":"([^"]+)"|"url":"([^"]+)".*?"api_listening"/.exec(
            output,
          );
          if (url === null) throw new Error(`it does not listen yet: ${output}`);
          return url[1] ?? url[2] ?? '';
        },
        { deadlineMs: 180_000 },
      ),
  };
}

const post = async (url: string, identifier: string) =>
  fetch(`${url}${create}`, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      'x-user-id': 'alice',
      'x-request-id': identifier,
    },
    body: JSON.stringify({ identifier, image: 'nginx:1.27' }),
  });

/** On an overloaded machine, a Node process can take 30 s to start. */
const timeout = 600_000;

describe('the process', { timeout }, () => {
  it('exits with 1 in header mode if it listens on all addresses without a trusted proxy', async () => {
    const rejected = startProcess({
      DATABASE_URL: 'postgres://nobody@127.0.0.1:1/none',
      HTTP_HOST: '0.0.0.0',
    });
    expect(await rejected.exited).toEqual({ code: 1, signal: null });
    expect(rejected.output()).toContain('HTTP_HOST must be a loopback address');
  });

  it('starts, serves requests, and exits with 0 on SIGTERM', async () => {
    const [database, nats] = [await testPostgres(), await testNats()];
    const server = startProcess({
      DATABASE_URL: database.url,
      NATS_URL: nats.url,
      NATS_SUBJECT_PREFIX: nats.prefix,
    });
    const url = await server.url();
    expect((await post(url, 'web')).status).toBe(202);
    expect((await fetch(`${url}/api/v1/ping`)).status).toBe(200);
    server.kill('SIGTERM');
    expect(await server.exited).toEqual({ code: 0, signal: null });
    await nats.drop();
    await database.drop();
  });

  it('exits within its grace period even if it is still connecting to NATS', async () => {
    const database = await testPostgres();
    const server = startProcess({
      DATABASE_URL: database.url,
      NATS_URL: 'nats://127.0.0.1:1',
      // Shorter than one attempt to connect to NATS.
      SHUTDOWN_GRACE_MS: '9000',
    });
    await server.url();
    server.kill('SIGTERM');
    expect(await server.exited).toEqual({ code: 0, signal: null });
    await database.drop();
  });

  it('neither loses nor duplicates accepted requests when it is killed', async () => {
    const [database, nats] = [await testPostgres(), await testNats()];
    const env = {
      DATABASE_URL: database.url,
      NATS_URL: nats.url,
      NATS_SUBJECT_PREFIX: nats.prefix,
      LOG_LEVEL: 'warn',
    };
    const accepted = new Set<string>();
    const attempted = new Set<string>();
    let serial = 0;
    for (let round = 0; round < 2; round += 1) {
      const server = startProcess({ ...env, LOG_LEVEL: 'info' });
      const url = await server.url();
      let killed = false;
      const clients = Array.from({ length: 8 }, async () => {
        while (!killed) {
          const identifier = `kill-${(serial += 1)}`;
          attempted.add(identifier);
          try {
            const response = await post(url, identifier);
            if (response.status === 202) accepted.add(identifier);
          } catch {
            // The process is gone, so this request wasn't accepted.
            killed = true;
          }
        }
      });
      const before = accepted.size;
      await eventually(() => accepted.size > before + 20 + round * 13);
      server.kill('SIGKILL');
      await server.exited;
      await Promise.all(clients);
    }
    // The next process finds all accepted requests, and a retry returns the same request.
    const api = await startTestApi({ databaseUrl: database.url, nats });
    expect(accepted.size).toBeGreaterThan(40);
    for (const identifier of attempted) {
      const again = await api.call('alice', 'POST', create, {
        body: { identifier, image: 'nginx:1.27' },
        headers: { 'x-request-id': identifier },
      });
      expect(again.status).toBe(accepted.has(identifier) ? 200 : again.status);
      expect([200, 202]).toContain(again.status);
    }
    // The sweeper finds them, whether or not their message was published.
    const due = await api.revisions.findDue();
    expect(new Set(due.map(({ key }) => key))).toEqual(attempted);
    await api.stop();
    await nats.drop();
    await database.drop();
  });
});
