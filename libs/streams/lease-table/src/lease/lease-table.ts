/**
 * The lease table: reads, and the conditional writes of lease-updates.ts. Each write returns the
 * new lease, or a conflict with the current lease.
 */
import { assert } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import {
  type Checkpoint,
  type Lease,
  type NewLease,
  type ShardEndPlan,
  type ShardStats,
  shardEnd,
} from '@windlass/stream-model';
import type { CallOptions } from '../client/calls.ts';
import type { Dynamodb } from '../client/dynamodb.ts';
import type { DynamodbFailure, DynamodbRow } from '../client/failures.ts';
import { describeRowProblem, type RowProblem } from '../rows/attributes.ts';
import { decodeWritten, deleteRow, scanRows, updateRow, type Written } from '../rows/row-store.ts';
import type { RowAddress, RowUpdate } from '../rows/row-update.ts';
import { decodeLease, isLeaseRow, leaseKeyName } from './codec.ts';
import {
  checkpointUpdate,
  completeHandoverUpdate,
  deleteConditions,
  handOverUpdate,
  insertUpdate,
  renewDuringHandoverUpdate,
  renewUpdate,
  setChildrenUpdate,
  takeUpdate,
  unassignUpdate,
} from './lease-updates.ts';
import { type LeaseTableView, toLeaseTableView } from './table-view.ts';

/** Contains the current lease. null: the row doesn't exist. */
type LeaseConflict = Extract<Written<Lease>, { readonly kind: 'conflict' }>;

export type LeaseWritten =
  | { readonly kind: 'done'; readonly lease: Lease }
  | LeaseConflict
  | DynamodbFailure;

type LeaseDeleted = { readonly kind: 'done' } | LeaseConflict | DynamodbFailure;

type LeasesScanned = ({ readonly kind: 'read' } & LeaseTableView) | DynamodbFailure;

/** Statistics about the shard. Missing values aren't written. */
type RenewOptions = CallOptions & Partial<ShardStats>;

export type LeaseTable = {
  readonly tableName: string;
  /** Reads all rows. Consistent: includes all writes that were acknowledged before. */
  readonly scan: (options?: CallOptions) => Promise<LeasesScanned>;
  /** Creates a lease. Conflict: it already exists. */
  readonly insert: (lease: NewLease, options?: CallOptions) => Promise<LeaseWritten>;
  /** A conflict in which `checkpointOwner` is the caller is a handover request. */
  readonly renew: (lease: Lease, options?: RenewOptions) => Promise<LeaseWritten>;
  readonly renewDuringHandover: (lease: Lease, options?: RenewOptions) => Promise<LeaseWritten>;
  /** Also renews the lease. */
  readonly checkpoint: (
    lease: Lease,
    checkpoint: Checkpoint,
    options?: RenewOptions,
  ) => Promise<LeaseWritten>;
  /** @param owner the new owner */
  readonly take: (lease: Lease, owner: string, options?: CallOptions) => Promise<LeaseWritten>;
  /** Completes a handover that a leader started. */
  readonly completeHandover: (lease: Lease, options?: CallOptions) => Promise<LeaseWritten>;
  /** Our own handover: the owner does it in a single write. */
  readonly handOver: (
    lease: Lease,
    to: { readonly nextOwner: string; readonly checkpoint: Checkpoint },
    options?: CallOptions,
  ) => Promise<LeaseWritten>;
  /** For a graceful shutdown, if there is no worker to take over. */
  readonly unassign: (
    lease: Lease,
    checkpoint: Checkpoint,
    options?: CallOptions,
  ) => Promise<LeaseWritten>;
  /**
   * Ends a shard: inserts the next leases (existing ones stay unchanged), writes the IDs of the
   * children to the parent, then sets its checkpoint to SHARD_END. After a crash in between, the
   * parent must be finished again. Returns the result for the parent.
   */
  readonly finishShard: (
    lease: Lease,
    plan: ShardEndPlan,
    options?: CallOptions,
  ) => Promise<LeaseWritten>;
  /** Deletes a lease that is no longer needed, according to @windlass/stream-model. */
  readonly delete: (lease: Lease, options?: CallOptions) => Promise<LeaseDeleted>;
};

