/** The status of a running pod, as a kubelet would write it. No I/O. */
import type { JsonPatchOperation } from '@windlass/kube';
import type { Container, Pod } from '@windlass/kube-model';

/** @param now RFC 3339, in whole seconds */
export function runningPod(pod: Pod, address: string, now: string): JsonPatchOperation[] {
  const types = ['Initialized', 'Ready', 'ContainersReady'];
  const conditions = [
    ...(pod.status?.conditions ?? []).filter(({ type }) => !types.includes(type)),
    ...types.map((type) => ({ type, status: 'True', lastTransitionTime: now })),
  ];
  const running = { started: true, state: { running: { startedAt: now } } };
  const completed = {
    state: { terminated: { exitCode: 0, reason: 'Completed', startedAt: now, finishedAt: now } },
  };
  const status = {
    phase: 'Running',
    podIP: address,
    podIPs: [{ ip: address }],
    startTime: now,
    conditions,
    initContainerStatuses: asContainers(pod.spec?.['initContainers']).map((container) => ({
      ...containerStatus(container.name, container.image),
      ...(container['restartPolicy'] === 'Always' ? running : completed),
    })),
    containerStatuses: asContainers(pod.spec?.containers).map(({ name, image }) => ({
      ...containerStatus(name, image),
      ...running,
    })),
  };
  return Object.entries(status).map(([field, value]) => ({
    op: 'add',
    path: `/status/${field}`,
    value,
  }));
}

export function asContainers(value: unknown): readonly Container[] {
  return Array.isArray(value) ? value : [];
}

function containerStatus(name: string, image: string | undefined) {
  return { name, image: image ?? '', imageID: '', ready: true, restartCount: 0 };
}
