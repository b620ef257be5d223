/** One-off commands. A run is only a Kubernetes Job: PostgreSQL has nothing but its audit entry. */
import { hash } from 'node:crypto';
import { canonicalJson, shortName } from '@windlass/base';
import * as model from '@windlass/deployment-model';
import { type ObservedJob, type RequestRecord, readJobs } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { fieldManager, jobs, type PodTemplate } from '@windlass/kube';
import { buildNamespaceContext } from '../auth/namespaces.ts';
import { clusterDeadlineMs, fromCluster, orNull, requireKube } from '../cluster/connection.ts';
import { type Caller, toActor, toScope } from '../http/caller.ts';
import { payloadMismatch, toPolicyError, violationProblem } from '../use-cases/errors.ts';
import { readLiveDeployment } from './cluster.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { toError } from './errors.ts';
import { requireRequest } from './find.ts';

type RunContext = { deps: DeploymentDeps; caller: Caller; request: RequestRecord };
type RunBody = Partial<model.JobCommand> & { readonly job?: string };

const activeMax = 5;
/** Each run leaves a Job and a pod in etcd. */
const keptMax = 100;
const startedByName = 'windlass.dev/started-by';
const payloadHashName = 'windlass.dev/payload-hash';
const options = { fieldManager, deadlineMs: clusterDeadlineMs };

/** Finds the request, and not the Deployment: the first release runs before that exists. */
export async function findRunContext(deps: DeploymentDeps, caller: Caller, identifier: string) {
  const request = await requireRequest(deps.requests, toScope(caller), { identifier });
  return { deps, caller, request };
}

/** The deployment's Jobs of all types, or the one with this name. Newest first. */
export function readRuns({ deps, request: { id, namespace } }: RunContext, name?: string) {
  const filter = { namespace, requestId: id, name };
  return fromCluster(readJobs(requireKube(deps.kube), filter, deps.nowMs(), options));
}

export async function requireRun(context: RunContext, name: string) {
  const [run] = await readRuns(context, name);
  if (run !== undefined) return run;
  throw new WindlassError('not-found', `There is no run ${name}. Old runs are deleted.`);
}

/** Omits the command, which may contain a password. */
export function presentRun({ job: { metadata }, result }: Omit<ObservedJob, 'pod'>) {
  const { name = '', creationTimestamp: createdAt = '', labels = {}, annotations = {} } = metadata;
  const { [model.jobLabelNames.type]: type, [model.jobLabelNames.job]: job = null } = labels;
  const { terminationMessage: _message, ...shown } = result;
  return { name, type, job, startedBy: annotations[startedByName] ?? null, createdAt, ...shown };
}

/** The newest start of each deployment. Starts take turns, so that each counts those before it. */
const starts = new Map<string, Promise<unknown>>();

/** @param key the X-Request-ID. It names the Job, so a retry finds that of the first attempt */
export function startRun(context: RunContext, key: string, body: RunBody) {
  const { id, identifier } = context.request;
  const suffix = hash('sha256', canonicalJson([id, context.caller.userId, key])).slice(0, 12);
  const create = () =>
    createRun(context, `${shortName(identifier).slice(0, 46)}-run-${suffix}`, body);
  const start = (starts.get(id) ?? Promise.resolve()).then(create, create);
  starts.set(id, start);
  return start.finally(() => starts.get(id) === start && starts.delete(id));
}

async function createRun(context: RunContext, name: string, body: RunBody) {
  const existing = await readRuns(context);
  const first = existing.find(({ job }) => job.metadata.name === name);
  if (first !== undefined) return toRetry(first, body);
  const { object, program } = await planRun(context, name, body);
  await makeRoom(context, existing, body.job);
  const kube = requireKube(context.deps.kube);
  try {
    await fromCluster(kube.create(jobs, object, { ...options, dryRun: true }));
    await audit(context, 'run.start', `Started ${program} as ${name}`);
    const job = await fromCluster(kube.create(jobs, object, options));
    return { run: presentRun({ job, result: model.readJobResult(job, [], 0) }), isNew: true };
  } catch (error) {
    // Another API process may have handled a retry in the meantime.
    const [raced] = await readRuns(context, name);
    if (raced === undefined) throw error;
    return toRetry(raced, body);
  }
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
  const { id: requestId, identifier, namespace, type, status } = request;
  if (type === 'DELETE' && status !== 'FAILURE') throw toError({ kind: 'deleting' });
  // The UID identifies a Deployment that has lost our annotations.
  const seen = await deps.requests.getDeployment(toScope(caller), identifier);
  const known = seen?.requestId === requestId ? seen : { identifier, namespace, requestId };
  const { live, names } = await readLiveDeployment(deps, known);
  if (live === null) throw conflict('The Deployment is not in the cluster, so nothing can run.');
  const { template = {}, selector } = live.spec ?? {};
  const command = await findCommand(context, model.readOwnership(live.metadata).revision, body);
  const main = model.containerName(names);
  checkRunPolicy(context, template, main, command);
  const job = { ...command, requestId, type: 'run', main, selector } as const;
  const owner = { name: model.objectName(names), uid: live.metadata.uid ?? '' };
  const metadata = {
    name,
    namespace,
    labels: model.toJobLabels(job),
    annotations: { [startedByName]: caller.userId, [payloadHashName]: hashBody(body) },
    ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', ...owner }],
  };
  // Only the program is audited. Arguments can contain passwords, as can a quoted command line.
  const [program = 'a command'] = /^[\w./-]{1,100}$/.exec(body.job ?? job.command[0] ?? '') ?? [];
  return { object: { metadata, spec: model.toJobSpec(template, job) }, program };
}

