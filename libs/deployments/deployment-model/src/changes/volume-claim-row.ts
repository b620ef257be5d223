/** A PersistentVolumeClaim for each item of `volumeClaims`. It outlives the deployment. */

import type { Deployment, PersistentVolumeClaim } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { listVolumeClaimNames } from '../policy/references.ts';
import { toSizeNanos } from '../spec/checks/volume-claims.ts';
import { isEquivalent } from '../spec/index.ts';
import type { DeploymentSpec, VolumeClaim } from '../spec/types.ts';
import { toDeleteCall, toPatchCall } from './calls.ts';
import { listLostFields } from './lost-fields.ts';
import type { ClusterState, DependentRow, DesiredChange, PlannedCall } from './objects.ts';

/** Windlass only changes and deletes claims that have this label, with the value `true`. */
export const volumeClaimLabel = 'windlass.dev/volume-claim';

/**
 * The short name of the deployment that last added the claim to its `volumeClaims`, or changed it
 * there. The label stays when the spec drops the claim, so that a deletion of the data still finds it.
 */
export const listedByLabel = 'windlass.dev/listed-by';

export const volumeClaimRow: DependentRow<PersistentVolumeClaim> = {
  kind: 'PersistentVolumeClaim',
  field: 'volumeClaims',
  role: 'storage',
  select: ({ volumeClaims = [] }) => ({ names: volumeClaims.map(({ name }) => name) }),
  render: ({ volumeClaims = [] }, { namespace, identifier }) =>
    volumeClaims.map(({ name, size, accessMode = 'ReadWriteOnce', ...rest }) => ({
      metadata: {
        name,
        namespace,
        labels: { [volumeClaimLabel]: 'true', [listedByLabel]: shortName(identifier) },
      },
      spec: { ...rest, accessModes: [accessMode], resources: { requests: { storage: size } } },
    })),
};

const getSize = ({ spec }: PersistentVolumeClaim) => spec?.resources?.requests?.['storage'];
const isOurs = ({ metadata }: PersistentVolumeClaim) =>
  metadata.labels?.[volumeClaimLabel] === 'true';

/** Whether others have lowered the claim's request, or replaced the claim with a smaller one. */
export function hasLostSize(desired: PersistentVolumeClaim, live: PersistentVolumeClaim): boolean {
  const sizes = [getSize(live), live.status?.capacity?.['storage']];
  const isTooSmall = sizes.every((size) => toSizeNanos(size) < toSizeNanos(getSize(desired)));
  const declared = { spec: { resources: desired.spec?.resources } };
  return isTooSmall && listLostFields(declared, live).length > 0;
}

/** Other changes, such as a restart or a rollback, don't write to claims. */
export function setsVolumeClaims({ applied, patch }: DesiredChange): boolean {
  return applied === null || patch === null || 'volumeClaims' in patch;
}

function findItem(spec: DeploymentSpec | undefined, { metadata }: PersistentVolumeClaim) {
  return spec?.volumeClaims?.find(({ name }) => name === metadata.name);
}

/** Whether the change adds this claim to `volumeClaims`, or gives it other values. */
function editsItem(change: DesiredChange, live: PersistentVolumeClaim): boolean {
  const old = findItem(change.applied?.spec, live) ?? null;
  return setsVolumeClaims(change) && !isEquivalent(old, findItem(change.spec, live) ?? null, '');
}

/** Kubernetes can't change a claim that was never bound. It has no data, so a new one replaces it. */
function needsReplacement(change: DesiredChange, live: PersistentVolumeClaim): boolean {
  const { volumeName, dataSourceRef, selector, accessModes, storageClassName } = live.spec ?? {};
  const isEmpty = live.status?.phase === 'Pending' && !(volumeName || dataSourceRef || selector);
  const item = findItem(change.spec, live);
  if (!item || !isEmpty || !isOurs(live) || !editsItem(change, live)) return false;
  const old = findItem(change.applied?.spec, live);
  return (
    toSizeNanos(item.size) !== toSizeNanos(getSize(live)) ||
    !accessModes?.includes(item.accessMode ?? 'ReadWriteOnce') ||
    (item.storageClassName
      ? item.storageClassName !== storageClassName
      : storageClassName !== undefined && old?.storageClassName === storageClassName)
  );
}

