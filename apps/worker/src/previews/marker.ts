/**
 * The marker is a ConfigMap which proves that a namespace was empty when a preview got it. Unlike a
 * row, it doesn't return to an earlier state when PostgreSQL is restored. It has no labels, so that
 * it isn't among the objects that a cleanup deletes.
 */
import { configMaps, fieldManager, findObject, namespaces } from '@windlass/kube';
import type { ObjectMeta } from '@windlass/kube-model';
import type { PreviewRecord } from '@windlass/team-store';
import type { Cluster } from '../cluster.ts';
import { deleteUnchanged } from '../revisions/release-jobs.ts';
import { toTeamNamespace } from '../teams/team-namespace.ts';

export const markerName = 'windlass-preview';

export type Marker = {
  readonly metadata: ObjectMeta;
  /** The ID of the preview. Empty if the marker was revoked. */
  readonly id: string;
  readonly expiresAt: Date;
  /** The objects that were already there, and didn't prevent the lending. */
  readonly olderUids: readonly string[];
};

/** What the cluster says about a row. */
export type Proof =
  | { readonly kind: 'marked'; readonly marker: Marker }
  | { readonly kind: 'unmarked' | 'other-marker' | 'left-pool' };

/** It only covers the objects that were listed before this call. @throws KubeError */
export async function readProof(cluster: Cluster, row: PreviewRecord): Promise<Proof> {
  if (!(await isInPool(cluster, row))) return { kind: 'left-pool' };
  const marker = await findMarker(cluster, row.namespace);
  if (marker === null) return { kind: 'unmarked' };
  return marker.id === row.id ? { kind: 'marked', marker } : { kind: 'other-marker' };
}

async function isInPool({ kube, signal }: Cluster, row: PreviewRecord): Promise<boolean> {
  // Workers may list namespaces, but not get them.
  const fieldSelector = `metadata.name=${row.namespace}`;
  const { items } = await kube.list(namespaces, { namespace: null, fieldSelector, signal });
  return items
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .some(({ metadata }) => toTeamNamespace(metadata)?.pool?.name === row.pool);
}

async function findMarker({ kube, signal }: Cluster, namespace: string): Promise<Marker | null> {
  const found = await findObject(kube, configMaps, { namespace, name: markerName, signal });
  if (found === null) return null;
  const { id = '', expiresAt = '', olderUids = '' } = found.data ?? {};
  const { metadata } = found;
  return { metadata, id, expiresAt: new Date(expiresAt), olderUids: olderUids.split(',') };
}

/** @throws KubeError, also if the namespace has a marker */
export async function createMarker(
  { kube, signal }: Cluster,
  { namespace, id, name, expiresAt }: PreviewRecord,
  olderUids: readonly string[],
): Promise<void> {
  const data = { id, name, expiresAt: expiresAt?.toISOString(), olderUids: olderUids.join(',') };
  const metadata = { namespace, name: markerName };
  await kube.create(configMaps, { metadata, data }, { fieldManager, signal });
}

/** @throws KubeError, also if the marker has changed since it was read */
export async function updateMarker(
  { kube, signal }: Cluster,
  { metadata: { namespace = '', resourceVersion } }: Marker,
  data: { readonly id: '' } | { readonly expiresAt: string },
): Promise<void> {
  const key = { namespace, name: markerName };
  const patch = { metadata: { resourceVersion }, data };
  await kube.mergePatch(configMaps, key, patch, { fieldManager, signal });
}

/**
 * For a namespace that has left its pool, and may now be used for anything. Otherwise, a restored
 * row and a label that comes back would match the marker again.
 */
export async function revokeMarker(cluster: Cluster, row: PreviewRecord): Promise<void> {
  const marker = await findMarker(cluster, row.namespace);
  if (marker?.id === row.id) await updateMarker(cluster, marker, { id: '' });
}

/** Leaves the marker of any other preview. */
export async function deleteMarker(cluster: Cluster, row: PreviewRecord): Promise<void> {
  const marker = await findMarker(cluster, row.namespace);
  if (marker?.id === row.id) await deleteUnchanged(cluster, configMaps, marker.metadata);
}
