/** What is kept of a degraded rollout, so that it can be explained after its pods are gone. */
import type { ContainerStateTerminated } from '@windlass/kube-model';
import { readOwnership } from '../spec/index.ts';
import { type Container, getContainers } from './container.ts';
import { findNewestPods, getName } from './newest-pods.ts';
import { isCrash } from './problem.ts';
import { Health, type RolloutHealth, type RolloutInput } from './types.ts';

/** Stored with the revision, so it never contains a program's output. */
export type DegradedCause = {
  readonly reason: string;
  readonly message: string;
  /** Null unless a container has exited. */
  readonly exitCode: number | null;
};

/** The run of a container whose log may explain the cause. */
export type FailedRun = {
  readonly pod: string;
  readonly container: string;
  /** Whether the kubelet has it as the previous log. */
  readonly previous: boolean;
  /** Null if it is still running. */
  readonly exit: ContainerStateTerminated | null;
};

export type Evidence = {
  readonly requestId: string;
  /** The newest revision with the failing pods. */
  readonly revision: number;
  readonly cause: DegradedCause;
  /** Null if no container is at fault, or if it has never started. */
  readonly run: FailedRun | null;
};

/** Null unless the health is Degraded. */
export function findEvidence(input: RolloutInput, health: RolloutHealth): Evidence | null {
  const { deployment } = input;
  if (deployment === null || health.health !== Health.Degraded) return null;
  const { replicaSet, pods } = findNewestPods(deployment, input);
  const pod = pods.find((each) => getName(each) === health.pod);
  const container = pod && getContainers(pod, []).find(({ name }) => name === health.container);
  const run = pod && container ? findFailedRun(getName(pod), container, health) : null;
  // The Deployment can have another revision than its pods, for example while it is paused.
  const owner = pod && replicaSet ? replicaSet : deployment;
  const { requestId, revision } = readOwnership(owner.metadata);
  const cause = {
    reason: health.reason,
    message: health.messageWithoutOutput ?? health.message,
    exitCode: health.exitCode ?? run?.exit?.exitCode ?? null,
  };
  return { requestId, revision, cause, run };
}

function findFailedRun(
  pod: string,
  { name: container, status: { state, lastState } }: Container,
  { reason }: RolloutHealth,
): FailedRun | null {
  // Until the container restarts, its crashed run is the current log.
  if (state?.terminated) return { pod, container, previous: false, exit: state.terminated };
  if (lastState?.terminated && isCrash(reason))
    return { pod, container, previous: true, exit: lastState.terminated };
  return state?.running ? { pod, container, previous: false, exit: null } : null;
}
