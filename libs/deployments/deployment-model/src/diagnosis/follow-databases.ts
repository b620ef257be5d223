/**
 * Compares a deployment's failure with the outages of its databases. A database is the probable
 * cause if the failure began during its outage, and is of a kind that an outage can cause. Any other
 * current outage is only mentioned. See ADR 0099.
 */
import {
  addCause,
  type Dependant,
  type Diagnosis,
  formatResource,
  type LockWaits,
  type NextStep,
  type Outage,
} from '@windlass/diagnosis';
import { shortName } from '@windlass/team-model';
import { isCrash } from '../health/index.ts';
import { findAppliedSpec, listOutages } from './database-references.ts';
import { findCause, listEditsSince, noHealthyRevision } from './find-cause.ts';
import { listCronJobProblems, normalProgressReasons } from './problems.ts';
import type { DeploymentDetails } from './types.ts';

type Failure = {
  readonly of: 'pods' | 'release' | 'job';
  /** Such as `web is failing`. */
  readonly text: string;
  readonly since: Date;
  /** Whether the program ran, and may have failed because it couldn't connect. */
  readonly mayNeedConnection: boolean;
  /** The Secret without which the pods can't start, if that is the reason. */
  readonly missingSecret: string | undefined;
};

type Context = {
  readonly found: Diagnosis;
  readonly details: DeploymentDetails;
  readonly failure: Failure;
  readonly nowMs: number;
};

/** Kubernetes waits up to 5 minutes before it restarts a container, which then has to get ready. */
const recoveryMs = 360_000;

/** SIGKILL, usually for lack of memory. */
const killedExitCode = 137;

const waitingReasons = new Set([
  ...normalProgressReasons,
  'NotReady',
  'NotStarted',
  'Paused',
  'ProgressDeadlineExceeded',
]);

export function followDatabases(
  found: Diagnosis,
  details: DeploymentDetails,
  nowMs: number,
): Diagnosis {
  const failure = findFailure(found, details);
  const outages = listUsedOutages(details, failure);
  const current = outages.filter(({ state }) => state !== 'recovered');
  const mention = (diagnosis: Diagnosis, outage: Outage) =>
    addCause(diagnosis, describeOther(outage, found, failure));
  if (failure === null) return current.reduce(mention, found);

  const context = { found, details, failure, nowMs };
  const isCause = (outage: Outage) => explainsFailure(outage, context);
  const cause = current.find(isCause) ?? outages.find(isCause);
  const explained = cause === undefined ? found : blameDatabase(cause, context);
  return current.filter((each) => each !== cause).reduce(mention, explained);
}

/** Windlass can't tell whose queries wait, so this changes neither the severity nor the suspect. */
export function mentionLockWaits(found: Diagnosis, database: LockWaits): Diagnosis {
  const hasStep = found.next.some(
    ({ action, target }) => action === 'why' && target?.name === database.name,
  );
  const next = hasStep ? found.next : [...found.next, showDatabase(database)];
  return addCause({ ...found, next }, `Its ${describeDatabase(database, found)}`);
}

/** Null unless the deployment uses this database. */
export function toDependant(
  found: Diagnosis,
  details: DeploymentDetails,
  database: Outage,
): Dependant | null {
  const { identifier: name, namespace } = details.request;
  const failure = findFailure(found, details);
  const isSame = (each: Outage) =>
    each.resourceName === database.resourceName && each.namespace === database.namespace;
  if (!listUsedOutages(details, failure).some(isSame)) return null;
  // After a failed release or job, the pods may be fine.
  return { name, namespace, isFailing: failure?.of === 'pods' };
}

function listUsedOutages(details: DeploymentDetails, failure: Failure | null): Outage[] {
  const { revisions } = details;
  const spec = failure?.of === 'release' ? revisions[0]?.spec : findAppliedSpec(revisions);
  return listOutages(details, spec);
}

/** The failure that the diagnosis is about. Null if it is about something else, or out of date. */
function findFailure(found: Diagnosis, details: DeploymentDetails): Failure | null {
  switch (found.state) {
    case 'degraded':
    case 'progressing':
    case 'suspended':
      return findPodFailure(found, details);
    case 'change-failed':
      return findReleaseFailure(details);
    case 'job-failed':
      return findJobFailure(details);
    default:
      return null;
  }
}

function findPodFailure(found: Diagnosis, details: DeploymentDetails): Failure | null {
  const { deployment, unhealthySince } = details;
  if (deployment === null || deployment.unreadSince !== null) return null;
  const { health, healthReason, healthFacts, healthSince, downSince } = deployment;
  // During a rollout, lost pods only count as a problem after a while, but their owner asks sooner.
  const hasLostPods = downSince !== null && !normalProgressReasons.has(healthReason);
  if (health === 'Healthy' || (found.severity === 'none' && !hasLostPods)) return null;
  const hasCrashed = isCrash(healthReason) && healthReason !== 'OOMKilled';
  return {
    of: 'pods',
    text: `${shortName(found.name)} is failing`,
    since: unhealthySince ?? healthSince,
    mayNeedConnection: hasCrashed || waitingReasons.has(healthReason),
    missingSecret: healthFacts?.missingSecret?.name,
  };
}

function findReleaseFailure({ request, revisions: [newest] }: DeploymentDetails): Failure | null {
  if (newest?.release?.status !== 'failed') return null;
  const { reason, missingSecret } = newest.release;
  return {
    of: 'release',
    text: `The release of ${shortName(request.identifier)} failed`,
    since: newest.endedAt ?? request.updatedAt,
    mayNeedConnection: reason === 'Error' || reason === 'DeadlineExceeded',
    missingSecret,
  };
}

