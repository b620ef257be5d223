/** What the planner, and each step of an operation, decide from. */
import type { QuotaAmounts } from '@windlass/kube-model';
import type { Cluster } from '../../cluster/snapshot.ts';
import type { DriftPolicy } from '../../drift/policy.ts';
import type { ChangeInput, Driver, SecretReference, Selectors } from '../../drivers/driver.ts';
import type {
  ArchiveMark,
  ClusterObject,
  DatabaseIdentity,
  DatabaseSpec,
  SpecChange,
} from '../../spec/index.ts';
import type { Step } from '../next-step.ts';
import type { Database, Operation } from '../records.ts';

/** The fields that the planner needs. The store's records add more. */
export type LeasedDatabase = Database & {
  readonly id: string;
  readonly driftPolicy: DriftPolicy;
  /** From just before it was halted or deleted. */
  readonly archiveMark: ArchiveMark | null;
};

export type LeasedOperation = Omit<Operation, 'canRetry'> & {
  /** Failed checks, because the cluster was unreachable or something had changed. */
  readonly failures: number;
  /** How long it may still run, while the clock of its deadline is stopped. Otherwise null. */
  readonly timeLeftMs: number | null;
  /** The step that ends it, if a worker has begun that step's writes. */
  readonly lastStep: Step | null;
};

/** Everything but the cluster that one check of a database depends on. */
export type CheckInput = {
  readonly database: LeasedDatabase;
  readonly operation: LeasedOperation | null;
  /** The operations that wait behind it. */
  readonly later: readonly LeasedOperation[];
  /** There may be data: a creation has settled with a status other than `failed` or `cancelled`. */
  readonly wasCreated: boolean;
  /** After a conflict, this check won't plan again. */
  readonly isLastPass: boolean;
  readonly now: Date;
  /** A random number from 0 to 1, which spreads the retries of many databases. */
  readonly jitter: number;
  /** A random password, in case the operation needs a new one. */
  readonly newPassword: string;
  /** The owner's user ID as a label value. */
  readonly userLabel: string;
  /** The Secret that encrypts backups; null: no backups. */
  readonly backupSecret: SecretReference | null;
  /** A resource doesn't show which installation it belongs to. */
  readonly hasOtherInstallations: boolean;
};

/** A database whose operator is known. */
export type DatabaseContext = CheckInput & {
  readonly cluster: Cluster;
  readonly driver: Driver;
  /** The spec before the operation, with the version that `chooseOperator` has chosen. */
  readonly spec: DatabaseSpec;
  /** Null if it doesn't exist. */
  readonly resource: ClusterObject | null;
  /** Only in a dry run: the changes of earlier operations, which the resource doesn't have yet. */
  readonly pending?: SpecChange;
  /** Only in a dry run: what the earlier documents of a file would add to the quotas' use. */
  readonly quotaIncreases?: QuotaAmounts;
};

export type OperationContext = Omit<DatabaseContext, 'operation'> & {
  readonly operation: LeasedOperation;
};

export function toIdentity({ database, userLabel }: OperationContext): DatabaseIdentity {
  const { name, resourceName, namespace, userId } = database;
  return { name, resourceName, namespace, userId, userLabel };
}

export function toChangeInput({ operation, spec, now }: OperationContext): ChangeInput {
  const { type, change, createdAt: acceptedAt } = operation;
  return { type, change, spec, acceptedAt, now };
}

export function getSelectors({
  database,
  driver,
}: Pick<DatabaseContext, 'database' | 'driver'>): Selectors {
  return driver.storage.toSelectors(database.resourceName, database.adopted?.isForeign ?? false);
}

export function isPastDeadline({ deadline }: LeasedOperation, now: Date): boolean {
  return deadline.getTime() <= now.getTime();
}
