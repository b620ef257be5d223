/** Finds the pods, volumes, sizes and markers for the graphs of a database. */
import { describeOperation } from '@windlass/database-model/diagnosis';
import type { DatabaseOperation, DatabaseRecord } from '@windlass/database-store';
import { type Caller, toScope } from '../common/http/caller.ts';
import { toNumberedPattern } from '../graphs/pod-names.ts';
import type { Metric } from '../graphs/queries.ts';
import type { Bounds, GraphSubject } from '../graphs/reader.ts';
import type { Marker } from '../graphs/schemas.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { requireRunning } from './find.ts';

/** As many markers as a deployment keeps revisions. */
const newestOperations = { limit: 100, after: null };

/** @throws WindlassError if the caller can't see the database, or no operator runs it yet */
export async function readGraphSubject(
  deps: DatabaseDeps,
  caller: Caller,
  target: string,
): Promise<GraphSubject> {
  const { database, driver } = await requireRunning(deps, caller, target);
  const { id, namespace, resourceName } = database;
  const operations = await deps.databases.listOperations(toScope(caller), id, {}, newestOperations);
  return {
    namespace,
    podPattern: toNumberedPattern(resourceName),
    claimPattern: toNumberedPattern(`${driver.instances.claimPrefix}${resourceName}`),
    mainContainer: driver.instances.container,
    sidecars: [],
    createdAtMs: database.createdAt.getTime(),
    // A resource name is only used again for an adoption, or for data that was kept.
    mayInherit: true,
    getBounds: (metric, _container, atMs) => getBounds(database, operations.items, metric, atMs),
    markers: operations.items.flatMap((operation) => toMarker(operation) ?? []),
    hasOlderChanges: operations.next !== null,
  };
}

/** @param operations newest first */
function getBounds(
  { spec, adopted }: DatabaseRecord,
  operations: readonly DatabaseOperation[],
  metric: Metric,
  atMs: number,
): Bounds {
  const field = metric === 'disk' ? 'storage' : metric;
  const changes = operations.filter(({ status, change }) => status === 'done' && field in change);
  const earlier = changes.filter(({ startedAt }) => (startedAt?.getTime() ?? 0) <= atMs);
  const hasChangedSince = earlier.length < changes.length;
  const size = hasChangedSince ? earlier[0]?.change[field] : spec[field];
  // Windlass sets no CPU limit, and a resource that others have created keeps its own limits.
  const isLimit = metric === 'disk' || (metric === 'memory' && !adopted?.isForeign);
  return isLimit ? { limit: size } : { request: size };
}

/** Null if the operation hasn't started. */
function toMarker(operation: DatabaseOperation): Marker | null {
  const { type, status, startedAt, createdBy } = operation;
  if (startedAt === null) return null;
  const change = type === 'create' ? type : describeOperation(operation);
  const summary = status === 'done' ? change : `${change} (${status})`;
  return { at: startedAt.toISOString(), label: type, summary, createdBy };
}
