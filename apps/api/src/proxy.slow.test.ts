/** The API's clients, in a network in which only a proxy can reach their servers. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { connectKube } from '@windlass/kube';
import { createLog, createMetrics, startSpan, startTracing } from '@windlass/telemetry';
import { startEgressProxy, temporaryFolder, testKubernetes } from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

async function useProxy() {
  const proxy = await startEgressProxy();
  const trusted = getCACertificates();
  setDefaultCACertificates([readFileSync(proxy.env.NODE_EXTRA_CA_CERTS)]);
  vi.stubEnv('https_proxy', proxy.env.HTTPS_PROXY);
  onTestFinished(() => {
    setDefaultCACertificates(trusted);
    vi.unstubAllEnvs();
  });
  return proxy;
}

it('exports traces through HTTPS_PROXY', async () => {
  using proxy = await useProxy();
  const paths: unknown[] = [];
  await using collector = createServer((request, response) => {
    paths.push(request.url);
    response.end();
  });
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`;
  const tracing = await startTracing({ app: 'api', otlpEndpoint: await proxy.expose(url) });
  startSpan('work', {}).end();
  await tracing.stop();
  expect(paths).toEqual(['/v1/traces']);
});

it('reaches the cluster of a kubeconfig through HTTPS_PROXY', async () => {
  using proxy = await useProxy();
  const cluster = await testKubernetes();
  onTestFinished(cluster.drop);
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const config = JSON.parse(readFileSync(cluster.kubeconfigPath, 'utf8'));
  const entry = config.clusters[0].cluster;
  entry.server = entry.server.replace('127.0.0.1', proxy.host);
  entry['tls-server-name'] = 'localhost';
  const kubeconfigPath = join(folder.path, 'kubeconfig');
  writeFileSync(kubeconfigPath, JSON.stringify(config));
  const log = createLog({ app: 'api', level: 'error', format: 'json' });
  const kube = await connectKube({
    kubeconfigPath,
    context: null,
    log,
    metrics: createMetrics('api'),
  });
  onTestFinished(kube.close);
  expect(JSON.stringify(await kube.version())).toContain('gitVersion');
});
