/**
 * The only rule for what counts as a problem of a deployment. It needs few fields, so the overview
 * can apply it to thousands of candidates, and read the details only for those that it shows.
 */

import { problemThresholds } from '@windlass/diagnosis';
import { isNodeReason, namespaceDeletedReason } from '@windlass/kube-model';
import { type Drift } from '../changes/index.ts';
import type { Waiting } from '../files/types.ts';
import { goneHealths, type Health, isDownWithoutChange } from '../health/index.ts';
import type { CronJobStatus } from '../jobs/index.ts';
import { timeoutSecondsDefault } from '../jobs/index.ts';
import type { Warning } from '../preflight/index.ts';
import type { ReleaseCommandRecord } from '../release/index.ts';
import type { Operation, RequestStatus, RequestType, RevisionStatus } from '../requests/index.ts';
import type { DeploymentSpec } from '../spec/index.ts';

export type DeploymentFacts = {
  readonly request: {
    readonly identifier: string;
    readonly namespace: string;
    readonly type: RequestType;
    readonly status: RequestStatus;
    readonly deadLettered: boolean;
    readonly updatedAt: Date;
  };
  /** Null if it hasn't been observed in the cluster. */
  readonly deployment: {
    readonly health: Health;
    readonly healthReason: string;
    readonly healthSince: Date;
    /** Since when it has no ready pod, although it should. Null during its first rollout. */
    readonly downSince: Date | null;
    /** When the first change since it was last healthy was observed. Ignore it while it is healthy. */
    readonly rolloutSince: Date | null;
    readonly replicas: number;
    readonly readyReplicas: number;
    readonly jobs: readonly CronJobStatus[];
    readonly drift?: readonly Drift[];
    readonly warnings?: readonly Warning[];
  } | null;
  /** Newest first. Only the oldest open one is required. */
  readonly revisions: readonly {
    readonly operation: Operation;
    readonly status: RevisionStatus;
    readonly createdAt: Date;
    readonly endedAt?: Date | null;
    readonly spec: Pick<DeploymentSpec, 'release'>;
    /** Null if it hasn't started a release. */
    readonly release: ReleaseCommandRecord | null;
    /** Set while it waits for other documents of its file. */
    readonly waitsFor?: Waiting | null;
  }[];
  /** Set if a later change has cancelled the revision that a file had for it. */
  readonly unfinishedFile?: {
    /** Null if the file had no name. */
    readonly source: string | null;
    readonly revision: number;
    readonly sinceMs: number;
  } | null;
  /** The ID of the newest revision's dead letter. It is open while the request is `deadLettered`. */
  readonly deadLetter: string | null;
};

type Severity = 'critical' | 'warning' | 'none';

/** The Progressing reasons of a normal rollout. All others indicate a problem. */
export const normalProgressReasons: ReadonlySet<string> = new Set([
  'NotObserved',
  'Starting',
  'TerminatingOldReplicas',
  'UpdatingReplicas',
  'WaitingForReplicas',
]);

/** No change can succeed without the namespace, so this hides all other problems. */
export function isNamespaceDeleted({ deployment, request }: DeploymentFacts): boolean {
  return deployment?.healthReason === namespaceDeletedReason && request.type !== 'DELETE';
}

/** How serious the observed state is. */
export function getHealthSeverity(facts: DeploymentFacts, nowMs: number): Severity {
  if (facts.deployment === null) return 'none';
  const { health, healthReason, healthSince, replicas, readyReplicas } = facts.deployment;
  const ageMs = nowMs - healthSince.getTime();
  if (isNamespaceDeleted(facts)) {
    return ageMs < problemThresholds.namespaceDeletedMs ? 'warning' : 'none';
  }
  const isOverdue = ageMs >= problemThresholds.pendingMs;
  const byReadyPods = readyReplicas === 0 ? 'critical' : 'warning';
  switch (health) {
    case 'Healthy':
      return 'none';
    case 'Degraded':
    case 'Missing':
      return 'critical';
    case 'Deleting':
      return isOverdue ? 'warning' : 'none';
    // Users pause a failing rollout. That is only a problem if too few pods are ready.
    case 'Suspended':
      return readyReplicas < replicas ? byReadyPods : 'none';
    // It may still recover, but users should know before the rollout's deadline.
    case 'Progressing':
      if (isNodeReason(healthReason)) return byReadyPods;
      if (isOutage(facts.deployment, nowMs)) return 'critical';
      return isOverdue && !normalProgressReasons.has(healthReason) ? byReadyPods : 'none';
    default:
      return health satisfies never;
  }
}

