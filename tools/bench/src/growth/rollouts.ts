/** Does the part of Kubernetes' controllers, which would need both cores for 10,000 pods. */
import { setTimeout as sleep } from 'node:timers/promises';
import { deployments, type KubeClient, listAndWatch } from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import { fieldManager } from '../databases/cluster.ts';

const status = {
  observedGeneration: 1,
  replicas: 1,
  updatedReplicas: 1,
  readyReplicas: 1,
  availableReplicas: 1,
};
const patch = [{ op: 'add', path: '/status', value: status }] as const;
/** More than the workers create at a time, so that this keeps up. */
const inFlightMax = 64;
const pollMs = 50;
/** The benchmark fails if no Deployment appears for this long. */
const stallMsMax = 120_000;

/** Reports each new Deployment as ready, and resolves after `count` of them. */
export async function finishRollouts(kube: KubeClient, count: number): Promise<void> {
  const seen = new Set<string>();
  const waiting: { namespace: string; name: string }[] = [];
  let lastSeenAtMs = performance.now();
  const watching = new AbortController();
  using _watch = { [Symbol.dispose]: () => watching.abort() };
  listAndWatch({
    client: kube,
    resource: deployments,
    namespace: null,
    signal: watching.signal,
    onEvent: ({ namespace, name, uid }) => {
      if (seen.has(uid)) return;
      seen.add(uid);
      waiting.push({ namespace, name });
      lastSeenAtMs = performance.now();
    },
  });

  const options = { fieldManager, subresource: 'status' } as const;
  while (seen.size < count || waiting.length > 0) {
    const isStalled = performance.now() - lastSeenAtMs > stallMsMax;
    if (isStalled) throw new Error(`only ${seen.size} of ${count} Deployments were created`);
    if (waiting.length === 0) await sleep(pollMs);
    const patches = waiting.splice(0, inFlightMax).map((key) =>
      eventually(() => kube.jsonPatch(deployments, key, patch, options), {
        deadlineMs: stallMsMax,
      }),
    );
    await Promise.all(patches);
  }
}
