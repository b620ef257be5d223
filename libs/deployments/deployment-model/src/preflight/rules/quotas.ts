/**
 * Whether the pods, claims and Service fit the namespace's ResourceQuotas. Kubernetes accepts a Deployment or
 * a Job in any case, and only rejects its pods.
 */
import {
  describeQuotaShortage,
  findQuotaShortage,
  formatQuotaAmount,
  maxAmounts,
  multiplyAmounts,
  type PodSpec,
  type QuotaAmounts,
  type QuotaShortage,
  type ResourceQuota,
  subtractAmounts,
  sumAmounts,
  toPodAmounts,
} from '@windlass/kube-model';
import type { Comparison, Finding } from '../comparison.ts';
import type { Rejection } from '../types.ts';
import type { Demand } from '../usage/demand.ts';

const code = 'refused-by-kubernetes';
const advice = 'Request less, free up room in the namespace, or ask an admin to raise the quota';

export function rejectOversizedPods(comparison: Comparison): Rejection[] {
  const { demand, quotas, isRollback } = comparison;
  if (demand === null || isRollback || causesOutage(comparison, demand)) return [];
  const { pod, replicasMin, podsBefore } = demand;
  const excess = findExcess(quotas, keepGrown(multiplyAmounts(pod, replicasMin), podsBefore));
  if (excess === null) return [];
  const field = findExcess(quotas, pod) === null ? 'replicas' : 'resources';
  const subject = replicasMin === 1 ? 'the pod needs' : `${replicasMin} pods need`;
  return [{ code, field, message: describeExcess(excess, subject) }];
}

export function rejectOversizedRelease({ demand, quotas }: Comparison): Rejection[] {
  const excess = findExcess(quotas, demand?.releasePod ?? {});
  if (excess === null) return [];
  return [{ code, field: 'release', message: describeExcess(excess, 'its pod needs') }];
}

/** Why the pod of a run can never start, as a whole sentence. Null if it can. */
export function checkRunQuota(
  quotas: readonly ResourceQuota[],
  pod: PodSpec | undefined,
): string | null {
  const excess = findExcess(quotas, toPodAmounts(pod));
  return excess === null ? null : `The run ${describeExcess(excess, 'its pod needs')}.`;
}

/** Kubernetes admits one object at a time, so it would only reject the last ones of a file. */
export function rejectObjectsWithoutRoom({ demand, quotas, isRollback }: Comparison): Rejection[] {
  if (demand === null || isRollback) return [];
  const byField = { volumeClaims: demand.claims, service: demand.service };
  return Object.entries(byField).flatMap(([field, amounts]) => {
    const shortage = findQuotaShortage(quotas, amounts);
    if (shortage === null) return [];
    return { code, field, message: `would exceed ${describeQuotaShortage(shortage)}. ${advice}` };
  });
}

/** Reports only the worst of these shortages, because each implies the next. */
export function findPodsWithoutRoom(comparison: Comparison): Finding[] {
  const { demand, quotas, livePods } = comparison;
  if (demand === null || !demand.startsPods) return [];
  const freed = sumAmounts(livePods);

  const ofOne = findQuotaShortage(quotas, demand.pod, freed);
  if (ofOne !== null) {
    const risk = causesOutage(comparison, demand) ? 'outage' : undefined;
    return [{ ...toFinding('resources', 'No new pod can start, because it', ofOne), risk }];
  }

  const ofAll = findQuotaShortage(quotas, multiplyAmounts(demand.pod, demand.replicas), freed);
  if (ofAll !== null)
    return [
      toFinding('replicas', `Not all ${demand.replicas} pods can start, because they`, ofAll),
    ];

  const ofRollout = findQuotaShortage(quotas, toRolloutPeak(demand, livePods), freed);
  if (ofRollout === null) return [];
  return [toFinding('strategy', 'The rollout can stall, because its extra pod', ofRollout)];
}

/** A release runs beside the old pods, and a cron job beside the new ones. */
export function findJobsWithoutRoom({ demand, quotas, livePods }: Comparison): Finding[] {
  if (demand === null) return [];
  const freed = subtractAmounts(sumAmounts(livePods), multiplyAmounts(demand.pod, demand.replicas));
  const findings = demand.jobPods.flatMap(({ name, job, pod }) => {
    const shortage = findQuotaShortage(quotas, pod, freed);
    if (shortage === null) return [];
    return toFinding(`CronJob/${name}`, `The job ${job} can't run, because its pod`, shortage);
  });
  const ofRelease = findQuotaShortage(quotas, demand.releasePod);
  if (ofRelease === null) return findings;
  return [toFinding('release', "The release can't run, because its pod", ofRelease), ...findings];
}

/** A quota never blocks a rollback or scaling down. */
function causesOutage(comparison: Comparison, { pod, onlyScalesDown }: Demand): boolean {
  const { stopsAllPods, isRollback, quotas, livePods } = comparison;
  if (!stopsAllPods || isRollback || onlyScalesDown) return false;
  return findQuotaShortage(quotas, pod, sumAmounts(livePods)) !== null;
}

/**
 * A rollout starts with one new pod beside the old ones, and ends with one old pod beside the new.
 * If the replicas change too, Kubernetes first scales the old pods.
 */
function toRolloutPeak({ pod, replicas, extraPodsMax }: Demand, livePods: readonly QuotaAmounts[]) {
  if (extraPodsMax === 0 || livePods.length === 0) return {};
  const oldPod = maxAmounts(livePods);
  const first = sumAmounts([multiplyAmounts(oldPod, replicas), pod]);
  const last = sumAmounts([multiplyAmounts(pod, replicas), oldPod]);
  return maxAmounts([first, last]);
}

/** The resources of which more is needed than before. */
function keepGrown(needed: QuotaAmounts, before: QuotaAmounts): QuotaAmounts {
  const grown = Object.entries(needed).filter(([name, amount]) => amount > (before[name] ?? 0n));
  return Object.fromEntries(grown);
}

/** What doesn't even fit an empty namespace. */
function findExcess(quotas: readonly ResourceQuota[], needed: QuotaAmounts): QuotaShortage | null {
  const unused = quotas.map((quota) => ({ ...quota, status: {} }));
  return findQuotaShortage(unused, needed);
}

function describeExcess({ quota, resource, more, limit }: QuotaShortage, subject: string): string {
  const amount = formatQuotaAmount(resource, more);
  return `can never fit the ResourceQuota ${quota}: ${subject} ${amount} of ${resource}, and the limit is ${limit}. Request less, or ask an admin to raise the quota`;
}

/** It doesn't name what is in use, which changes between the dry run and the worker's check. */
function toFinding(field: string, start: string, shortage: QuotaShortage): Finding {
  const { quota, resource, limit } = shortage;
  const message = `${start} would exceed the ResourceQuota ${quota}, which limits ${resource} to ${limit}. ${advice}.`;
  return { code: 'quota-too-small', field, message };
}
