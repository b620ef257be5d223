/**
 * Finds out whether workers are running. A killed worker leaves its name in the tables, so only a
 * row that changes shows a live one, as in fleet-view.ts.
 */
import { ok, type Result } from '@windlass/base';
import { currentOwner, isShardEnd } from '@windlass/stream-model';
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

/** Watches the tables until a row changes, or until all leases have expired. */
export async function watchActivity(
  ports: RewindPorts,
  failoverMs: number,
): Promise<Result<Activity, Unavailable>> {
  const first = await readTables(ports);
  if (!first.ok) return first;
  const reads = namesWorkers(first.value) ? Math.ceil(failoverMs / pauseMs) : 0;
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

function namesWorkers({ kcl, leases, workers }: Tables): boolean {
  // A finished lease keeps its owner.
  const hasOwners = leases.some((lease) => lease.owner !== null && !isShardEnd(lease.checkpoint));
  return hasOwners || workers.length > 0 || kcl.workers.length > 0;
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
