/**
 * Reads and writes KCL's own rows: the leader lock, and the metrics of workers. Since KCL 3.5, they
 * are in the lease table, so the normal scan returns them. Until 3.4, they are in two more tables.
 * These tables are only read if they exist, which is checked once a minute.
 */
import { fail, ok, type Result } from '@windlass/base';
import {
  buildKclLayout,
  type Dynamodb,
  type DynamodbFailure,
  detectKclLayout,
  type KclLayout,
  type LeaderWritten,
  type LeaseTableView,
  openLeaderLock,
  removeStaleWorkerMetrics,
  removeWorkerMetrics,
  scanCoordinatorState,
  scanWorkerMetrics,
  writeWorkerMetrics,
} from '@windlass/lease-table';
import type { LeaderLock } from '@windlass/stream-model';
import type { KclFleet, KclRows, Time, Unavailable } from '../ports/index.ts';
import { catchFailures } from './dynamodb-failures.ts';

/** How often to check which tables exist. KCL needs minutes to move from three tables to one. */
const layoutMs = 60_000;

/** How often to read the older tables. KCL workers write every 30 s. */
const olderRowsMs = 20_000;

/** How long the leader lock lasts without a renewal. As in KCL. */
const lockMs = 120_000;

/** In these versions, KCL's leader assigns leases, and the other workers pick them up. */
const assigningVersions: readonly (string | null)[] = [
  'CLIENT_VERSION_3X',
  'CLIENT_VERSION_3X_WITH_ROLLBACK',
];

type KclTablesOptions = {
  readonly dynamodb: Dynamodb;
  /** Also the name of the lease table. */
  readonly application: string;
  readonly time: Pick<Time, 'monotonicMs' | 'nowMs'>;
  /** Called if the older tables can't be read. Their content is unknown then. */
  readonly failed: (reason: string) => void;
};

export type KclTables = {
  readonly fleet: KclFleet;
  /** Whether new leases get an entity type, as in the layout that was last found. */
  readonly marksEntityType: () => boolean;
  /** Call it with the result of a scan of the lease table. */
  readonly rows: (view: LeaseTableView) => Promise<KclRows>;
};

/** KCL's rows, in either layout. */
type Found = Pick<LeaseTableView, 'kclClientVersion' | 'leader' | 'workerMetrics'>;

/** Resolves when the layout is known, or the check has failed. */
export async function openKclTables(options: KclTablesOptions): Promise<KclTables> {
  const { application, dynamodb, failed, time } = options;
  let layout = buildKclLayout(application, 'complete');
  let layoutCheckedMs = 0;
  let older: Found = nothing;
  let olderReadMs: number | null = null;

  async function detect(): Promise<void> {
    layoutCheckedMs = time.monotonicMs();
    const outcome = await catchFailures(() => detectKclLayout(dynamodb, application));
    if (outcome.kind === 'detected') layout = outcome.layout;
    else failed(outcome.reason);
  }

  async function readOlder(): Promise<void> {
    olderReadMs = time.monotonicMs();
    const outcome = await catchFailures(() => scanOlder(dynamodb, layout));
    if (outcome.kind === 'read') older = outcome.found;
    else failed(outcome.reason);
  }

  await detect();
  return {
    fleet: createKclFleet(options, () => layout),
    marksEntityType: () => layout.kind === 'single-table',
    rows: async (view) => {
      const nowMs = time.monotonicMs();
      if (nowMs - layoutCheckedMs >= layoutMs) await detect();
      if (layout.kind === 'single-table') return toKclRows(view, false);
      if (olderReadMs === null || nowMs - olderReadMs >= olderRowsMs) await readOlder();
      const isMoving = layout.leaderLocations.length > 1;
      return toKclRows(isMoving ? mergeRows(view, older) : older, true);
    },
  };
}

const nothing: Found = { kclClientVersion: null, leader: null, workerMetrics: [] };

type OlderScanned = { readonly kind: 'read'; readonly found: Found } | DynamodbFailure;

async function scanOlder(dynamodb: Dynamodb, layout: KclLayout): Promise<OlderScanned> {
  const metrics = await scanWorkerMetrics(dynamodb, layout);
  if (metrics.kind !== 'read') return metrics;
  const location = layout.leaderLocations.at(-1);
  if (location === undefined) return { kind: 'read', found: nothing };
  const state = await scanCoordinatorState(dynamodb, location);
  if (state.kind !== 'read') return state;
  const { kclClientVersion, leader } = state;
  return { kind: 'read', found: { kclClientVersion, leader, workerMetrics: metrics.workers } };
}

/** During KCL's table migration, both tables have a leader lock. The lease table's lock wins. */
function mergeRows(view: Found, older: Found): Found {
  return {
    kclClientVersion: view.kclClientVersion ?? older.kclClientVersion,
    leader: view.leader ?? older.leader,
    workerMetrics: older.workerMetrics,
  };
}

function toKclRows(
  { kclClientVersion, leader, workerMetrics }: Found,
  hasTables: boolean,
): KclRows {
  const hasRows = kclClientVersion !== null || leader !== null || workerMetrics.length > 0;
  return {
    workers: workerMetrics,
    lock: leader,
    assigns: assigningVersions.includes(kclClientVersion),
    hasHistory: hasTables || hasRows,
  };
}

function createKclFleet({ dynamodb, time }: KclTablesOptions, layout: () => KclLayout): KclFleet {
  /** During KCL's table migration, a leader needs both locks. Our workers take neither. */
  const getLockLocation = () => {
    const [only, ...more] = layout().leaderLocations;
    return only === undefined || more.length > 0 ? null : only;
  };
  return {
    saveMetrics: (workerId) =>
      writeRow(() => writeWorkerMetrics(dynamodb, layout(), { workerId, nowMs: time.nowMs() })),
    removeMetrics: (workerId) => writeRow(() => removeWorkerMetrics(dynamodb, layout(), workerId)),
    forgetWorker: (seen) => writeRow(() => removeStaleWorkerMetrics(dynamodb, layout(), seen)),
    takeLock: async (ownerName, seen) => {
      const at = getLockLocation();
      if (at === null) return fail(moving);
      const take = { ownerName, leaseDurationMs: lockMs, seen };
      return writeLock(() => openLeaderLock(dynamodb, at).take(take));
    },
    renewLock: async (lock) => {
      const at = getLockLocation();
      return at === null ? fail(moving) : writeLock(() => openLeaderLock(dynamodb, at).renew(lock));
    },
    releaseLock: async (lock) => {
      // If the lock was taken before the move started, it is in the older table.
      const at = layout().leaderLocations.at(-1);
      if (at === undefined) return fail(moving);
      return writeRow(() => openLeaderLock(dynamodb, at).release(lock));
    },
  };
}

async function writeLock(
  write: () => Promise<LeaderWritten>,
): Promise<Result<LeaderLock | null, Unavailable>> {
  const outcome = await catchFailures(write);
  if (outcome.kind === 'done') return ok(outcome.value);
  return outcome.kind === 'conflict' ? ok(null) : fail(outcome);
}

/** A conflict counts as success: the row has changed, so the write is no longer needed. */
async function writeRow(
  write: () => Promise<{ readonly kind: 'done' } | { readonly kind: 'conflict' } | DynamodbFailure>,
): Promise<Result<null, Unavailable>> {
  const outcome = await catchFailures(write);
  return outcome.kind === 'unavailable' ? fail(outcome) : ok(null);
}

const moving: Unavailable = { kind: 'unavailable', reason: 'KCL is migrating its tables' };
