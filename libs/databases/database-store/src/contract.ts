/**
 * The store of databases, as the apps use it. As with deployments, each method is one transaction,
 * and expected outcomes are return values.
 *
 * `spec` is the current desired state. An operation contains the change that it makes to the spec.
 * The spec changes when the operation succeeds, even after its deadline.
 */

import type {
  Adopted,
  DatabaseHealth,
  DatabaseSpec,
  DriftPolicy,
  Engine,
  OperationType,
  Operator,
  SpecChange,
} from '@windlass/database-model';
import type { Operation } from '@windlass/database-model/diagnosis';
import type { LeasedDatabase, LeasedOperation } from '@windlass/database-model/planner';
import type { Hideable, WriteContext } from '@windlass/team-model';

export const DatabaseStatus = {
  Present: 'present',
  /** The data is kept, and the name still belongs to the user. */
  Deleted: 'deleted',
  /** The data is deleted too, and the name is free. */
  Gone: 'gone',
} as const;
export type DatabaseStatus = (typeof DatabaseStatus)[keyof typeof DatabaseStatus];

export type DatabaseRecord = LeasedDatabase &
  Hideable & {
    /** Increases with every change, except for readings of backups and usage. Used in the ETag. */
    readonly version: number;
    readonly createdAt: Date;
    readonly updatedAt: Date;
  };

export const OperationOrigin = { User: 'user', Drift: 'drift' } as const;
export type OperationOrigin = (typeof OperationOrigin)[keyof typeof OperationOrigin];

export const OperationStatus = {
  Queued: 'queued',
  Running: 'running',
  Done: 'done',
  Failed: 'failed',
  Cancelled: 'cancelled',
  Superseded: 'superseded',
  Deadline: 'deadline',
} as const satisfies Record<string, Operation['status']>;

/** Progress of an operation. It decides whether a cancellation takes effect: see `canCancel`. */
export const OperationStep = {
  /** Waits for other operations on the database. */
  Queued: 'queued',
  Starting: 'starting',
  /** The operator has received it, but hasn't begun. */
  Pending: 'pending',
  Progressing: 'progressing',
  Ended: 'ended',
} as const;
export type OperationStep = (typeof OperationStep)[keyof typeof OperationStep];

export type DatabaseOperation = LeasedOperation & {
  readonly databaseId: string;
  readonly database: string;
  readonly namespace: string;
  readonly resourceName: string;
  readonly engine: Engine;
  readonly operator: Operator | null;
  readonly userId: string;
};

export type DatabaseWithOperations = {
  readonly database: DatabaseRecord;
  /** Its open and recent operations, newest first. */
  readonly operations: readonly DatabaseOperation[];
};

/** The current leader among the reconcilers. */
export type Leader = {
  readonly term: string;
  /** Null if there is no leader. */
  readonly instanceId: string | null;
  /** The leader renews this. Null after it has resigned. */
  readonly leasedUntil: Date | null;
};

/** The work of an operation. */
export type PlannedOperation = {
  readonly type: OperationType;
  readonly change: SpecChange;
  readonly removesData?: boolean;
};

type DatabaseQuota = {
  /** Per user, or per team's namespace. Includes deleted ones whose data is kept. 0 = no limit. */
  readonly databasesMax: number;
  /** Maximum size of a user's volumes outside of teams, in bytes. 0 = no limit. */
  readonly storageBytesMax: number;
};

export type AcceptContext = WriteContext & {
  readonly quota: DatabaseQuota;
  /** Maximum time that an operation may run. Before that, it can be queued for up to 24 hours. */
  readonly deadlineMs: number;
};

export type CreateDatabaseInput = AcceptContext & {
  readonly name: string;
  readonly namespace: string;
  /** For a new database. One that reuses retained data keeps its resource name. */
  readonly resourceName: string;
  readonly engine: Engine;
  readonly operator: Operator | null;
  readonly spec: DatabaseSpec;
  readonly deletionProtection: boolean;
  readonly verifyEveryDays?: number | null;
  /** Makes it the temporary copy of a restore test of this database. Workers delete it unasked. */
  readonly testOf?: Pick<DatabaseRecord, 'id' | 'userId'>;
  /** Set if the resource exists already. */
  readonly adoption?: { readonly adopted: Adopted; readonly ownerId: string };
};

export type OperationContext = AcceptContext & {
  /** Maximum number of operations that wait on one database. */
  readonly openOperationsMax: number;
};

