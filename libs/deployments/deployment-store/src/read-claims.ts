import {
  claimLabel,
  type DeploymentNames,
  listClaimUsers,
  objectName,
} from '@windlass/deployment-model';
import type { CallOptions, KubeClient } from '@windlass/kube';
import { persistentVolumeClaims, pods } from '@windlass/kube';
import type { Deployment } from '@windlass/kube-model';
import type { RequestStore } from './stores.ts';

/** Those of the named claims that Windlass has created, and who else uses them. */
export async function readClaims(
  { kube, listSpecs }: { readonly kube: KubeClient } & Pick<RequestStore, 'listSpecs'>,
  own: DeploymentNames & { readonly names: readonly string[] },
  scope: CallOptions & { readonly namespace: string },
  workloads: readonly Deployment[] = [],
) {
  const labelled = { ...scope, labelSelector: `${claimLabel}=true` };
  const claims = await kube.listMetadata(persistentVolumeClaims, labelled);
  const { items } = await kube.listAll(pods, scope);
  const all = await listSpecs([scope.namespace], own.names);
  const specs = all.filter((each) => each.identifier !== own.identifier && !each.isDeleting);
  const others = { specs, workloads, pods: items };
  return claims.flatMap(({ metadata: { name = '', uid = '' } }) =>
    own.names.includes(name)
      ? { name, uid, usedBy: listClaimUsers(name, objectName(own), others) }
      : [],
  );
}
