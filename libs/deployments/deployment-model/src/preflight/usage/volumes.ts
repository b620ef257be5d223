/** The volume claims of a deployment, with the class and access mode that they really have. */
import { compareText } from '@windlass/base';
import type { Deployment, PersistentVolumeClaim, Volume } from '@windlass/kube-model';
import type { ClaimUser, ClaimUsers, Surroundings } from '../types.ts';
import { listMountLinks } from './links.ts';
import { findCreation, type Version } from './version.ts';

export type Claim = {
  readonly name: string;
  /** It is in `volumeClaims`. */
  readonly isDeclared: boolean;
  /** It is in the pod's `volumes`. No pod starts without it, even if no container mounts it. */
  readonly isRequired: boolean;
  readonly isMounted: boolean;
  /** It doesn't exist, and the change creates it. */
  readonly isCreated: boolean;
  /** It exists or is created, but has no volume yet. */
  readonly needsVolume: boolean;
  /** Empty: it has no class. Undefined: unknown. */
  readonly storageClass: string | undefined;
  /** Whether pods on several nodes can use it. Undefined: unknown. */
  readonly isShareable: boolean | undefined;
  /** The other Deployments that mount it. */
  readonly otherUsers: readonly ClaimUser[];
};

/** A volume that the cluster has yet to provide, for a claim or an ephemeral volume. */
export type VolumeRequest = Pick<Claim, 'name' | 'storageClass' | 'isRequired'> & {
  /** Neither a StorageClass nor a PersistentVolume has this class. False if that is unknown. */
  readonly isClassMissing: boolean;
};

type ClaimSpec = PersistentVolumeClaim['spec'];

export function listClaims(version: Version, surroundings: Surroundings): Claim[] {
  const declared = (version.spec.volumeClaims ?? []).map(({ name }) => name);
  const required = listVolumes(version).flatMap(
    ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [],
  );
  const names = [...new Set([...declared, ...required])].toSorted(compareText);
  return names.map((name) => ({
    name,
    isDeclared: declared.includes(name),
    isRequired: required.includes(name),
    isMounted: mountsClaim(version.deployment, name),
    otherUsers: listOtherUsers(name, version, surroundings),
    ...describeStorage(name, version, surroundings),
  }));
}

/** An existing claim keeps its class and access mode, whatever the spec says. */
function describeStorage(name: string, version: Version, surroundings: Surroundings) {
  const creation = findCreation(version, { kind: 'PersistentVolumeClaim', name });
  const live = surroundings.objects?.get(`PersistentVolumeClaim/${name}`)?.claimSpec;
  const keepsLive = live !== undefined && creation === undefined;
  const spec = keepsLive ? live : findDeclaredSpec(name, version);
  return {
    // With `after`, the call replaces a claim that never had a volume.
    isCreated: creation !== undefined && creation.after === undefined,
    needsVolume: keepsLive ? !live.volumeName : creation !== undefined,
    storageClass: findEffectiveClass(spec, surroundings),
    isShareable: spec?.accessModes?.some((mode) => mode.endsWith('Many')),
  };
}

function findDeclaredSpec(name: string, { spec }: Version): ClaimSpec {
  const declared = spec.volumeClaims?.find((each) => each.name === name);
  if (declared === undefined) return undefined;
  return { ...declared, accessModes: [declared.accessMode ?? 'ReadWriteOnce'] };
}

function findEffectiveClass(spec: ClaimSpec, { storageClasses }: Surroundings): string | undefined {
  if (spec === undefined) return undefined;
  return spec.storageClassName ?? storageClasses?.defaultName;
}

/** Built once for a namespace, so that the check of each deployment doesn't read all others. */
export function toClaimUsers(deployments: readonly Deployment[]): ClaimUsers {
  const usersByClaim = new Map<string, ClaimUser[]>();
  for (const deployment of deployments) {
    const { metadata, spec } = deployment;
    for (const claim of listMountedClaims(deployment)) {
      const users = usersByClaim.get(claim) ?? [];
      users.push({ name: metadata.name ?? '', isRunning: spec?.replicas !== 0 });
      usersByClaim.set(claim, users);
    }
  }
  return usersByClaim;
}

export function listMountedClaims(deployment: Deployment): string[] {
  return [...new Set(listMountLinks({ deployment }).flatMap(({ store }) => store ?? []))];
}

function listOtherUsers(claim: string, { deployment }: Version, { claimUsers }: Surroundings) {
  const users = claimUsers?.get(claim) ?? [];
  return users.filter(({ name }) => name !== deployment.metadata.name);
}

function mountsClaim(deployment: Deployment, claim: string): boolean {
  return listMountLinks({ deployment }).some(({ store }) => store === claim);
}

export function listVolumeRequests(
  version: Version,
  claims: readonly Claim[],
  surroundings: Surroundings,
): VolumeRequest[] {
  const unbound = claims.filter(({ needsVolume }) => needsVolume);
  const perPod = listVolumes(version).flatMap(({ name, ephemeral }) => {
    if (ephemeral === undefined) return [];
    const storageClass = findEffectiveClass(ephemeral.volumeClaimTemplate?.spec, surroundings);
    return { name, storageClass, isRequired: true };
  });
  return [...unbound, ...perPod].map(({ name, storageClass, isRequired }) => ({
    name,
    storageClass,
    isRequired,
    isClassMissing: storageClass !== undefined && isClassMissing(storageClass, surroundings),
  }));
}

function isClassMissing(name: string, { storageClasses, volumeClasses }: Surroundings): boolean {
  if (storageClasses === undefined || volumeClasses === undefined) return false;
  return !storageClasses.names.includes(name) && !volumeClasses.includes(name);
}

function listVolumes({ deployment }: Version): readonly Volume[] {
  return deployment.spec?.template.spec?.volumes ?? [];
}
