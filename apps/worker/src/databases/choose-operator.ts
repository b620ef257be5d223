/**
 * Makes the choices that the user left open, and that the API couldn't make without the cluster:
 * the operator, and the newest version that it offers.
 */
import { fail, ok, type Result } from '@windlass/base';
import {
  type DatabaseSpec,
  type Driver,
  describeMissingOperator,
  findDrivers,
  findNewestVersion,
  getDriver,
  resolveVersion,
} from '@windlass/database-model';
import type { DatabaseRecord } from '@windlass/database-store';
import { isDenied } from '@windlass/kube';
import type { Cluster, OperationContext } from './observe.ts';

type Choice = Result<{ readonly driver: Driver; readonly spec: DatabaseSpec }, string>;

/** Returns the driver of the operator, and the spec with the chosen version. */
export function chooseOperator(cluster: Cluster, database: DatabaseRecord): Promise<Choice> {
  // A denial is returned, so that the user can cancel while the operation waits for the permission.
  return choose(cluster, database).catch((error: unknown) => {
    if (isDenied(error)) return fail(error.message);
    throw error;
  });
}

async function choose(
  { kube, signal }: Cluster,
  { engine, operator, spec }: DatabaseRecord,
): Promise<Choice> {
  if (operator !== null && spec.version !== null) {
    return ok({ driver: getDriver(engine, operator), spec });
  }
  for (const driver of findDrivers(engine, operator)) {
    if (!(await kube.serves(driver.resource, { signal }))) continue;
    if (spec.version !== null) return ok({ driver, spec });
    const { items } = await kube.listAll(driver.catalogue, { namespace: null, signal });
    const version = findNewestVersion(driver.offers(items));
    if (version !== null || driver.choosesVersion)
      return ok({ driver, spec: { ...spec, version } });
  }
  return fail(describeMissingOperator(engine, operator));
}

/** Turns `16` into `16.4` before the first write, in case the API couldn't read the catalogue. */
export async function completeVersion(
  { kube, signal }: Cluster,
  { operation, driver, spec }: Pick<OperationContext, 'operation' | 'driver' | 'spec'>,
): Promise<Pick<OperationContext, 'operation' | 'spec'> | null> {
  const { type, step, origin, isCancelled } = operation;
  const wanted = operation.change.version ?? spec.version;
  const isNew = type === 'create' || (type === 'update' && origin === 'user');
  if (!isNew || step !== 'starting' || isCancelled || wanted === null) return null;
  const { items } = await kube.listAll(driver.catalogue, { namespace: null, signal });
  const version = resolveVersion(driver.offers(items), wanted, spec.version);
  if (version === wanted) return null;
  const resolved = { ...operation, change: { ...operation.change, version } };
  return { operation: resolved, spec: type === 'create' ? { ...spec, version } : spec };
}
