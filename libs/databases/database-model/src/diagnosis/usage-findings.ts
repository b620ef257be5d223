/** Findings about a database that runs out of disk space or connections. */
import { formatBytes } from '@windlass/base';
import { type Diagnosis, type Finding, formatSince, runbook } from '@windlass/diagnosis';
import { isDiskFull } from '../drivers/full-disk.ts';
import type { Database } from '../operations/records.ts';
import {
  findLastDisk,
  getCurrentUsage,
  isDiskFilling,
  isMeasured,
} from '../usage/current-usage.ts';
import { describeConnections, describeDisk } from '../usage/describe-usage.ts';
import type { DiskUsage, InactiveSlot } from '../usage/types.ts';
import { adviseGrow } from './disk-full-finding.ts';
import type { Context } from './types.ts';

/** A slot or the archive is only named as a cause if it retains this fraction of the volume. */
const causeFractionMin = 0.1;
/** The operator creates a slot with this prefix for each replica. */
const replicaSlotPrefix = '_cnpg_';
const failingArchive = 'Archiving fails, so the WAL piles up';

/** Uses the last reading, however old it is: only a newer one or a `grow` ends the warning. */
export function checkDiskFilling(context: Context): Finding | null {
  const { database, nowMs } = context;
  const disk = findLastDisk(database);
  if (disk === null || !isDiskFilling(database) || isDiskFull(database)) return null;
  const { text, next } = adviseGrow(context);
  return {
    severity: 'warning',
    state: 'disk-filling',
    since: null,
    title: `The disk is ${disk.usedPercent}% full`,
    summary: 'PostgreSQL stops when no space is left',
    causes: explainDiskUsage(database, nowMs),
    advice: text,
    next: [...next, runbook('disk-full')],
  };
}

/** The last reading of the disk with its age, and what retains the WAL. Can be empty. */
export function explainDiskUsage(database: Database, nowMs: number): string[] {
  const disk = findLastDisk(database);
  const archivingFails = database.archivingFailsSince !== null;
  if (disk === null) return archivingFails ? [failingArchive] : [];
  return [describeLastDisk(database, nowMs), ...explainWal(disk, database)];
}

function explainWal(disk: DiskUsage, database: Database): readonly string[] {
  const { slot, unarchivedBytes, walBytes, capacityBytes } = disk;
  const archivingFails = database.archivingFailsSince !== null;
  const isLarge = (bytes: number) => walBytes !== null && bytes > causeFractionMin * capacityBytes;
  // A disk can fill between two readings, so a small amount doesn't rule out a cause.
  const isFull = isDiskFull(database);
  const causes = [];
  if (slot !== null && (isFull || isLarge(slot.retainedBytes))) causes.push(describeSlot(slot));
  // Without an archive, a segment only waits for a moment.
  const hasArchive = archivingFails || database.backupStore !== null;
  if (hasArchive && isLarge(unarchivedBytes)) {
    const state = archivingFails ? 'fails' : 'is behind';
    causes.push(`Archiving ${state}, so ${formatBytes(unarchivedBytes)} of WAL can't be removed`);
  } else if (isFull && archivingFails) {
    causes.push(failingArchive);
  }
  const isMostlyWal = walBytes !== null && walBytes > capacityBytes / 2;
  if (causes.length > 0 || !isMostlyWal) return causes;
  return ['WAL takes most of the volume. Check the parameters wal_keep_size and max_wal_size.'];
}

function describeSlot({ name, retainedBytes }: InactiveSlot): string {
  const remedy = name.startsWith(replicaSlotPrefix)
    ? "It belongs to a replica that is down, so don't drop it."
    : 'Start its consumer again, or have an admin drop the slot.';
  return `The inactive replication slot ${name} retains ${formatBytes(retainedBytes)} of WAL. ${remedy}`;
}

export function checkConnections({ database, nowMs }: Context): Finding | null {
  if (!getCurrentUsage(database, nowMs).connectionsExhausted) return null;
  return {
    severity: 'critical',
    state: 'connections-exhausted',
    since: null,
    title: 'All connections are in use',
    summary: 'PostgreSQL rejects new connections',
    causes: [describeLastActivity(database, nowMs)],
    advice: "Make the applications' connection pools smaller, or raise max_connections",
    next: [runbook('connections-exhausted')],
  };
}

/** For `why`, which also shows the readings that are no problem, or not the main one. */
export function addUsage(diagnosis: Diagnosis, database: Database, nowMs: number): Diagnosis {
  if (!isMeasured(database)) return diagnosis;
  const { note } = getCurrentUsage(database, nowMs);
  const disk = isDiskFilling(database)
    ? explainDiskUsage(database, nowMs)
    : [describeLastDisk(database, nowMs)];
  const isAboutDisk = diagnosis.state === 'disk-full' || diagnosis.state === 'disk-filling';
  const showsDisk = isAboutDisk && findLastDisk(database) !== null;
  const showsActivity = diagnosis.state === 'connections-exhausted';
  const added = [
    ...(showsDisk ? [] : disk),
    ...(showsActivity ? [] : [describeLastActivity(database, nowMs)]),
    ...(note === null ? [] : [note]),
  ];
  return { ...diagnosis, causes: [...diagnosis.causes, ...added] };
}

function describeLastDisk(database: Database, nowMs: number): string {
  const disk = findLastDisk(database);
  if (disk === null) return 'Disk: unknown';
  const isCurrent = getCurrentUsage(database, nowMs).disk !== null;
  const label = isCurrent ? 'Disk' : 'Disk: unknown. Last reading';
  const age = formatSince(new Date(disk.readAt), nowMs);
  return `${label} of ${disk.instance}, ${age} ago: ${describeDisk(disk)}`;
}

function describeLastActivity(database: Database, nowMs: number): string {
  const activity = database.usage?.activity ?? null;
  const current = getCurrentUsage(database, nowMs);
  const state = `Connections: ${current.connectionsExhausted ? 'all in use' : 'unknown'}`;
  if (activity === null) return state;
  const label = current.activity === null ? `${state}. Last reading` : 'Connections';
  const age = formatSince(new Date(activity.readAt), nowMs);
  return `${label}, ${age} ago: ${describeConnections(activity)}`;
}
