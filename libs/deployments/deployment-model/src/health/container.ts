/** A container's spec, status and events together, and how long it must run to count as stable. */
import type {
  Container as ContainerSpec,
  ContainerStateTerminated,
  ContainerStatus,
  KubeEvent,
  Pod,
} from '@windlass/kube-model';

export type Container = {
  readonly name: string;
  readonly isInit: boolean;
  readonly spec: ContainerSpec;
  readonly status: ContainerStatus;
  /** When the API server got the pod's newest status; 0 if that isn't known. */
  readonly reportedAtMs: number;
  /** Only those of this container. */
  readonly events: readonly KubeEvent[];
};

/** After a run this long, earlier exits no longer count. The kubelet resets its back-off too. */
export const longRunMs = 600_000;

/**
 * Without a probe, a container is ready as soon as it starts. Times are truncated to seconds, and the kubelet
 * reports an exit about a second late, so this catches programs that exit within 3 s. Each such rollout waits for it.
 */
const firstRunMs = 5_000;

/** A status that is reported later than this was caused by something other than the start. */
const reportDelayMsMax = 30_000;

/** Enough for the first liveness probe with default settings. A rollout doesn't wait for a later one. */
const firstProbeMsMax = 15_000;

/** Added to the recovery time per restart, because the time between crashes varies. */
const restartMarginMs = 10_000;

/** A single restart must not delay a rollout for long. */
const singleRestartMsMax = 120_000;

export function getContainers(pod: Pod, events: readonly KubeEvent[]): readonly Container[] {
  const { initContainers = [], containers = [] } = pod.spec ?? {};
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const reports = (pod.metadata.managedFields ?? [])
    .filter(({ subresource }) => subresource === 'status')
    .map(({ time }) => Date.parse(time ?? '') || 0);
  return [...initContainerStatuses, ...containerStatuses].map((status) => {
    const { name } = status;
    const spec = [...initContainers, ...containers].find((each) => each.name === name) ?? { name };
    const ownEvents = events.filter(
      ({ involvedObject: about }) =>
        about?.uid === pod.metadata.uid && about?.fieldPath?.endsWith(`{${name}}`),
    );
    return {
      name,
      isInit: initContainerStatuses.includes(status),
      spec,
      status,
      reportedAtMs: Math.max(0, ...reports),
      events: ownEvents,
    };
  });
}

/** NaN if it doesn't run. */
export function getStartMs({ status }: Container): number {
  return Date.parse(status.state?.running?.startedAt ?? '');
}

/** When its start became visible. A busy kubelet reports the start late, and the exit too. */
export function getReportedStartMs(container: Container): number {
  const startMs = getStartMs(container);
  return Math.min(Math.max(startMs, container.reportedAtMs), startMs + reportDelayMsMax);
}

/** A container that couldn't be started has the start time 1970. */
export function getRunMs({ startedAt, finishedAt }: ContainerStateTerminated): number {
  const startMs = Date.parse(startedAt ?? '');
  return startMs > 0 ? Date.parse(finishedAt ?? '') - startMs : 0;
}

/** The end of a period; null if it has passed, or has no start. */
export function findPeriodEnd(startMs: number, periodMs: number, nowMs: number): number | null {
  // The start is in the future if the node's clock is wrong. That must not block a rollout for long.
  return Math.abs(nowMs - startMs) < periodMs ? startMs + periodMs : null;
}

/** How long it must run until its last exit no longer counts: well past the point at which it failed. */
export function getRecoveryMs({ status: { lastState, restartCount } }: Container): number {
  const runMs = lastState?.terminated === undefined ? longRunMs : getRunMs(lastState.terminated);
  if (runMs >= longRunMs) return 0;
  const limitMs = restartCount > 1 ? longRunMs : singleRestartMsMax;
  return Math.min(2 * runMs + restartCount * restartMarginMs, limitMs);
}

/** How long it must run before its readiness can be trusted. */
export function getObservationMs(container: Container): number {
  const { readinessProbe, startupProbe, livenessProbe } = container.spec;
  if (readinessProbe !== undefined || startupProbe !== undefined) return 0;
  if (livenessProbe === undefined) return firstRunMs;
  const probedMs = (livenessProbe.initialDelaySeconds ?? 0) * 1_000 + getProbeCycleMs(container);
  return probedMs > firstProbeMsMax ? firstRunMs : Math.max(firstRunMs, probedMs);
}

/** A liveness probe that keeps failing causes an event at least this often. Times are truncated to seconds. */
export function getProbeCycleMs({ spec: { livenessProbe } }: Container): number {
  const { periodSeconds = 10, timeoutSeconds = 1 } = livenessProbe ?? {};
  return (periodSeconds + timeoutSeconds + 2) * 1_000;
}

/**
 * Without a readiness probe, a pod stays ready while its liveness probe restarts it, so the Deployment doesn't change.
 * Returns until when such a container needs rechecks; null if it needs none.
 */
export function findRecheckEnd(container: Container, nowMs: number): number | null {
  const { readinessProbe, livenessProbe } = container.spec;
  const isUnobserved = livenessProbe !== undefined && readinessProbe === undefined;
  return isUnobserved ? findPeriodEnd(getStartMs(container), longRunMs, nowMs) : null;
}
