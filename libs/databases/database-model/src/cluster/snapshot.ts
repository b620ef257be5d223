/**
 * How the planner reads without I/O. A snapshot has the results of the reads that the worker has
 * made so far, and begins empty. If the planner uses a result that is missing, planning stops, and
 * asks for that read. The worker makes it, and plans again from the start.
 *
 * So the planner's code reads like that of a client, and a check only reads what it needs.
 */
import { fail, ok, type Result, required } from '@windlass/base';
import type { ClusterObject, ObjectKind } from '../spec/types.ts';
import type { TypedKind } from './kinds.ts';
import type { ClusterWrite } from './writes.ts';

/** A container's log, since a time, or only its last lines. */
export type LogSource = { readonly pod: ClusterObject; readonly container: string } & (
  | { readonly since: Date }
  | { readonly tailLines: number }
);

/** Objects are read in the database's namespace, unless their kind has none. */
export type Read =
  | { readonly verb: 'get'; readonly kind: ObjectKind; readonly name: string }
  | {
      readonly verb: 'list' | 'list-metadata';
      readonly kind: ObjectKind;
      readonly labelSelector?: string;
    }
  | { readonly verb: 'serves'; readonly kind: ObjectKind; readonly scope: Scope }
  | { readonly verb: 'log'; readonly source: LogSource }
  | { readonly verb: 'dry-run'; readonly write: ClusterWrite }
  | { readonly verb: 'get-namespace' }
  | { readonly verb: 'is-namespace-deleted' }
  /** These two read Windlass's own records. */
  | { readonly verb: 'get-operation'; readonly id: string }
  | { readonly verb: 'list-recorded'; readonly resourceNames: readonly string[] };

/** Where the worker must be allowed to list a kind. */
type Scope = 'namespace' | 'cluster';

/** Why a request to Kubernetes has failed. */
export type Failure = {
  /**
   *     denied        The worker lacks a permission.
   *     rejected      The same request would fail again.
   *     outdated      The object has changed since it was read.
   *     unserved      The cluster doesn't have this kind.
   *     unavailable   The cluster hasn't responded, or has a transient problem.
   *     hidden        In a dry run, the API can't read what the worker may be able to.
   */
  readonly kind: 'denied' | 'rejected' | 'outdated' | 'unserved' | 'unavailable' | 'hidden';
  readonly message: string;
};

/** By `toReadKey`. The type of each value is that of the method of `Cluster`. */
export type Snapshot = ReadonlyMap<string, Result<unknown, Failure>>;

export function toReadKey(read: Read): string {
  return JSON.stringify(read);
}

type RecordedOperation = {
  readonly databaseId: string;
  readonly status: string;
  readonly isSettled: boolean;
};

/** If a read has failed, its method ends the plan, unless the caller uses `attempt`. */
export type Cluster = {
  /** Null if the object doesn't exist. */
  readonly get: (kind: ObjectKind, name: string) => ClusterObject | null;
  readonly list: <Item extends ClusterObject>(
    kind: TypedKind<Item>,
    labelSelector?: string,
  ) => readonly Item[];
  /** Like `list`, but the objects only have their metadata. */
  readonly listMetadata: (kind: ObjectKind, labelSelector: string) => readonly ClusterObject[];
  readonly serves: (kind: ObjectKind, scope: Scope) => boolean;
  /** Read in parallel. A log is empty if its pod is starting or gone, or its node is unreachable. */
  readonly readLogs: (sources: readonly LogSource[]) => readonly string[];
  /** Sends a server-side dry run. Returns the message of its rejection, or null if it passes. */
  readonly findRejection: (write: ClusterWrite) => string | null;
  /** Only has its metadata. Null if it doesn't exist. */
  readonly getNamespace: () => ClusterObject | null;
  readonly isNamespaceDeleted: () => boolean;
  /** Null if Windlass has no record of it. */
  readonly getOperation: (id: string) => RecordedOperation | null;
  /** The names that Windlass has a record of. */
  readonly listRecorded: (resourceNames: readonly string[]) => readonly string[];
};

class MissingReads extends Error {
  readonly reads: readonly Read[];

  constructor(reads: readonly Read[]) {
    super('the snapshot lacks a read');
    this.reads = reads;
  }
}

class FailedRead extends Error {
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.message);
    this.failure = failure;
  }
}

/** Returns the decision, or the reads that it needs first. */
export function decideFrom<Decision>(
  snapshot: Snapshot,
  decide: (cluster: Cluster) => Decision,
): Result<Decision, readonly Read[]> {
  try {
    return ok(decide(toCluster(snapshot)));
  } catch (error) {
    if (error instanceof MissingReads) return fail(error.reads);
    throw error;
  }
}

/**
 * Returns the result of `decide`, or the failure of one of its reads.
 *
 * @param kinds the failures that the caller handles; by default, all
 */
export function attempt<Value>(
  decide: () => Value,
  kinds?: readonly Failure['kind'][],
): Result<Value, Failure> {
  try {
    return ok(decide());
  } catch (error) {
    if (!(error instanceof FailedRead)) throw error;
    const isHandled = kinds?.includes(error.failure.kind) ?? true;
    if (!isHandled) throw error;
    return fail(error.failure);
  }
}

/** Like `list`, but empty if the cluster doesn't have this kind. */
export function listIfServed(
  cluster: Cluster,
  kind: ObjectKind,
  labelSelector?: string,
): readonly ClusterObject[] {
  const listed = attempt(() => cluster.list(kind, labelSelector), ['unserved']);
  return listed.ok ? listed.value : [];
}

function toCluster(snapshot: Snapshot): Cluster {
  function requireAll(reads: readonly Read[]): void {
    const missing = reads.filter((each) => !snapshot.has(toReadKey(each)));
    if (missing.length > 0) throw new MissingReads(missing);
  }

  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- `Cluster` has the types
  function read<Value>(request: Read): Value {
    requireAll([request]);
    const result = required(snapshot.get(toReadKey(request)), 'the result of a read');
    if (!result.ok) throw new FailedRead(result.error);
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- see `Snapshot`
    return result.value as Value;
  }

  return {
    get: (kind, name) => read({ verb: 'get', kind, name }),
    list: (kind, labelSelector) =>
      read({ verb: 'list', kind, ...(labelSelector !== undefined && { labelSelector }) }),
    listMetadata: (kind, labelSelector) => read({ verb: 'list-metadata', kind, labelSelector }),
    serves: (kind, scope) => read({ verb: 'serves', kind, scope }),
    readLogs: (sources) => {
      const reads = sources.map((source) => ({ verb: 'log', source }) as const);
      requireAll(reads);
      return reads.map((each) => read<string>(each));
    },
    findRejection: (write) => {
      const result = attempt(() => read({ verb: 'dry-run', write }), ['rejected']);
      return result.ok ? null : result.error.message;
    },
    getNamespace: () => read({ verb: 'get-namespace' }),
    isNamespaceDeleted: () => read({ verb: 'is-namespace-deleted' }),
    getOperation: (id) => read({ verb: 'get-operation', id }),
    listRecorded: (resourceNames) => read({ verb: 'list-recorded', resourceNames }),
  };
}
