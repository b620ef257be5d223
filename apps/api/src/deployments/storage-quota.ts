/** The quota for volume claims. It applies to a namespace, because claims outlive their deployments. */
import { countStorageBytes, volumeClaimLabel } from '@windlass/deployment-model';
import { lockSpecs } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { persistentVolumeClaims } from '@windlass/kube';
import type { Transaction } from '@windlass/postgres';
import { fromCluster, lockedDeadlineMs } from '../common/cluster/connection.ts';
import type { DeploymentDeps } from './dependencies.ts';
import type { Proposal } from './ingress-rules.ts';

/** A change that needs no more storage is always allowed, and doesn't depend on the cluster. */
export async function checkStorage(
  { kube, volumeClaimBytesMax: limit }: DeploymentDeps,
  tx: Transaction,
  { identifier, namespace, spec, before }: Proposal,
): Promise<WindlassError | null> {
  const next = { identifier, spec };
  const own = before === null ? [] : [{ identifier, spec: before }];
  if (limit === 0 || countStorageBytes([...own, next]) === countStorageBytes(own)) return null;
  const options = { namespace, labelSelector: volumeClaimLabel, deadlineMs: lockedDeadlineMs };
  const live = kube && (await fromCluster(kube.listAll(persistentVolumeClaims, options)));
  const specs = await lockSpecs(tx, `in ${namespace}`, [namespace], ['volumeClaims', 'ephemeral']);
  const used = countStorageBytes(specs, live?.items);
  if (countStorageBytes([...specs, next], live?.items) <= Math.max(limit, used)) return null;
  const message = `would exceed the limit of ${formatGi(limit)} for the volume claims in ${namespace}, which already have ${formatGi(used)}`;
  const fields = [{ field: spec.volumeClaims ? 'volumeClaims' : 'volumes', message, limit }];
  return new WindlassError('quota-exceeded', 'This would exceed your quota.', { fields });
}

const formatGi = (bytes: number) => `${Number((bytes / 2 ** 30).toFixed(3))}Gi`;
