import type { Operation } from '@windlass/deployment-model';

export type DeadLetterFilter = {
  readonly replayable?: boolean;
  /** Matches a substring of the reason. */
  readonly reason?: string;
  readonly namespaces?: readonly string[];
};

export type DeadLetterRecord = {
  readonly id: string;
  readonly userId: string;
  /** The namespace of its request. */
  readonly namespace: string;
  readonly identifier: string;
  readonly request: string;
  readonly revision: number;
  /** That of the original change, before any replays. Null if its revision is gone. */
  readonly operation: Operation | null;
  readonly reason: string;
  readonly attempts: number;
  readonly createdAt: Date;
  /** The revision that a replay created. Null until then. */
  readonly replayedRevision: number | null;
  readonly droppedAt: Date | null;
  /** It is still open, and is the newest revision of a request. */
  readonly isReplayable: boolean;
};
