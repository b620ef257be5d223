/** A PersistentVolumeClaim for each item of `volumeClaims`. It outlives the deployment. */
import type { Deployment, KubeObject, PersistentVolumeClaim } from '@windlass/kube-model';
import { toSizeNanos } from '../spec/checks/volume-claims.ts';
import { isEquivalent } from '../spec/index.ts';
import { toDeleteCall, toPatchCall } from './calls.ts';
import type { ClusterState, DependentRow, DesiredChange, PlannedCall } from './objects.ts';

/** It names no deployment, because the next one can take the claim over. */
export const volumeClaimLabel = 'windlass.dev/volume-claim';

export const volumeClaimRow: DependentRow<PersistentVolumeClaim> = {
  kind: 'PersistentVolumeClaim',
  field: 'volumeClaims',
  role: 'storage',
  select: ({ volumeClaims = [] }) => ({ names: volumeClaims.map(({ name }) => name) }),
  render: ({ volumeClaims = [] }, { namespace }) =>
    volumeClaims.map(({ name, size, accessMode = 'ReadWriteOnce', ...rest }) => ({
      metadata: { name, namespace, labels: { [volumeClaimLabel]: 'true' } },
      spec: { ...rest, accessModes: [accessMode], resources: { requests: { storage: size } } },
    })),
};

const getSize = ({ spec }: PersistentVolumeClaim) => spec?.resources?.requests?.['storage'];

/** Kubernetes can't change a claim that was never bound. It has no data, so a new one replaces it. */
function needsReplacement({ spec, applied }: DesiredChange, live: PersistentVolumeClaim): boolean {
  const { name, labels } = live.metadata;
  const { volumeName, dataSourceRef, selector, accessModes, storageClassName } = live.spec ?? {};
  const isEmpty = live.status?.phase === 'Pending' && !(volumeName || dataSourceRef || selector);
  const [item, old] = [spec, applied?.spec].map((each) =>
    each?.volumeClaims?.find((claim) => claim.name === name),
  );
  if (!item || !isEmpty || labels?.[volumeClaimLabel] !== 'true' || isEquivalent(old, item, ''))
    return false;
  return (
    toSizeNanos(item.size) !== toSizeNanos(getSize(live)) ||
    !accessModes?.includes(item.accessMode ?? 'ReadWriteOnce') ||
    (item.storageClassName
      ? item.storageClassName !== storageClassName
      : storageClassName !== undefined && old?.storageClassName === storageClassName)
  );
}

/** Null if the claim is large enough. Others may have grown it. */
export function planVolumeClaim(
  change: DesiredChange,
  desired: PersistentVolumeClaim,
  live: KubeObject,
): PlannedCall | null {
  const after = toDeleteCall(volumeClaimRow.kind, live);
  if (needsReplacement(change, live))
    return { kind: after.kind, name: after.name, verb: 'create', object: desired, after } as const;
  if (toSizeNanos(getSize(live)) >= toSizeNanos(getSize(desired))) return null;
  return toPatchCall(volumeClaimRow.kind, live, { spec: { resources: desired.spec?.resources } });
}

/** Why an existing claim can't become what a new or changed item describes. Null if all can. */
export function findVolumeClaimConflict(
  change: DesiredChange,
  { dependents }: ClusterState,
): string | null {
  const { spec, applied } = change;
  const claims: readonly PersistentVolumeClaim[] = dependents.PersistentVolumeClaim ?? [];
  for (const [index, item] of (spec.volumeClaims ?? []).entries()) {
    const { name, size, storageClassName, accessMode = 'ReadWriteOnce' } = item;
    const live = claims.find(({ metadata }) => metadata.name === name);
    if (!live || applied?.spec.volumeClaims?.some((old) => isEquivalent(old, item, ''))) continue;
    if (needsReplacement(change, live)) continue;
    const start = `The PersistentVolumeClaim ${name} already exists`;
    const must = (rule: string) => `${start}, so volumeClaims[${index}].${rule}.`;
    const { accessModes = [], storageClassName: liveClass } = live.spec ?? {};
    if (live.metadata.labels?.[volumeClaimLabel] !== 'true')
      return `${start}, but Windlass didn't create it. Only name it in \`volumes\`, or give it the label ${volumeClaimLabel}=true.`;
    if (toSizeNanos(size) < toSizeNanos(getSize(live)))
      return must(`size must be at least ${getSize(live)}`);
    if (!accessModes.includes(accessMode))
      return must(`accessMode must be ${accessModes.join(' or ')}`);
    if (storageClassName && storageClassName !== liveClass)
      return must(`storageClassName must be ${liveClass || 'unset'}`);
  }
  return null;
}

/** Kubernetes only keeps a deleted claim while a pod uses it. Null unless new pods would end that. */
export function findDoomedVolumeClaim(
  change: DesiredChange,
  { deployment, dependents }: ClusterState,
  next: Deployment,
): string | null {
  const claim = dependents.PersistentVolumeClaim?.find(
    (each) => each.metadata.deletionTimestamp && !needsReplacement(change, each),
  );
  if (!claim || isEquivalent(deployment?.spec?.template, next.spec?.template, 'template'))
    return null;
  return `The PersistentVolumeClaim ${claim.metadata.name} is being deleted, and replacing the pods would lose its data. Copy the data, then scale to 0.`;
}
