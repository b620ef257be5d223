/** Lists the Kubernetes events of a deployment or database, and of its pods. */
import { events, type KubeClient } from '@windlass/kube';
import type { KubeEvent, KubeObject, Pod } from '@windlass/kube-model';
import { clusterDeadlineMs, fromCluster } from './connection.ts';
import { isReady } from './pods.ts';
import type { ClusterEvent } from './schemas.ts';

/**
 * Maximum pods to read events for. Kubernetes doesn't index events, so each object costs a full
 * scan. Pods of one replica set usually have the same problem, so a few are enough.
 */
const podsMax = 10;
/** Per-user limit. One request can cause 18 requests to Kubernetes, over shared sockets. */
export const eventsRateLimit = { max: 10, timeWindow: 1_000 } as const;
/** Events per object. Kubernetes combines repeated events into one. */
const eventsPerObjectMax = 100;

/** Events of these objects and a few pods, preferring unready pods. Newest first. */
export async function listEventsWithPods(
  kube: KubeClient,
  namespace: string,
  owners: readonly KubeObject[],
  podList: readonly Pod[],
): Promise<readonly ClusterEvent[]> {
  const unreadyFirst = podList.toSorted(
    (left, right) => Number(isReady(left)) - Number(isReady(right)),
  );
  const objects = [...owners, ...unreadyFirst.slice(0, podsMax)];
  const options = { namespace, limit: eventsPerObjectMax, deadlineMs: clusterDeadlineMs };
  const lists = objects.map(({ metadata: { uid = '' } }) =>
    kube.list(events, { ...options, fieldSelector: `involvedObject.uid=${uid}` }),
  );
  return (await fromCluster(Promise.all(lists)))
    .flatMap(({ items }) => items)
    .map(presentEvent)
    .toSorted((left, right) => (right.lastSeenAt ?? '').localeCompare(left.lastSeenAt ?? ''));
}

function presentEvent(event: KubeEvent): ClusterEvent {
  const first = event.firstTimestamp ?? event.eventTime ?? event.metadata.creationTimestamp ?? null;
  return {
    object: { kind: event.involvedObject.kind ?? '', name: event.involvedObject.name ?? '' },
    type: event.type ?? 'Normal',
    reason: event.reason ?? '',
    message: event.message ?? '',
    count: event.count ?? 1,
    firstSeenAt: first,
    lastSeenAt: event.lastTimestamp ?? first,
  };
}
