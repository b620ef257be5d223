/** Tests connections to real servers: late or lost servers, TLS and credentials. */
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  eventually,
  freePorts,
  getServerTls,
  type RunningNats,
  writeCertificates,
} from '@windlass/testkit';
import { nkeys } from 'nats';
import { describe, expect, it } from 'vitest';
import { publishCore, subscribeCore } from '../publish/core.ts';
import { afterTest, openBus, ownNats, testPrefix } from '../testing/harness.ts';

const noTls = { caFile: null, certFile: null, keyFile: null };

/** Two folders of certificates, from different CAs. */
async function certificates() {
  const folder = await mkdtemp(join(tmpdir(), 'windlass-nats-tls-'));
  afterTest(() => rm(folder, { recursive: true, force: true }));
  const request = { servers: ['server'], clients: { worker: { user: 'worker' } } };
  const ours = join(folder, 'ours');
  const theirs = join(folder, 'theirs');
  await Promise.all([writeCertificates(ours, request), writeCertificates(theirs, request)]);
  return { ours, theirs };
}

/** Makes a running server require credentials, as an operator would: by a reload. */
async function requireCredentials(server: RunningNats, authorization: string): Promise<void> {
  const configuration = join(dirname(server.process.logFile), 'data', 'nats.conf');
  await appendFile(configuration, `authorization { ${authorization} }\n`);
  process.kill(server.process.pid, 'SIGHUP');
}

/** In the format of `nsc`. The server doesn't check the JWT here, but the seed must be valid. */
function credentialsFile(): string {
  const seed = new TextDecoder().decode(nkeys.createUser().getSeed());
  return `${pemBlock('NATS USER JWT', 'aaaa.s3cret.cccc')}\n${pemBlock('USER NKEY SEED', seed)}`;
}

function pemBlock(name: string, text: string): string {
  return `-----BEGIN ${name}-----\n${text}\n------END ${name}------\n`;
}

describe('the first connection', () => {
  it('waits for a server that starts late', async () => {
    const [port = 0] = await freePorts(1);
    const connecting = openBus(`nats://127.0.0.1:${port}`, { connectDeadlineMs: 55_000 });
    await new Promise((resolve) => setTimeout(resolve, 700));
    await ownNats({ port });
    const bus = await connecting;
    await bus.ping();
    // The problem is logged once, after any number of attempts.
    expect(bus.logged('nats_connection_failed')).toHaveLength(1);
    expect(bus.logged('nats_connected')).toMatchObject([{ server: `127.0.0.1:${port}` }]);
  });

  it('fails at its deadline, with the reason as the cause', async () => {
    const [port = 0] = await freePorts(1);
    const startedMs = performance.now();
    await expect(
      openBus(`nats://127.0.0.1:${port}`, { connectDeadlineMs: 600 }),
    ).rejects.toMatchObject({ code: 'unavailable', cause: { code: 'CONNECTION_REFUSED' } });
    // The default is 30 s.
    expect(performance.now() - startedMs).toBeLessThan(25_000);
  });

  it('also fails if the server responds after the deadline', async () => {
    const server = await ownNats();
    const { process: frozen } = server.current();
    await frozen.pause();
    const thaw = setTimeout(() => void frozen.resume(), 3_000);
    afterTest(async () => clearTimeout(thaw));
    await expect(openBus(server.url, { connectDeadlineMs: 400 })).rejects.toMatchObject({
      code: 'unavailable',
    });
  });

  it('is aborted immediately when the process stops', async () => {
    const [port = 0] = await freePorts(1);
    const startedMs = performance.now();
    const signal = AbortSignal.timeout(200);
    await expect(openBus(`nats://127.0.0.1:${port}`, { signal })).rejects.toMatchObject({
      code: 'unavailable',
    });
    // The default is 30 s.
    expect(performance.now() - startedMs).toBeLessThan(25_000);
  });

  it('rejects credentials in the URL that others would replace', async () => {
    const url = (await testPrefix()).url.replace('//', '//ada:secret@');
    const connecting = openBus(url, { credentials: { kind: 'token', token: 'other' } });
    await expect(connecting.then(() => 'connected')).rejects.toThrow('have no effect');
  });

  it('uses whichever server in a list responds', async () => {
    const [port = 0] = await freePorts(1);
    const { url } = await testPrefix();
    const bus = await openBus(`nats://127.0.0.1:${port},${url}`);
    expect(bus.connection.getServer()).toBe(new URL(url).host);
  });
});