/** @param revision the one in the cluster: a job must match the pod */
async function findCommand({ deps, request }: RunContext, revision: number, body: RunBody) {
  const { job, command, ...overrides } = body;
  if ((job === undefined) === (command === undefined)) {
    const fields = [{ field: 'command', message: 'must be set if, and only if, job is not' }];
    throw new WindlassError('validation-failed', 'Set either a command or a job.', { fields });
  }
  if (command !== undefined) return { command, ...overrides };
  const applied = await deps.requests.getAwaited(request, revision);
  const found = applied?.spec.jobs?.find(({ name }) => name === job);
  if (found !== undefined) return { ...found, ...overrides };
  throw new WindlassError('not-found', `The deployment has no job named ${job}.`);
}

/** Judges a run as the same change of the Deployment's pod, so it grants no more than a PATCH. */
function checkRunPolicy(
  { deps, caller, request }: RunContext,
  template: PodTemplate,
  main: string,
  { command, resources }: model.JobCommand,
): void {
  const fields = { ...model.readPod(template, main), command, ...(resources && { resources }) };
  const { namespace, team } = buildNamespaceContext(caller, request.namespace);
  // A run names no further Secrets or claims, so their owners don't matter.
  const access = { namespace, isTeam: team?.isOpen === true, databaseOwners: new Map() };
  const context = { ...access, main, present: [template], isSpec: true };
  const problems = model
    .checkPod(model.toPod(fields, main), context, deps.policy)
    .map((finding) => violationProblem({ ...finding, field: model.formatPath(finding.path) }));
  if (problems.length > 0) throw toPolicyError(problems);
}

/** Checks the limits, and lets Kubernetes delete the oldest runs. */
async function makeRoom({ deps, request }: RunContext, all: readonly ObservedJob[], job?: string) {
  const shown = all.map(presentRun);
  const same = shown.find((run) => run.active && run.job === job);
  if (same !== undefined) throw conflict(`The job ${job} is already running as ${same.name}.`);
  const runs = shown.filter(({ type }) => type === 'run');
  const active = runs.filter((run) => run.active).map(({ name }) => name);
  if (active.length >= activeMax) {
    throw conflict(
      `At most ${activeMax} commands can run at once. Stop one: ${active.join(', ')}.`,
    );
  }
  const expired = { spec: { ttlSecondsAfterFinished: 0 } };
  for (const { name } of runs.slice(keptMax - 1).filter((run) => !run.active)) {
    const key = { namespace: request.namespace, name };
    await orNull(requireKube(deps.kube).mergePatch(jobs, key, expired, options));
  }
}

/** Does nothing if the run has finished, so that its log stays. */
export async function stopRun(context: RunContext, name: string) {
  const run = presentRun(await requireRun(context, name));
  if (!run.active) return run;
  await audit(context, 'run.stop', `Stopped ${name}`);
  // The reason why a pod couldn't start would disappear with it.
  const cause =
    (run.state === 'failed' && run.message) || `was stopped by ${context.caller.userId}`;
  const key = { namespace: context.request.namespace, name };
  const kube = requireKube(context.deps.kube);
  await fromCluster(kube.mergePatch(jobs, key, model.toStopPatch(cause), options));
  return run;
}

function audit({ deps, caller, request }: RunContext, action: string, detail: string) {
  const entry = { action, detail, target: request.identifier, namespace: request.namespace };
  return deps.journal.audit({ ...toActor(caller), ...entry, revision: null, outcome: 'accepted' });
}

function conflict(detail: string): WindlassError {
  return new WindlassError('conflict', detail);
}
