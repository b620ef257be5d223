/** Decides whose logs a call gets. People read logs when something is wrong, so trouble comes first. */
import type { ContainerStatus, Pod } from '@windlass/kube';
import { blockingInitContainer, isReady } from './pods.ts';

/** Each pod needs a connection to the cluster. Pods of one version usually log the same. */
export const allPodsMax = 10;

export type LogChoice = {
  /** Default: the one that is in trouble, or else the newest. */
  readonly pod?: string;
  readonly allPods?: boolean;
  /** Default: the one that is in trouble, or else the main container. */
  readonly container?: string;
  readonly previous?: boolean;
};

export type LogTarget = { readonly pod: string; readonly container: string };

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
  return pods
    .filter(({ metadata }) => choice.pod === undefined || metadata.name === choice.pod)
    .toSorted((left, right) => rankOf(left, previous) - rankOf(right, previous))
    .flatMap((pod) => {
      const container = chooseContainer(pod, choice.container, mainContainer);
      return container === undefined ? [] : [{ pod: pod.metadata.name ?? '', container }];
    })
    .slice(0, choice.allPods === true ? allPodsMax : 1);
}

/** The lowest is read first. */
function rankOf(pod: Pod, previous: boolean): number {
  // A pod that is being deleted or was evicted isn't ready either, but another one replaces it.
  if (pod.metadata.deletionTimestamp !== undefined || pod.status?.reason !== undefined) return 5;
  const statuses = [blockingInitContainer(pod), ...(pod.status?.containerStatuses ?? [])];
  const hasCrashed = statuses.some((status) => status !== null && hasExited(status));
  if (!isReady(pod)) return hasCrashed ? 0 : 2;
  if (!hasCrashed) return 4;
  // Without a readiness probe, a pod is ready between its crashes. Only such pods have a previous log.
  return previous ? 1 : 3;
}

function chooseContainer(pod: Pod, name?: string, mainContainer?: string): string | undefined {
  const { containers = [], initContainers = [] } = pod.spec ?? {};
  if (name !== undefined) {
    return [...containers, ...initContainers].find((each) => each.name === name)?.name;
  }
  const main = containers.find((each) => each.name === mainContainer) ?? containers[0];
  const crashed = (pod.status?.containerStatuses ?? []).filter(
    (each) => !each.ready && hasExited(each),
  );
  const troubled = crashed.find((each) => each.name === main?.name) ?? crashed[0];
  return (blockingInitContainer(pod) ?? troubled ?? main)?.name;
}

function hasExited({ restartCount, state }: ContainerStatus): boolean {
  return restartCount > 0 || (state?.terminated?.exitCode ?? 0) !== 0;
}
