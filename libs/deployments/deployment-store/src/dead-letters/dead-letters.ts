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
