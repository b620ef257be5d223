/** Checks a log for a volume that isn't writable. The rules are in the model's volume-access.ts. */
import { readJobs } from '@windlass/deployment-cluster';
import {
  findDeniedMount,
  listMountsWithoutGroup,
  type Revision,
} from '@windlass/deployment-model/diagnosis';
import type { RequestRecord } from '@windlass/deployment-store';
import type { Pod } from '@windlass/kube-model';
import { clusterDeadlineMs, fromCluster, requireKube } from '../common/cluster/connection.ts';
import { chooseLogs } from '../logs/choose-logs.ts';
import type { DeploymentObjects } from './cluster.ts';
import type { DeploymentDeps } from './dependencies.ts';

type Deps = Pick<DeploymentDeps, 'kube' | 'nowMs'>;
export type Subject = {
  readonly request: Pick<RequestRecord, 'id' | 'namespace'>;
  /** Newest first. */
  readonly revisions: readonly Revision[];
};

/** Enough for an error and its stack trace. */
const logLimits = { tailLines: 100, limitBytes: 65_536 };

/**
 * Reads at most one log: that of a failed release, or else of the least healthy pod.
 *
 * @returns the mount path of the volume, or null
 * @throws WindlassError if the cluster is unreachable, or the signal aborts
 */
export async function readDeniedMount(
  deps: Deps,
  subject: Subject,
  objects: DeploymentObjects | null,
  signal: AbortSignal,
): Promise<string | null> {
  const releasePod = await readFailedReleasePod(deps, subject, signal);
  const pods = releasePod === null ? (objects?.pods ?? []) : [releasePod];
  const target = [true, false]
    .flatMap((previous) => chooseLogs(pods, { previous }, objects?.container))
    .find(({ absence }) => absence === null);
  const pod = pods.find(({ metadata }) => metadata.name === target?.pod);
  if (target === undefined || pod === undefined) return null;
  const { container, previous } = target;
  if (listMountsWithoutGroup(pod, container).length === 0) return null;

  const source = { namespace: subject.request.namespace, name: target.pod, container, previous };
  const log = await fromCluster(
    requireKube(deps.kube).podLogs({ ...source, ...logLimits, signal }),
  );
  return findDeniedMount(pod, container, log.text);
}

async function readFailedReleasePod(
  { kube, nowMs }: Deps,
  { request, revisions: [newest] }: Subject,
  signal: AbortSignal,
): Promise<Pod | null> {
  if (newest?.release?.status !== 'failed' || newest.spec.volumes === undefined) return null;
  const filter = { namespace: request.namespace, requestId: request.id, name: newest.release.job };
  const options = { deadlineMs: clusterDeadlineMs, signal };
  const [run] = await fromCluster(readJobs(requireKube(kube), filter, nowMs(), options));
  return run?.pod ?? null;
}