function findJobFailure(details: DeploymentDetails): Failure | null {
  const [problem] = listCronJobProblems(details);
  if (!problem?.job.lastRun) return null;
  const { exitCode, missingSecret } = problem.job.lastRun;
  return {
    of: 'job',
    text: `The job ${problem.job.name} failed`,
    since: problem.since,
    mayNeedConnection: exitCode !== null && exitCode !== killedExitCode,
    missingSecret,
  };
}

function explainsFailure(outage: Outage, context: Context): boolean {
  const { failure } = context;
  const lacksSecret = outage.until === null && failure.missingSecret?.includes(outage.resourceName);
  if (outage.state === 'unknown' || !(failure.mayNeedConnection || lacksSecret)) return false;
  // If the order is too close to tell, a change of the deployment stays the suspect.
  const lagMs = suspectsChange(context) ? 0 : outage.lagMs;
  if (failure.since.getTime() < outage.since.getTime() - lagMs) return false;
  return outage.until === null || isAftermath(outage.until, context);
}

/** Whether an outage that has ended still explains the failure. */
function isAftermath(until: Date, { found, failure, nowMs }: Context): boolean {
  if (failure.since > until) return false;
  if (failure.of !== 'pods') return true;
  const hasNewerPods = found.suspect !== undefined && new Date(found.suspect.at) > until;
  return !hasNewerPods && nowMs - until.getTime() < recoveryMs;
}

function suspectsChange({ details, failure, nowMs }: Context): boolean {
  if (failure.of !== 'pods' || details.deployment === null) return failure.of === 'release';
  // The diagnosis has no suspect until the failure counts as a problem.
  const { suspect, next } = findCause(details.deployment, details.revisions, nowMs);
  return suspect !== undefined || next.some(({ action }) => action === 'rollback');
}

/** Whether the pods that began to fail had worked before the outage, so that no change is at fault. */
function hadWorkedBefore(outage: Outage, context: Context): boolean {
  const { details, failure } = context;
  const { revisions, deployment } = details;
  if (failure.of !== 'pods' || deployment === null) return false;
  if (!suspectsChange(context)) return true;
  // A change can use up the connections, for example with a larger pool.
  if (outage.state === 'exhausted') return false;
  const running = revisions.find(
    ({ status, createdAt }) => status === 'SUCCESS' && createdAt <= failure.since,
  );
  if (running === undefined || listEditsSince(deployment, outage.since).length > 0) return false;
  // Otherwise, a rollback would go back to another database.
  const usedItBefore = listOutages(details, running.previousSpec ?? running.spec).includes(outage);
  return running.wasHealthy && running.createdAt < outage.since && usedItBefore;
}

function blameDatabase(outage: Outage, context: Context): Diagnosis {
  const { found, failure } = context;
  const isChangeCleared = hadWorkedBefore(outage, context);
  const observation = `${failure.text}, and its ${describeDatabase(outage, found)}`;
  const text =
    failure.of === 'pods'
      ? `${observation}. ${adviseOnPods(outage, shortName(found.name), isChangeCleared)}.`
      : observation;
  const own = isChangeCleared ? removeSuspect(found) : found;
  // It would advise to set the database's Secret by hand.
  const { advice: _advice, adviceWithoutTeam: _adviceWithoutTeam, ...rest } = own;
  const ownSteps = rest.next.filter(({ action }) => action !== 'set-secret' && action !== 'why');
  // Even pods that have worked can use up the connections, for example after scaling.
  const isOnlyCause = isChangeCleared && outage.state !== 'exhausted';
  return {
    ...rest,
    ...(isOnlyCause && { externalCause: 'database' }),
    dependency: { name: outage.name, namespace: outage.namespace, text },
    causes: [text, ...rest.causes],
    next: [...suggestDatabase(outage), ...ownSteps.map(({ primary: _primary, ...step }) => step)],
  };
}

function adviseOnPods({ state }: Outage, name: string, isChangeCleared: boolean): string {
  if (state === 'recovered') return 'The pods may need a few minutes, or a restart, to reconnect';
  if (state === 'exhausted') return `The pods of ${name} may be holding them`;
  return isChangeCleared
    ? `A rollback of ${name} is unlikely to help`
    : `A change of ${name} may also be at fault, but check the database first`;
}

function removeSuspect({ suspect, ...found }: Diagnosis): Diagnosis {
  return {
    ...found,
    causes: found.causes.filter((cause) => cause !== suspect?.text && cause !== noHealthyRevision),
    next: found.next.filter(({ action }) => action !== 'rollback' && action !== 'compare'),
  };
}

function suggestDatabase(outage: Outage): NextStep[] {
  if (outage.state === 'gone' || outage.state === 'recovered') return [];
  return [{ ...showDatabase(outage), primary: true }];
}

function showDatabase({ name, namespace }: Outage | LockWaits): NextStep {
  const target = { kind: 'database', name, namespace } as const;
  return { action: 'why', label: `View database ${shortName(name)}`, target };
}

function describeDatabase(database: Outage | LockWaits, { namespace }: Diagnosis): string {
  return `database ${formatResource(database, namespace)} ${database.text}`;
}

function describeOther(outage: Outage, found: Diagnosis, failure: Failure | null): string {
  const text = `Its ${describeDatabase(outage, found)}`;
  if (failure === null || outage.state === 'unknown' || failure.since >= outage.since) return text;
  return failure.of === 'pods'
    ? `${text}, but ${shortName(found.name)} was not healthy before that either`
    : `${text}, but the ${failure.of} failed before that`;
}
