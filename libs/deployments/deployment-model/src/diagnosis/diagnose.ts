/** Explains the state of a deployment. Every severity comes from problems.ts. */

import { formatCount } from '@windlass/base';
import {
  addCause,
  type Diagnosis,
  describeDeletedNamespace,
  describeUnknownHealth,
  type Finding,
  formatSince,
  formatTotals,
  type NextStep,
  type PartSummary,
  runbook,
  showEvents,
  showLogs,
  toDiagnosis,
  toTile,
} from '@windlass/diagnosis';
import { isNodeReason } from '@windlass/kube-model';
import { describePrerequisites } from '../files/plan-waits.ts';
import { getShownHealth, ShownHealth } from '../health/index.ts';
import { keptSeconds } from '../jobs/index.ts';
import { getReplayRole } from '../requests/replay-role.ts';
import { mentionCalledChanges } from './called-changes.ts';
import { addDataWarning } from './data-warning.ts';
import { removeDeadEnds } from './dead-ends.ts';
import { explainEarlierFailure } from './earlier-failure.ts';
import { explainWarning } from './explain-warning.ts';
import {
  describeLastChange,
  findCause,
  formatRevision,
  listEditsSince,
  showChanges,
  toSuspect,
} from './find-cause.ts';
import { followDatabases, mentionLockWaits } from './follow-databases.ts';
import { describeJob, explainCronJobProblem } from './jobs.ts';
import {
  type DeploymentFacts,
  type DriftProblem,
  findChangeProblem,
  getHealthSeverity,
  isNamespaceDeleted,
  isReleasing,
  listCronJobProblems,
  listDriftProblems,
  listWarnings,
} from './problems.ts';
import { adviseOnFacts, getSteps, getTitle, hasStarted, healthStates } from './reasons.ts';
import type { DeploymentDetails, Observed, Revision } from './types.ts';
import { explainUnfinishedFile } from './unfinished-file.ts';

type Context = DeploymentDetails & { readonly nowMs: number };
type Explanation = Omit<Finding, 'severity' | 'state' | 'since'>;

export function diagnoseDeployment(details: DeploymentDetails, nowMs: number): Diagnosis {
  const own = removeDeadEnds(explainState(details, nowMs), details);
  const withOutages = followDatabases(own, details, nowMs);
  const withLockWaits = (details.lockWaits ?? []).reduce(mentionLockWaits, withOutages);
  return addDataWarning(mentionCalledChanges(withLockWaits, details, nowMs), details, nowMs);
}

function explainState(details: DeploymentDetails, nowMs: number): Diagnosis {
  const { request, deployment } = details;
  const context = { ...details, nowMs };
  const { identifier: name, namespace, userId } = request;
  const stillWorks = describeReadyPods(details);
  const subject = { kind: 'deployment', name, namespace, userId, stillWorks } as const;
  if (deployment !== null && isNamespaceDeleted(details)) {
    return toDiagnosis(subject, {
      ...describeDeletedNamespace(namespace, deployment.healthSince, nowMs),
      severity: getHealthSeverity(details, nowMs),
      causes: ['To restore the deployment, create the namespace again, then restart or adopt it'],
    });
  }
  const health = deployment === null ? explainAbsence(context) : explainHealth(deployment, context);
  const change = explainUnfinishedFile(details, nowMs) ?? explainChange(context);
  const jobs = listCronJobProblems(details).map((each) => explainCronJobProblem(each, nowMs));
  const [main = change ?? health, ...others] = [
    health,
    listDriftProblems(details).map((each) => explainDrift(each, details)),
    change ?? [],
    jobs,
    listWarnings(details).map(explainWarning),
  ]
    .flat()
    .filter(({ severity }) => severity !== 'none')
    .toSorted((left, right) => Number(isCritical(right)) - Number(isCritical(left)));
  return toDiagnosis(subject, change ? main : addPendingRevision(main, details), others);
}

function isCritical({ severity }: Pick<Finding, 'severity'>): boolean {
  return severity === 'critical';
}

