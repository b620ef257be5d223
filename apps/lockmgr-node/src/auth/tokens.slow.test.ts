/** Which tokens a node accepts: from a real API server, and from an issuer that changes or fails. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { required } from '@windlass/base';
import {
  asIs,
  callMetadata,
  getMethodPath,
  grpcClient,
  loadClientCredentials,
} from '@windlass/grpc';
import { createLockClient } from '@windlass/lock-client';
import { LockService } from '@windlass/proto/lock/v1';
import { createMetrics } from '@windlass/telemetry';
import {
  eventually,
  locateServers,
  startLockmgr,
  startTokenIssuer,
  succeed,
  temporaryFolder,
  testKubernetes,
} from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { nextSequence, patiently, testTimeoutMs } from '../testing/test-cluster.ts';

vi.setConfig({ testTimeout: testTimeoutMs });

/** @param env read again when the node restarts */
async function start(env: Readonly<Record<string, string>>) {
  const issuer = await startTokenIssuer();
  const cluster = await startLockmgr({ nodes: 1, env: issuer.env, nodeEnv: () => env });
  const node = required(cluster.nodes[0], 'the node');
  const options = { credentials: loadClientCredentials(null), metrics: createMetrics('test') };
  const { calls, getChannel, close } = grpcClient(LockService, node.address, options);
  onTestFinished(async () => {
    close();
    await Promise.all([cluster.stop(), issuer.stop()]);
  });
  const withToken = (token: string) => ({
    deadlineMs: 20_000,
    metadata: { authorization: `Bearer ${token}` },
  });
  const get = (token: string, key = 'shop/key') => calls.get({ key }, withToken(token));
  return { calls, getChannel, get, issuer, node, withToken };
}

function rejected(text: string) {
  return { code: status.UNAUTHENTICATED, message: expect.stringContaining(text) };
}

it("accepts a service account's token with the audience lockmgr, for its namespace", async () => {
  const { drop, kubeconfigPath, namespace } = await testKubernetes();
  const folder = temporaryFolder();
  onTestFinished(() => drop().then(folder.remove));
  const createToken = async (...options: string[]) => {
    const args = [`--kubeconfig=${kubeconfigPath}`, '-n', namespace, 'create', 'token', 'default'];
    return (
      await succeed(locateServers().path('kubectl'), [
        `--cache-dir=${folder.path}`,
        ...args,
        ...options,
      ])
    ).trim();
  };
  const { cluster } = JSON.parse(readFileSync(kubeconfigPath, 'utf8')).clusters[0];
  const caFile = join(folder.path, 'ca.crt');
  writeFileSync(caFile, Buffer.from(cluster['certificate-authority-data'], 'base64'));
  const forApiServer = await createToken();
  const { calls, get, withToken } = await start({
    CLIENT_AUTH_KUBERNETES_URL: cluster.server,
    CLIENT_AUTH_KUBERNETES_CA_FILE: caFile,
    CLIENT_AUTH_KUBERNETES_TOKEN: forApiServer,
  });
  const token = await createToken('--audience=lockmgr');
  const key = `${namespace}/key`;
  await eventually(async () => {
    const { sessionId } = await calls.openSession({}, withToken(token));
    await calls.acquire(
      { sessionId, sequence: nextSequence(), acquire: { key, mode: 2 } },
      withToken(token),
    );
    const identity = `system:serviceaccount:${namespace}:default`;
    expect((await get(token, key)).lock?.holders.at(-1)).toMatchObject({ identity });
  });
  await expect(get(token)).rejects.toMatchObject({ code: status.PERMISSION_DENIED });
  await expect(get(forApiServer, key)).rejects.toMatchObject(rejected('"aud"'));
  await get(await createToken('--audience=lockmgr', '--duration=24h'), key);
  const tooLong = await createToken('--audience=lockmgr', '--duration=25h');
  await expect(get(tooLong, key)).rejects.toMatchObject(rejected('at most 24'));

  const [header, payload = '', signature] = token.split('.');
  const changed = Buffer.from(payload, 'base64url').toString().replaceAll(namespace, 'shop');
  const forged = Buffer.from(changed).toString('base64url');
  await expect(get(`${header}.${forged}.${signature}`)).rejects.toMatchObject(
    rejected('signature'),
  );
  const unsigned = `${Buffer.from('{"alg":"none"}').toString('base64url')}.${forged}.`;
  await expect(get(unsigned)).rejects.toMatchObject(rejected('alg'));
});

