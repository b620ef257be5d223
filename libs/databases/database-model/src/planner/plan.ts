/** The result of planning one check of a database. The worker's execute-plan.ts carries it out. */
import type { ClusterWrite } from '../cluster/writes.ts';
import type { Step } from '../operations/next-step.ts';
import type { OperationMark } from '../operations/operation-mark.ts';
import type { Settlement } from '../operations/queue.ts';
import type { Database } from '../operations/records.ts';
import type { ArchiveMark, DatabaseSpec, Operator, Reading, SpecChange } from '../spec/index.ts';

/** Invariant: a worker may crash after any write. The next check plans the rest from what it reads. */
export type Plan = {
  /** Comes first. If it fails, the plan continues. */
  readonly earlyStart?: EarlyStart;
  /** Saved before the first write to Kubernetes. */
  readonly evidence?: Evidence;
  /** In this order. A write that fails ends the plan. */
  readonly writes: readonly Write[];
  /** Recorded after the writes. Null: the worker reads the cluster again, and makes another plan. */
  readonly update: DatabaseUpdate | null;
};

/** What the planner has learned from objects that its writes change or delete. */
export type Evidence = {
  /** From the log of a pod. */
  readonly archiveMark?: ArchiveMark;
  /** The step that ends the operation. For example, undoing a rejected change also removes the rejection. */
  readonly lastStep?: Step;
};

export type Write = ClusterWrite | RecordWrite;

/** Writes to Windlass's own records that can't wait for the update. */
type RecordWrite =
  /** The clock of the operation's deadline only runs while the cluster is reachable. */
  | { readonly verb: 'set-clock'; readonly isRunning: boolean }
  /** Saves an operation that the records have lost, and the spec that it has left. */
  | { readonly verb: 'catch-up'; readonly mark: OperationMark; readonly spec: DatabaseSpec }
  /** Restarts the deployments that use one of these Secrets, once for each operation. */
  | { readonly verb: 'restart-users'; readonly secrets: readonly string[] };

/** A queued operation that can't wait for its turn. */
export type EarlyStart = { readonly id: string } & (
  | {
      /** Recorded first. The writes are skipped if the user has cancelled the operation meanwhile. */
      readonly progress: OperationProgress;
      readonly writes: readonly ClusterWrite[];
    }
  /** A read has failed, so the next check tries again. */
  | { readonly error: string }
);

/** The result of a worker's check. Written in one transaction, which also releases the lease. */
export type DatabaseUpdate = {
  /** State in the cluster, with its resource version. Null if the cluster was unreachable. */
  readonly reading:
    | (Pick<Reading, 'health' | 'reason' | 'message' | 'archiving' | 'backupResult'> & {
        /** Not stored. Missing if there is no resource. */
        readonly spec?: Reading['spec'];
        readonly resourceVersion: string;
      })
    | null;
  /** Chosen at the first check, if the API couldn't reach the cluster. */
  readonly operator: Operator | null;
  readonly operation: OperationProgress | null;
  /** The desired state, with the operation's change if it is done. Null keeps the stored one. */
  readonly spec: DatabaseSpec | null;
  readonly status: Database['status'];
  /** Replaces the operation's change, after its version was resolved. */
  readonly change?: SpecChange;
  /** The operation is superseded by the next one of its type. */
  readonly isCorrected?: boolean;
  /** If left out, the saved one is kept. */
  readonly archiveMark?: ArchiveMark;
  /** A backup has just succeeded. */
  readonly backedUpAt?: Date;
  /** The resource continues without Windlass. */
  readonly isUnadopted?: boolean;
};

export type OperationProgress =
  /** It continues. The next check is after this time, or earlier if something happens. */
  | {
      readonly kind: 'open';
      readonly step: 'starting' | 'pending' | 'progressing';
      readonly reason: string;
      readonly recheckMs: number;
      /** This check failed, and will be repeated. */
      readonly hasFailed: boolean;
    }
  /** The deadline has passed, and the user sees that. It is still checked, because it may still succeed. */
  | { readonly kind: 'overdue'; readonly reason: string; readonly recheckMs: number }
  /** The next operation can start. If this one was overdue, the user still sees `deadline`. */
  | ({ readonly kind: 'settled' } & Omit<Settlement, 'id'>);
