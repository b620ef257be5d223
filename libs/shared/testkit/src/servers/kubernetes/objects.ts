/** Nodes, namespaces and service accounts: what a new cluster needs before pods can run. */
import type { KubeNode } from '@windlass/kube-model';
import { kwokNodeAnnotation } from './components.ts';
import type { KubeRequester, KubeResponse } from './kube-request.ts';

/**
 * Creates the missing nodes. They have KWOK's default size, which is practically unlimited.
 *
 * @param kubeletPort KWOK's port, which KWOK itself only sets on new nodes
 */
export async function makeNodes(
  requester: KubeRequester,
  count: number,
  kubeletPort: number,
): Promise<void> {
  for (let number = 1; number <= count; number += 1) {
    const name = `node-${number}`;
    const labels = { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux', type: 'kwok' };
    const isNew = await create(requester, '/api/v1/nodes', {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name, labels, annotations: kwokNodeAnnotation },
    });
    if (isNew) continue;
    const path = `/api/v1/nodes/${name}/status`;
    const { metadata, status } = JSON.parse((await requester.send('GET', path)).text);
    const daemonEndpoints = { kubeletEndpoint: { Port: kubeletPort } };
    const node = { metadata, status: { ...status, daemonEndpoints } };
    throwIfFailed(await requester.send('PUT', path, node));
  }
}

/** True if pods can be scheduled on this many nodes. */
export async function nodesAreReady(requester: KubeRequester, count: number): Promise<boolean> {
  const response = await requester.send('GET', '/api/v1/nodes');
  throwIfFailed(response);
  const { items }: { items: readonly KubeNode[] } = JSON.parse(response.text);
  const ready = items.filter(
    ({ spec, status }) =>
      (spec?.taints ?? []).length === 0 &&
      (status?.conditions ?? []).some((each) => each.type === 'Ready' && each.status === 'True'),
  );
  return ready.length >= count;
}

export async function createNamespace(requester: KubeRequester, name: string): Promise<void> {
  // Tests share the cluster, so one's team would otherwise be a problem in the others' overviews.
  const annotations = { 'windlass.dev/waived-boundaries': 'pod-security,quota,network-policy' };
  const metadata = { name, annotations };
  await create(requester, '/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata });
}

/** Starts to delete the namespace. The cluster deletes its contents later. */
export async function deleteNamespace(requester: KubeRequester, name: string): Promise<void> {
  const response = await requester.send('DELETE', `/api/v1/namespaces/${name}`);
  if (response.status !== 404) throwIfFailed(response);
}

/** Pods can only be created in a namespace after this account exists. */
export async function serviceAccountExists(
  requester: KubeRequester,
  namespace: string,
): Promise<boolean> {
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts/default`;
  return (await requester.send('GET', path)).status === 200;
}

const conflict = 409;

/** Returns false if the object already exists. */
async function create(requester: KubeRequester, path: string, object: unknown): Promise<boolean> {
  const response = await requester.send('POST', path, object);
  if (response.status === conflict) return false;
  throwIfFailed(response);
  return true;
}

function throwIfFailed(response: KubeResponse): void {
  if (response.status < 300) return;
  throw new Error(`the API server returned ${response.status}: ${response.text}`);
}
