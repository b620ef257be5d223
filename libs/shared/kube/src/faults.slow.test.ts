/** Tests how single calls handle failures of the network and of proxies. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import http from 'node:http';
import net, { type Server } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { eventually } from '@windlass/testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { classifyKubeError, deployments, type KubeClient } from './index.ts';
import { callDeadlineDefaultMs } from './limits.ts';
import { type FaultProxy, writeKubeconfig } from './testing/fault-proxy.ts';
import {
  catchKubeError,
  configMap,
  configMaps,
  deployment,
  openTestClient,
  type TestClient,
} from './testing/kube-fixture.ts';
import { openProxiedCluster, type ProxiedCluster } from './testing/proxied-cluster.ts';

const windlass = { fieldManager: 'windlass' };

let namespace: string;
let kubeconfigPath: string;
let client: KubeClient;
let proxy: FaultProxy;
let proxied: TestClient;
let cluster: ProxiedCluster;

beforeEach(async () => {
  cluster = await openProxiedCluster();
  ({ namespace, kubeconfigPath, client, proxy, proxied } = cluster);
});
afterEach(() => cluster.close());

function absent(): { readonly namespace: string; readonly name: string } {
  return { namespace, name: 'absent' };
}

async function listenOnFreePort(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  return address.port;
}

it('lists objects that exceed the size of a response, in smaller pages', async () => {
  // Kubernetes writes this character as six bytes, so the list has 72 MB.
  const value = '<'.repeat(1_000_000);
  const names = Array.from({ length: 12 }, (_, index) => `large-${index + 10}`);
  for (const name of names)
    await client.create(configMaps, configMap(namespace, name, value), windlass);
  const selection = { namespace, labelSelector: 'windlass.test/selected', deadlineMs: 60_000 };
  const { items } = await client.listAll(configMaps, selection);
  expect(items.map(({ metadata }) => metadata.name)).toEqual(names);
}, 120_000);

describe('missing and incomplete responses', () => {
  it('ends a call at its deadline, and closes its connection', async () => {
    proxy.fault = () => ({ kind: 'hang' });
    const startMs = performance.now();
    const error = await catchKubeError(
      proxied.client.get(deployments, { ...absent(), deadlineMs: 200 }),
    );
    expect(error).toMatchObject({ status: 0, reason: 'DeadlineExceeded' });
    expect(classifyKubeError(error)).toBe('transient');
    expect(performance.now() - startMs).toBeLessThan(callDeadlineDefaultMs);
    await eventually(() => expect(proxy.openSockets()).toBe(0));
  });

  it('includes the whole response in the deadline', async () => {
    const list = 'x'.repeat(100);
    proxy.fault = () => ({
      kind: 'respond',
      status: 200,
      body: list,
      headers: { 'content-length': '1000' },
    });
    const error = await catchKubeError(
      proxied.client.get(deployments, { ...absent(), deadlineMs: 200 }),
    );
    expect(error).toMatchObject({ status: 0, reason: 'DeadlineExceeded' });
  });

  it('aborts a call by its signal, before and during the call', async () => {
    proxy.fault = () => ({ kind: 'hang' });
    const stopping = new AbortController();
    const call = proxied.client.get(deployments, { ...absent(), signal: stopping.signal });
    await eventually(() => expect(proxy.requests.length).toBe(1));
    stopping.abort();
    for (const aborted of [
      call,
      proxied.client.get(deployments, { ...absent(), signal: stopping.signal }),
    ]) {
      const error = await catchKubeError(aborted);
      expect(error).toMatchObject({ status: 0, reason: 'Aborted' });
      expect(classifyKubeError(error)).toBe('transient');
    }
    await eventually(() => expect(proxy.openSockets()).toBe(0));
    expect(proxy.requests.length).toBe(1);
  });

  it('retries only a GET, and only once, if its keep-alive connection was closed', async () => {
    const resetNext = () => {
      proxy.fault = () => {
        proxy.fault = () => null;
        return { kind: 'reset' };
      };
    };
    await proxied.client.version();
    resetNext();
    await proxied.client.version();
    expect(proxy.requests.length).toBe(3);
    resetNext();
    const create = proxied.client.create(deployments, deployment(namespace, 'web'), windlass);
    const error = await catchKubeError(create);
    expect(error).toMatchObject({ reason: 'ConnectionFailed', code: 'ECONNRESET' });
    expect(classifyKubeError(error)).toBe('transient');
    expect(proxy.requests.length).toBe(4);
    // On a new connection, a reset doesn't mean a stale socket, so nothing is repeated.
    proxied.client.close();
    const fresh = await openTestClient(proxy.kubeconfigPath);
    cluster.onClose(async () => fresh.client.close());
    proxy.fault = () => ({ kind: 'reset' });
    expect((await catchKubeError(fresh.client.version())).code).toBe('ECONNRESET');
    expect(proxy.requests.length).toBe(5);
  });

  it('continues after the server closes idle connections', async () => {
    for (let round = 0; round < 5; round += 1) {
      await proxied.client.version();
      proxy.closeIdle();
    }
    expect(proxy.requests.length).toBeGreaterThanOrEqual(5);
  });

  it.each([
    ['truncated JSON', '{"kind":"Deployment","metadata":{"na'],
    ['a page', '<html>log in</html>'],
    ['an empty response', ''],
    ['another object', '{"kind":"Pod","metadata":{}}'],
    ['no object', 'null'],
    ['an object without metadata', '{"kind":"Deployment"}'],
  ])('treats %s with status 200 as transient', async (_name, body) => {
    proxy.fault = () => ({ kind: 'respond', status: 200, body });
    const error = await catchKubeError(proxied.client.get(deployments, absent()));
    expect(error).toMatchObject({ status: 0, reason: 'MalformedAnswer' });
    expect(classifyKubeError(error)).toBe('transient');
  });

  it('treats a truncated response as transient', async () => {
    await client.create(deployments, deployment(namespace, 'web'), windlass);
    proxy.fault = () => ({ kind: 'truncate', bytes: 50 });
    const error = await catchKubeError(proxied.client.get(deployments, { namespace, name: 'web' }));
    expect(error).toMatchObject({ status: 0, reason: 'ConnectionFailed' });
    expect(classifyKubeError(error)).toBe('transient');
  });

  it.each([
    ['abc\ndef\n', 'abc\ndef\n', 0],
    ['x\nabc\ndef\n', 'abc\ndef\n', 1],
    ['xabc\ndef\n', 'def\n', 1],
    ['a long last line\n', 'st line\n', 1],
    [`${'old line\n'.repeat(50_000)}FATAL\n`, 'FATAL\n', 50_000],
  ])('keeps the end of a log that exceeds the limit: case %#', async (body, text, cutLines) => {
    proxy.fault = () => ({ kind: 'respond', status: 200, body });
    expect(await proxied.client.podLogs({ ...absent(), limitBytes: 8 })).toEqual({
      text,
      cutLines,
    });
  });

  it('follows a log until it is rejected, aborted or interrupted', async () => {
    const follow = async (signal = new AbortController().signal) =>
      (await proxied.client.followPodLogs({ ...absent(), signal }))[Symbol.asyncIterator]();
    expect(await catchKubeError(follow())).toMatchObject({ status: 404 });
    expect(proxy.requests.at(-1)?.url.search).toBe('?follow=true');

    proxy.fault = () => ({ kind: 'respond', status: 200, body: 'größer\n', staysOpen: true });
    const leaving = new AbortController();
    const aborted = await follow(leaving.signal);
    expect((await aborted.next()).value).toBe('größer\n');
    const next = catchKubeError(aborted.next());
    leaving.abort();
    expect(await next).toMatchObject({ status: 0 });
    await eventually(() => expect(proxy.openSockets()).toBe(0));

    const cut = await follow();
    await cut.next();
    proxy.resetAll();
    expect(await catchKubeError(cut.next())).toMatchObject({ reason: 'ConnectionFailed' });
  });

  it('returns Retry-After', async () => {
    const headers = { 'retry-after': '7' };
    proxy.fault = () => ({ kind: 'respond', status: 429, body: '', headers });
    const error = await catchKubeError(proxied.client.get(deployments, absent()));
    expect(error.retryAfterMs).toBe(7_000);
  });

  it('loads its credentials again after a 401', async () => {
    const folder = await mkdtemp(path.join(os.tmpdir(), 'windlass-kube-client-'));
    cluster.onClose(() => rm(folder, { recursive: true }));
    const tokenFile = path.join(folder, 'token');
    await writeFile(tokenFile, 'old\n');
    const file = await writeKubeconfig(folder, proxy.port, { tokenFile: 'token' });
    const rotating = await openTestClient(file);
    cluster.onClose(async () => rotating.client.close());
    proxy.fault = (request) =>
      request.headers.authorization === 'Bearer new'
        ? null
        : { kind: 'respond', status: 401, body: '' };
    await writeFile(tokenFile, 'new\n');
    expect(classifyKubeError(await catchKubeError(rotating.client.version()))).toBe('transient');
    await rotating.client.version();
  });

  it('treats a refused connection and an interrupted TLS handshake as transient', async () => {
    const server = net.createServer((socket) => socket.destroy());
    const port = await listenOnFreePort(server);
    const folder = await mkdtemp(path.join(os.tmpdir(), 'windlass-kube-client-'));
    cluster.onClose(() => rm(folder, { recursive: true }));
    const file = await writeKubeconfig(folder, port, {}, 'https');
    const cut = await openTestClient(file);
    cluster.onClose(async () => cut.client.close());
    expect(classifyKubeError(await catchKubeError(cut.client.version()))).toBe('transient');
    await new Promise((resolve) => server.close(resolve));
    const error = await catchKubeError(cut.client.version());
    expect(error.code).toBe('ECONNREFUSED');
    expect(classifyKubeError(error)).toBe('transient');
  });

  it('loses only one call to silently dropped connections, not one per connection', async () => {
    const calls = Array.from({ length: 4 }, () => proxied.client.version());
    await Promise.all(calls);
    expect(proxy.openSockets()).toBe(4);
    proxy.freezeAll();
    const error = await catchKubeError(proxied.client.version({ deadlineMs: 300 }));
    expect(error.reason).toBe('DeadlineExceeded');
    await proxied.client.version();
    await eventually(() => expect(proxy.openSockets()).toBe(1));
  });

  it('uses the proxy of the kubeconfig', async () => {
    const tunnels: string[] = [];
    const server = http.createServer();
    server.on('connect', (request, socket, head) => {
      tunnels.push(request.url ?? '');
      const to = new URL(`http://${request.url ?? ''}`);
      const onward = net.connect(Number(to.port), to.hostname, () => {
        socket.write('HTTP/1.1 200 Connection Established\r\n\r\n');
        onward.write(head);
        onward.pipe(socket).pipe(onward);
      });
      onward.on('error', () => socket.destroy());
      socket.on('error', () => onward.destroy());
    });
    const port = await listenOnFreePort(server);
    cluster.onClose(async () => void server.close());
    const config = new KubeConfig();
    config.loadFromFile(kubeconfigPath);
    config.clusters = config.clusters.map((cluster) => ({
      ...cluster,
      proxyUrl: `http://127.0.0.1:${port}`,
    }));
    const folder = await mkdtemp(path.join(os.tmpdir(), 'windlass-kube-client-'));
    cluster.onClose(() => rm(folder, { recursive: true }));
    const file = path.join(folder, 'kubeconfig');
    await writeFile(file, config.exportConfig());
    const tunnelled = await openTestClient(file);
    cluster.onClose(async () => tunnelled.client.close());
    await tunnelled.client.version();
    await tunnelled.client.version();
    expect(tunnels).toEqual([new URL(config.getCurrentCluster()?.server ?? '').host]);
  });

  it('leaves no socket when it is closed', async () => {
    await Promise.all([proxied.client.version(), proxied.client.version()]);
    expect(proxy.openSockets()).toBe(2);
    proxy.fault = () => ({ kind: 'hang' });
    const inFlight = catchKubeError(proxied.client.version());
    await eventually(() => expect(proxy.requests.length).toBe(3));
    proxied.client.close();
    expect((await inFlight).reason).toBe('ConnectionFailed');
    await eventually(() => expect(proxy.openSockets()).toBe(0));
  });
});
