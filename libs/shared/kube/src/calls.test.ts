/** What the client sends, as a server sees it. */
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { required } from '@windlass/base';
import { temporaryFolder } from '@windlass/testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { watchRequest } from './calls.ts';
import { deployments, type KubeClient, namespaces, podMetrics } from './index.ts';
import { callSocketsMax } from './limits.ts';
import { writeKubeconfig } from './testing/fault-proxy.ts';
import { catchKubeError, openTestClient } from './testing/kube-fixture.ts';

const web = { metadata: { name: 'web', namespace: 'shop' }, spec: { replicas: 1 } };
const key = { namespace: 'shop', name: 'web' };
const windlass = { fieldManager: 'windlass' };

type Received = Pick<http.IncomingMessage, 'method' | 'headers'> & {
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
  readonly body: unknown;
};

let client: KubeClient;
let server: http.Server;
let received: Received[];
let connections: number;
let response: { readonly status?: number; readonly headers?: object; readonly body: object };

beforeEach(async () => {
  received = [];
  connections = 0;
  response = { body: { kind: 'Deployment', metadata: { resourceVersion: '1' }, items: [] } };
  const respond = async (request: http.IncomingMessage, outgoing: http.ServerResponse) => {
    const { method, headers, url = '' } = request;
    const { pathname: path, searchParams } = new URL(url, 'http://api');
    const body: unknown = JSON.parse((await text(request)) || 'null');
    received.push({ method, headers, path, query: Object.fromEntries(searchParams), body });
    const all = { 'content-type': 'application/json', ...response.headers };
    outgoing.writeHead(response.status ?? 200, all).end(JSON.stringify(response.body));
  };
  server = http.createServer((request, outgoing) => void respond(request, outgoing));
  server.on('connection', () => {
    connections += 1;
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const folder = temporaryFolder();
  const { port } = server.address() as AddressInfo;
  ({ client } = await openTestClient(await writeKubeconfig(folder.path, port)));
  return folder.remove;
});

afterEach(() => {
  client.close();
  server.close();
});

function last(): Received {
  return required(received.at(-1), 'a request');
}

it('accepts a list without a version only from metrics-server', async () => {
  response = { body: { metadata: {}, items: [web] } };
  expect((await client.listAll(podMetrics, key)).items).toEqual([web]);
  await expect(client.listAll(deployments, key)).rejects.toMatchObject({ name: 'KubeError' });
});

describe('the HTTP requests', () => {
  it('creates with POST, with strict validation and our field manager', async () => {
    await client.create(deployments, web, { ...windlass, dryRun: true });
    expect(last()).toMatchObject({
      method: 'POST',
      path: '/apis/apps/v1/namespaces/shop/deployments',
    });
    expect(last().query).toEqual({ ...windlass, fieldValidation: 'Strict', dryRun: 'All' });
    expect(last().body).toEqual({ ...web, apiVersion: 'apps/v1', kind: 'Deployment' });
  });

  it('applies with its own patch type, and only forces on request', async () => {
    await client.apply(deployments, web, windlass);
    expect(last().method).toBe('PATCH');
    expect(last().headers['content-type']).toBe('application/apply-patch+yaml');
    expect(last().query['force']).toBeUndefined();
    await client.apply(deployments, web, { ...windlass, force: true });
    expect(last().query['force']).toBe('true');
  });

  it('rejects an apply with a version but no uid, which could recreate the object', async () => {
    const apply = (metadata: object) =>
      client.apply(deployments, { metadata: { ...web.metadata, ...metadata } }, windlass);
    expect(() => apply({ resourceVersion: '7' })).toThrow(/uid/);
    expect(() => apply({ uid: 'u' })).toThrow(/resourceVersion/);
    await apply({ uid: 'u', resourceVersion: '7' });
    expect(last().body).toMatchObject({ metadata: { uid: 'u', resourceVersion: '7' } });
  });

  it('patches with RFC 6902, including the status', async () => {
    const operations = [{ op: 'remove', path: '/metadata/labels/a' }] as const;
    await client.jsonPatch(deployments, key, operations, { ...windlass, subresource: 'status' });
    expect(last().path).toMatch(/\/deployments\/web\/status$/);
    expect(last().headers['content-type']).toBe('application/json-patch+json');
    expect(last().body).toEqual(operations);
  });

  it('keeps unknown fields, times and nulls, in both directions', async () => {
    const metadata = { creationTimestamp: '2031-01-01T00:00:00Z', labels: { a: null }, newer: 1 };
    const body = { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { newer: null } };
    response = { body };
    expect(await client.mergePatch(deployments, key, body, windlass)).toEqual(body);
    expect(last().body).toEqual(body);
  });

  it('deletes with preconditions and a propagation policy', async () => {
    const preconditions = { uid: 'u', resourceVersion: '7' };
    await client.delete(deployments, key, { preconditions, dryRun: true });
    expect(last().method).toBe('DELETE');
    expect(last().body).toEqual({
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      propagationPolicy: 'Background',
      preconditions,
      dryRun: ['All'],
    });
  });

  it('prevents path traversal through names', async () => {
    await client.delete(deployments, { namespace: 'a/../b', name: '../c?d' });
    expect(last().path).toBe('/apis/apps/v1/namespaces/a%2F..%2Fb/deployments/..%2Fc%3Fd');
    for (const name of ['', '.', '..']) {
      await expect(client.delete(deployments, { ...key, name })).rejects.toThrow(/only dots/);
      await expect(client.list(deployments, { namespace: name })).rejects.toThrow(/only dots/);
    }
  });

  it('lists with selectors and a continue token', async () => {
    const selectors = { labelSelector: 'a=b,c in (d)', fieldSelector: 'metadata.name=web' };
    await client.list(deployments, { namespace: null, ...selectors, limit: 10, continue: 'token' });
    expect(last().path).toBe('/apis/apps/v1/deployments');
    expect(last().query).toEqual({ limit: '10', continue: 'token', ...selectors });
    await client.listMetadata(deployments, { namespace: null });
    expect(last().headers.accept).toContain('PartialObjectMetadataList');
  });

  it('watches with bookmarks from a version', () => {
    const request = watchRequest(deployments, { namespace: 'shop', labelSelector: 'a=b' }, '7', 12);
    expect(Object.fromEntries(new URL(request.path, 'http://api').searchParams)).toEqual({
      watch: 'true',
      allowWatchBookmarks: 'true',
      resourceVersion: '7',
      timeoutSeconds: '12',
      labelSelector: 'a=b',
    });
  });

  it('limits the requested logs', async () => {
    await client.podLogs(key);
    expect(last().query).toEqual({});
    const all = { container: 'c', tailLines: 0, sinceSeconds: 5, previous: true, timestamps: true };
    await client.podLogs({ ...key, ...all, limitBytes: 100, keepsStart: true });
    expect(last().query).toEqual({
      container: 'c',
      tailLines: '0',
      limitBytes: '100',
      sinceSeconds: '5',
      previous: 'true',
      timestamps: 'true',
    });
    await expect(client.podLogs({ ...key, limitBytes: 100_000_000 })).rejects.toThrow(/limitBytes/);
    await expect(client.podLogs({ ...key, tailLines: 100_001 })).rejects.toThrow(/tailLines/);
  });

  it('describes the call in its error', async () => {
    response = { status: 500, body: {} };
    const deletion = await catchKubeError(client.delete(deployments, key));
    expect(deletion.operation).toBe('delete deployments shop/web');
    const creation = client.create(namespaces, { metadata: { name: 'shop' } }, windlass);
    expect((await catchKubeError(creation)).operation).toBe('create namespaces shop');
    expect(last().path).toBe('/api/v1/namespaces');
  });

  it('does not follow redirects', async () => {
    response = { status: 302, headers: { location: '/login' }, body: {} };
    const error = await catchKubeError(client.create(deployments, web, windlass));
    expect(error.status).toBe(302);
    expect(received.length).toBe(1);
  });

  it('reuses its connections, and opens no more than the limit', async () => {
    for (let round = 0; round < 20; round += 1) await client.apply(deployments, web, windlass);
    expect(connections).toBe(1);
    await Promise.all(
      Array.from({ length: callSocketsMax + 20 }, () => client.get(deployments, key)),
    );
    expect(connections).toBe(callSocketsMax);
  });
});
