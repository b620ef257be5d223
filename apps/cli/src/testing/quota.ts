import { randomInt } from 'node:crypto';
import type { KubeRequester } from '@windlass/testkit';

/**
 * The `status.used` of a ResourceQuota. Call this in `eventually`.
 *
 * Kubernetes' controller counts from a cache, so it can miss a pod that was just created, or keep
 * counting a failed creation. It only corrects that after minutes, or when a limit changes. So this
 * also changes a limit that no test uses.
 */
export async function recountQuota(
  kube: KubeRequester,
  namespace: string,
  name: string,
): Promise<Readonly<Record<string, string>>> {
  const path = `/api/v1/namespaces/${namespace}/resourcequotas/${name}`;
  const spec = { hard: { 'count/podtemplates': String(randomInt(2 ** 30)) } };
  await kube.send('PATCH', path, { spec });
  return JSON.parse((await kube.send('GET', path)).text).status?.used ?? {};
}
