/** Whether the claims and databases that the links lead to can have data. */
import type { Surroundings } from '../types.ts';
import type { Database } from './databases.ts';
import type { Link } from './links.ts';
import type { Claim } from './volumes.ts';

/**
 * - `new`: the change, or an earlier document of its file, creates it without data.
 * - `missing`: it doesn't exist.
 * - `unbound`: the claim has never had a volume.
 * - `present`: anything else, also if it is unknown.
 */
export type StoreState = 'new' | 'missing' | 'unbound' | 'present';

export type StoreLink = Link & { readonly state: StoreState };

export function addClaimState(
  link: Link,
  claims: readonly Claim[],
  { objects, newStores }: Surroundings,
): StoreLink {
  const claim = claims.find(({ name }) => name === link.store);
  const key = `PersistentVolumeClaim/${link.store}`;
  if (claim?.isCreated || newStores?.has(key)) return { ...link, state: 'new' };
  if (objects?.get(key) === null) return { ...link, state: 'missing' };
  return { ...link, state: claim?.needsVolume ? 'unbound' : 'present' };
}

export function addDatabaseState(
  link: Link,
  databases: readonly Database[],
  { newStores }: Surroundings,
): StoreLink {
  if (newStores?.has(`Database/${link.store}`)) return { ...link, state: 'new' };
  const database = databases.find(({ id }) => id === link.dataId);
  return { ...link, state: database?.state === 'deleted' ? 'missing' : 'present' };
}
