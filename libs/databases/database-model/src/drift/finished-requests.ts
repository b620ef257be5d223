/** Finds the successful requests to the operator, which `planDatabase` needs. */
import { isManaged } from '@windlass/kube-model';
import type { RequestDriver } from '../drivers/index.ts';
import { type ClusterObject, RequestPhase, toResourceKey } from '../spec/index.ts';
import type { FinishedRequest } from './plan-database.ts';

/** The successful requests by the key of their resource (`toResourceKey`), oldest first. */
export function groupFinishedRequests(
  { read, getTargetName, getChange }: RequestDriver,
  requests: readonly ClusterObject[],
): ReadonlyMap<string, readonly FinishedRequest[]> {
  const byTarget = new Map<string, FinishedRequest[]>();
  const finished = requests
    .filter((request) => read(request).phase === RequestPhase.Successful)
    .toSorted((left, right) => (createdAt(left) < createdAt(right) ? -1 : 1));
  for (const request of finished) {
    const target = toResourceKey({ ...request.metadata, name: getTargetName(request) });
    const others = byTarget.get(target) ?? [];
    others.push({
      name: request.metadata.name ?? '',
      isOurs: isManaged(request.metadata),
      change: getChange(request),
    });
    byTarget.set(target, others);
  }
  return byTarget;
}

function createdAt({ metadata }: ClusterObject): string {
  return metadata.creationTimestamp ?? '';
}
