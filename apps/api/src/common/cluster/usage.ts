/** Adds the CPU and memory of containers to a list of pods, from metrics-server. */

import { type KubeClient, KubeError, podMetrics } from '@windlass/kube';
import { type Pod as KubePod, parseQuantityNanos } from '@windlass/kube-model';
import type { Pod } from './schemas.ts';

/** The pods matter more than their usage, so they don't wait long for it. */
const deadlineMs = 1_000;
const nanosPerUnit = { cpu: 1e6, memory: 1e9, disk: 1e9 };
const causes: Readonly<Record<number, string>> = {
  403: "Windlass isn't allowed to list pods.metrics.k8s.io",
  404: 'the cluster has no metrics-server',
};

type PodsWithUsage = {
  readonly items: Pod[];
  /** Why the usage couldn't be read. */
  readonly note?: string;
};

/** @param shown one for each of `pods`, in the same order */
export async function addUsage(
  kube: KubeClient,
  labelSelector: string,
  pods: readonly KubePod[],
  shown: readonly Pod[],
): Promise<PodsWithUsage> {
  const namespace = pods[0]?.metadata.namespace;
  if (namespace === undefined) return { items: [] };
  // A missed `deadlineMs` would also retire the connections that all other calls use.
  const signal = AbortSignal.timeout(deadlineMs);
  const list = await kube.listAll(podMetrics, { namespace, labelSelector, signal }).catch(explain);
  const measured = new Map(list.items.map((each) => [each.metadata.name, each.containers]));
  const items = shown.map((pod, index) => {
    const { containers = [], initContainers = [] } = pods[index]?.spec ?? {};
    const extend = (container: Pod['containers'][number]) => {
      const isSame = ({ name }: { name: string }) => name === container.name;
      const { requests, limits } = [...containers, ...initContainers].find(isSame)?.resources ?? {};
      const read = (resource: 'cpu' | 'memory') => ({
        used: toAmount(resource, measured.get(pod.name)?.find(isSame)?.usage?.[resource]),
        request: toAmount(resource, requests?.[resource]),
        limit: toAmount(resource, limits?.[resource]),
      });
      return { ...container, cpu: read('cpu'), memory: read('memory') };
    };
    return { ...pod, containers: pod.containers.map(extend) };
  });
  return { items, ...('note' in list && { note: list.note }) };
}

function explain(error: unknown) {
  if (!(error instanceof KubeError)) throw error;
  const cause = causes[error.status] ?? "metrics-server isn't responding";
  return { items: [], note: `CPU and memory usage is unknown, because ${cause}.` };
}

/** Millicores or bytes. Null if it isn't a quantity. */
export function toAmount(resource: keyof typeof nanosPerUnit, quantity = ''): number | null {
  const nanos = parseQuantityNanos(quantity);
  return nanos === null ? null : Math.ceil(Number(nanos) / nanosPerUnit[resource]);
}
