/** One-off commands. A run is only a Kubernetes Job: PostgreSQL has nothing but its audit entry. */

import { hash } from 'node:crypto';
import { canonicalJson } from '@windlass/base';
import {
  createClusterReader,
  makeRoomForJob,
  readJobs,
  readReservedUses,
} from '@windlass/deployment-cluster';
import {
  checkLivePod,
  checkRunQuota,
  containerName,
  type DeploymentSpec,
  describePodUse,
  describeReservedUse,
  formatPath,
  isDeleted,
  type JobCommand,
  jobLabelNames,
  keepRunResult,
  listPodOrigins,
  type ObservedJob,
  planDatabaseWait,
  readJobResult,
  readOwnership,
  readPod,
  toEndPatch,
  toJobLabels,
  toJobSpec,
  toPod,
  toStopPatch,
} from '@windlass/deployment-model';
import type { RequestRecord } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { fieldManager, jobs } from '@windlass/kube';
import type { PodTemplate } from '@windlass/kube-model';
import { shortenUserName, shortName } from '@windlass/team-model';
import { type AuditData } from '@windlass/team-store';
import {
  clusterDeadlineMs,
  fromCluster,
  orNull,
  requireKube,
} from '../common/cluster/connection.ts';
import { type Caller, toActor, toScope } from '../common/http/caller.ts';
import { payloadMismatch, toPolicyError, violationProblem } from '../common/use-cases/errors.ts';
import { buildNamespaceContext } from '../tenancy/authorization/namespaces.ts';
import { readLiveDeployment } from './cluster.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { toError } from './errors.ts';
import { requireRequest } from './find.ts';
import { checkSize } from './policy.ts';

type RunContext = { deps: DeploymentDeps; caller: Caller; request: RequestRecord };
type Run = ReturnType<typeof presentRun>;
type RunBody = JobCommand & { readonly job?: string };

const activeMax = 5;
/** Each run leaves a Job and a pod in etcd. */
const keptMax = 100;
/** A start that was audited this long ago has created its Job, or has failed. */
const startingMsMax = 2 * clusterDeadlineMs;
const startedByName = 'windlass.dev/started-by';
const payloadHashName = 'windlass.dev/payload-hash';
const options = { fieldManager, deadlineMs: clusterDeadlineMs };

/** Finds the request, and not the Deployment: the first release runs before that exists. */
export async function findRunContext(
  deps: DeploymentDeps,
  caller: Caller,
  identifier: string,
): Promise<RunContext> {
  const request = await requireRequest(deps.requests, toScope(caller), { identifier });
  return { deps, caller, request };
}

/** The deployment's Jobs of all types, or the one with this name. Newest first. */
export function readRuns(
  { deps, request: { id, namespace } }: RunContext,
  name?: string,
): Promise<ObservedJob[]> {
  const filter = { namespace, requestId: id, name };
  return fromCluster(readJobs(requireKube(deps.kube), filter, deps.nowMs(), options));
}

/** @throws `not-found` */
export async function requireRun(context: RunContext, name: string): Promise<ObservedJob> {
  const [run] = await readRuns(context, name);
  if (run !== undefined) return run;
  throw new WindlassError('not-found', `There is no run ${name}. Old runs are deleted.`);
}

/** Omits the command, which may contain a password. */
export function presentRun({ job: { metadata }, pod, result }: ObservedJob) {
  const { name = '', creationTimestamp: createdAt = '', labels = {}, annotations = {} } = metadata;
  const { [jobLabelNames.type]: type, [jobLabelNames.job]: job = null } = labels;
  const { terminationMessage: _message, ...shown } = result;
  const [startedBy, node] = [annotations[startedByName] ?? null, pod?.spec?.nodeName ?? null];
  return { name, type, job, startedBy, node, createdAt, ...shown };
}

type StartedRun = {
  readonly run: Run;
  /** False if an earlier attempt with the same key has started the run. */
  readonly isNew: boolean;
};

