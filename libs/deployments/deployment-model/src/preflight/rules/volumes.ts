/** Whether the volume claims have their data, get a volume, and are used as intended. */
import type { Comparison, Finding } from '../comparison.ts';
import type { WarningCode } from '../types.ts';
import type { Claim } from '../usage/volumes.ts';

/** The change creates a claim that the deployment already had. */
export function findLostClaims({ before, after }: Comparison): Finding[] {
  const created = after.claims.filter(({ isCreated }) => isCreated);
  return created.flatMap((claim) => {
    const lost = before.claims.find(({ name, isDeclared }) => isDeclared && name === claim.name);
    if (lost === undefined) return [];
    const finding = toFinding(
      'claim-recreated',
      claim,
      'was deleted, and this change creates an empty one',
    );
    return isReplacedOnPurpose(lost, claim) ? finding : { ...finding, risk: 'data-loss' };
  });
}

/** The class and the access mode are immutable, so the only way to change them is a new claim. */
function isReplacedOnPurpose(lost: Claim, next: Claim): boolean {
  const areClassesKnown = lost.storageClass !== undefined && next.storageClass !== undefined;
  const changesClass = areClassesKnown && lost.storageClass !== next.storageClass;
  return changesClass || lost.isShareable !== next.isShareable;
}

/** The change creates a claim that another deployment may have had. */
export function findLostClaimsOfOthers({ after }: Comparison): Finding[] {
  return after.claims.flatMap((claim) => {
    const other = findRunningUser(claim);
    if (!claim.isCreated || other === undefined) return [];
    return toFinding(
      'claim-created-empty',
      claim,
      `is created empty, although the deployment ${other} mounts it`,
    );
  });
}

/** Kubernetes accepts any name as a class, and the claim then waits forever. */
export function findMissingClasses({ after, stopsAllPods }: Comparison): Finding[] {
  const stuck = after.volumeRequests.filter(({ isClassMissing }) => isClassMissing);
  return stuck.map(({ name, storageClass, isRequired }) => {
    const cause = storageClass
      ? `The storage class ${storageClass} doesn't exist`
      : 'No default storage class applies';
    return {
      code: 'storage-class-missing',
      field: `StorageClass/${storageClass || 'default'}`,
      parameters: { claim: name },
      message: `${cause}, so the claim ${name} gets no volume. Set its storageClassName to a class of this cluster.`,
      risk: stopsAllPods && isRequired ? 'outage' : undefined,
    };
  });
}

/** The application writes to its container's own disk instead, which is lost with the pod. */
export function findUnmountedClaims({ after }: Comparison): Finding[] {
  const problem =
    "isn't mounted by any container, so nothing is stored in it. List it in `volumes` with a mountPath, or remove it from `volumeClaims`";
  return after.claims
    .filter((claim) => claim.isDeclared && !claim.isMounted && claim.otherUsers.length === 0)
    .map((claim) => toFinding('claim-unmounted', claim, problem));
}

/** Two pods could use a claim that only one node can attach. */
export function findContestedClaims({ after }: Comparison): Finding[] {
  if (after.podsAtOnce === 'none') return [];
  const exclusive = after.claims.filter((claim) => claim.isMounted && claim.isShareable === false);
  return exclusive.flatMap((claim) => {
    const other = findRunningUser(claim);
    if (other === undefined && after.podsAtOnce === 'one') return [];
    const cause =
      other === undefined
        ? 'the replicas or the strategy allow two pods at once'
        : `the deployment ${other} mounts it too`;
    const problem = `is ReadWriteOnce, but ${cause}. A second pod can't start on another node, and writes to the same files on the same one`;
    return toFinding('claim-contended', claim, problem);
  });
}

function findRunningUser({ otherUsers }: Claim): string | undefined {
  return otherUsers.find(({ isRunning }) => isRunning)?.name;
}

function toFinding(code: WarningCode, { name }: Claim, problem: string): Finding {
  const message = `The PersistentVolumeClaim ${name} ${problem}.`;
  return { code, field: `PersistentVolumeClaim/${name}`, parameters: { claim: name }, message };
}