/** Until its first revision is applied, a deployment has no health, but the list has its row. */
function countFirstRevisions(candidates: readonly DeploymentFacts[], nowMs: number) {
  const all = candidates.filter(
    ({ deployment, request }) => deployment === null && request.type !== 'DELETE',
  );
  const failed = all.filter(({ request }) => request.status === 'FAILURE').length;
  const releasing = all.filter((each) => isReleasing(each, nowMs)).length;
  return { total: all.length, failed, releasing, pending: all.length - failed - releasing };
}

/** Whether some of its pods are not ready, or have just restarted, although nothing has changed. */
function isUnstable({ deployment }: DeploymentFacts): boolean {
  return (
    deployment?.rolloutSince === null && getShownHealth(deployment) === ShownHealth.Progressing
  );
}

/** The summary line and the tile for deployments in the overview. */
export function summarizeDeployments(
  byHealth: Readonly<Partial<Record<ShownHealth, number>>>,
  candidates: readonly DeploymentFacts[],
  nowMs: number,
): PartSummary {
  const releasing = candidates.filter((each) => isReleasing(each, nowMs));
  const first = countFirstRevisions(candidates, nowMs);
  const total = Object.values(byHealth).reduce((sum, count) => sum + count, first.total);
  const progressing = byHealth.Progressing ?? 0;
  // The candidates also include deployments whose health is shown as Unknown.
  const unstable = Math.min(progressing, candidates.filter(isUnstable).length);
  const counts = {
    degraded: (byHealth.Degraded ?? 0) + first.failed,
    missing: byHealth.Missing ?? 0,
    unstable,
    releasing: releasing.length,
    rolling: progressing - unstable + first.pending,
    paused: byHealth.Suspended ?? 0,
    deleting: byHealth.Deleting ?? 0,
    stopped: byHealth.Stopped ?? 0,
    unknown: byHealth.Unknown ?? 0,
  };
  const byLabel = Object.entries(counts).map(
    ([key, count]) => [key === 'rolling' ? 'rolling out' : key, count] as const,
  );
  return {
    summary: formatTotals(total, byLabel, 'all healthy'),
    counts: { total, healthy: byHealth.Healthy ?? 0, ...counts },
    tile: toTile('healthy', [
      [byHealth.Healthy ?? 0, 'healthy', 'healthy'],
      [counts.degraded, 'critical', 'degraded'],
      [counts.missing, 'critical', 'missing'],
      [counts.unstable, 'progress', 'unstable'],
      [counts.rolling + first.releasing, 'progress', 'rolling out'],
      [counts.deleting, 'progress', 'deleting'],
      [counts.paused, 'quiet', 'paused'],
      [counts.stopped, 'quiet', 'stopped'],
      [counts.unknown, 'quiet', 'unknown'],
    ]),
  };
}

function explainDrift({ drift, ...problem }: DriftProblem, details: DeploymentDetails): Finding {
  const { reason, kind, name, message: summary } = drift;
  // While a revision is open, the same file only waits for that revision.
  const open = details.revisions.find(({ status }) => status === 'OPEN');
  const wait = open === undefined ? '' : `wait until revision ${open.revision} has finished, then `;
  const repair = `To repair it, ${wait}apply the deployment's file again`;
  const [symptom, advice] = (
    {
      ObjectMissing: [
        'is missing',
        kind === 'PersistentVolumeClaim'
          ? "Restore the claim. To continue without its data, apply the deployment's file, and accept the risk of data loss"
          : `${repair}. That doesn't restore what others had added to it`,
      ],
      ObjectDeleting: [
        'is being deleted',
        kind === 'PersistentVolumeClaim'
          ? 'Copy its data now: it is lost when its last pod stops'
          : `${repair}, once it is gone`,
      ],
      ObjectReplaced: [
        'was replaced',
        "Delete it with kubectl, then apply the deployment's file again",
      ],
      ObjectChanged: [
        'differs from the spec',
        `${repair}. To keep the change, add it to the file first`,
      ],
      PartlyApplied: ['is partly changed', `${repair}, once the cause of that failure is fixed`],
      AutoscalerInactive: [
        'is inactive',
        'Check that the cluster has a metrics server, and that every container has a CPU request',
      ],
      VolumeNotExpanded: [
        'has not grown',
        "Ask an admin to check the claim's events and its storage driver. Some drivers only expand a volume while no pod uses it",
      ],
      LoadBalancerPending: [
        'has no external address',
        "Ask an admin to check the Service's events, and whether the cluster provides load balancers",
      ],
    } as const
  )[reason];
  const title = `The ${kind} ${name} ${symptom}`;
  return { ...problem, state: 'degraded', title, summary, advice, next: [runbook('object-drift')] };
}

