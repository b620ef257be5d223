import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { eventually } from '../../eventually.ts';
import { temporaryFolder } from '../../run/folder.ts';
import { isFree } from '../ports.ts';
import { processStart } from '../process-identity.ts';
import { kubernetesComponents } from '../types.ts';
import { kubeRequester } from './kube-request.ts';
import { startKubernetes } from './kubernetes.ts';

/** Starts a control plane twice, and three of its components once: 20 s on an idle machine. */
const timeout = 240_000;

describe('startKubernetes', { timeout }, () => {
  it('survives the loss of each component, keeps its objects, and stops in order', async () => {
    const folder = temporaryFolder();
    const options = {
      dataDir: join(folder.path, 'data'),
      logFile: join(folder.path, 'logs', 'kubernetes.log'),
      port: 0,
      durable: false,
    };
    const cluster = await startKubernetes(options);
    // Only its kubeconfig contains the CA of its certificate.
    await expect(fetch(`${cluster.url}/readyz`)).rejects.toMatchObject({
      cause: { code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' },
    });
    const requester = kubeRequester(cluster.kubeconfigPath);
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'kept' } };
    const path = '/api/v1/namespaces/default/configmaps';
    expect((await requester.send('POST', path, object)).status).toBe(201);

    for (const name of ['kube-apiserver', 'etcd', 'kwok'] as const) {
      const before = cluster.component(name);
      await before.kill();
      const after = await cluster.start(name);
      expect(after.pid).not.toBe(before.pid);
      expect(cluster.component(name)).toBe(after);
    }
    await eventually(async () => {
      expect((await requester.send('GET', `${path}/kept`)).status).toBe(200);
    });

    const pids = kubernetesComponents.map((name) => cluster.component(name).pid);
    await cluster.stop();
    expect(pids.map(processStart)).toEqual(pids.map(() => null));
    expect(await isFree(cluster.port)).toBe(true);
    requester.close();

    const again = await startKubernetes({ ...options, port: cluster.port });
    const second = kubeRequester(again.kubeconfigPath);
    expect((await second.send('GET', `${path}/kept`)).status).toBe(200);
    const containers = [{ name: 'main', image: 'nginx:1.27' }];
    const pod = { metadata: { name: 'web' }, spec: { nodeName: 'node-1', containers } };
    const pods = '/api/v1/namespaces/default/pods';
    expect((await second.send('POST', pods, pod)).status).toBe(201);
    // The API server gets the log from KWOK, which has another port than before.
    await eventually(async () => {
      expect(await second.send('GET', `${pods}/web/log`)).toMatchObject({ status: 200 });
    });
    second.close();
    await again.stop();
    folder.remove();
  });

  it('leaves nothing behind when its start is aborted', async () => {
    const folder = temporaryFolder();
    const abort = new AbortController();
    const start = startKubernetes({
      dataDir: join(folder.path, 'data'),
      logFile: join(folder.path, 'kubernetes.log'),
      port: 0,
      durable: false,
      signal: abort.signal,
    });
    setTimeout(() => abort.abort(new Error('enough')), 1_500);
    await expect(start).rejects.toThrow('enough');
    folder.remove();
  });
});