/**
 * Whatever the reason, a deployment that has lost all its pods is down. A rollout may cause that for
 * a short time, but it doesn't end an outage that began before it, or under another health.
 */
function isOutage(
  { downSince, rolloutSince, healthSince }: NonNullable<DeploymentFacts['deployment']>,
  nowMs: number,
): boolean {
  if (downSince === null) return false;
  const isOlder = downSince < healthSince || (rolloutSince !== null && downSince < rolloutSince);
  if (isOlder || isDownWithoutChange(downSince, rolloutSince)) return true;
  return nowMs - downSince.getTime() >= problemThresholds.pendingMs;
}

type ChangeProblem = {
  readonly kind: 'overdue' | 'failed' | 'dead-lettered' | 'unfinished-file';
  readonly since: Date;
};

/** Whether the oldest open revision has started its release. Past the timeout, it is stuck. */
export function isReleasing({ revisions }: DeploymentFacts, nowMs: number): boolean {
  const open = revisions.findLast(({ status }) => status === 'OPEN');
  if (!open?.release) return false;
  const timeoutMs = (open.spec.release?.timeoutSeconds ?? timeoutSecondsDefault.release) * 1_000;
  return nowMs - Date.parse(open.release.startedAt) < timeoutMs + problemThresholds.pendingMs;
}

/** A change that is pending for too long, or that has failed and wasn't followed by another one. */
export function findChangeProblem(facts: DeploymentFacts, nowMs: number): ChangeProblem | null {
  const { request, revisions, deadLetter, deployment } = facts;
  if (isNamespaceDeleted(facts) || isReleasing(facts, nowMs)) return null;
  const open = revisions.findLast(({ status }) => status === 'OPEN');
  // Its wait has a deadline, and what it waits for has a diagnosis of its own.
  if (open?.waitsFor) return null;
  if (open !== undefined) {
    // The health explains a slow deletion. Once the object is gone, the worker's retry finishes it.
    const isDeleting =
      open.operation === 'DELETE' && (deployment?.health ?? 'Deleting') === 'Deleting';
    // It may have been queued behind a long release.
    const previous = revisions.find(({ status }) => status !== 'OPEN');
    const dueAtMs = Math.max(open.createdAt.getTime(), previous?.endedAt?.getTime() ?? 0);
    const isOverdue = nowMs - dueAtMs >= problemThresholds.pendingMs;
    if (isOverdue && !isDeleting) return { kind: 'overdue', since: open.createdAt };
  }
  if (request.status !== 'FAILURE') return findUnfinishedFile(facts);
  const since = request.updatedAt;
  if (deadLetter !== null) return request.deadLettered ? { kind: 'dead-lettered', since } : null;
  return nowMs - since.getTime() < problemThresholds.failureMs ? { kind: 'failed', since } : null;
}

function findUnfinishedFile({ request, unfinishedFile }: DeploymentFacts): ChangeProblem | null {
  if (!unfinishedFile || request.type === 'DELETE') return null;
  return { kind: 'unfinished-file', since: new Date(unfinishedFile.sinceMs) };
}

export type DriftProblem = {
  readonly drift: Drift;
  readonly severity: 'critical' | 'warning';
  readonly since: Date;
};

/** Kubernetes deletes the other objects with their Deployment, which is then the only problem. */
export function listDriftProblems({ deployment }: DeploymentFacts): DriftProblem[] {
  if (deployment === null || goneHealths.includes(deployment.health)) return [];
  return (deployment.drift ?? []).map(
    (drift) =>
      ({
        drift,
        severity: drift.isCritical ? 'critical' : 'warning',
        since: deployment.healthSince,
      }) as const,
  );
}

export type LastingWarning = Warning & Pick<DriftProblem, 'severity' | 'since'>;

/** What is pending only becomes a problem when it is overdue. */
const pendingCodes: ReadonlySet<string | undefined> = new Set(['route-pending', 'still-pending']);