/** Without this, the health would seem to apply to a revision that isn't applied yet. */
function addPendingRevision(health: Finding, { deployment, revisions }: DeploymentDetails) {
  const open = revisions.findLast(({ status }) => status === 'OPEN');
  if (open === undefined || open.operation === 'DELETE' || deployment === null) return health;
  const next = [...(health.next ?? []), ...listErrorSteps(open)];
  return addCause({ ...health, next }, describePending(open));
}

function describePending({ revision, error, waitsFor }: Revision): string {
  if (waitsFor)
    return `Revision ${revision} is waiting for ${describePrerequisites(waitsFor.prerequisites)}`;
  return error === null
    ? `Revision ${revision} is waiting for a worker`
    : `Revision ${revision} is being retried: ${error.message}`;
}

function listErrorSteps({ error }: Pick<Revision, 'error'>): readonly NextStep[] {
  return error?.next ?? [];
}

function explainAbsence({ request, revisions: [newest], nowMs }: Context): Finding {
  const isDeletion = request.type === 'DELETE';
  const finding = {
    severity: 'none',
    state: 'pending',
    since: request.updatedAt,
    title: isDeletion ? 'Removed from the cluster' : 'Not in the cluster yet',
    summary: `The last request was ${formatSince(request.updatedAt, nowMs)} ago`,
  } as const;
  if (newest?.status !== 'OPEN' || isDeletion) return finding;
  const next = newest.waitsFor ? [] : [...listErrorSteps(newest), runbook('changes-not-applied')];
  return { ...finding, causes: [describePending(newest)], next };
}

function explainHealth(observed: Observed, context: Context): Finding {
  const { healthSince: since, unreadSince } = observed;
  const { nowMs } = context;
  const severity = getHealthSeverity(context, nowMs);
  const state = healthStates[getShownHealth(observed)];
  const explanation = explainLastKnownHealth(observed, context, severity !== 'none');
  const finding = { severity, state, since, ...explanation };
  if (severity === 'none') {
    const shown = unreadSince === null ? finding : describeUnknownHealth(state, unreadSince, nowMs);
    // The explanation of a problem already includes the edits that caused it.
    return { ...shown, causes: [...listOutsideEdits(observed, context), ...(shown.causes ?? [])] };
  }
  if (unreadSince === null) return finding;
  const age = formatSince(unreadSince, nowMs);
  return addCause(finding, `This was last checked ${age} ago and may be out of date`);
}

function explainLastKnownHealth(
  observed: Observed,
  context: Context,
  isProblem: boolean,
): Explanation {
  const { revisions, nowMs } = context;
  const health = getShownHealth(observed);
  const age = formatSince(observed.healthSince, nowMs);
  if (health === ShownHealth.Suspended) return explainPause(observed, context, isProblem);
  if (health === ShownHealth.Missing) {
    return {
      title: 'Missing from the cluster',
      summary: `The Kubernetes Deployment was deleted or relabelled ${age} ago`,
      ...adviseOnMissing(context),
    };
  }
  if (health === ShownHealth.Deleting) {
    const title = isProblem ? `Deletion has been stuck for ${age}` : `Deleting for ${age}`;
    return { title, summary: observed.healthMessage, next: [runbook('deletion-blocked')] };
  }
  if (isProblem) return explainFailure(observed, context);
  const earlier = explainEarlierFailure(observed.revision, revisions, nowMs);
  const hasOnlyJobs = health === ShownHealth.Stopped && observed.jobs.length > 0;
  return {
    title: hasOnlyJobs ? 'Only runs jobs' : `${health} for ${age}`,
    summary: observed.healthMessage,
    causes: [
      ...revisions.slice(0, 1).map((each) => describeLastChange(each, nowMs)),
      ...earlier.causes,
      ...observed.jobs.map((job) => describeJob(job, nowMs)),
    ],
    next: earlier.next,
  };
}

