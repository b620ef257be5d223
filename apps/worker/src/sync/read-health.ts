/** Determines the health of a rollout. Reads pods and events only if they can change it. */

import {
  assessRollout,
  type Evidence,
  findEvidence,
  findNewestPods,
  findOwnPods,
  findPodsNeedingEvents,
  Health,
  isComplete,
  needsPods,
  type RolloutHealth,
  type RolloutInput,
} from '@windlass/deployment-model';
import { events, formatSelector, type KubeClient, pods, replicaSets } from '@windlass/kube';
import type { Deployment, KubeEvent } from '@windlass/kube-model';

/**
 * A rollout that has progressed within this time is probably fine, so its pods aren't read. This
 * saves three lists for each event of a normal rollout.
 */
const recentProgressMs = 5_000;

/** Kubernetes keeps 10 by default. */
const replicaSetsMax = 200;
/** More than the maximum number of pods of a deployment. */
const podsMax = 5_000;

/** Pods whose events are read, with one list per pod. The others usually have the same problem. */
const podsWithEventsMax = 3;
/** Kubernetes combines repeated events into one. */
const eventsPerPodMax = 50;

export type HealthAssessment = {
  readonly health: RolloutHealth;
  /** Resource version of the list of pods; null if they weren't read. */
  readonly podsVersion: string | null;
  /** False if the health can change without a change of the Deployment. */
  readonly isSettled: boolean;
  /** Time until the health changes even without an event; undefined if unknown. */
  readonly recheckInMs: number | undefined;
  /** The node of one of its running pods. */
  readonly node?: string | undefined;
  /** Only if the pods were read, and the health is Degraded. */
  readonly evidence?: Evidence | null;
};

/**
 * Determines the health without a detailed reason. Only reads the pods to confirm a rollout's
 * result.
 */
export async function readHealthQuickly(
  kube: KubeClient,
  deployment: Deployment,
  signal: AbortSignal,
): Promise<HealthAssessment> {
  const quick = assessWithoutPods(deployment);
  // After a rollback, only the replica sets show that the exceeded deadline is an old one.
  const isDoubtful = isComplete(deployment) || quick.health.reason === 'ProgressDeadlineExceeded';
  return isDoubtful ? readHealth(kube, deployment, signal) : quick;
}

function assessWithoutPods(deployment: Deployment): HealthAssessment {
  return assess({ deployment, replicaSets: [], pods: [], events: [] }, null);
}

function assess(input: RolloutInput, podsVersion: string | null): HealthAssessment {
  const nowMs = Date.now();
  const health = assessRollout(input, nowMs);
  const recheckInMs = health.recheckAtMs === undefined ? undefined : health.recheckAtMs - nowMs;
  // The pods of a paused deployment can change without it, for example after an eviction.
  const isPaused = health.health === Health.Suspended && !needsPods(input.deployment, nowMs);
  const isStable = health.health === Health.Healthy || isPaused;
  return { health, podsVersion, isSettled: isStable && recheckInMs === undefined, recheckInMs };
}

/** Uses Kubernetes' time of the last progress, in full seconds, and this machine's clock. */
export function hasRecentProgress({ status }: Deployment, nowMs: number): boolean {
  const progressing = status?.conditions?.find(({ type }) => type === 'Progressing');
  const progressedAt = progressing?.lastUpdateTime;
  return progressedAt === undefined || nowMs - Date.parse(progressedAt) < recentProgressMs;
}

export async function readHealth(
  kube: KubeClient,
  deployment: Deployment,
  signal: AbortSignal,
): Promise<HealthAssessment> {
  if (!needsPods(deployment, Date.now())) return assessWithoutPods(deployment);
  const { input, podsVersion } = await readRollout(kube, deployment, signal);
  const assessment = assess(input, podsVersion);
  const running = findOwnPods(deployment, input).find(({ status }) => status?.phase === 'Running');
  const evidence = findEvidence(input, assessment.health);
  return { ...assessment, node: running?.spec?.nodeName, evidence };
}

/** Reads the replica sets, pods and events of a Deployment. */
export async function readRollout(
  kube: KubeClient,
  deployment: Deployment,
  signal: AbortSignal,
): Promise<{ readonly input: RolloutInput; readonly podsVersion: string }> {
  const { namespace = '' } = deployment.metadata;
  const labelSelector = formatSelector(deployment.spec?.selector);
  const sets = await kube.list(replicaSets, {
    namespace,
    labelSelector,
    limit: replicaSetsMax,
    signal,
  });
  // All of them: only one of 1,000 may fail, and an old one on a lost node can block the rollout.
  const podList = await kube.listAll(pods, { namespace, labelSelector, itemsMax: podsMax, signal });
  const related = { deployment, replicaSets: sets.items, pods: podList.items, events: [] };
  const found = await readEvents(kube, namespace, related, signal);
  return { input: { ...related, events: found }, podsVersion: podList.resourceVersion };
}

/**
 * Reads the events per pod, because a namespace may have thousands of other events. For each
 * list, the API server still scans all events of the namespace, so each list is expensive.
 */
async function readEvents(
  kube: KubeClient,
  namespace: string,
  input: RolloutInput & { readonly deployment: Deployment },
  signal: AbortSignal,
): Promise<readonly KubeEvent[]> {
  const newest = findNewestPods(input.deployment, input);
  const lists = await Promise.all(
    findPodsNeedingEvents(newest.pods, Date.now())
      .slice(0, podsWithEventsMax)
      .map(({ metadata: { uid = '' } }) => {
        // Not only warnings: normal events show why the kubelet has stopped a container.
        const fieldSelector = `involvedObject.uid=${uid}`;
        return kube.list(events, { namespace, fieldSelector, limit: eventsPerPodMax, signal });
      }),
  );
  return lists.flatMap(({ items }) => items);
}