export type LeaseTableOptions = {
  readonly tableName: string;
  /**
   * Whether new rows get an `entityType`. This is always so, except in the older layout
   * (kcl/layout.ts) until KCL has moved its rows.
   */
  readonly marksEntityType?: () => boolean;
};

export function openLeaseTable(dynamodb: Dynamodb, options: LeaseTableOptions): LeaseTable {
  const { tableName, marksEntityType = () => true } = options;
  const address = (leaseKey: string): RowAddress => ({
    tableName,
    keyName: leaseKeyName,
    key: leaseKey,
  });
  const write = async (
    operation: string,
    leaseKey: string,
    update: RowUpdate,
    callOptions?: CallOptions,
  ): Promise<LeaseWritten> => {
    const result = await updateRow(dynamodb, operation, address(leaseKey), update, callOptions);
    const outcome = decodeWritten(result, decodeLeaseOrThrow);
    return outcome.kind === 'done' ? { kind: 'done', lease: outcome.value } : outcome;
  };
  const insert: LeaseTable['insert'] = (lease, to) =>
    write('insert', lease.leaseKey, insertUpdate(lease, marksEntityType()), to);
  const checkpoint: LeaseTable['checkpoint'] = (lease, at, to = {}) =>
    write('checkpoint', lease.leaseKey, checkpointUpdate(lease, at, to), to);
  return {
    tableName,
    scan: (scanOptions) => scanLeases(dynamodb, tableName, scanOptions),
    insert,
    renew: (lease, to = {}) => write('renew', lease.leaseKey, renewUpdate(lease, to), to),
    renewDuringHandover: (lease, to = {}) => {
      const update = renewDuringHandoverUpdate(lease, to);
      return write('renew-during-handover', lease.leaseKey, update, to);
    },
    checkpoint,
    take: (lease, owner, to) => write('take', lease.leaseKey, takeUpdate(lease, owner), to),
    completeHandover: (lease, to) =>
      write('complete-handover', lease.leaseKey, completeHandoverUpdate(lease), to),
    handOver: (lease, { nextOwner, checkpoint: at }, to) =>
      write('hand-over', lease.leaseKey, handOverUpdate(lease, nextOwner, at), to),
    unassign: (lease, at, to) => write('unassign', lease.leaseKey, unassignUpdate(lease, at), to),
    finishShard: async (lease, { childShardIds, leases }, to) => {
      for (const child of leases) {
        const inserted = await insert(child, to);
        if (inserted.kind !== 'done' && inserted.kind !== 'conflict') return inserted;
      }
      if (childShardIds.length > 0) {
        const update = setChildrenUpdate(childShardIds);
        const noted = await write('set-children', lease.leaseKey, update, to);
        if (noted.kind !== 'done') return noted;
      }
      return checkpoint(lease, shardEnd, to);
    },
    delete: async (lease, to) => {
      const when = deleteConditions(lease);
      const result = await deleteRow(dynamodb, 'delete', address(lease.leaseKey), when, to);
      return result.kind === 'conflict' ? toConflict(result.row) : result;
    },
  };
}

async function scanLeases(
  dynamodb: Dynamodb,
  tableName: string,
  options?: CallOptions,
): Promise<LeasesScanned> {
  const table = { tableName, keyName: leaseKeyName };
  const result = await scanRows(dynamodb, 'scan-leases', table, options);
  return result.kind === 'read' ? { kind: 'read', ...toLeaseTableView(result.rows) } : result;
}

function toConflict(row: DynamodbRow | null): LeaseConflict {
  return { kind: 'conflict', current: row === null ? null : decodeLeaseOrThrow(row) };
}

/** @throws WindlassError `conflict` if the row is invalid */
function decodeLeaseOrThrow(row: DynamodbRow): Lease {
  assert(isLeaseRow(row), `row ${row[leaseKeyName]?.S} is not a lease`);
  const lease = decodeLease(row);
  if (!lease.ok) throw new WindlassError('conflict', describeRowProblem(lease.error));
  return lease.value;
}
