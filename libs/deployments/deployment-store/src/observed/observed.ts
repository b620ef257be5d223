/** The copy of the cluster's state, as the workers write it. Resource versions order the writes. */
import type { Adopted, DeploymentSpec, PodFields } from '@windlass/deployment-model';
import type { DeploymentRecord } from '../requests/requests.ts';

/** What a worker has read in the cluster. */
export type ObservedDeployment = Omit<
  DeploymentRecord,
  | 'changedAt'
  | 'changedBy'
  | 'drift'
  | 'scaledAt'
  | 'downSince'
  | 'rolloutSince'
  | 'failedRevision'
  | 'healthSince'
  | 'jobs'
  | 'syncedAt'
  | 'unreadSince'
  | 'url'
  | 'warnings'
> & {
  /** The windlass.dev/installation annotation. Null if it is absent. */
  readonly installation: string | null;
  /** What its pods run. Differs from the revision's spec after changes outside of Windlass. */
  readonly running: PodFields;
  /** Hash of the whole pod spec. */
  readonly podHash: string;
  /** Exit code of the container that the health refers to, if it has exited. */
  readonly exitCode?: number | undefined;
  /** The node of one of its running pods. Undefined if there is none, or they weren't read. */
  readonly node?: string | undefined;
  /** If false, the deployment is read again soon, because pods change without their Deployment. */
  readonly isSettled: boolean;
  /** If it isn't settled: the next reading is due after this time at the latest. */
  readonly recheckInMs?: number | undefined;
};

export type DeploymentName = Pick<ObservedDeployment, 'namespace' | 'identifier'> & {
  readonly adopted: Adopted | null;
};
export type Holder = DeploymentName & { readonly isDegraded: boolean };
export type ObservedVersion = DeploymentName & Pick<ObservedDeployment, 'resourceVersion'>;
export type ObservedRevision = Pick<
  ObservedDeployment,
  'namespace' | 'identifier' | 'revision' | 'installation' | 'requestId'
>;

/** How an object relates to the records of its identifier. */
export type RevisionComparison =
  /** The newest revision has succeeded, and the object has an earlier one. */
  | { readonly kind: 'older'; readonly finishedRevision: number }
  /** PostgreSQL has lost the object's revision (`newer`), or its whole request (`unknown`). */
  | { readonly kind: 'expected' | 'newer' | 'unknown' };

export type NewerObject = Pick<ObservedDeployment, 'identifier' | 'requestId' | 'revision'> &
  Pick<Adopted, 'uid' | 'podHash'> & {
    readonly spec: DeploymentSpec;
    /** The lease of the worker that was about to change the object. Null if it was only read. */
    readonly lease: { readonly revision: number; readonly attempt: number } | null;
  };
