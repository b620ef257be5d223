/** The release of one revision, as `revisions.release` stores it. A replay has a copy. Never contains log lines. */
export type ReleaseCommandRecord = {
  /** Name of its Job. */
  readonly job: string;
  /** RFC 3339, by the clock of PostgreSQL. The command didn't run before this time. */
  readonly startedAt: string;
  /** The databases that its variables name, sorted. */
  readonly databases: readonly string[];
  /** UID of its Job. While this is null, the command can't have run. */
  readonly uid: string | null;
  /** Stays `running` if the revision fails for another reason, for example as a dead letter. */
  readonly status: 'running' | 'succeeded' | 'failed';
  /** Null if the command hasn't exited. */
  readonly exitCode: number | null;
  /** Why it failed, such as `Error`, `OOMKilled`, `ImagePullBackOff` or `Stopped`. */
  readonly reason: string | null;
  /** The reason in words, such as "exited with code 3". */
  readonly message?: string | null;
  /** The Secret without which its pod couldn't start, if that is the reason. */
  readonly missingSecret?: string | undefined;
  /** What a successful command wrote to /dev/termination-log. */
  readonly schemaVersion: string | null;
};
