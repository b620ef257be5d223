/** What the API reads to say what is wrong with deployments. Nothing here writes. */
import type { Adopted, ShownHealth } from '@windlass/deployment-model';
import type { Scope } from '@windlass/postgres';
import type { DeploymentRecord, ListedRevision, RequestRecord } from '../requests/requests.ts';

export type StatusStore = {
  readonly countDeployments: (scope: Scope) => Promise<DeploymentCounts>;
  /** The identifiers with a problem: the worst and newest ones first. */
  readonly listCandidates: (
    scope: Scope,
    limits: ProblemThresholds,
    limit: number,
  ) => Promise<{ readonly identifiers: readonly string[]; readonly total: number }>;
  /** Leaves out identifiers that are free, or outside the scope. */
  readonly readStatuses: (
    scope: Scope,
    identifiers: readonly string[],
  ) => Promise<readonly DeploymentStatus[]>;
  /** The revisions that were accepted in the last `ageMs`, newest first. */
  readonly listRecentRevisions: (
    scope: Scope,
    ageMs: number,
    limit: number,
  ) => Promise<readonly ListedRevision[]>;
  readonly countDeadLetters: (scope: Scope) => Promise<DeadLetterCounts>;
  /** Revisions of all users that are due, but that no worker has claimed. One per deployment. */
  readonly readStalledRevisions: () => Promise<{ count: number; oldestMs: number }>;
};

export type DeploymentCounts = {
  readonly byHealth: Readonly<Partial<Record<ShownHealth, number>>>;
  /** The time of the last reading of the cluster, if that is too long ago. Otherwise null. */
  readonly unreadSince: Date | null;
};

export type ProblemThresholds = {
  /** A change that isn't applied after this time is a problem. So is a deletion. */
  readonly waitingMs: number;
  /** A failed change is a problem for this time, unless another change follows. */
  readonly failureMs: number;
  /** A deployment whose namespace was deleted is a problem for this time. */
  readonly namespaceDeletedMs: number;
};

export type DeploymentStatus = {
  readonly request: RequestRecord;
  /** Null until it was seen in the cluster. */
  readonly deployment: DeploymentRecord | null;
  /** The newest revisions of the request, newest first. */
  readonly revisions: readonly ListedRevision[];
  /** The ID of the newest revision's dead letter. It is open while the request is `deadLettered`. */
  readonly deadLetter: string | null;
  /** Null if Windlass has created the Deployment. */
  readonly adopted: Adopted | null;
};

/** Of the dead letters that are neither replayed, dropped nor obsolete. */
export type DeadLetterCounts = {
  readonly open: number;
  readonly oldestAt: Date | null;
  readonly newest: { readonly identifier: string | null; readonly reason: string } | null;
};