it('checks the claims, follows a new key, and needs no issuer after a restart', async () => {
  const { getChannel, get, issuer, node, withToken } = await start({});
  const nowSeconds = Math.floor(Date.now() / 1000);
  for (const [claims, reason] of [
    [{ exp: nowSeconds - 1 }, 'expired'],
    [{ aud: 'other' }, '"aud" is "other", but must be "lockmgr"'],
    [{ iss: 'https://example.com' }, '"iss" is "https://example.com", but must be "http://127'],
    [{ tenant: 'shop/key' }, '"tenant"'],
    [{ tenant: undefined, 'kubernetes.io': { namespace: 'shop' } }, '"tenant"'],
  ] as const) {
    await expect(get(await issuer.issue('shop', claims))).rejects.toMatchObject(rejected(reason));
  }

  // Neither the cache nor an open stream outlives a token.
  const short = await issuer.issue('shop', { exp: Math.floor(Date.now() / 1000) + 4 });
  await get(short);
  const path = getMethodPath(LockService.method.watch);
  const request = Buffer.from([0x0a, 5, ...Buffer.from('shop/')]);
  const metadata = callMetadata(withToken(short).metadata);
  const watch = getChannel().makeServerStreamRequest(path, asIs, asIs, request, metadata).toArray();
  await expect(watch).rejects.toThrow('UNAVAILABLE: the token has expired');
  await eventually(() => expect(get(short)).rejects.toMatchObject(rejected('expired')));

  const old = await issuer.issue('shop');
  await get(old);
  await issuer.rotate();
  const token = await issuer.issue('shop');
  await eventually(() => get(token), patiently);
  await expect(get(old)).rejects.toMatchObject(rejected('no applicable key'));

  await issuer.stop();
  await node.kill();
  await node.start();
  await eventually(() => get(token), patiently);
  await expect(get(old)).rejects.toMatchObject({ code: status.UNAVAILABLE });
});

it('denies nothing in audit mode, but logs each kind of violation once', async () => {
  const env = { CLIENT_AUTH_MODE: 'audit', LOCK_LOCKS_MAX: '10' };
  const { calls, get, issuer, node, withToken } = await start(env);
  const readLog = () => readFileSync(node.logFile, 'utf8');
  // In audit mode, a node is ready before it can verify a token.
  await eventually(() => expect(readLog()).toContain('issuer_keys_loaded'), patiently);

  const token = await issuer.issue('blog');
  await get('invalid');
  const { sessionId } = await calls.openSession({ ttlMs: 120_000 }, withToken(token));
  // The tenant's share is one lock.
  for (const key of ['shop/a', 'shop/b', 'blog/a']) {
    await calls.acquire(
      { sessionId, sequence: nextSequence(), acquire: { key, mode: 2 } },
      withToken(token),
    );
  }
  const readViolations = () =>
    readLog()
      .split('\n')
      .filter((line) => line.includes('client_violation'))
      .map((line) => JSON.parse(line));
  await eventually(() => {
    expect(readViolations()).toMatchObject([
      { mode: 'audit', reason: 'token', address: '127.0.0.1' },
      { reason: 'key', identity: 'oidc:blog-app', key: 'shop/a' },
      { reason: 'locksMax', identity: 'oidc:blog-app' },
    ]);
  });
  const metrics = await (await fetch(`${node.httpUrl()}/metrics`)).text();
  expect(metrics).toMatch(/client_violations_total\{tenant="blog",reason="key"/);
});

it('logs the holder of a key that is now denied, and lets it and its waiter finish', async () => {
  const env = { CLIENT_AUTH_MODE: 'off', CLIENT_AUTH_OIDC_ISSUER: '' };
  const { calls, issuer, node, withToken } = await start(env);
  const token = await issuer.issue('shop');
  const options = { addresses: [node.address], token, ttlMs: 120_000 };
  await using holder = createLockClient(options);
  await using waiter = createLockClient(options);
  await holder.acquire('quiet');
  const held = await holder.acquire('legacy');
  const { sessionId } = await calls.openSession({ ttlMs: 120_000 }, withToken(token));
  const { grant } = await calls.acquire(
    { sessionId, sequence: nextSequence(), acquire: { key: 'unary' } },
    withToken(token),
  );
  const queued = Promise.withResolvers<number>();
  const waiting = waiter.acquire('legacy', { waitMs: 120_000, onQueued: queued.resolve });
  await queued.promise;

  Object.assign(env, issuer.env);
  await node.stop();
  await node.start();
  await eventually(async () => {
    const metrics = await (await fetch(`${node.httpUrl()}/metrics`)).text();
    // Two holds, and the retry of the waiter.
    expect(metrics).toMatch(/violations_total\{tenant="shop",reason="key"[^}]*\} [3-9]/);
  }, patiently);
  await held.release();
  await (await waiting).release();
  await expect(waiter.acquire('legacy')).rejects.toMatchObject({ code: 'PermissionDenied' });
  const release = { key: 'unary', token: grant?.token ?? 0n };
  await calls.release({ sessionId, release }, withToken(token));
});