/** Null if the claim needs no change. Call `findVolumeClaimConflict` first. */
export function planVolumeClaim(
  change: DesiredChange,
  desired: PersistentVolumeClaim,
  live: PersistentVolumeClaim,
): PlannedCall | null {
  if (!setsVolumeClaims(change)) return null;
  const after = toDeleteCall(volumeClaimRow.kind, live);
  if (needsReplacement(change, live))
    return { kind: after.kind, name: after.name, verb: 'create', object: desired, after } as const;
  const isEdited = editsItem(change, live);
  const growthNanos = toSizeNanos(getSize(desired)) - toSizeNanos(getSize(live));
  // Others may have grown the claim, so only an edit lowers its size.
  const resizes = growthNanos > 0n || (isEdited && growthNanos < 0n);
  const { labels } = desired.metadata;
  const takesOver = isEdited && live.metadata.labels?.[listedByLabel] !== labels?.[listedByLabel];
  if (!resizes && !takesOver) return null;
  return toPatchCall(volumeClaimRow.kind, live, {
    ...(takesOver && { metadata: { labels } }),
    ...(resizes && { spec: { resources: desired.spec?.resources } }),
  });
}

/** Why an existing claim can't become what a new or changed item describes. Null if all can. */
export function findVolumeClaimConflict(
  change: DesiredChange,
  { dependents }: ClusterState,
): string | null {
  const claims: readonly PersistentVolumeClaim[] = dependents.PersistentVolumeClaim ?? [];
  for (const [index, item] of (change.spec.volumeClaims ?? []).entries()) {
    const live = claims.find(({ metadata }) => metadata.name === item.name);
    if (!live || !editsItem(change, live) || needsReplacement(change, live)) continue;
    const start = `The PersistentVolumeClaim ${item.name} already exists`;
    if (!isOurs(live))
      return `${start}, but Windlass didn't create it. Only name it in \`volumes\`, or give it the label ${volumeClaimLabel}=true.`;
    const rule = findBrokenSizeRule(item, live) ?? findChangedImmutableField(item, live);
    if (rule !== null)
      return `${start}, so volumeClaims[${index}].${rule}. Otherwise, add a claim with another name, and copy the data.`;
  }
  return null;
}

/**
 * A request that wasn't delivered can be lowered, but only to more than the volume's capacity. That
 * is the rule of Kubernetes' feature RecoverVolumeExpansionFailure (KEP-1790).
 */
function findBrokenSizeRule({ size }: VolumeClaim, live: PersistentVolumeClaim): string | null {
  const requested = getSize(live);
  if (toSizeNanos(size) >= toSizeNanos(requested)) return null;
  // An unknown capacity may be all that was requested.
  const capacity = live.status?.capacity?.['storage'] ?? requested;
  if (toSizeNanos(capacity) >= toSizeNanos(requested)) return `size must be at least ${requested}`;
  if (toSizeNanos(size) > toSizeNanos(capacity)) return null;
  return `size must be more than ${capacity}: Kubernetes can lower the request for ${requested}, but can't cancel the expansion`;
}

function findChangedImmutableField(item: VolumeClaim, live: PersistentVolumeClaim): string | null {
  const { storageClassName, accessMode = 'ReadWriteOnce' } = item;
  const { accessModes = [], storageClassName: liveClass } = live.spec ?? {};
  if (!accessModes.includes(accessMode)) return `accessMode must be ${accessModes.join(' or ')}`;
  if (storageClassName && storageClassName !== liveClass)
    return `storageClassName must be ${liveClass || 'unset'}`;
  return null;
}

/** Kubernetes only keeps a deleted claim while a pod uses it. Null unless new pods would end that. */
export function findDoomedVolumeClaim(
  change: DesiredChange,
  { deployment, dependents }: ClusterState,
  next: Deployment,
): string | null {
  const isUsed = ({ metadata: { name = '' } }: PersistentVolumeClaim) =>
    [deployment, next].some((each) =>
      listVolumeClaimNames(each?.spec?.template ?? {}).includes(name),
    );
  const claim = dependents.PersistentVolumeClaim?.find(
    (each) => each.metadata.deletionTimestamp && isUsed(each) && !needsReplacement(change, each),
  );
  if (!claim || isEquivalent(deployment?.spec?.template, next.spec?.template, 'template'))
    return null;
  return `The PersistentVolumeClaim ${claim.metadata.name} is being deleted, and replacing the pods would lose its data. Copy the data, then scale to 0.`;
}
