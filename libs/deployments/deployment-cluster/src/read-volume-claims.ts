import {
  type DeploymentNames,
  type DeploymentSpec,
  listVolumeClaimUsers,
  objectName,
  volumeClaimLabel,
} from '@windlass/deployment-model';
import { type KubeClient, persistentVolumeClaims, pods } from '@windlass/kube';
import type { Deployment } from '@windlass/kube-model';
import type { NamespaceScope } from './resources.ts';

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

type VolumeClaimUse = {
  readonly name: string;
  readonly uid: string;
  /** Who still needs the claim once the deployment is deleted, such as `pod backup`. */
  readonly usedBy: string[];
};

/**
 * Finds the volume claims of a deployment that Windlass has created, and who else uses them.
 *
 * @param own the deployment, with the names of its volume claims
 * @param workloads Deployments in the namespace, which count as users even if they have no pod
 */
export async function readVolumeClaims(
  { kube, listSpecs }: Sources,
  own: DeploymentNames & { readonly names: readonly string[] },
  scope: NamespaceScope,
  workloads: readonly Deployment[] = [],
): Promise<VolumeClaimUse[]> {
  const labelSelector = `${volumeClaimLabel}=true`;
  const createdClaims = await kube.listMetadata(persistentVolumeClaims, {
    ...scope,
    labelSelector,
  });
  const podList = await kube.listAll(pods, scope);
  const storedSpecs = await listSpecs([scope.namespace], own.names);

  const otherSpecs = storedSpecs.filter(
    ({ identifier, isDeleting }) => identifier !== own.identifier && !isDeleting,
  );
  const others = { specs: otherSpecs, workloads, pods: podList.items };
  const ownClaims = createdClaims.filter(({ metadata }) => own.names.includes(metadata.name ?? ''));
  return ownClaims.map(({ metadata: { name = '', uid = '' } }) => {
    const usedBy = listVolumeClaimUsers(name, objectName(own), others);
    return { name, uid, usedBy };
  });
}
