/**
 * Makes the choices that the user left open, and that the API couldn't make without the cluster:
 * the operator, and the newest version that it offers.
 */
import { fail, ok, type Result } from '@windlass/base';
import { attempt, type Cluster } from '../cluster/snapshot.ts';
import { type Driver, describeMissingOperator, findDrivers, getDriver } from '../drivers/index.ts';
import type { Database } from '../operations/records.ts';
import { type DatabaseSpec, findNewestVersion } from '../spec/index.ts';

type Choice = Result<{ readonly driver: Driver; readonly spec: DatabaseSpec }, string>;

/** Returns the driver of the operator, and the spec with the chosen version. */
export function chooseOperator(database: Database, cluster: Cluster): Choice {
  const chosen = attempt(() => choose(database, cluster), ['denied']);
  // A denial is returned, so that the user can cancel while the operation waits for the permission.
  return chosen.ok ? chosen.value : fail(chosen.error.message);
}

function choose({ engine, operator, spec }: Database, cluster: Cluster): Choice {
  if (operator !== null && spec.version !== null) {
    return ok({ driver: getDriver(engine, operator), spec });
  }
  for (const driver of findDrivers(engine, operator)) {
    if (!cluster.serves(driver.resource, 'cluster')) continue;
    if (spec.version !== null) return ok({ driver, spec });
    const version = findNewestVersion(driver.offers(cluster.list(driver.catalogue)));
    if (version !== null || driver.choosesVersion)
      return ok({ driver, spec: { ...spec, version } });
  }
  return fail(describeMissingOperator(engine, operator));
}