/** @param key the X-Request-ID. It names the Job, so a retry finds that of the first attempt */
export async function startRun(
  context: RunContext,
  key: string,
  body: RunBody,
): Promise<StartedRun> {
  const { deps, caller, request } = context;
  const excess = checkSize(body);
  if (excess !== null) throw excess;
  const suffix = hash('sha256', canonicalJson([request.id, caller.userId, key])).slice(0, 12);
  const name = `${shortName(request.identifier).slice(0, 46)}-run-${suffix}`;
  const since = new Date(Math.max(+request.createdAt, deps.nowMs() - startingMsMax));
  const existing = await readRuns(context);
  const first = existing.find(({ job }) => job.metadata.name === name);
  if (first !== undefined) return toRetry(first, body);
  const object = await planRun(context, name, body);
  await requireRoom(context, object.spec.template);
  await removeOldRuns(context, existing);
  const kube = requireKube(deps.kube);
  const started = body.job ? `job ${body.job}` : describeProgram(body.command ?? body.args);
  const detail = `Started ${started} as ${name}; ${describePodUse(object.spec.template)}`;
  const entry = { ...toEntry(context, 'run.start', detail), data: { name, job: body.job ?? null } };
  try {
    const admitted = await fromCluster(makeRoomForJob(kube, object, options));
    await deps.journal.auditIf(entry, since, (recent) => {
      if (recent.some((each) => each['name'] === name)) return false;
      checkLimits(existing.map(presentRun), recent, body.job);
      return true;
    });
    const job = await fromCluster(kube.create(jobs, keepRunResult(object, admitted), options));
    return {
      run: presentRun({ job, pod: undefined, result: readJobResult(job, [], 0) }),
      isNew: true,
    };
  } catch (error) {
    // A concurrent retry may have created it.
    const [raced] = await readRuns(context, name);
    if (raced === undefined) throw error;
    return toRetry(raced, body);
  }
}

/** Only the program is audited. Options and other arguments can contain passwords, as can a quoted command line. */
export function describeProgram(command?: readonly string[]): string {
  return /^[\w./][\w./-]{0,99}$/.exec(command?.[0] ?? '')?.[0] ?? 'a command';
}

/**
 * @param origins from `listPodOrigins`
 * @throws `policy-violation` unless the caller could change the pod `present` into `pod`
 */
export async function admitPod(
  { policy, kube, findDatabase }: DeploymentDeps,
  { caller, namespace, main }: { caller: Caller; namespace: string; main: string },
  pod: PodTemplate,
  origins: readonly PodTemplate[],
  present = pod,
): Promise<void> {
  const isTeam = buildNamespaceContext(caller, namespace).team?.isOpen === true;
  // A command names no further Secrets or volume claims, so their owners don't matter.
  const access = { namespace, isTeam, databaseOwners: new Map(), present: [present] };
  const found = checkLivePod(pod, origins, { ...access, main, isSpec: true }, policy);
  const problems = found.map((each) => violationProblem({ ...each, field: formatPath(each.path) }));
  if (problems.length > 0) throw toPolicyError(problems);

  const scope = { namespace, deadlineMs: clusterDeadlineMs };
  const cluster = createClusterReader(requireKube(kube), scope);
  const reserved = await fromCluster(
    readReservedUses(cluster, present, (secret) => findDatabase(secret, namespace)),
  );
  if (reserved.length > 0) throw toPolicyError(reserved.map(describeReservedUse));
}

/** @throws `refused-by-kubernetes` if the pod can never fit. Kubernetes would still accept its Job. */
async function requireRoom({ deps, request: { namespace } }: RunContext, pod: PodTemplate) {
  const scope = { namespace, deadlineMs: clusterDeadlineMs };
  const quotas = await fromCluster(createClusterReader(requireKube(deps.kube), scope).listQuotas());
  const problem = checkRunQuota(quotas ?? [], pod.spec);
  if (problem !== null) throw new WindlassError('refused-by-kubernetes', problem);
}

/** @param recent the audit entries of recent starts, so that a run counts before its Job exists */
function checkLimits(listed: readonly Run[], recent: readonly AuditData[], job?: string): void {
  const starting = recent
    .map((start) => ({ name: start['name'], job: start['job'] ?? null, type: 'run' }))
    .filter(({ name }) => !listed.some((run) => run.name === name));
  const active = [...listed.filter((run) => run.active), ...starting];
  const same = active.find((run) => run.job === job);
  if (same !== undefined) throw conflict(`The job ${job} is already running as ${same.name}.`);
  const names = active.filter(({ type }) => type === 'run').map(({ name }) => name);
  if (names.length < activeMax) return;
  throw conflict(`At most ${activeMax} commands can run at once. Stop one: ${names.join(', ')}.`);
}

function toRetry(run: ObservedJob, body: RunBody) {
  if (run.job.metadata.annotations?.[payloadHashName] !== hashBody(body)) throw payloadMismatch();
  return { run: presentRun(run), isNew: false };
}

function hashBody(body: RunBody): string {
  return hash('sha256', canonicalJson(body));
}

