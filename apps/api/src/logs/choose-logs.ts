/** Selects the pods and containers to read logs from. Unhealthy ones come first. */
import { WindlassError } from '@windlass/errors';
import type { ContainerStatus, Pod } from '@windlass/kube-model';
import { findBlockingInitContainer, getActiveStatuses, isReady } from '../common/cluster/pods.ts';
import { findTerminationMessage, type TerminationMessage } from './termination-message.ts';

/** Each pod needs a connection to the cluster. Pods of one version usually log the same. */
export const allPodsMax = 10;

export type LogChoice = {
  /** Default: an unhealthy pod, otherwise the newest. */
  readonly pod?: string;
  readonly allPods?: boolean;
  /** Default: a failing container, otherwise the main one. */
  readonly container?: string;
  readonly previous?: boolean;
  /** The nodes that don't respond. Their pods come last, and aren't read. */
  readonly lostNodes?: ReadonlySet<string | undefined>;
};

export type LogTarget = {
  readonly pod: string;
  readonly node?: string | undefined;
  readonly container: string;
  /** What to request from the kubelet. */
  readonly previous: boolean;
  /** The pod, if the container that writes this log was running when it was chosen. */
  readonly runningIn?: Pod;
  /** What the run that wrote this log has left when it exited. */
  readonly terminationMessage?: TerminationMessage;
  /** Why there is no such log; null if there is one. */
  readonly absence: WindlassError | null;
};

/**
 * Empty if there is no such pod or container.
 *
 * @param pods those that the caller may read, newest first
 * @param mainContainer default: the first one
 */
export function chooseLogs(
  pods: readonly Pod[],
  choice: LogChoice,
  mainContainer?: string,
): readonly LogTarget[] {
  const previous = choice.previous === true;
  const isLost = ({ spec }: Pod) => Number(choice.lostNodes?.has(spec?.nodeName) === true);
  return pods
    .filter(({ metadata }) => choice.pod === undefined || metadata.name === choice.pod)
    .toSorted(
      (left, right) =>
        isLost(left) - isLost(right) || rankPod(left, previous) - rankPod(right, previous),
    )
    .flatMap((pod) => {
      const container = chooseContainer(pod, choice, mainContainer);
      if (container === undefined) return [];
      const target = { ...toTarget(pod, container, previous), node: pod.spec?.nodeName };
      if (!isLost(pod)) return [target];
      const detail = `The log of pod ${target.pod} can't be read, because its node ${target.node} is not responding.`;
      return [{ ...target, absence: new WindlassError('conflict', detail) }];
    })
    .slice(0, choice.allPods === true ? allPodsMax : 1);
}

function toTarget(pod: Pod, container: string, previousRequested: boolean): LogTarget {
  const { name = '' } = pod.metadata;
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const status = [...initContainerStatuses, ...containerStatuses].find(
    (each) => each.name === container,
  );
  const { running, terminated, waiting } = status?.state ?? {};
  // Until the container restarts, its crashed run is the current log, not the previous one.
  const previous = previousRequested && terminated === undefined;
  const isLive = running !== undefined && !previous;
  const exit = isLive ? undefined : (terminated ?? status?.lastState?.terminated);
  const terminationMessage = findTerminationMessage(pod, container, exit);
  const target = {
    pod: name,
    container,
    previous,
    absence: null,
    ...(isLive && { runningIn: pod }),
    ...(terminationMessage && { terminationMessage }),
  };
  if (exit !== undefined) return target;
  const subject = `Container ${container} in pod ${name}`;
  if (running !== undefined) {
    return previous
      ? {
          ...target,
          absence: new WindlassError(
            'conflict',
            `${subject} hasn't restarted, so it has no previous log.`,
          ),
        }
      : target;
  }
  const reason = waiting?.reason ?? pod.status?.reason ?? 'Pending';
  const detail = `${subject} hasn't started (${reason}), so it has no log. Check its events.`;
  return { ...target, absence: new WindlassError('not-started', detail) };
}

/** Lower values are read first. */
function rankPod(pod: Pod, previous: boolean): number {
  // A pod that is being deleted or was evicted isn't ready either, but another one replaces it.
  if (pod.metadata.deletionTimestamp !== undefined || pod.status?.reason !== undefined) return 5;
  const hasCrashed = getActiveStatuses(pod).some(hasExited);
  if (!isReady(pod)) return hasCrashed ? 0 : 2;
  if (!hasCrashed) return 4;
  // Without a readiness probe, a pod is ready between its crashes. Only such pods have a previous log.
  return previous ? 1 : 3;
}

function chooseContainer(
  pod: Pod,
  { container: name, previous }: LogChoice,
  mainContainer?: string,
): string | undefined {
  const { containers = [], initContainers = [] } = pod.spec ?? {};
  if (name !== undefined) {
    return [...containers, ...initContainers].find((each) => each.name === name)?.name;
  }
  const main = containers.find((each) => each.name === mainContainer) ?? containers[0];
  const crashed = getActiveStatuses(pod).filter(
    (each) => (previous === true || !each.ready) && hasExited(each),
  );
  const [failing] = crashed.toSorted(
    (left, right) =>
      Number(left.ready) - Number(right.ready) ||
      Number(right.name === main?.name) - Number(left.name === main?.name),
  );
  return (findBlockingInitContainer(pod) ?? failing ?? main)?.name;
}

function hasExited({ restartCount, state }: ContainerStatus): boolean {
  return restartCount > 0 || (state?.terminated?.exitCode ?? 0) !== 0;
}
