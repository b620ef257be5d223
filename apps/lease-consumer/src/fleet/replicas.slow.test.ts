/** The known number of replicas, for different responses of the API server, or without one. */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connectKube } from '@windlass/kube';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually, temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { type Replicas, watchReplicas } from './replicas.ts';

const noResponse = null;

it('the replicas are unknown until Kubernetes has responded', async () => {
  const { respond, replicas } = await watchWithResponse(noResponse);
  expect(replicas.current()).toBeNull();
  const kind = { apiVersion: 'apps/v1', kind: 'StatefulSet' };
  respond(200, { ...kind, metadata: { name: 'set' }, spec: { replicas: 3 } });
  await eventually(() => expect(replicas.current()).toBe(3));
});

it("the replicas are unknown if the StatefulSet doesn't exist yet", async () => {
  const details = { name: 'set', kind: 'statefulsets' };
  const body = { kind: 'Status', reason: 'NotFound', details };
  const { lines, replicas } = await watchWithResponse(404, body);
  expect(lines.join('')).toContain('statefulset_missing');
  expect(replicas.current()).toBeNull();
});

it("the replicas are unknown without permission, so that a new pod doesn't override the fleet", async () => {
  const { replicas } = await watchWithResponse(403, { reason: 'Forbidden' });
  expect(replicas.current()).toBeNull();
  expect(replicas.fallback).toBe(7);
});

/** Tracks replicas (fallback: 7) against an API server that always gives this response. */
async function watchWithResponse(
  firstStatus: number | null,
  firstBody: object = {},
): Promise<{
  replicas: Replicas;
  respond: (status: number, body: object) => void;
  /** The log. */
  lines: readonly string[];
}> {
  let [status, body] = [firstStatus, firstBody];
  const server = createServer((request, response) => {
    if (status === noResponse) request.destroy();
    else
      response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
  });
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  const folder = temporaryFolder();
  const kubeconfigPath = join(folder.path, 'kubeconfig');
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- it listens on a port
  const { port } = server.address() as AddressInfo;
  const cluster = { server: `http://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true };
  const clusters = [{ name: 'a', cluster }];
  const contexts = [{ name: 'a', context: { cluster: 'a', user: 'a' } }];
  const users = [{ name: 'a', user: { token: 'a' } }];
  writeFileSync(
    kubeconfigPath,
    JSON.stringify({ clusters, contexts, users, 'current-context': 'a' }),
  );
  const lines: string[] = [];
  const destination = { write: (line: string) => void lines.push(line) };
  const log = createLog({ app: 'test', level: 'warn', format: 'json', destination });
  const metrics = createMetrics('test');
  const kube = await connectKube({ kubeconfigPath, context: null, log, metrics });
  const stopping = new AbortController();
  const options = { kube, namespace: 'default', name: 'set', fallback: 7, log };
  const replicas = await watchReplicas({ ...options, signal: stopping.signal });
  onTestFinished(async () => {
    stopping.abort();
    await replicas.stopped;
    kube.close();
    server.closeAllConnections();
    server.close();
    folder.remove();
  });
  const respond = (nextStatus: number, nextBody: object) => {
    [status, body] = [nextStatus, nextBody];
  };
  return { replicas, respond, lines };
}
