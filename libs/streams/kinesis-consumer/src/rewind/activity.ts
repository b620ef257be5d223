/**
 * Finds out whether workers are running. A killed worker leaves its name in the tables, so only a
 * row that changes shows a live one, as in fleet-view.ts.
 */
import { ok, type Result } from '@windlass/base';
import { currentOwner, isShardEnd } from '@windlass/stream-model';
import { deadMs as kclDeadMs } from '../kcl/presence.ts';
import type { FleetRows, TableScan, Unavailable } from '../ports/index.ts';
import type { RewindPorts } from './types.ts';

/** Time between two reads: as often as one worker reads the tables by default. */
const pauseMs = 1_000;

export type Tables = TableScan & FleetRows;

type Activity = { readonly tables: Tables; readonly changedRows: readonly string[] };

export async function readTables(ports: RewindPorts): Promise<Result<Tables, Unavailable>> {
  const [scanned, fleet] = await Promise.all([ports.leases.scan(), ports.fleet.read()]);
  if (!scanned.ok) return scanned;
  if (!fleet.ok) return fleet;
  return ok({ ...scanned.value, ...fleet.value });
}

/**
 * Watches the tables until a row changes, or until all leases have expired.
 * @param failoverMs only for workers that don't report their own
 */
export async function watchActivity(
  ports: RewindPorts,
  failoverMs: number,
): Promise<Result<Activity, Unavailable>> {
  const first = await readTables(ports);
  if (!first.ok) return first;
  const reads = Math.ceil(computeWatchMs(first.value, failoverMs) / pauseMs);
  for (let read = 0; read < reads; read += 1) {
    await ports.time.sleep(pauseMs);
    const next = await readTables(ports);
    if (!next.ok) return next;
    const changedRows = listChangedRows(first.value, next.value);
    if (changedRows.length > 0) return ok({ tables: next.value, changedRows });
  }
  return ok({ tables: first.value, changedRows: [] });
}

/** Describes the rows that were created or written between two reads. */
export function listChangedRows(before: Tables, after: Tables): readonly string[] {
  const versionsBefore = listVersions(before);
  return [...listVersions(after)]
    .filter(([row, version]) => versionsBefore.get(row) !== version)
    .map(([row]) => row);
}

/** The longest time for which a live worker in the tables can be silent. 0 if they name none. */
function computeWatchMs({ kcl, leases, workers }: Tables, failoverMs: number): number {
  const ownIds = new Set(workers.map(({ workerId }) => workerId));
  // A finished lease keeps its owner.
  const hasOtherOwners = leases.some(
    ({ checkpoint, owner }) => owner !== null && !ownIds.has(owner) && !isShardEnd(checkpoint),
  );
  const hasKclMetrics = kcl.workers.some(({ workerId }) => !ownIds.has(workerId));
  return Math.max(
    hasOtherOwners ? failoverMs : 0,
    hasKclMetrics ? kclDeadMs : 0,
    ...workers.map((worker) => worker.failoverMs ?? failoverMs),
  );
}

/** A value that changes with each write, by the description of its row. */
function listVersions({ kcl, leases, workers }: Tables): ReadonlyMap<string, string> {
  const versions = new Map<string, string>();
  for (const { heartbeat, instanceId, workerId } of workers) {
    versions.set(`the heartbeat of ${workerId}`, `${instanceId} ${heartbeat}`);
  }
  for (const { lastUpdateSeconds, workerId } of kcl.workers) {
    versions.set(`the KCL row of ${workerId}`, String(lastUpdateSeconds));
  }
  for (const lease of leases) {
    const owner = currentOwner(lease) ?? 'no owner';
    versions.set(`the lease of ${lease.leaseKey} (${owner})`, String(lease.counter));
  }
  return versions;
}
