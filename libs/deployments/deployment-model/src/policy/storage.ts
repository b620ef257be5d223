/** How much storage deployments request, for the quota. */
import { type PersistentVolumeClaim, parseQuantityNanos } from '@windlass/kube-model';
import { countReplicasMax, type DeploymentSpec } from '../spec/index.ts';
import { find } from './paths.ts';

const sizePath = 'spec.resources.requests.storage';
/** Kubernetes accepts odd forms that we can't parse, such as `1e015`. They exceed any quota. */
const toBytes = (size: unknown) =>
  Number((parseQuantityNanos(String(size)) ?? 10n ** 25n) / 10n ** 9n);
const sum = (sizes: Iterable<number>) => [...sizes].reduce((total, size) => total + size, 0);
const sumAt = (value: unknown, path: string) =>
  sum(find({ path: [], value }, path).map((each) => toBytes(each.value)));

/** As in a ResourceQuota, an expansion that has started counts, even if its request was lowered. */
function countClaimBytes(claim: PersistentVolumeClaim): number {
  return Math.max(sumAt(claim, sizePath), sumAt(claim, 'status.allocatedResources.storage'));
}

/**
 * Each volume claim counts once, with its largest size. So do the ephemeral volumes of each
 * deployment, of which every replica and job gets its own.
 */
export function countStorageBytes(
  specs: readonly { readonly identifier: string; readonly spec: DeploymentSpec }[],
  live: readonly PersistentVolumeClaim[] = [],
): number {
  const sizes = new Map(live.map((claim) => [claim.metadata.name, countClaimBytes(claim)]));
  const raise = (key: string, bytes: number) =>
    sizes.set(key, Math.max(sizes.get(key) ?? 0, bytes));
  for (const { identifier, spec } of specs) {
    for (const { name, size } of spec.volumeClaims ?? []) raise(name, toBytes(size));
    const pods = Math.max(1, countReplicasMax(spec)) + (spec.jobs?.length ?? 0);
    raise(
      `pods of ${identifier}`,
      pods * sumAt(spec, `volumes.*.ephemeral.volumeClaimTemplate.${sizePath}`),
    );
  }
  return sum(sizes.values());
}
