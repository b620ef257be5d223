/**
 * The response of an instance manager for /pg/status. This is all that the operator knows about a
 * PostgreSQL server. The fields are those of `PostgresqlStatus` in the operator's
 * pkg/postgres/status.go. No I/O.
 */
import { createHash } from 'node:crypto';
import { type Cluster, getParameters, type Parameters } from './cluster.ts';
import { restartParameters } from './restart-parameters.ts';

export type InstanceView = {
  readonly podName: string;
  readonly podUid: string;
  /** The parameters with which its PostgreSQL was started. */
  readonly startedWith: Parameters;
  /** True if the cluster's current primary is up. */
  readonly isPrimaryUp: boolean;
};

/** Nothing is ever written, so all instances are always at the same position in the log. */
const logPosition = '0/3000148';

export function buildInstanceStatus(cluster: Cluster, instance: InstanceView): object {
  const { currentPrimary, targetPrimary, timelineID } = cluster.status ?? {};
  const isPrimary = currentPrimary === instance.podName;
  // A replica can only be promoted when no replica receives from the old primary any more.
  const isReceiving = !isPrimary && instance.isPrimaryUp && currentPrimary === targetPrimary;
  return {
    systemID: computeSystemId(cluster),
    isPrimary,
    ...(isPrimary
      ? { currentLsn: logPosition }
      : { receivedLsn: logPosition, replayLsn: logPosition }),
    isWalReceiverActive: isReceiving,
    timeLineID: timelineID || 1,
    pendingRestart: needsRestart(instance.startedWith, getParameters(cluster)),
    loadedConfigurationHash: computeHash(getParameters(cluster)),
    executableHash: cluster.status?.cloudNativePGOperatorHash ?? '',
    instanceManagerVersion: 'stand-in',
    instanceArch: process.arch === 'x64' ? 'amd64' : process.arch,
    sessionID: instance.podUid,
  };
}

/** True if PostgreSQL needs a restart to apply these parameters. */
export function needsRestart(before: Parameters, now: Parameters): boolean {
  return restartParameters.some((name) => before[name] !== now[name]);
}

function computeSystemId({ metadata }: Cluster): string {
  return BigInt(`0x${computeHash(metadata.uid ?? '').slice(0, 15)}`).toString();
}

function computeHash(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}
