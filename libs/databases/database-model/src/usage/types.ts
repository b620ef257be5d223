/** What the worker has read from the metrics of a database. Stored as JSON; times are RFC 3339. */

/** The fraction of a volume, in percent, from which `status` warns. */
export const diskWarningPercent = 80;
/** The same for the alert. */
export const diskAlertPercent = 90;

export type InactiveSlot = { readonly name: string; readonly retainedBytes: number };

/** An estimate for the volume of one instance. It misses temporary files. */
export type DiskUsage = {
  readonly readAt: string;
  /** The name of its pod, and of its volume claim. */
  readonly instance: string;
  /** Above 0. */
  readonly capacityBytes: number;
  readonly dataBytes: number;
  /** Null if the WAL has a volume of its own. */
  readonly walBytes: number | null;
  /** Rounded down. Above 100 if the volume doesn't enforce its capacity. */
  readonly usedPercent: number;
  /** The primary's inactive replication slot that retains the most WAL. */
  readonly slot: InactiveSlot | null;
  /** WAL that waits for its upload. */
  readonly unarchivedBytes: number;
};

/** The sessions of the primary, without those of replicas and of the metrics exporter. */
export type Activity = {
  readonly readAt: string;
  readonly connections: number;
  /** PostgreSQL's `max_connections`, which includes those reserved for superusers. */
  readonly connectionsMax: number;
  /** Rounded down. 0 if no transaction is open. */
  readonly oldestTransactionSeconds: number;
  readonly hasLockWaits: boolean;
};

/** `disk` and `activity` outlast failed attempts. `getCurrentUsage` returns only recent values. */
export type DatabaseUsage = {
  /** The last attempt to read the metrics. */
  readonly checkedAt: string;
  /** How long a reading counts as current. */
  readonly validMs: number;
  /** The spec's `storage` at that attempt. After a `grow`, the capacity in `disk` is out of date. */
  readonly storage: string;
  /** Of the fullest instance. */
  readonly disk: DiskUsage | null;
  readonly activity: Activity | null;
  /** When the primary last had no free connection. Null if it has been read since. */
  readonly exhaustedAt: string | null;
  /** Set while several WAL files of the primary have waited for their upload in each reading. */
  readonly backlog?: { readonly since: string; readonly bytes: number };
  /** What the last attempt couldn't read, as a sentence without a full stop. */
  readonly problem: string | null;
};
