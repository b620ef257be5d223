/** The read-only queries for /overview and /why. */

import type { ShownHealth } from '@windlass/deployment-model';
import type { DeploymentDetails } from '@windlass/deployment-model/diagnosis';
import type { DeploymentRecord, ListedRevision, RequestRecord } from '../requests/requests.ts';

export type DeploymentCounts = {
  readonly byHealth: Readonly<Partial<Record<ShownHealth, number>>>;
  /** When the cluster was last read, if that is too long ago. Otherwise null. */
  readonly unreadSince: Date | null;
};

export type DeploymentStatus = Pick<
  DeploymentDetails,
  'adopted' | 'exitCode' | 'unfinishedFile' | 'unhealthySince'
> & {
  readonly request: RequestRecord;
  /** Null until it is observed in the cluster. */
  readonly deployment: DeploymentRecord | null;
  /** The newest revisions of the request, newest first. */
  readonly revisions: readonly ListedRevision[];
  /** The ID of the newest revision's dead letter. It is open while the request is `deadLettered`. */
  readonly deadLetter: string | null;
};

/** Counts of the dead letters that are neither replayed, dropped nor obsolete. */
export type DeadLetterCounts = {
  readonly open: number;
  readonly oldestAt: Date | null;
  readonly newest: { readonly identifier: string; readonly reason: string } | null;
};
