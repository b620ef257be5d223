/** The fields of the store's records that a diagnosis needs. The store documents them. */
import type { FinalStatus } from '../operations/index.ts';
import type { DatabaseHealth, DatabaseSpec, OperationType, SpecChange } from '../spec/index.ts';

export type Database = {
  readonly name: string;
  readonly namespace: string;
  readonly userId: string;
  readonly engine: string;
  readonly operator: string | null;
  readonly spec: DatabaseSpec;
  readonly status: 'present' | 'deleted' | 'gone';
  readonly deletionProtection: boolean;
  readonly health: DatabaseHealth;
  readonly healthReason: string;
  readonly healthMessage: string;
  readonly healthSince: Date;
  readonly lastBackupAt: Date | null;
  readonly backupsReadAt: Date | null;
  readonly backupScheduleSince: Date | null;
  readonly unreadSince: Date | null;
};

export type Operation = {
  readonly id: string;
  readonly type: OperationType;
  readonly change: SpecChange;
  readonly origin: 'user' | 'drift';
  readonly status: FinalStatus | 'queued' | 'running';
  readonly reason: string;
  readonly isSettled: boolean;
  readonly createdBy: string;
  readonly createdAt: Date;
  readonly startedAt: Date | null;
  readonly deadline: Date;
  readonly endedAt: Date | null;
  /** Whether the API would accept a retry now. */
  readonly canRetry: boolean;
};

export type DatabaseFacts = {
  readonly database: Database;
  /** Those that are open, or newer than `problemThresholds.failureMs`. Newest first. */
  readonly operations: readonly Operation[];
};
