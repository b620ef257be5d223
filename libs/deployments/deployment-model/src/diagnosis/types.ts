import type { LockWaits, Outage } from '@windlass/diagnosis';
import type { DegradedCause, HealthFacts } from '../health/index.ts';
import type { RevisionError } from '../requests/index.ts';
import type { Adopted, DeploymentSpec, RestartCause } from '../spec/index.ts';
import type { DeploymentFacts } from './problems.ts';

export type Revision = Omit<DeploymentFacts['revisions'][number], 'spec'> & {
  readonly revision: number;
  readonly spec: DeploymentSpec;
  /** The spec of the last earlier revision that hasn't failed. Null if there is none. */
  readonly previousSpec: DeploymentSpec | null;
  /** The target of a rollback. Null for other operations, or if that is unknown. */
  readonly restoredRevision: number | null;
  /** Whether its image ran, and the pods were ready. */
  readonly healthy: boolean;
  /** Like `healthy`, but stays true after an early crash. */
  readonly wasHealthy: boolean;
  /** Null if it was never Degraded. `at` is when that was last seen, in RFC 3339. */
  readonly degraded: (DegradedCause & { readonly at: string; readonly hasLog: boolean }) | null;
  /** What has changed, if Windlass made this restart for it. */
  readonly restartCause: RestartCause | null;
  readonly error: RevisionError | null;
  readonly createdBy: string;
};

export type NeighborRevision = Pick<
  Revision,
  | 'revision'
  | 'operation'
  | 'status'
  | 'spec'
  | 'previousSpec'
  | 'restartCause'
  | 'createdAt'
  | 'createdBy'
> & { readonly identifier: string };

export type Observed = NonNullable<DeploymentFacts['deployment']> & {
  readonly revision: number;
  readonly healthMessage: string;
  readonly healthFacts?: HealthFacts | undefined;
  /** Edits with other tools, such as kubectl. */
  readonly outsideChanges: readonly {
    readonly manager: string;
    readonly at: string | null;
    readonly fields: readonly string[];
  }[];
  /** When the cluster was last read, if that is too long ago. Otherwise null. */
  readonly unreadSince: Date | null;
};

/** The databases of releases, by the name in the variable. */
export type RestoreOptions = ReadonlyMap<
  string,
  {
    readonly name: string;
    readonly namespace: string;
    /** The time of its oldest completed backup. Null: none is known. */
    readonly backupsSince: Date | null;
    /** Any time from `since` can be restored once it is `delayMs` old. Null: only backups can. */
    readonly archive: { readonly since: Date; readonly delayMs: number } | null;
  }
>;

/** The facts that decide whether a deployment has a problem, plus the details that explain it. */
export type DeploymentDetails = Pick<DeploymentFacts, 'deadLetter' | 'unfinishedFile'> & {
  readonly request: DeploymentFacts['request'] & {
    readonly userId: string;
    readonly error: RevisionError | null;
    readonly createdAt: Date;
  };
  readonly deployment: Observed | null;
  /** Newest first. */
  readonly revisions: readonly Revision[];
  /** Only read for `why`. */
  readonly restoreOptions?: RestoreOptions;
  /** Of the databases that the caller may see, by the keys of `listDatabaseReferences`. */
  readonly outages?: ReadonlyMap<string, Outage>;
  /** Of the databases that it uses, and that the caller may see. Only read for `why`. */
  readonly lockWaits?: readonly LockWaits[];
  /** The recent revisions in its namespace, newest first. Only read for `why`. */
  readonly neighborRevisions?: readonly NeighborRevision[];
  /** When it last stopped being healthy. Only valid while it isn't. */
  readonly unhealthySince?: Date;
  /** Null if Windlass has created the Deployment. */
  readonly adopted: Adopted | null;
  /** The exit code of the failing container. Null if it hasn't exited, or if that is unknown. */
  readonly exitCode: number | null;
  /** Null if the pods weren't read from the cluster. */
  readonly pods:
    | readonly {
        readonly ready: boolean;
        readonly reason: string | null;
        readonly revision: number | null;
        readonly deletedAt: string | null;
      }[]
    | null;
};
