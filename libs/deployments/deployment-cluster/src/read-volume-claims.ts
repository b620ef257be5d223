import {
  type DeploymentNames,
  type DeploymentSpec,
  listedByLabel,
  listVolumeClaimUsers,
  objectName,
  volumeClaimLabel,
} from '@windlass/deployment-model';
import { deployments, type KubeClient, persistentVolumeClaims, pods } from '@windlass/kube';
import type { Deployment } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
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
  /** False if Windlass didn't create the claim. It never deletes such a claim. */
  readonly managed: boolean;
  /** Who still needs the claim once the deployment is deleted, such as `pod backup`. */
  readonly usedBy: string[];
};

/**
 * Finds the volume claims of a deployment, including those that its spec has dropped, and who else
 * uses them.
 *
 * @param own the deployment, with the names of the claims that its spec lists or mounts
 * @param canBeUser selects the Deployments that count as users even if they have no pod
 * @throws KubeError
 */
export async function readVolumeClaims(
  { kube, listSpecs }: Sources,
  own: DeploymentNames & { readonly names: readonly string[] },
  scope: NamespaceScope,
  canBeUser: (workload: Deployment) => boolean = () => true,
): Promise<VolumeClaimUse[]> {
  const allClaims = await kube.listMetadata(persistentVolumeClaims, scope);
  const ownClaims = allClaims.filter(
    ({ metadata: { name = '', labels } }) =>
      own.names.includes(name) || labels?.[listedByLabel] === shortName(own.identifier),
  );
  if (ownClaims.length === 0) return [];

  const names = ownClaims.map(({ metadata }) => metadata.name ?? '');
  const deploymentList = await kube.listAll(deployments, scope);
  const podList = await kube.listAll(pods, scope);
  const storedSpecs = await listSpecs([scope.namespace], names);

  const specs = storedSpecs.filter(
    ({ identifier, isDeleting }) => identifier !== own.identifier && !isDeleting,
  );
  const others = { specs, workloads: deploymentList.items.filter(canBeUser), pods: podList.items };
  return ownClaims.map(({ metadata: { name = '', uid = '', labels } }) => {
    const usedBy = listVolumeClaimUsers(name, objectName(own), others);
    return { name, uid, managed: labels?.[volumeClaimLabel] === 'true', usedBy };
  });
}
