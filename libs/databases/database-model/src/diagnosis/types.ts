/** What a diagnosis of a database gets. */
import type { Database, Operation } from '../operations/records.ts';
import type { OperationType } from '../spec/index.ts';

export type DatabaseFacts = {
  readonly database: Database;
  /** Those that are open, or newer than `problemThresholds.failureMs`. Newest first. */
  readonly operations: readonly Operation[];
  /** Whether the database's state allows such an operation after the open ones. */
  readonly accepts: (type: OperationType) => boolean;
  /** What the cluster lacks for backups, as a sentence. Null: nothing known. Only read for `why`. */
  readonly backupObstacle?: string | null;
  /** It is down, and a deployment uses it. Only read for `why`. */
  readonly isNeeded?: boolean;
};

/** What each check of a diagnosis gets. */
export type Context = DatabaseFacts & { readonly nowMs: number };