function explainFailure(observed: Observed, context: Context): Explanation {
  const { revisions, exitCode, nowMs } = context;
  const { healthSince, healthReason, healthMessage, readyReplicas, downSince } = observed;
  const health = getShownHealth(observed);
  const { next, hasWorked = false, ...cause } = findCause(observed, revisions, nowMs);
  const [age, downAge] = [healthSince, downSince ?? healthSince].map((at) =>
    formatSince(at, nowMs),
  );
  const duration = downAge === age ? '' : ` for ${downAge}`;
  const outage = readyReplicas === 0 ? `, with no pods ready${duration}` : '';
  const advice = adviseOnFacts(observed, context);
  return {
    title: getTitle(observed, exitCode, hasWorked),
    summary: `${health} for ${age}${outage} (${healthReason}). ${healthMessage}`,
    ...cause,
    ...advice,
    next: [...getSteps(observed), ...(advice.next ?? []), ...next],
  };
}

function explainPause(observed: Observed, context: Context, isProblem: boolean): Explanation {
  const { healthSince, replicas, readyReplicas } = observed;
  const { pods, revisions, nowMs } = context;
  const paused = {
    title: isProblem ? `Paused with ${readyReplicas} of ${replicas} pods ready` : 'Paused',
    summary: `The rollout was paused ${formatSince(healthSince, nowMs)} ago, so changes do not reach the pods`,
  };
  const resume = { action: 'resume', label: 'Resume' } as const;
  if (isNodeReason(observed.healthReason))
    return { ...paused, summary: observed.healthMessage, next: [...getSteps(observed), resume] };
  // Otherwise, the health of a paused deployment doesn't reflect its pods.
  const failing = pods?.filter((pod) => pod.reason !== null && pod.deletedAt === null) ?? [];
  if (!isProblem && failing.length === 0) return { ...paused, next: [resume] };
  const hasLog = failing.length === 0 || failing.some(({ reason }) => hasStarted(reason));
  const count = formatCount(failing.length, 'pod is', 'pods are');
  const { causes, next, suspect } = findCause(observed, revisions, nowMs);
  return {
    ...paused,
    ...(suspect && { suspect }),
    causes: [
      ...failing.slice(0, 1).map((pod) => `${count} not running (${pod.reason})`),
      ...causes,
    ],
    next: [showEvents, ...(hasLog ? [showLogs] : []), ...next, resume],
  };
}

/** A restart recreates the Deployment from the spec, but the spec of an adopted one is incomplete. */
function adviseOnMissing({ request, adopted }: Context): Partial<Explanation> {
  const { type, error } = request;
  // During a deletion, no other change is accepted. The deletion's finding has the next steps.
  if (type === 'DELETE') return {};
  const ifIntended =
    'If this was intended, or it only reappeared after a Windlass restore, delete or unadopt it';
  if (adopted === null) {
    // A relabelled Deployment blocks the name, and the error explains what to do.
    if (error?.code === 'foreign-object') return { causes: [ifIntended] };
    return { causes: [ifIntended], next: [{ action: 'restart', label: 'Restart to recreate it' }] };
  }
  const { name, container, managedBy } = adopted;
  const object = { name, container, ...(managedBy === 'Helm' && { from: 'helm' }) };
  const condition = 'after you have applied its manifest';
  return {
    causes: ['Windlass cannot recreate it, because it was adopted', ifIntended],
    advice: 'To restore it, apply its manifest with kubectl, then adopt it again',
    next: [{ action: 'adopt', label: 'Adopt it again', object, condition }],
  };
}

/** A healthy deployment can differ from its revision. */
function listOutsideEdits(observed: Observed, { request, revisions, nowMs }: Context): string[] {
  const { replicas, revision } = observed;
  // Edits from before an adoption are part of its revision.
  const images = listEditsSince(observed, request.createdAt)
    .filter(({ fields }) => fields.some((field) => field.endsWith('].image')))
    .map(
      ({ manager, at }) =>
        `${manager} changed an image outside of Windlass ${formatSince(at, nowMs)} ago`,
    );
  // Kubernetes doesn't record who has scaled to 0.
  const { spec } = revisions.find((each) => each.revision === revision) ?? {};
  const desired = spec?.replicas ?? replicas;
  if (desired === replicas || (spec?.autoscale && desired > 0 && replicas > 0)) return images;
  return [`It was scaled from ${desired} to ${replicas} outside of Windlass`, ...images];
}

