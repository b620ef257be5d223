/** The room that a change needs in the namespace's ResourceQuotas. */
import {
  type CronJob,
  type Deployment,
  findQuotaShortage,
  type KubeObject,
  maxAmounts,
  multiplyAmounts,
  type PersistentVolumeClaim,
  type QuotaAmounts,
  type ResourceQuota,
  subtractAmounts,
  sumAmounts,
  toClaimAmounts,
  toPodAmounts,
  toServiceAmounts,
} from '@windlass/kube-model';
import type { PlannedCall } from '../../changes/objects.ts';
import { toMergedDeployment } from '../../changes/plan-dependents.ts';
import { jobLabelNames } from '../../jobs/index.ts';
import { needsReleaseCommand, planReleaseCommand } from '../../release/plan-release.ts';
import { isEquivalent } from '../../spec/index.ts';
import { readRestored } from '../../spec/operation-change.ts';
import { applyCall } from '../apply-call.ts';
import { countSurgeMax, hasOldPods, replacesPods } from '../stops-all-pods.ts';
import type { Proposal, Surroundings } from '../types.ts';

/** `name` is that of the CronJob, and `job` the one in the spec. */
type JobPod = { readonly name: string; readonly job: string; readonly pod: QuotaAmounts };

export type Demand = {
  /** One pod after the change. */
  readonly pod: QuotaAmounts;
  readonly replicas: number;
  /** The replicas that the user has requested. An autoscaler may have added more. */
  readonly replicasMin: number;
  /** All replicas that the Deployment requests before the change. */
  readonly podsBefore: QuotaAmounts;
  readonly startsPods: boolean;
  readonly onlyScalesDown: boolean;
  /** How many new pods a rollout may start before an old one has stopped. */
  readonly extraPodsMax: number;
  /** Empty if no release command runs. */
  readonly releasePod: QuotaAmounts;
  /** Those of the cron jobs that the change writes, unless they are suspended. */
  readonly jobPods: readonly JobPod[];
  /** What the new and the grown claims add. */
  readonly claims: QuotaAmounts;
  /** What a new, changed or removed Service adds. */
  readonly service: QuotaAmounts;
};

/** Null without calls, so that the drift check has no work with it. */
export function toDemand(proposal: Proposal, surroundings: Surroundings): Demand | null {
  const { change, state, calls } = proposal;
  if (calls.length === 0) return null;
  const live = state.deployment;
  const next = toMergedDeployment(live, calls);
  const replicas = next.spec?.replicas ?? 1;
  const replicasBefore = live === null ? 0 : (live.spec?.replicas ?? 1);
  const isRollout = replicasBefore > 0 && replacesPods(live, next);
  // The pods to which it returns are probably still there.
  const undoesRollout = readRestored(change.patch) !== undefined && hasOldPods(live);
  const extraPodsMax = isRollout && !undoesRollout ? countSurgeMax(next) : 0;
  return {
    pod: toPodAmounts(next.spec?.template.spec),
    replicas,
    replicasMin: Math.min(replicas, change.spec.autoscale?.min ?? change.spec.replicas),
    podsBefore: toReplicasAmounts(live),
    startsPods: isRollout || replicas > replicasBefore,
    onlyScalesDown:
      replicas < replicasBefore &&
      isEquivalent(live?.spec?.template, next.spec?.template, 'template'),
    extraPodsMax,
    releasePod: toReleasePod(proposal),
    jobPods: listJobPods(proposal),
    claims: sumClaimGrowth(proposal, surroundings),
    service: toServiceGrowth(proposal),
  };
}

function toReplicasAmounts(deployment: Deployment | null): QuotaAmounts {
  if (deployment === null) return {};
  const { template, replicas = 1 } = deployment.spec ?? {};
  return multiplyAmounts(toPodAmounts(template?.spec), replicas);
}

function toReleasePod({ change, state, calls }: Proposal): QuotaAmounts {
  if (!needsReleaseCommand(change, change.identity.namespace)) return {};
  const job = planReleaseCommand(change, state, calls, 'release');
  return job.ok ? toPodAmounts(job.value.spec?.template.spec) : {};
}