export type AcceptedOperation = {
  /** replayed: the same key was already accepted with the same payload. */
  readonly kind: 'accepted' | 'replayed';
  readonly database: DatabaseRecord;
  readonly operation: DatabaseOperation;
};

export type CreateDatabaseOutcome =
  | AcceptedOperation
  | { readonly kind: 'payload-mismatch' }
  /** The key was accepted, but the database was deleted since. */
  | { readonly kind: 'deleted-since' }
  /** own: set if the caller or the caller's team holds this name, possibly for retained data. */
  | { readonly kind: 'name-taken'; readonly own: DatabaseRecord | null }
  /** Another database has this resource, or had it until it was deleted. */
  | { readonly kind: 'resource-taken'; readonly holder: Pick<DatabaseRecord, 'name' | 'status'> }
  | QuotaExceeded;

export type OperationOutcome =
  | AcceptedOperation
  | { readonly kind: 'payload-mismatch' }
  | { readonly kind: 'queue-full'; readonly limit: number }
  | QuotaExceeded;

export type NewDatabase = Omit<CreateDatabaseInput, keyof AcceptContext>;

export type AcceptedPut = {
  /** unchanged: there was no difference. replayed: the same key was already accepted. */
  readonly kind: 'accepted' | 'unchanged' | 'replayed';
  readonly database: DatabaseRecord;
  /**
   * The operations that were already open, in order. For a retry, also those of the first attempt.
   */
  readonly earlier: readonly DatabaseOperation[];
  readonly added: readonly DatabaseOperation[];
  /** The settings that have changed. */
  readonly settings: PutSettings;
};

export type PutDatabaseOutcome =
  | AcceptedPut
  | Exclude<CreateDatabaseOutcome | OperationOutcome, AcceptedOperation>
  | { readonly kind: 'deleting' };

export type QuotaExceeded = {
  readonly kind: 'quota-exceeded';
  readonly quota: keyof DatabaseQuota;
  readonly limit: number;
  /** Set if it is the quota of a team's namespace. */
  readonly namespace?: string;
};

/** Settings that are left out keep their value. */
export type PutSettings = {
  readonly deletionProtection?: boolean;
  readonly verifyEveryDays?: number | null;
};
export type DatabaseSettings = PutSettings & { readonly driftPolicy?: DriftPolicy };

export type CancelOutcome =
  | {
      readonly kind: 'accepted';
      readonly operation: DatabaseOperation;
      readonly database: Pick<DatabaseRecord, 'name' | 'namespace' | 'resourceName'>;
    }
  | { readonly kind: 'not-found' }
  /** It has finished, or can't be stopped now. */
  | { readonly kind: 'too-late'; readonly operation: DatabaseOperation };

export type DatabaseFilter = {
  readonly engine?: Engine;
  /** `unknown` also finds databases that were not read for too long. */
  readonly health?: readonly DatabaseHealth[];
  /** Matches a substring of the name. */
  readonly search?: string;
  /** `orders` finds `orders` and `orders.shop`. Only this finds the copies of restore tests. */
  readonly shortName?: string;
  readonly namespaces?: readonly string[];
  readonly user?: string;
};

export type OperationFilter = {
  readonly type?: OperationType;
};

/** A database that one worker holds for a short time, with its next operation. */
export type DatabaseLease = {
  /** Number of the lease, and its fencing token. A later lease has a higher number. */
  readonly token: string;
  readonly database: DatabaseRecord;
  readonly operation: DatabaseOperation | null;
  /** The operations that wait behind it. */
  readonly later: readonly DatabaseOperation[];
  /** There may be data: a creation has settled with a status other than `failed` or `cancelled`. */
  readonly wasCreated: boolean;
};

export type LeaseOutcome =
  | { readonly kind: 'leased'; readonly lease: DatabaseLease }
  /** No database of this installation has such a resource. */
  | { readonly kind: 'unknown' }
  /** Another worker has the lease. The database is checked again when that ends. */
  | { readonly kind: 'busy' };

/** The resource of a database, as a worker last saw it. */
export type KnownResource = {
  readonly id: string;
  readonly namespace: string;
  readonly resourceName: string;
  readonly engine: Engine;
  readonly operator: Operator | null;
  /** '0' if it was never seen, or was seen to be absent. */
  readonly resourceVersion: string;
  readonly health: DatabaseRecord['health'];
};

export type ResourceOwner = Pick<
  DatabaseRecord,
  'userId' | 'name' | 'engine' | 'operator' | 'adopted'
> & { readonly spec: Pick<DatabaseSpec, 'readOnlyLogin'> };
