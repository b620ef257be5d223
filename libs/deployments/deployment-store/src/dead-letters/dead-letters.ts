/** Revisions and messages that are no longer retried. Users can replay or drop them. */
import type { Actor, Page, PageInput, Scope } from '@windlass/postgres';

export type DeadLetterStore = {
  /** For a message without a revision. `finishRevision` records those of revisions. */
  readonly recordDeadLetter: (letter: DeadLetterInput) => Promise<void>;
  readonly listDeadLetters: (
    scope: Scope,
    filter: DeadLetterFilter,
    page: PageInput,
  ) => Promise<Page<DeadLetterRecord>>;
  readonly getDeadLetter: (scope: Scope, id: string) => Promise<DeadLetterRecord | null>;
  /** IDs of open dead letters. Those that can't be replayed come last, because they stay open. */
  readonly listForReplay: (scope: Scope, limit: number) => Promise<readonly string[]>;
  readonly dropDeadLetter: (scope: Scope, id: string, actor: Actor) => Promise<boolean>;
  /** Counts the dead letters of all users that are neither replayed nor dropped. */
  readonly countOpen: () => Promise<number>;
};

export type DeadLetterInput = {
  /** Derived from the message or revision, so that a repeated write has no effect. */
  readonly deduplicationId: string;
  readonly stream: string;
  readonly subject: string;
  readonly payload: Uint8Array;
  readonly reason: string;
  readonly attempts: number;
};

export type DeadLetterFilter = {
  readonly replayable?: boolean;
  /** Matches a substring of the reason. */
  readonly reason?: string;
  readonly namespaces?: readonly string[];
};

export type DeadLetterRecord = {
  readonly id: string;
  readonly userId: string | null;
  /** The namespace of its request. */
  readonly namespace: string | null;
  readonly identifier: string | null;
  readonly request: string | null;
  readonly revision: number | null;
  readonly subject: string;
  readonly reason: string;
  readonly attempts: number;
  readonly payload: Uint8Array;
  readonly createdAt: Date;
  /** The revision that a replay created. Null until then. */
  readonly replayedRevision: number | null;
  readonly droppedAt: Date | null;
  /** It is still open, and is the newest revision of a request. */
  readonly isReplayable: boolean;
};
