/** The fields of databases and operations that plans and diagnoses need. The store's records add more. */

import type {
  Adopted,
  BackupResult,
  DatabaseHealth,
  DatabaseSpec,
  Engine,
  OperationType,
  Operator,
  RestoreTest,
  SpecChange,
} from '../spec/index.ts';
import type { DatabaseUsage } from '../usage/types.ts';
import type { FinalStatus } from './next-step.ts';
import type { OperationCode, OperationParameters } from './operation-codes.ts';

export type Database = {
  readonly name: string;
  readonly namespace: string;
  /** Name of its resource in the cluster. */
  readonly resourceName: string;
  /** Null if this record has created the resource. */
  readonly adopted: Adopted | null;
  readonly userId: string;
  readonly engine: Engine;
  /** Null until an operator has been found in the cluster. */
  readonly operator: Operator | null;
  readonly spec: DatabaseSpec;
  readonly status: 'present' | 'deleted' | 'gone';
  readonly deletionProtection: boolean;
  readonly health: DatabaseHealth;
  readonly healthReason: string;
  readonly healthMessage: string;
  /** When `health` last changed. While `unreadSince` is set, users see that time instead. */
  readonly healthSince: Date;
  /** The newest good backup that existed at `backupsReadAt`. */
  readonly lastBackupAt: Date | null;
  /** When the reconciler last read the backups. Null: never, so nothing is known about them. */
  readonly backupsReadAt: Date | null;
  /** Unlike `lastBackupAt`, it is known at once. Null: the resource shows none, or a backup is running. */
  readonly backupResult: BackupResult | null;
  /** When the schedule was set, or the database was provisioned or resumed. Null without a schedule. */
  readonly backupScheduleSince: Date | null;
  /** The store that its resource archives to. Null: none. */
  readonly backupStore: string | null;
  /** That store didn't exist when the reconciler last listed the stores. */
  readonly backupStoreMissing: boolean;
  /** Since when its changes can't be uploaded. Null: no failure is known. */
  readonly archivingFailsSince: Date | null;
  /** Its disk usage and sessions. Null: no worker has tried to read them. */
  readonly usage: DatabaseUsage | null;
  /** When a restore of its latest data was last proven, by a test or by a user's restore. */
  readonly lastRestoredAt: Date | null;
  /** When a restore of its latest data last failed. Null: never, or one has succeeded since. */
  readonly restoreFailedAt: Date | null;
  /** The reason for that failure. Only valid with `restoreFailedAt`. */
  readonly restoreFailure: string;
  /** The interval of scheduled restore tests. Null: there are none. */
  readonly verifyEveryDays: number | null;
  /** When they were turned on. Null while they are off. */
  readonly verifySince: Date | null;
  /** When the next one is due. Only valid with `verifyEveryDays`. */
  readonly verifyAt: Date | null;
  /** Its newest restore test. Null: it has had none. */
  readonly restoreTest: RestoreTest | null;
  /** Marks the temporary copy of a restore test with the ID of its original. Never changes. */
  readonly testOf: string | null;
  /**
   * When the cluster was last read, if that is too long ago to trust the health. Otherwise null.
   */
  readonly unreadSince: Date | null;
};

export type Operation = {
  readonly id: string;
  readonly type: OperationType;
  readonly change: SpecChange;
  readonly origin: 'user' | 'drift';
  readonly status: FinalStatus | 'queued' | 'running';
  /** See `OperationStep` in database-store. */
  readonly step: 'queued' | 'starting' | 'pending' | 'progressing' | 'ended';
  /** Only for deletions: also deletes volumes and credentials. */
  readonly removesData: boolean;
  /** A user has cancelled it, or a PUT has withdrawn it after its failure. */
  readonly isCancelled: boolean;
  /** Why it finished. Null until `endedAt` is set, and then it never changes. */
  readonly code: OperationCode | null;
  readonly parameters: OperationParameters;
  /** For users: why it finished, or what it is waiting for. No decision reads it. */
  readonly reason: string;
  /**
   * Workers have stopped checking it, so the next operation can start. An overdue one isn't settled
   * yet.
   */
  readonly isSettled: boolean;
  readonly createdBy: string;
  readonly createdAt: Date;
  /** Null while it waits for its turn, or for the cluster to be reachable. */
  readonly startedAt: Date | null;
  /** Before the start: when it stops waiting. After the start: when it times out. */
  readonly deadline: Date;
  readonly endedAt: Date | null;
  /** Whether the API would accept a retry now. */
  readonly canRetry: boolean;
};