describe('TLS', () => {
  it('accepts a server with a certificate of the configured CA, by name and by address', async () => {
    const { ours } = await certificates();
    const server = await ownNats({ tls: getServerTls(ours, 'server', { mutual: false }) });
    const tls = { ...noTls, caFile: join(ours, 'ca.crt') };
    for (const host of ['127.0.0.1', 'localhost']) {
      const bus = await openBus(`tls://${host}:${server.port}`, { tls });
      await expect(bus.ping()).resolves.toBeUndefined();
    }
  });

  it('rejects a server with a certificate of another CA immediately', async () => {
    const { ours, theirs } = await certificates();
    const server = await ownNats({ tls: getServerTls(theirs, 'server', { mutual: false }) });
    const startedMs = performance.now();
    for (const tls of [{ ...noTls, caFile: join(ours, 'ca.crt') }, noTls, null]) {
      const url = `nats://127.0.0.1:${server.port}`;
      await expect(openBus(url, { tls })).rejects.toMatchObject({
        code: 'unavailable',
        cause: { message: expect.stringMatching(/certificate/) },
      });
    }
    // The default is 30 s.
    expect(performance.now() - startedMs).toBeLessThan(25_000);
  });

  it('rejects a server without TLS if TLS is configured', async () => {
    const { ours } = await certificates();
    const { url } = await testPrefix();
    const tls = { ...noTls, caFile: join(ours, 'ca.crt') };
    await expect(openBus(url, { tls })).rejects.toMatchObject({ code: 'unavailable' });
    await expect(openBus(url.replace('nats:', 'tls:'))).rejects.toMatchObject({
      code: 'unavailable',
    });
  });

  it('sends its certificate if the server requests one', async () => {
    const { ours, theirs } = await certificates();
    const server = await ownNats({ tls: getServerTls(ours, 'server', { mutual: true }) });
    const url = `tls://127.0.0.1:${server.port}`;
    const caFile = join(ours, 'ca.crt');
    const own = (folder: string) => ({
      caFile,
      certFile: join(folder, 'worker.crt'),
      keyFile: join(folder, 'worker.key'),
    });
    const bus = await openBus(url, { tls: own(ours) });
    await bus.ping();
    const late = { connectDeadlineMs: 3_000 };
    await expect(openBus(url, { tls: { ...noTls, caFile }, ...late })).rejects.toMatchObject({
      code: 'unavailable',
    });
    await expect(openBus(url, { tls: own(theirs), ...late })).rejects.toMatchObject({
      code: 'unavailable',
    });
  });

  it('reconnects to a TLS server after a restart', async () => {
    const { ours } = await certificates();
    const server = await ownNats({ tls: getServerTls(ours, 'server', { mutual: false }) });
    const tls = { ...noTls, caFile: join(ours, 'ca.crt') };
    const bus = await openBus(`tls://127.0.0.1:${server.port}`, { tls });
    await server.current().process.kill();
    await server.restart();
    await eventually(() => bus.ping());
    expect(bus.logged('nats_connected')).toHaveLength(2);
  });
});

