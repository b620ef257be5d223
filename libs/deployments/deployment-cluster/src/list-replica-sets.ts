import { type CallOptions, formatSelector, type KubeClient, replicaSets } from '@windlass/kube';
import type { Deployment, ReplicaSet } from '@windlass/kube-model';

/** Also filters by owner, because the selectors of several Deployments can overlap. */
export async function listReplicaSets(
  kube: Pick<KubeClient, 'listAll'>,
  { metadata, spec }: Deployment,
  options: CallOptions,
): Promise<readonly ReplicaSet[]> {
  const { namespace = null, uid } = metadata;
  const labelSelector = formatSelector(spec?.selector);
  const { items } = await kube.listAll(replicaSets, { namespace, labelSelector, ...options });
  return items.filter((set) => set.metadata.ownerReferences?.some((owner) => owner.uid === uid));
}
