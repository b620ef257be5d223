/** The record of each accepted file. Read next: accept-file.ts, read-progress.ts. */
import type { AppliedFile, OwnRevision, Warning } from '@windlass/deployment-model';
import type { DeploymentRecord, ListedRevision, RequestRecord } from '../requests/requests.ts';

/** A deployment that an earlier apply of the same source had, and that a later one lacks. */
export type Leftover = {
  readonly name: string;
  readonly namespace: string;
  readonly source: string;
};

export type FileRecord = AppliedFile & {
  readonly userId: string;
  readonly idempotencyKey: string;
  readonly payloadHash: string;
  readonly leftovers: readonly Leftover[];
  /** False if it was accepted without a check in the cluster. */
  readonly checked: boolean;
  readonly createdAt: Date;
  /** When all its documents were first seen done at the same time. */
  readonly succeededAt: Date | null;
};

/** What the last file that had a deployment has left. */
export type FileMember = {
  readonly identifier: string;
  readonly request: string;
  readonly file: string;
  readonly revision: number;
  readonly firstRevision: number | null;
  readonly hasFileSucceeded: boolean;
};

export type StoredProgress = {
  readonly record: RequestRecord;
  readonly own: (OwnRevision & ListedRevision) | null;
  readonly deployment: DeploymentRecord | null;
  /** Those of the file's revision. */
  readonly warnings: readonly Warning[];
  /** The revision that was applied last. Null if none was. */
  readonly applied: { readonly revision: number; readonly image: string } | null;
  /** What undoing the file returns to. Null if it was new or unchanged, or is in a later file. */
  readonly earlierRevision: number | null;
  readonly isInLaterFile: boolean;
};