/** The findings of the preflight check whose cause still lasts. They don't affect the health. */
export function listWarnings({ deployment }: DeploymentFacts): LastingWarning[] {
  if (deployment === null || goneHealths.includes(deployment.health)) return [];
  const problems = deployment.warnings?.filter(({ code }) => !pendingCodes.has(code)) ?? [];
  return problems.map((each) => ({
    ...each,
    severity: each.severity ?? 'warning',
    since: new Date(each.certificate?.sinceMs ?? deployment.healthSince),
  }));
}

export type CronJobProblem = {
  readonly kind: 'failed' | 'overdue';
  readonly job: CronJobStatus;
  readonly since: Date;
};

/** A failure is a problem until a run succeeds, or the job is suspended. */
export function listCronJobProblems({ deployment }: DeploymentFacts): readonly CronJobProblem[] {
  if (deployment === null || goneHealths.includes(deployment.health)) return [];
  return deployment.jobs.flatMap((job): CronJobProblem[] => {
    const { state, nextRunAt, lastRun } = job;
    if (state === 'overdue') {
      const since = new Date(nextRunAt ?? lastRun?.at ?? deployment.healthSince);
      return [{ kind: state, job, since }];
    }
    const hasFailed = lastRun?.state === 'failed' && state !== 'suspended';
    return hasFailed ? [{ kind: 'failed', job, since: new Date(lastRun.at) }] : [];
  });
}

/** The identifiers that the overview lists: the most urgent first, then the newest. */
export function selectUnhealthy(candidates: readonly DeploymentFacts[], nowMs: number): string[] {
  return candidates
    .flatMap((facts) => {
      const priority = getPriority(facts, nowMs);
      return priority === null ? [] : { identifier: facts.request.identifier, ...priority };
    })
    .toSorted(
      (left, right) =>
        left.rank - right.rank ||
        right.since.getTime() - left.since.getTime() ||
        (left.identifier < right.identifier ? -1 : 1),
    )
    .map(({ identifier }) => identifier);
}

const ranks = { outage: 0, critical: 1, warning: 2, namespaceDeleted: 3 };

/** The severity with which the overview lists a deployment. */
export function getSeverity(facts: DeploymentFacts, nowMs: number): Severity {
  const priority = getPriority(facts, nowMs);
  if (priority === null) return 'none';
  return priority.rank <= ranks.critical ? 'critical' : 'warning';
}

type Priority = { readonly rank: number; readonly since: Date };

/** That of the most urgent problem, so that a warning never hides a critical one. */
function getPriority(facts: DeploymentFacts, nowMs: number): Priority | null {
  return listPriorities(facts, nowMs)[0] ?? null;
}

/** Whether exactly one of its problems has the severity of its alert. */
export function hasOneWorstProblem(facts: DeploymentFacts, nowMs: number): boolean {
  const all = listPriorities(facts, nowMs);
  return all.length === 1 || all.filter(({ rank }) => rank <= ranks.critical).length === 1;
}

/** Most urgent first. */
function listPriorities(facts: DeploymentFacts, nowMs: number): Priority[] {
  const change = findChangeProblem(facts, nowMs);
  // The overview shows all dead letters together, as one problem.
  const changes = change === null || change.kind === 'dead-lettered' ? [] : [change];
  const others: readonly { readonly severity?: Severity; readonly since: Date }[] = [
    ...listDriftProblems(facts),
    ...changes,
    ...listCronJobProblems(facts),
    ...listWarnings(facts),
  ];
  const priorities = others.map(({ severity, since }) => ({
    rank: severity === 'critical' ? ranks.critical : ranks.warning,
    since,
  }));
  const all = [getHealthPriority(facts, nowMs), ...priorities].filter((each) => each !== null);
  return all.toSorted((left, right) => left.rank - right.rank);
}

function getHealthPriority(facts: DeploymentFacts, nowMs: number): Priority | null {
  const { deployment } = facts;
  const severity = getHealthSeverity(facts, nowMs);
  if (deployment === null || severity === 'none') return null;
  const since = deployment.healthSince;
  if (isNamespaceDeleted(facts)) return { rank: ranks.namespaceDeleted, since };
  const isDown = severity === 'critical' && deployment.readyReplicas === 0;
  return { rank: isDown ? ranks.outage : ranks[severity], since };
}