async function planRun(context: RunContext, name: string, body: RunBody) {
  const { deps, caller, request } = context;
  const { id: requestId, identifier, namespace } = request;
  if (isDeleted(request)) throw toError({ kind: 'deleting' });
  const { live, names } = await readLiveDeployment(deps, { identifier, namespace, requestId });
  if (live === null) throw conflict('The deployment is not in the cluster, so nothing can run.');
  const { template = {}, selector } = live.spec ?? {};
  const { revision } = readOwnership(live.metadata);
  // The spec of the revision in the cluster, because a job must match the pod.
  const declared = (await deps.requests.getAwaited(request, revision))?.spec;
  const chosen = findCommand(declared, body);
  const main = containerName(names);
  // Judged as the same change of the Deployment's pod, so a run grants no more than a PATCH.
  const resources = chosen.resources && { resources: chosen.resources };
  const { command, args } = chosen;
  const fields = { ...readPod(template, main), command, args, ...resources };
  const origins = listPodOrigins(template, live, main, declared?.image);
  await admitPod(deps, { caller, namespace, main }, toPod(fields, main), origins, template);
  const job = {
    ...chosen,
    requestId,
    type: 'run',
    main,
    selector,
    declared: declared && toPod(declared, main).spec,
    wait: planDatabaseWait(declared, namespace, deps.manifestSettings.databaseWaitImage),
  } as const;
  const owner = { name: live.metadata.name ?? '', uid: live.metadata.uid ?? '' };
  const metadata = {
    name,
    namespace,
    labels: toJobLabels(job),
    annotations: { [startedByName]: caller.userId, [payloadHashName]: hashBody(body) },
    ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', ...owner }],
  };
  return { metadata, spec: toJobSpec(template, job) };
}

function findCommand(spec: DeploymentSpec | undefined, body: RunBody) {
  const { job, command, args, ...overrides } = body;
  const hasCommand = command !== undefined || args !== undefined;
  if (hasCommand === (job !== undefined)) {
    const message = job
      ? "can't be set together with job"
      : 'is required, unless args or job is set';
    const fields = [{ field: args && !command ? 'args' : 'command', message }];
    throw new WindlassError('validation-failed', 'Set either a command or a job.', { fields });
  }
  if (hasCommand) {
    return {
      ...(command && { command: command.map(escapeVariables) }),
      ...(args && { args: args.map(escapeVariables) }),
      ...overrides,
    };
  }
  const found = spec?.jobs?.find(({ name }) => name === job);
  if (found !== undefined) return { ...found, ...overrides };
  const names = spec?.jobs?.map(({ name }) => name).join(', ') || 'none';
  throw new WindlassError('not-found', `There is no job ${job}. The deployment's jobs: ${names}.`);
}

/** Kubernetes would replace `$$` with `$`, and `$(NAME)` with a variable. */
function escapeVariables(word: string): string {
  return word.replaceAll('$', '$$$$');
}

/** Lets Kubernetes delete the oldest runs. Injected sidecars only stay in the newest, for their logs. */
async function removeOldRuns(context: RunContext, all: readonly ObservedJob[]) {
  const finished = all.filter((run) => !run.result.active && presentRun(run).type === 'run');
  const expiry = { spec: { ttlSecondsAfterFinished: 0 } };
  for (const [index, run] of finished.entries()) {
    const patch = index >= keptMax - 1 ? expiry : index >= activeMax && toEndPatch(run);
    if (patch) await patchRun(context, run, patch);
  }
}

/** A finished run keeps its pod and its log, unless an injected sidecar still runs. */
export async function stopRun(context: RunContext, name: string): Promise<Run> {
  const run = await requireRun(context, name);
  const { active, state, message } = run.result;
  // The reason why a pod couldn't start would disappear with it.
  const cause =
    (state === 'failed' && message) || `was stopped by ${shortenUserName(context.caller.userId)}`;
  const patch = active ? toStopPatch(cause) : toEndPatch(run);
  if (patch !== null) {
    // The dry run keeps a rejected stop from being audited as `accepted`.
    await patchRun(context, run, patch, { dryRun: true });
    await context.deps.journal.audit(toEntry(context, 'run.stop', `Stopped ${name}`));
    await patchRun(context, run, patch);
  }
  return presentRun(run);
}

function patchRun(
  { deps, request: { namespace } }: RunContext,
  { job }: ObservedJob,
  patch: object,
  { dryRun = false } = {},
) {
  const key = { namespace, name: job.metadata.name ?? '' };
  return orNull(requireKube(deps.kube).mergePatch(jobs, key, patch, { ...options, dryRun }));
}

function toEntry({ caller, request }: RunContext, action: string, detail: string) {
  const entry = { action, detail, target: request.identifier, namespace: request.namespace };
  return { ...toActor(caller), ...entry, revision: null, outcome: 'accepted' };
}

function conflict(detail: string): WindlassError {
  return new WindlassError('conflict', detail);
}
