/**
 * Finds out what has happened to a pod when a command, a tunnel or a log in it has ended. The
 * connection itself doesn't say: a killed container looks like `exit 137`, or like a normal close.
 */
import { pause } from '@windlass/base';
import { type KubeClient, KubeError, pods } from '@windlass/kube';
import {
  type ContainerStateTerminated,
  type ContainerStatus,
  findPodCondition,
  isOnLostNode,
  type Pod,
} from '@windlass/kube-model';
import { isReady } from './pods.ts';

/** A kubelet checks its containers once a second, and then needs a moment to report an exit. */
export const podEndWaitMs = 5_000;
const pollMs = 500;

/** The container at the other end of a connection. */
export type Peer = {
  /** As it was when the connection was opened. */
  readonly pod: Pod;
  readonly container: string;
  /** Only for a database: the labels by which its Service selects the primary. */
  readonly primaryLabels?: Readonly<Record<string, string>>;
};

export type PodEnd = {
  /** Whole sentences, which only state what Kubernetes reports. */
  readonly message: string;
  /** The container was meant to exit, as in a job, and nothing has interrupted it. */
  readonly isComplete: boolean;
};

/** Waits for up to `podEndWaitMs`. Null if the pod shows no cause, or can't be read. */
export async function findPodEnd(
  kube: KubeClient,
  peer: Peer,
  cancelled: AbortSignal,
): Promise<PodEnd | null> {
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), podEndWaitMs);
  try {
    return await pollPod(kube, peer, AbortSignal.any([cancelled, deadline.signal]));
  } finally {
    clearTimeout(timer);
  }
}

async function pollPod(kube: KubeClient, peer: Peer, signal: AbortSignal): Promise<PodEnd | null> {
  let lastSeen = peer.pod;
  while (!signal.aborted) {
    const pod = await readAgain(kube, lastSeen, signal);
    if (pod === undefined)
      return interrupted(describeRemoval(lastSeen) ?? describeDeletion(lastSeen));
    const end = explainPod(peer, pod);
    if (end !== null) return end;
    lastSeen = pod;
    await pause(pollMs, signal);
  }
  // While a pod shuts down, its kubelet reports nothing until the last sidecar has stopped.
  const removal = describeRemoval(lastSeen);
  if (removal === null) return null;
  return interrupted(`${removal} It is still shutting down, which may be the cause.`);
}

/** Undefined if the pod is gone, and unchanged if it can't be read. The API may only list pods. */
async function readAgain(
  kube: KubeClient,
  pod: Pod,
  signal: AbortSignal,
): Promise<Pod | undefined> {
  const { namespace = '', name, uid } = pod.metadata;
  const fieldSelector = `metadata.name=${name}`;
  try {
    const { items } = await kube.listAll(pods, { namespace, fieldSelector, itemsMax: 1, signal });
    return items.find(({ metadata }) => metadata.uid === uid);
  } catch (error) {
    if (error instanceof KubeError || signal.aborted) return pod;
    throw error;
  }
}

/** Null while the container seems to run as before. */
function explainPod(peer: Peer, pod: Pod): PodEnd | null {
  const { name } = pod.metadata;
  if (isOnLostNode(pod, Date.now())) {
    return interrupted(`The node ${pod.spec?.nodeName} of pod ${name} is not responding.`);
  }
  const end = explainContainer(peer, pod) ?? explainPrimary(peer, pod);
  if (end === null) return null;
  const removal = describeRemoval(pod);
  return removal === null ? end : interrupted(removal);
}

function explainContainer({ pod: before, container }: Peer, pod: Pod): PodEnd | null {
  const status = findStatus(pod, container);
  const hasRestarted = status?.restartCount !== findStatus(before, container)?.restartCount;
  if (status?.state?.running !== undefined && !hasRestarted) return null;
  const subject = `Container ${container} in pod ${pod.metadata.name}`;
  const exit = status?.state?.terminated ?? status?.lastState?.terminated;
  if (exit === undefined) return interrupted(`${subject} has stopped.`);
  if (exit.reason === 'OOMKilled') return interrupted(`${subject} ran out of memory (OOMKilled).`);
  const restart = hasRestarted ? ', and was restarted' : '';
  return {
    message: `${subject} exited with code ${exit.exitCode}${restart}.`,
    isComplete: isMeantToExit(pod, container, exit),
  };
}

function isMeantToExit({ spec }: Pod, container: string, exit: ContainerStateTerminated): boolean {
  const init = spec?.initContainers?.find(({ name }) => name === container);
  const isInitStep = init !== undefined && init.restartPolicy !== 'Always';
  return spec?.restartPolicy === 'Never' || (isInitStep && exit.exitCode === 0);
}

/** A database closes its connections long before its container stops, if that stops at all. */
function explainPrimary({ primaryLabels }: Peer, pod: Pod): PodEnd | null {
  if (primaryLabels === undefined) return null;
  const { name, labels = {} } = pod.metadata;
  const isPrimary = Object.entries(primaryLabels).every(([key, value]) => labels[key] === value);
  if (!isPrimary) return interrupted(`Pod ${name} is no longer the database's primary.`);
  return isReady(pod) ? null : interrupted(`The database's pod ${name} is no longer ready.`);
}

/** Why Kubernetes stops the whole pod. Null if it doesn't. */
function describeRemoval(pod: Pod): string | null {
  const { name, deletionTimestamp } = pod.metadata;
  const { reason, message = reason } = pod.status ?? {};
  if (message !== undefined) {
    const verb = reason === 'Evicted' ? 'evicted' : 'stopped';
    return `Pod ${name} was ${verb}: ${message.trim().replace(/\.$/, '')}.`;
  }
  const disruption = findPodCondition(pod, 'DisruptionTarget');
  if (disruption?.status === 'True') return `Pod ${name} was evicted (${disruption.reason}).`;
  return deletionTimestamp === undefined ? null : describeDeletion(pod);
}

function describeDeletion({ metadata }: Pod): string {
  return `Pod ${metadata.name} was replaced or deleted.`;
}

function findStatus({ status }: Pod, container: string): ContainerStatus | undefined {
  const { initContainerStatuses = [], containerStatuses = [] } = status ?? {};
  return [...initContainerStatuses, ...containerStatuses].find(({ name }) => name === container);
}

function interrupted(message: string): PodEnd {
  return { message, isComplete: false };
}
