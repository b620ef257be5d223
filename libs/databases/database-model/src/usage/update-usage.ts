/**
 * Combines the metrics of a database's instances with its previous usage. The exporter fails
 * exactly when the disk or the connections run out, so a failed attempt never ends a warning.
 */
import type { InstanceMetrics } from './instance-metrics.ts';
import type { MetricsSource } from './metrics-sources.ts';
import { type DatabaseUsage, type DiskUsage, diskWarningPercent } from './types.ts';

export type InstanceReading = MetricsSource & { readonly metrics: InstanceMetrics };

type Attempt = Pick<DatabaseUsage, 'checkedAt' | 'validMs' | 'storage'>;

/** Each follows "The instance orders-1". */
const failures = {
  'not-running': 'has no running container',
  unreachable: 'does not respond to the worker on port 9187',
  invalid: 'returned metrics that are invalid or too large',
  down: 'does not accept the connection that collects its metrics',
  exhausted: 'has no free connection to collect its metrics',
} as const;

export function updateUsage(
  previous: DatabaseUsage | null,
  readings: readonly InstanceReading[],
  attempt: Attempt,
): DatabaseUsage {
  const { checkedAt } = attempt;
  const primary = readings.find(({ isPrimary }) => isPrimary)?.metrics;
  // On a replica, the copies of the primary's slots are always inactive.
  const slot = primary?.outcome === 'read' ? primary.slot : null;
  const disks = readings.flatMap((each) => toDisk(each, { readAt: checkedAt, slot }) ?? []);
  const kept = keepUnreadDisk(previous?.disk ?? null, readings, disks);
  const [fullest = null] = [...disks, ...(kept === null ? [] : [kept])].toSorted(
    (left, right) => right.usedPercent - left.usedPercent,
  );
  return {
    ...attempt,
    disk: fullest,
    ...updateActivity(previous, primary, checkedAt),
    ...updateBacklog(previous, primary, checkedAt),
    problem: describeProblem(readings),
  };
}

/** One WAL file of the usual size. On a busy database, that one is always being uploaded. */
const backlogBytesMin = 16 * 2 ** 20;

function updateBacklog(
  previous: DatabaseUsage | null,
  primary: InstanceMetrics | undefined,
  readAt: string,
): Pick<DatabaseUsage, 'backlog'> {
  const bytes = primary?.outcome === 'read' ? primary.sizes?.unarchivedBytes : undefined;
  const earlier = previous?.backlog;
  if (bytes === undefined) return earlier ? { backlog: earlier } : {};
  // The estimate includes a share of the small files beside the WAL.
  return bytes > 1.5 * backlogBytesMin
    ? { backlog: { since: earlier?.since ?? readAt, bytes } }
    : {};
}

function toDisk(
  { instance, metrics, capacityBytes, hasWalVolume, hasTablespaces }: InstanceReading,
  common: Pick<DiskUsage, 'readAt' | 'slot'>,
): DiskUsage | null {
  const sizes = metrics.outcome === 'read' ? metrics.sizes : null;
  if (sizes === null || capacityBytes === null || hasTablespaces) return null;
  const walBytes = hasWalVolume ? null : sizes.walBytes;
  return withPercent({ ...common, ...sizes, instance, capacityBytes, walBytes });
}

function withPercent(disk: Omit<DiskUsage, 'usedPercent'>): DiskUsage {
  const usedBytes = disk.dataBytes + (disk.walBytes ?? 0);
  return { ...disk, usedPercent: Math.floor((100 * usedBytes) / disk.capacityBytes) };
}

/**
 * The previous reading, if its instance still exists but couldn't be read. It only competes with
 * the new readings of other instances if it is worth a warning.
 */
function keepUnreadDisk(
  previous: DiskUsage | null,
  readings: readonly InstanceReading[],
  disks: readonly DiskUsage[],
): DiskUsage | null {
  if (previous === null) return null;
  const source = readings.find(({ instance }) => instance === previous.instance);
  const wasRead = disks.some(({ instance }) => instance === previous.instance);
  if (source === undefined || wasRead) return null;
  const capacityBytes = source.capacityBytes ?? previous.capacityBytes;
  const kept = withPercent({ ...previous, capacityBytes });
  return disks.length === 0 || kept.usedPercent >= diskWarningPercent ? kept : null;
}

function updateActivity(
  previous: DatabaseUsage | null,
  primary: InstanceMetrics | undefined,
  readAt: string,
): Pick<DatabaseUsage, 'activity' | 'exhaustedAt'> {
  const { activity = null, exhaustedAt = null } = previous ?? {};
  if (primary?.outcome === 'exhausted') return { activity, exhaustedAt: readAt };
  if (primary?.outcome !== 'read') return { activity, exhaustedAt };
  const latest = primary.activity === null ? activity : { ...primary.activity, readAt };
  return { activity: latest, exhaustedAt: null };
}

/** Names one instance, preferably the primary. */
function describeProblem(readings: readonly InstanceReading[]): string | null {
  if (readings.length === 0) return 'The database has no instances yet';
  const failed = readings.filter((each) => findFailure(each) !== null);
  const named = failed.find(({ isPrimary }) => isPrimary) ?? failed[0];
  return named === undefined ? null : `The instance ${named.instance} ${findFailure(named)}`;
}

function findFailure({ metrics, capacityBytes, hasTablespaces }: InstanceReading): string | null {
  if (metrics.outcome !== 'read') return failures[metrics.outcome];
  if (metrics.sizes === null || metrics.activity === null)
    return "lacks metrics, because the operator's default queries are turned off or fail";
  if (hasTablespaces) return 'has tablespaces, so its data is on several volumes';
  return capacityBytes === null ? 'has a volume of unknown capacity' : null;
}
