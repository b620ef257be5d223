/** The Kubernetes objects for the consumers in the local cluster. Pure. */
import type { KubeInput } from '@windlass/kube';
import type { StreamsSettings } from '../fleet/settings.ts';

const consumerImage = 'kds-consumer-test';
const containerName = 'consumer';
/** The app needs 2 s to store its records and hand over its leases, but longer under load. */
export const podGraceMs = 20_000;

/**
 * Normally, KWOK marks pods as ready, although they have no process. This label prevents it,
 * because consumers.ts writes their status (see the stages in libs/shared/testkit).
 */
const statusIsOurs = { 'pod-never-ready.stage.kwok.x-k8s.io': 'true' };

type Names = Pick<StreamsSettings, 'namespace' | 'statefulSetName'>;

export function namespaceObject({ namespace }: Names): KubeInput {
  return { metadata: { name: namespace } };
}

export function statefulSetObject(names: Names, replicas: number): KubeInput {
  const { namespace, statefulSetName: name } = names;
  const labels = podLabels(names);
  return {
    metadata: { name, namespace, labels },
    spec: {
      replicas,
      serviceName: name,
      // Workers don't wait for each other.
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: labels },
      template: {
        metadata: { labels: { ...labels, ...statusIsOurs } },
        spec: {
          terminationGracePeriodSeconds: podGraceMs / 1_000,
          containers: [{ name: containerName, image: consumerImage }],
        },
      },
    },
  };
}

export function podLabels({ statefulSetName }: Names): Readonly<Record<string, string>> {
  return { 'app.kubernetes.io/name': statefulSetName };
}

export type PodReadiness = {
  readonly isReady: boolean;
  readonly restarts: number;
  readonly startedAtMs: number;
  readonly nowMs: number;
};

/** The patch for `kubectl patch --subresource=status`. */
export function podStatus({ isReady, nowMs, restarts, startedAtMs }: PodReadiness): object {
  const now = formatTimestamp(nowMs);
  const startedAt = formatTimestamp(startedAtMs);
  const status = isReady ? 'True' : 'False';
  const condition = (type: string) => ({ type, status, lastTransitionTime: now });
  return {
    status: {
      phase: 'Running',
      startTime: startedAt,
      conditions: [condition('Ready'), condition('ContainersReady')],
      containerStatuses: [
        {
          name: containerName,
          image: consumerImage,
          imageID: '',
          ready: isReady,
          started: isReady,
          restartCount: restarts,
          state: { running: { startedAt } },
        },
      ],
    },
  };
}

/** Times in Kubernetes have no fractions of a second. */
function formatTimestamp(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}
