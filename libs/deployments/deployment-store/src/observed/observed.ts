/** The copy of the cluster's state, as the workers write it. Resource versions order the writes. */
import type { Adopted, DeploymentSpec, JobStatus, PodFields } from '@windlass/deployment-model';
import type { DeploymentRecord } from '../requests/requests.ts';

export type ObservedStore = {
  /** Writes the row, unless it has the same or a newer resource version. True if it changed. */
  readonly recordObserved: (observed: ObservedDeployment) => Promise<boolean>;
  /**
   * Records that a list at this resource version didn't contain the object. Leaves a tombstone with
   * that version, so that an older observation can't restore the row. If the deployment should
   * still exist, the row stays, as Missing. True if it changed.
   */
  readonly recordAbsent: (
    namespace: string,
    identifier: string,
    resourceVersion: string,
    isNamespaceDeleted?: boolean,
  ) => Promise<boolean>;
  /**
   * Records that the cluster's Deployments were just read. Their health becomes unknown unless they
   * are read again within `validMs`.
   */
  readonly recordReading: (validMs: number) => Promise<void>;
  /**
   * The deployment that manages the Deployment with this name, or that created it and was deleted
   * since. Null if there is none: other installations may use the same cluster.
   */
  readonly findHolder: (namespace: string, name: string) => Promise<Holder | null>;
  /** Deployments with jobs or an unfinished rollout that are due to be read again. Each has one reader. */
  readonly takeDueRechecks: (limit: number) => Promise<readonly DueRecheck[]>;
  /** Null: it has no jobs any more. */
  readonly recordJobResults: (
    due: DueRecheck,
    results: readonly JobStatus[] | null,
  ) => Promise<void>;
  /** Deployments recorded as present, by identifier, to compare them with the cluster. */
  readonly listObservedVersions: (
    afterIdentifier: string | null,
    limit: number,
  ) => Promise<readonly ObservedVersion[]>;
  /** The highest recorded resource version of a Deployment. '0' if there is none. */
  readonly newestObservedVersion: () => Promise<string>;
  /**
   * Lets any observation replace rows above this resource version, which the cluster no longer has.
   */
  readonly forgetObservedVersions: (aboveVersion: string) => Promise<void>;
  /**
   * A revision is written to the cluster before it finishes. So only an observation made after this
   * call can confirm that the object is `older`.
   */
  readonly compareRevision: (observed: ObservedRevision) => Promise<RevisionComparison>;
  /**
   * Saves the live state as a new revision. False if the records are current, or the claim is lost.
   */
  readonly catchUp: (newer: NewerObject) => Promise<boolean>;
  /**
   * For a finished revision, when the cluster shows an older one. Creates a new revision (operation
   * REPLAY, or DELETE for a deletion) with the same spec, and its outbox row. Also works for a
   * released identifier, unless it was taken again. False if the revision is no longer the newest.
   */
  readonly reopenRevision: (
    identifier: string,
    finishedRevision: number,
    observedRevision: number,
  ) => Promise<boolean>;
};

/** What a worker has read in the cluster. */
export type ObservedDeployment = Omit<
  DeploymentRecord,
  | 'changedAt'
  | 'changedBy'
  | 'failedRevision'
  | 'healthSince'
  | 'jobs'
  | 'syncedAt'
  | 'unreadSince'
  | 'url'
> & {
  /** The windlass.dev/installation annotation. Null if it is absent. */
  readonly installation: string | null;
  /** What its pods run. Differs from the revision's spec after changes outside of Windlass. */
  readonly running: PodFields;
  /** Hash of the whole pod spec. */
  readonly podHash: string;
  /** Exit code of the container that the health refers to, if it has exited. */
  readonly exitCode?: number | undefined;
  /** If false, the deployment is read again soon, because pods change without their Deployment. */
  readonly isSettled: boolean;
  /** If it isn't settled: the next reading is due after this time at the latest. */
  readonly recheckInMs?: number | undefined;
};

export type DeploymentName = Pick<ObservedDeployment, 'namespace' | 'identifier'> & {
  readonly adopted: Adopted | null;
};
export type DueRecheck = DeploymentName & {
  readonly requestId: string;
  /** Of the spec that was applied last. */
  readonly jobs: DeploymentSpec['jobs'] | null;
  readonly jobResults: readonly JobStatus[] | null;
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
    /** The claim of the worker that was about to change the object. Null if it was only read. */
    readonly claim: { readonly revision: number; readonly attempt: number } | null;
  };
