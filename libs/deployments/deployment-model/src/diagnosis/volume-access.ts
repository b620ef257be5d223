/**
 * Recognizes a volume that a container can't write to for lack of `fsGroup`. A new volume belongs to
 * root. Kubernetes doesn't report the failed write, so the only evidence is in the container's log.
 */
import type { Diagnosis } from '@windlass/diagnosis';
import type { Container, Pod } from '@windlass/kube-model';

/** How programs report EACCES. Excludes EPERM, such as a failed chown, which `fsGroup` doesn't fix. */
const denial = /permission denied|\bEACCES\b|AccessDeniedException|not write?able/i;
/** Not the end of a relative path, or the path of a URL. */
const absolutePath = /(?<![\w./:-])\/[\p{L}\p{N}_./@+-]+/gu;
/** Such as `/app/main.py:12`, which is where the error was raised. */
const sourceLocation = /(?<!\S)\S*\.\w+:\d+/g;
/** Bounds the cost of the patterns. An error names its path early. */
const lineLengthMax = 1_000;

/** The mount paths that `fsGroup` could make writable. If there are none, the log needn't be read. */
export function listMountsWithoutGroup(pod: Pod, containerName: string): string[] {
  const { securityContext = {}, volumes = [] } = pod.spec ?? {};
  const container = findContainer(pod, containerName);
  const hasGroup = securityContext.fsGroup !== undefined;
  if (container === undefined || hasGroup || findUserId(pod, container) === 0) return [];
  // Anybody can write to an emptyDir, and nobody to a ConfigMap or Secret.
  const claims = volumes.filter(({ persistentVolumeClaim: claim, ephemeral }) =>
    claim === undefined ? ephemeral !== undefined : claim.readOnly !== true,
  );
  return (container.volumeMounts ?? [])
    .filter(({ name, readOnly }) => !readOnly && claims.some((claim) => claim.name === name))
    .map(({ mountPath }) => mountPath);
}

/** The mount path below which the log reports a denied access. It never returns text of the log. */
export function findDeniedMount(pod: Pod, containerName: string, log: string): string | null {
  const mounts = findContainer(pod, containerName)?.volumeMounts ?? [];
  const innermostFirst = mounts
    .map(({ mountPath }) => mountPath)
    .toSorted((left, right) => right.length - left.length);
  const denied = new Set(
    listDeniedPaths(log).map((path) => innermostFirst.find((mount) => isInside(path, mount))),
  );
  return listMountsWithoutGroup(pod, containerName).find((mount) => denied.has(mount)) ?? null;
}

/** It is advice, because only those who may read the log get that. Any group ID would work. */
export function adviseOnVolume(found: Diagnosis, deniedMount: string | null): Diagnosis {
  if (deniedMount === null || found.advice !== undefined) return found;
  return {
    ...found,
    advice: `The log shows that access to the volume at ${deniedMount} was denied. If the image doesn't run as root, add \`securityContext: { fsGroup: 1000 }\` to the deployment.`,
  };
}

function listDeniedPaths(log: string): string[] {
  return log
    .split('\n')
    .map((line) => line.slice(0, lineLengthMax))
    .filter((line) => denial.test(line))
    .flatMap((line) => line.replaceAll(sourceLocation, '').match(absolutePath) ?? []);
}

function isInside(path: string, folder: string): boolean {
  return `${path}/`.startsWith(folder.endsWith('/') ? folder : `${folder}/`);
}

function findContainer({ spec }: Pod, name: string): Container | undefined {
  const { containers = [], initContainers = [] } = spec ?? {};
  return [...containers, ...initContainers].find((each) => each.name === name);
}

/** Undefined if the image chooses the user, and the container runtime doesn't report it. */
function findUserId({ spec, status }: Pod, container: Container): number | undefined {
  const { containerStatuses = [], initContainerStatuses = [] } = status ?? {};
  const statuses = [...containerStatuses, ...initContainerStatuses];
  const reported = statuses.find(({ name }) => name === container.name)?.user?.linux?.uid;
  return reported ?? container.securityContext?.runAsUser ?? spec?.securityContext?.runAsUser;
}
