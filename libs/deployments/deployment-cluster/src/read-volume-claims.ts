import {
  type DeploymentNames,
  type DeploymentSpec,
  listVolumeClaimUsers,
  objectName,
  volumeClaimLabel,
} from '@windlass/deployment-model';
import type { CallOptions, KubeClient } from '@windlass/kube';
import { persistentVolumeClaims, pods } from '@windlass/kube';
import type { Deployment } from '@windlass/kube-model';

type Sources = {
  readonly kube: KubeClient;
  /** The specs in PostgreSQL that mention one of the words. deployment-store provides this. */
  readonly listSpecs: (
    namespaces: readonly string[],
    words: readonly string[],
  ) => Promise<readonly StoredSpec[]>;
};

type StoredSpec = {
  readonly identifier: string;
  readonly spec: DeploymentSpec;
  /** True if the deployment is being deleted together with its volume claims. */
  readonly isDeleting: boolean;
};

/** Those of the named volume claims that Windlass has created, and who else uses them. */
export async function readVolumeClaims(
  { kube, listSpecs }: Sources,
  own: DeploymentNames & { readonly names: readonly string[] },
  scope: CallOptions & { readonly namespace: string },
  workloads: readonly Deployment[] = [],
) {
  const labelled = { ...scope, labelSelector: `${volumeClaimLabel}=true` };
  const claims = await kube.listMetadata(persistentVolumeClaims, labelled);
  const { items } = await kube.listAll(pods, scope);
  const all = await listSpecs([scope.namespace], own.names);
  const specs = all.filter((each) => each.identifier !== own.identifier && !each.isDeleting);
  const others = { specs, workloads, pods: items };
  return claims.flatMap(({ metadata: { name = '', uid = '' } }) =>
    own.names.includes(name)
      ? { name, uid, usedBy: listVolumeClaimUsers(name, objectName(own), others) }
      : [],
  );
}