function listJobPods({ state, calls }: Proposal): JobPod[] {
  const jobCalls = calls.filter(({ kind, verb }) => kind === 'CronJob' && verb !== 'own');
  return jobCalls.flatMap((call) => {
    const live = findNamed(state.dependents.CronJob, call);
    const cronJob: Partial<CronJob> | null = applyCall(live, call);
    if (cronJob === null || cronJob.spec?.suspend) return [];
    const template = cronJob.spec?.jobTemplate.spec?.template;
    const job = template?.metadata?.labels?.[jobLabelNames.job] ?? call.name;
    return { name: call.name, job, pod: toPodAmounts(template?.spec) };
  });
}

function sumClaimGrowth({ state, calls }: Proposal, { storageClasses }: Surroundings) {
  const toAmounts = (claim: PersistentVolumeClaim | null) =>
    toClaimAmounts(claim?.spec, storageClasses?.defaultName);
  const claimCalls = calls.filter(
    ({ kind, verb }) => kind === 'PersistentVolumeClaim' && verb !== 'delete',
  );
  const growths = claimCalls.map((call) => {
    const live = findNamed(state.dependents.PersistentVolumeClaim, call);
    const growth = subtractAmounts(toAmounts(applyCall(live, call)), toAmounts(live));
    // A quota keeps counting a lowered request for some time. A replaced claim is deleted first.
    return call.verb === 'patch' ? maxAmounts([growth]) : growth;
  });
  return sumAmounts(growths);
}

function toServiceGrowth({ state, calls }: Proposal): QuotaAmounts {
  const call = calls.find(({ kind }) => kind === 'Service');
  if (call === undefined) return {};
  const live = findNamed(state.dependents.Service, call);
  return subtractAmounts(toServiceAmounts(applyCall(live, call)), toServiceAmounts(live));
}

function findNamed<Item extends KubeObject>(
  objects: readonly Item[] | undefined,
  { name }: PlannedCall,
): Item | null {
  return objects?.find(({ metadata }) => metadata.name === name) ?? null;
}

/** What the deployment uses more than before, once the change is complete. */
export function toQuotaIncreases(demand: Demand): QuotaAmounts {
  const { pod, replicas, podsBefore, claims, service } = demand;
  return sumAmounts([subtractAmounts(multiplyAmounts(pod, replicas), podsBefore), claims, service]);
}

/** What the change uses only while it is in progress. Its release ends before its rollout starts. */
export function toQuotaSurge({ pod, extraPodsMax, releasePod }: Demand): QuotaAmounts {
  return maxAmounts([multiplyAmounts(pod, extraPodsMax), releasePod]);
}

/** Negative amounts for a deletion. Other removals leave the pods running. */
export function toRemovalIncreases({ state, calls }: Proposal): QuotaAmounts {
  const deletesPods = calls.some(({ kind, verb }) => kind === 'Deployment' && verb === 'delete');
  if (!deletesPods) return {};
  const service = toServiceAmounts(state.dependents.Service?.[0] ?? null);
  return multiplyAmounts(sumAmounts([toReplicasAmounts(state.deployment), service]), -1);
}

/** If not, the quotas needn't be read. */
export function needsRoom(demand: Demand): boolean {
  const { startsPods, releasePod, jobPods } = demand;
  const increases = Object.values(maxAmounts([toQuotaIncreases(demand), releasePod]));
  return startsPods || jobPods.length > 0 || increases.some((amount) => amount > 0n);
}

/** Whether the new pods fit even if the present ones free nothing. Then those needn't be read. */
export function hasAmpleRoom(demand: Demand, quotas: readonly ResourceQuota[]): boolean {
  const { pod, replicas, jobPods } = demand;
  const otherPod = maxAmounts([pod, ...jobPods.map((job) => job.pod)]);
  const peak = sumAmounts([multiplyAmounts(pod, replicas), otherPod]);
  return findQuotaShortage(quotas, peak) === null;
}
