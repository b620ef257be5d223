/**
 * A rollback combines the pods of an earlier spec with fields of the current one. Some of those
 * fields depend on the pods, so they must go back too. Otherwise, the result would be invalid, or
 * would keep a restriction whose reason is gone.
 */
import { listOtherContainers } from '../pod/index.ts';
import { portNames } from './checks/ports.ts';
import { drainProblems, listMissingCpuRequests } from './checks/scaling.ts';
import { listMountedClaimNames } from './checks/volume-claims.ts';
import type { DeploymentSpec, VolumeClaim } from './types.ts';

type Service = NonNullable<DeploymentSpec['service']>;

/**
 * The fields for the number of pods that the rollback must also set; null removes one. They restrict
 * each other, so they go back together.
 *
 * @param combined the result of the rollback without them
 */
export function fitScaling(
  current: DeploymentSpec,
  restored: DeploymentSpec,
  combined: DeploymentSpec,
): object {
  const isStopped = current.replicas === 0;
  const keptReplicasMin = isStopped ? 0 : (current.autoscale?.min ?? current.replicas);
  const blocksDrains = drainProblems({ ...combined, replicas: keptReplicasMin }).length > 0;
  if (blocksDrains || isLimitedByVolume(current) !== isLimitedByVolume(restored)) {
    const { strategy = null, autoscale = null, disruptionBudget = null } = restored;
    // A rollback neither starts nor stops a deployment.
    const replicas = isStopped ? 0 : Math.max(restored.replicas, 1);
    return { replicas, strategy, autoscale, disruptionBudget };
  }
  // An autoscaler can't scale pods without a CPU request.
  const isUnscalable = current.autoscale && listMissingCpuRequests(restored).length > 0;
  return isUnscalable ? { autoscale: null } : {};
}

/** Whether only one pod runs at a time, with a claim that isn't known to allow more. */
function isLimitedByVolume(spec: DeploymentSpec): boolean {
  const replicasMax = spec.autoscale?.max ?? spec.replicas;
  const runsOnePod = spec.strategy?.type === 'Recreate' && replicasMax <= 1;
  const isShareable = (name: string) =>
    spec.volumeClaims?.find((each) => each.name === name)?.accessMode === 'ReadWriteMany';
  return runsOnePod && !listMountedClaimNames(spec).every(isShareable);
}

/**
 * A mounted claim is listed if the restored version listed it. Other claims stay. So do all sizes,
 * because a volume can't shrink. Null if no claim is left.
 *
 * @param pods a spec with the restored pods
 */
export function fitVolumeClaims(
  current: DeploymentSpec,
  pods: DeploymentSpec,
  former: readonly VolumeClaim[] = [],
): readonly VolumeClaim[] | null {
  const mountedNow = listMountedClaimNames(current);
  const mountedAgain = listMountedClaimNames(pods);
  const kept = (current.volumeClaims ?? []).filter(({ name }) => {
    const isMounted = mountedNow.includes(name) || mountedAgain.includes(name);
    return !isMounted || former.some((each) => each.name === name);
  });
  const returning = former.filter(
    ({ name }) => mountedAgain.includes(name) && !kept.some((each) => each.name === name),
  );
  const claims = [...kept, ...returning];
  return claims.length > 0 ? claims : null;
}

/**
 * Clients keep the ports that they use now. Only the targets belong to the pods.
 *
 * @param pods a spec with the restored pods
 */
export function fitService(
  current: DeploymentSpec,
  pods: DeploymentSpec,
  former: Service | undefined,
): Service | null {
  const { service } = current;
  if (service === undefined) return null;
  const ports = service.ports.map((port, index) => {
    const alike = former?.ports.filter((it) => (it.protocol ?? 'TCP') === (port.protocol ?? 'TCP'));
    const old =
      alike?.find((each) => each.name === port.name) ??
      alike?.find((each) => each.port === port.port) ??
      // The first port is the one that the Ingress publishes.
      alike?.find((each) => index === 0 && service.ports.every((it) => it.port !== each.port));
    const present = port.targetPort ?? port.port;
    const targetPort = old?.targetPort ?? old?.port ?? fitPortName(present, current, pods);
    return targetPort === present ? port : { ...port, targetPort };
  });
  return { ...service, ports };
}

/** A name that the restored pods don't have becomes the number that it stands for now. */
function fitPortName(target: number | string, current: DeploymentSpec, pods: DeploymentSpec) {
  if (typeof target === 'number' || portNames(...listContainers(pods)).has(target)) return target;
  const currentPorts = listContainers(current).flatMap(({ ports = [] }) => ports);
  return currentPorts.find(({ name }) => name === target)?.containerPort ?? target;
}

function listContainers(spec: DeploymentSpec) {
  return [spec, ...listOtherContainers(spec).map(({ container }) => container)];
}
