/**
 * Annotates a database's resource with its last operation, and updates the records if they lack
 * that operation.
 */
import {
  type Driver,
  isHandover,
  readMark,
  readMarkedSpec,
  toMarkAnnotations,
} from '@windlass/database-model';
import type { DatabaseLease, DatabaseStore, DatabaseUpdate } from '@windlass/database-store';
import { fieldManager, KubeError } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import type { Log } from '@windlass/telemetry';
import { type Cluster, findRequest, type OperationContext } from './observe.ts';
import { updateWithoutOperation } from './record.ts';

type MarkDeps = Cluster & {
  readonly store: Pick<DatabaseStore, 'getOperation' | 'catchUp'>;
  readonly log: Log;
};

/** Call this after the operation was submitted. If it fails, the next check repeats it. */
export async function markResource(
  { kube, signal, log }: MarkDeps,
  { database, operation, driver, spec, resource }: OperationContext,
): Promise<void> {
  if (resource === null || operation.type === 'delete' || isHandover(operation.type)) return;
  if (readMark(resource)?.id === operation.id) return;
  const key = { namespace: database.namespace, name: database.resourceName };
  const patch = { metadata: { annotations: toMarkAnnotations(operation, spec) } };
  try {
    await kube.mergePatch(driver.resource, key, patch, { fieldManager, signal });
  } catch (error) {
    // The submission must still be recorded, or it would be repeated.
    if (!(error instanceof KubeError)) throw error;
    log.warn('resource_not_marked', { database: database.name, error });
  }
}

/** Updates the records from a resource that is newer than they are. Otherwise returns null. */
export async function catchUpIfNewer(
  deps: MarkDeps,
  lease: DatabaseLease,
  driver: Driver,
  resource: KubeObject | null,
): Promise<DatabaseUpdate | null> {
  const { database, operation } = lease;
  const mark = resource === null ? null : readMark(resource);
  if (resource === null || mark === null || mark.id === operation?.id) return null;
  // An adoption replaces the annotation that a lost record has left.
  if (database.status === 'gone' || operation?.type === 'adopt') return null;
  const marked = await deps.store.getOperation({ userId: null }, mark.id);
  // The resource is newer if its operation has no record, or is still queued in the records.
  if (marked?.isSettled === true || (marked !== null && marked.databaseId !== database.id))
    return null;
  const request = await findRequest(deps, driver, database, mark);
  const spec = { ...database.spec, ...readMarkedSpec(driver, mark, resource, request) };
  if (await deps.store.catchUp(lease, mark, spec)) {
    deps.log.warn('records_caught_up', { database: database.name, operation: mark.id });
  }
  return { ...updateWithoutOperation(lease, driver, resource), spec, status: 'present' };
}
