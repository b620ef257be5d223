/** The rows that workers of the Kinesis Client Library (KCL) 3.x use to find each other. */

/** Another worker can take the lock if its version number hasn't changed for its duration. */
export type LeaderLock = {
  readonly ownerName: string;
  /** A UUID that changes with each renewal. */
  readonly recordVersionNumber: string;
  readonly leaseDurationMs: number;
  /** The owner has released the lock, but the row still exists. */
  readonly released: boolean;
};

/** Shows KCL's leader that a worker is alive and can get leases. */
export type WorkerMetrics = {
  readonly workerId: string;
  /** `lut`: when the worker last wrote, by its own clock, in seconds since 1970. */
  readonly lastUpdateSeconds: number;
  /** `sts`: the latest values of each metric, such as C (CPU, percent). */
  readonly stats: Readonly<Record<string, readonly number[]>>;
  /** `opr`: the maximum that each metric should have. */
  readonly operatingRange: Readonly<Record<string, readonly number[]>>;
  /** `sup`, since 3.5: what the worker supports; 1 = everything in the lease table. */
  readonly supportCode: number | null;
  /** `slu`, since 3.5: when `sup` was last written, in seconds since 1970. */
  readonly supportUpdateSeconds: number | null;
};
