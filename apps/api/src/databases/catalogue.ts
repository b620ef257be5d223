/** The database engines and versions that the cluster's operators offer. */
import { type Driver, drivers, findDrivers, type Offer } from '@windlass/database-model';
import type { DatabaseRecord } from '@windlass/database-store';
import { isDenied, type KubeClient, KubeError } from '@windlass/kube';
import { clusterFailure } from '../common/cluster/connection.ts';
import type { DatabaseDeps } from './dependencies.ts';

export type EngineOffer = { readonly driver: Driver; readonly offers: readonly Offer[] };

/**
 * The engines that the cluster has an operator for, in order of preference. If the API service of
 * one operator is down, the others are still listed.
 *
 * @throws KubeError if a permission is missing, or if an outage leaves the list empty
 */
export async function readCatalogue(
  kube: KubeClient,
  deadlineMs: number,
): Promise<readonly EngineOffer[]> {
  const read = await Promise.allSettled(
    drivers.map((driver) => readOffers(kube, driver, deadlineMs)),
  );
  const found = read.flatMap((each) => (each.status === 'fulfilled' ? (each.value ?? []) : []));
  for (const each of read) {
    if (each.status === 'fulfilled') continue;
    const isOutage = each.reason instanceof KubeError && !isDenied(each.reason);
    if (found.length === 0 || !isOutage) throw each.reason;
  }
  return found;
}

/**
 * The first operator that offers this engine. Null if there is none, or the cluster is unreachable.
 *
 * @param operator null: any
 * @throws WindlassError if a permission is missing, because that isn't transient
 */
export async function findOffer(
  { kube, catalogueDeadlineMs }: Pick<DatabaseDeps, 'kube' | 'catalogueDeadlineMs'>,
  { engine, operator }: Pick<DatabaseRecord, 'engine' | 'operator'>,
): Promise<EngineOffer | null> {
  if (kube === null) return null;
  try {
    for (const driver of findDrivers(engine, operator)) {
      const offer = await readOffers(kube, driver, catalogueDeadlineMs);
      if (offer !== null) return offer;
    }
    return null;
  } catch (error) {
    if (error instanceof KubeError && !isDenied(error)) return null;
    throw clusterFailure(error);
  }
}

async function readOffers(
  kube: KubeClient,
  driver: Driver,
  deadlineMs: number,
): Promise<EngineOffer | null> {
  const options = { deadlineMs };
  if (!(await kube.serves(driver.resource, options))) return null;
  const { items } = await kube.listAll(driver.catalogue, { namespace: null, ...options });
  return { driver, offers: driver.offers(items) };
}
