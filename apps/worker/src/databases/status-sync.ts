/**
 * Finds the changes of databases that the watcher has missed. Lists each kind of resource once, and
 * compares the resource versions with those in PostgreSQL.
 */

import { type Driver, drivers, toResourceKey } from '@windlass/database-model';
import type { DatabaseStore, KnownResource } from '@windlass/database-store';
import { isDenied, type KubeClient, KubeError } from '@windlass/kube';
import { labelNames, managerName } from '@windlass/kube-model';
import type { Log } from '@windlass/telemetry';
import type { WorkerSettings } from '../config.ts';
import { getReadingValidMs } from '../sync/cluster-reading.ts';
import { readKnownResources } from './known-resources.ts';

type StatusSyncDeps = {
  readonly settings: Pick<WorkerSettings, 'statusSyncIntervalSeconds'>;
  readonly store: DatabaseStore;
  readonly kube: KubeClient;
  readonly log: Log;
};

/** The result of listing the resources of one driver. `versions` is by `toResourceKey`. */
type Listing =
  | { readonly outcome: 'listed'; readonly versions: ReadonlyMap<string, string> }
  | { readonly outcome: 'not-installed' }
  | { readonly outcome: 'denied'; readonly error: KubeError }
  | { readonly outcome: 'failed' };

/** The resource version that PostgreSQL has for a resource that doesn't exist. */
const absentVersion = '0';
const labelSelector = `${labelNames.managedBy}=${managerName}`;

/**
 * Requests a check of each database whose resource has changed since its last check. The sweeper
 * then wakes a worker for each.
 *
 * @returns false if a kind of resource can't be listed, unless only the permission is missing and
 *   no database needs it
 */
export async function requestMissedChecks(
  deps: StatusSyncDeps,
  signal: AbortSignal,
): Promise<boolean> {
  const listings = await listAllKinds(deps, signal);
  const changedIds: string[] = [];
  const kindsInUse = new Set<string>();
  for await (const page of readKnownResources(deps.store)) {
    for (const database of page) {
      kindsInUse.add(toKind(database));
      if (hasChanged(database, listings)) changedIds.push(database.id);
    }
  }

  let isComplete = true;
  for (const [kind, listing] of listings) {
    // An installation without databases of this kind doesn't need the permission.
    const lacksPermission = listing.outcome === 'denied' && kindsInUse.has(kind);
    if (lacksPermission) deps.log.warn('databases_unseen', { kind, error: listing.error });
    if (lacksPermission || listing.outcome === 'failed') isComplete = false;
  }
  await deps.store.requestChecks(changedIds);
  return isComplete;
}

function toKind({ engine, operator }: Pick<KnownResource, 'engine' | 'operator'>): string {
  return `${engine} ${operator}`;
}

/** By `toKind`. Lists in parallel, so that a kind that times out doesn't delay the rest. */
async function listAllKinds(
  deps: StatusSyncDeps,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Listing>> {
  const entries = drivers.map(async (driver) => {
    const listing = await listKind(deps, driver, signal);
    return [toKind(driver), listing] as const;
  });
  return new Map(await Promise.all(entries));
}

/** Also records a reading. Without a recent one, the API shows that the health is unknown. */
async function listKind(
  { settings, store, kube, log }: StatusSyncDeps,
  driver: Driver,
  signal: AbortSignal,
): Promise<Listing> {
  const { resource, engine, operator } = driver;
  try {
    if (!(await kube.serves(resource, { signal }))) return { outcome: 'not-installed' };
    const objects = await kube.listMetadata(resource, { namespace: null, labelSelector, signal });
    const versions = new Map<string, string>();
    for (const { metadata } of objects) {
      versions.set(toResourceKey(metadata), metadata.resourceVersion ?? absentVersion);
    }
    await store.recordReading(engine, operator, getReadingValidMs(settings));
    return { outcome: 'listed', versions };
  } catch (error) {
    // One API service that is down must not hide the changes of other databases.
    if (signal.aborted || !(error instanceof KubeError)) throw error;
    if (isDenied(error)) return { outcome: 'denied', error };
    log.warn('databases_unseen', { kind: toKind(driver), error });
    return { outcome: 'failed' };
  }
}

/** False if the kind of the database wasn't listed, because nothing is known about it then. */
function hasChanged(database: KnownResource, listings: ReadonlyMap<string, Listing>): boolean {
  const ownListing = listings.get(toKind(database));
  if (ownListing !== undefined && ownListing.outcome !== 'listed') return false;
  const key = toResourceKey({ name: database.resourceName, namespace: database.namespace });
  return findVersion(key, listings) !== database.resourceVersion;
}

/** Searches all kinds, because a database has no kind until its operator is chosen. */
function findVersion(key: string, listings: ReadonlyMap<string, Listing>): string {
  for (const listing of listings.values()) {
    if (listing.outcome !== 'listed') continue;
    const version = listing.versions.get(key);
    if (version !== undefined) return version;
  }
  return absentVersion;
}
