/** Says which consumers must run. Implemented by cluster-pods.ts and local-pods.ts. */
import type { PodSeen } from './plan.ts';

export type PodListener = {
  readonly sawPod: (pod: PodSeen) => void;
  readonly podGone: (pod: Pick<PodSeen, 'name' | 'uid'>) => void;
};

export type PodSource = {
  /** Reports the existing pods, and then each change, until the source is closed. */
  readonly follow: (listener: PodListener) => void;
  /** The desired number of pods. Rejects if it is unknown. */
  readonly readReplicas: () => Promise<number>;
  /** The settings from which a new consumer learns the number of workers. */
  readonly getEnvironment: () => Readonly<Record<string, string>>;
  readonly patchStatus: (pod: string, status: object) => Promise<unknown>;
  /** Call it after the signal has aborted. */
  readonly close: () => Promise<void>;
};