describe('credentials', () => {
  it.each([
    ['a token', 'token: "s3cret-token"', { kind: 'token', token: 's3cret-token' }],
    [
      'a user and password',
      'user: "worker", password: "s3cret-word"',
      { kind: 'password', user: 'worker', password: 's3cret-word' },
    ],
  ] as const)(
    'are sent as %s, never logged, and fail immediately if they are wrong',
    async (...row) => {
      const [, authorization, credentials] = row;
      const server = await ownNats();
      const bus = await openBus(server.url, { credentials });
      await requireCredentials(server.current(), authorization);
      await eventually(() =>
        expect(openBus(server.url)).rejects.toMatchObject({ code: 'unavailable' }),
      );
      await eventually(() => bus.ping());
      const wrong = { ...credentials, token: 'wrong', password: 'wrong' };
      const rejected = await openBus(server.url, { credentials: wrong }).catch((error) => error);
      expect(rejected).toMatchObject({ cause: { code: 'AUTHORIZATION_VIOLATION' } });
      const url = new URL(server.url);
      url.username = credentials.kind === 'token' ? credentials.token : credentials.user;
      if (credentials.kind === 'password') url.password = credentials.password;
      const byUrl = await openBus(url.toString());
      await byUrl.ping();
      const output = JSON.stringify([
        bus.lines,
        byUrl.lines,
        String(rejected),
        String(rejected.cause),
      ]);
      expect(output).not.toMatch(/s3cret/);
    },
  );

  it('are read from a file for each connection, and a missing one fails immediately', async () => {
    const server = await ownNats();
    const folder = await mkdtemp(join(tmpdir(), 'windlass-nats-creds-'));
    afterTest(() => rm(folder, { recursive: true, force: true }));
    const path = join(folder, 'worker.creds');
    const credentials = { kind: 'file', path } as const;
    const rejected: unknown = await openBus(server.url, { credentials }).catch(
      (error: unknown) => error,
    );
    expect(rejected).toMatchObject({ code: 'unavailable', cause: { code: 'ENOENT' } });
    await writeFile(path, credentialsFile());
    const bus = await openBus(server.url, { credentials });
    await rm(path);
    await server.current().process.kill();
    await server.restart();
    // Earlier attempts are refused or reset, depending on how far the server is.
    const lastFailure = () => JSON.stringify(bus.logged('nats_connection_failed').at(-1) ?? {});
    await eventually(() => expect(lastFailure()).toContain('ENOENT'));
    await writeFile(path, credentialsFile());
    await eventually(() => bus.ping());
    expect(JSON.stringify(bus.lines)).not.toMatch(/SUA|s3cret/);
  });

  it('that are no longer accepted are retried forever, and logged once', async () => {
    const server = await ownNats();
    const bus = await openBus(server.url, { credentials: { kind: 'token', token: 'old' } });
    await requireCredentials(server.current(), 'token: "new"');
    await eventually(() => expect(bus.logged('nats_connection_lost')).toHaveLength(1));
    const failures = async () =>
      Number(/events_total\{event="dial_failed".*\} (\d+)/.exec(await bus.metrics.text())?.[1]);
    await eventually(async () => expect(await failures()).toBeGreaterThan(4));
    expect(bus.logged('nats_connection_failed')).toHaveLength(1);
    await expect(bus.ping()).rejects.toMatchObject({ code: 'unavailable' });
  });
});

describe('core messages', () => {
  it('reach all subscribers, even after a restart of the server', async () => {
    const server = await ownNats();
    const [bus, other] = [await openBus(server.url), await openBus(server.url)];
    const received: string[] = [];
    let gaps = 0;
    const subscription = subscribeCore(other, {
      subject: 'stack.activity',
      onGap: () => {
        gaps += 1;
      },
      onMessage: ({ type, payload }) => {
        received.push(`${type} ${new TextDecoder().decode(payload)}`);
        if (payload.length === 3) throw new Error('a bug of the reader');
      },
    });
    const send = (text: string) =>
      publishCore(bus, { subject: 'stack.activity', type: 'T', payload: Buffer.from(text) });
    await other.ping();
    expect(send('one')).toBe(true);
    await eventually(() => expect(received).toEqual(['T one']));
    expect(other.logged('nats_core_message_failed')).toHaveLength(1);
    await server.current().process.kill();
    await eventually(() => expect(send('lost')).toBe(false));
    await server.restart();
    await eventually(() => Promise.all([bus.ping(), other.ping()]));
    expect(gaps).toBe(1);
    expect(send('two.')).toBe(true);
    await eventually(() => expect(received).toEqual(['T one', 'T two.']));
    subscription.stop();
    await other.ping();
    send('three');
    await bus.ping();
    await other.ping();
    expect(received).toHaveLength(2);
  });
});

describe('close', () => {
  it('releases callers that wait for a connection, and stays closed', async () => {
    const server = await ownNats();
    const bus = await openBus(server.url);
    await server.current().process.kill();
    await eventually(() => expect(bus.internal.link.clients).toBeNull());
    const waiting = bus.internal.link.whenConnected(60_000);
    const startedMs = performance.now();
    await bus.close();
    expect(await waiting).toBeNull();
    expect(performance.now() - startedMs).toBeLessThan(30_000);
    await server.restart();
    await expect(bus.ping()).rejects.toMatchObject({ code: 'unavailable' });
    expect(bus.logged('nats_connected')).toHaveLength(1);
  });
});
