/** The objects that CloudNativePG creates for a Cluster: how to find them, and which ones the worker removes. */
import type { Job } from '@windlass/kube-model';
import { jobs, pods, secrets, volumeClaims } from '../../cluster/kinds.ts';
import type { Cluster } from '../../cluster/snapshot.ts';
import { type ClusterWrite, toDeletion } from '../../cluster/writes.ts';
import type { ClusterObject } from '../../spec/types.ts';
import type { Selectors } from '../driver.ts';
import { field } from '../fields.ts';
import { cloudNativePgAdoption } from './adoption.ts';

export const clusterLabel = 'cnpg.io/cluster';
export const instanceSelector = 'cnpg.io/podRole=instance';
const instanceNameLabel = 'cnpg.io/instanceName';

export function toSelectors(resourceName: string, isForeign: boolean): Selectors {
  // An adopted Cluster can have further volumes, which `storage` doesn't describe.
  const claims = `${clusterLabel}=${resourceName},cnpg.io/pvcRole notin (PG_WAL,PG_TABLESPACE)`;
  return { claims, data: isForeign ? cloudNativePgAdoption.toSelector(resourceName) : claims };
}

export function listInstances(
  { metadata }: ClusterObject,
  cluster: Cluster,
): readonly ClusterObject[] {
  return cluster.list(pods, `${instanceSelector},${clusterLabel}=${metadata.name}`);
}

export function listClaims(
  { metadata }: ClusterObject,
  cluster: Cluster,
): readonly ClusterObject[] {
  return cluster.list(volumeClaims, toSelectors(metadata.name ?? '', false).claims);
}

/** Only its metadata, which needs no permission to get Secrets. Null if it doesn't exist. */
export function findSecret(
  resource: ClusterObject,
  cluster: Cluster,
  name: string,
): ClusterObject | null {
  const labelSelector = toSelectors(resource.metadata.name ?? '', false).claims;
  const all = cluster.listMetadata(secrets, labelSelector);
  return all.find(({ metadata }) => metadata.name === name) ?? null;
}

/**
 * CloudNativePG waits for a new replica to join, even if a later `scale` no longer wants it. Its
 * volumes have at most a partial copy of the primary.
 */
export function removeSurplusJoins(
  resource: ClusterObject,
  replicas: number,
  cluster: Cluster,
): readonly ClusterWrite[] {
  const { name, uid } = resource.metadata;
  const hasEnoughReplicas = Number(field(resource.status, 'readyInstances') ?? 0) >= replicas;
  if (!hasEnoughReplicas) return [];
  const isJoining = ({ metadata, status }: Job) =>
    !status?.succeeded && metadata.ownerReferences?.[0]?.uid === uid;
  const joins = cluster.list(jobs, `${clusterLabel}=${name},cnpg.io/jobRole=join`);
  return joins.filter(isJoining).flatMap((job) => {
    const instance = job.metadata.labels?.[instanceNameLabel];
    const unfinished = cluster
      .list(volumeClaims, `${clusterLabel}=${name},${instanceNameLabel}=${instance}`)
      .filter(({ metadata }) => metadata.annotations?.['cnpg.io/pvcStatus'] === 'initializing');
    return [...unfinished.map((claim) => toDeletion(volumeClaims, claim)), toDeletion(jobs, job)];
  });
}
