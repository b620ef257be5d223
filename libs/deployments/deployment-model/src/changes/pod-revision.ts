import type { ReplicaSet } from '@windlass/kube-types';
import { readOwnership } from '../spec/index.ts';

/**
 * The revision of a replica set's pods: the last one that had them. Kubernetes copies the annotations of a Deployment
 * to its current replica set, and leaves the older ones alone. So the pods need no label, which would restart them.
 *
 * Null if the replica set is from before the adoption.
 */
export function podRevision(
  { metadata }: Pick<ReplicaSet, 'metadata'>,
  requestId: string,
): number | null {
  const ownership = readOwnership(metadata);
  return ownership.requestId === requestId && ownership.revision > 0 ? ownership.revision : null;
}