function explainChange(context: Context): Finding | null {
  const { request, revisions, deadLetter, deployment, nowMs } = context;
  const problem = findChangeProblem(context, nowMs);
  const revision = revisions.findLast(({ status }) => status === 'OPEN') ?? revisions[0];
  // An old failure is no longer a problem, but it still explains why nothing is running.
  const explainsAbsence = request.status === 'FAILURE' && deployment === null;
  if (revision?.release && isReleasing(context, nowMs))
    return explainRelease(revision, revision.release, nowMs);
  if (revision === undefined || (problem === null && !explainsAbsence)) return null;
  const since = problem?.since ?? request.updatedAt;
  const age = formatSince(since, nowMs);
  const suspect = toSuspect('Affected change:', revision, nowMs);
  const finding = {
    severity: problem === null ? 'none' : 'warning',
    since,
    causes: [suspect.text],
    suspect,
  } as const;
  if (problem?.kind === 'overdue') {
    return {
      ...finding,
      state: 'change-waits',
      title: `A change has been pending for ${age}`,
      summary: describePending(revision),
      next: [
        ...listErrorSteps(revision),
        runbook(revision.error === null ? 'changes-not-applied' : 'dead-letters'),
      ],
    };
  }
  const reason = request.error?.message ?? 'the reason is unknown';
  const original = revisions.find(({ operation }) => operation !== 'REPLAY');
  const requiredRole = getReplayRole(original?.operation ?? null);
  const replay =
    deadLetter !== null && problem !== null
      ? ([
          { action: 'replay', label: 'Replay', id: deadLetter, requiredRole },
          { action: 'drop', label: 'Drop', id: deadLetter },
          runbook('dead-letters'),
        ] as const)
      : [];
  const failed = revision.release?.status === 'failed' ? revision.release : null;
  // Without an exit code, it was stopped or never started, and has no log.
  const hasLog = failed !== null && failed.exitCode !== null;
  const isLogKept = nowMs - since.getTime() < keptSeconds * 1_000;
  const log = hasLog && isLogKept ? [showReleaseCommandLog(failed)] : [];
  return {
    ...finding,
    state: 'change-failed',
    ...(request.error && { errorCode: request.error.code }),
    title: failed === null ? 'The last change failed' : 'The last release failed',
    summary: `Revision ${revision.revision} failed ${age} ago: ${reason}`,
    next: [
      ...listErrorSteps(request),
      ...log,
      ...(failed === null ? [] : [runbook('release-failed')]),
      showChanges(revision),
      ...replay,
      ...(request.error?.parameters?.quota ? [runbook('quota')] : []),
    ],
  };
}

function explainRelease(
  revision: Revision,
  release: NonNullable<Revision['release']>,
  nowMs: number,
): Finding {
  const since = new Date(release.startedAt);
  return {
    severity: 'none',
    state: 'releasing',
    since,
    title: `Releasing for ${formatSince(since, nowMs)}`,
    summary: `New pods start when the release of ${formatRevision(revision, nowMs)} has succeeded`,
    causes: revision.error === null ? [] : [describePending(revision)],
    next: release.uid === null ? [] : [showReleaseCommandLog(release)],
  };
}

function showReleaseCommandLog({ job }: { readonly job: string }) {
  return { action: 'run-logs', label: 'View the log of the release', id: job } as const;
}

/** Such as `3 pods of revision 40 are ready`. Null if none is, or if that is unknown. */
function describeReadyPods(details: DeploymentDetails): string | null {
  const { deployment, pods } = details;
  if (deployment === null || (pods === null && deployment.unreadSince !== null)) return null;
  const ready = pods?.filter((pod) => pod.ready && pod.deletedAt === null);
  const count = ready?.length ?? deployment.readyReplicas;
  if (count === 0) return null;
  const [revision = null, ...others] = new Set(ready?.map((pod) => pod.revision));
  const which = revision === null || others.length > 0 ? '' : ` of revision ${revision}`;
  return `${formatCount(count, 'pod')}${which} ${count === 1 ? 'is' : 'are'} ready`;
}
