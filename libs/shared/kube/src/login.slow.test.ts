import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { required, systemClock } from '@windlass/base';
import type { Secret } from '@windlass/kube-model';
import { createMetrics } from '@windlass/telemetry';
import { eventually, temporaryFolder, testKubernetes } from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { getCall } from './calls.ts';
import { openCredentials } from './credentials.ts';
import { secrets } from './index.ts';
import { getKubeMetrics } from './kube-metrics.ts';
import { catchKubeError, openTestClient } from './testing/kube-fixture.ts';
import { createTransport } from './transport.ts';

async function openCluster() {
  const { drop, kubeconfigPath, namespace } = await testKubernetes();
  onTestFinished(drop);
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const config = new KubeConfig();
  config.loadFromFile(kubeconfigPath);
  return { kubeconfigPath, namespace, config, folder: folder.path };
}

it('logs in with the files of a pod, as its service account', async () => {
  const { kubeconfigPath, namespace, config, folder } = await openCluster();
  const files = await accountFiles(kubeconfigPath, namespace);
  const account = join(folder, 'var/run/secrets/kubernetes.io/serviceaccount');
  mkdirSync(account, { recursive: true });
  for (const name of ['token', 'ca.crt']) {
    writeFileSync(join(account, name), required(files[name], name));
  }
  const { hostname, port } = new URL(config.getCurrentCluster()?.server ?? '');
  vi.stubEnv('KUBERNETES_SERVICE_HOST', hostname);
  vi.stubEnv('KUBERNETES_SERVICE_PORT', port);
  onTestFinished(() => void vi.unstubAllEnvs());
  const inPod = { kubeconfigPath: null, context: null };
  const credentials = await openCredentials(inPod, systemClock, folder);
  onTestFinished(credentials.connections.close);
  const transport = createTransport(credentials, getKubeMetrics(createMetrics('test')));
  const call = getCall(secrets, { namespace, name: 'account' });
  const denial = await catchKubeError(transport.call(call, { deadlineMs: 15_000, signal: null }));
  expect(denial.message).toContain(`User "system:serviceaccount:${namespace}:default"`);
});

it('checks the certificate of the API server against tls-server-name', async () => {
  const { config, folder } = await openCluster();
  const getVersion = async (tlsServerName: string) => {
    config.clusters = config.clusters.map((cluster) => ({ ...cluster, tlsServerName }));
    const file = join(folder, tlsServerName);
    writeFileSync(file, config.exportConfig());
    const { client } = await openTestClient(file);
    onTestFinished(client.close);
    return client.version();
  };
  await getVersion('localhost');
  await getVersion('127.0.0.1');
  for (const name of ['other.example', '192.0.2.1'])
    expect((await catchKubeError(getVersion(name))).code).toBe('ERR_TLS_CERT_ALTNAME_INVALID');
});

/** The files that a kubelet would mount. Kubernetes writes the same to a Secret of this type. */
async function accountFiles(
  kubeconfigPath: string,
  namespace: string,
): Promise<Readonly<Record<string, Buffer>>> {
  const { client } = await openTestClient(kubeconfigPath);
  onTestFinished(() => client.close());
  const name = 'account';
  const annotations = { 'kubernetes.io/service-account.name': 'default' };
  const type = 'kubernetes.io/service-account-token';
  await client.create(
    secrets,
    { metadata: { namespace, name, annotations }, type },
    { fieldManager: 'windlass' },
  );
  let data: Secret['data'];
  await eventually(async () => {
    ({ data } = await client.get(secrets, { namespace, name }));
    expect(data).toHaveProperty('token');
  });
  const entries = Object.entries(required(data, 'the content'));
  return Object.fromEntries(entries.map(([file, base64]) => [file, Buffer.from(base64, 'base64')]));
}
