/** One-off commands. A run is only a Kubernetes Job: PostgreSQL has nothing but its audit entry. */
import { hash } from 'node:crypto';
import { canonicalJson, formatNames, shortName } from '@windlass/base';
import * as model from '@windlass/deployment-model';
import { type ObservedJob, type RequestRecord, readJobs } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { type Deployment, fieldManager, jobs } from '@windlass/kube';
import { buildNamespaceContext } from '../auth/namespaces.ts';
import {
  clusterDeadlineMs as deadlineMs,
  fromCluster,
  orNull,
  requireKube,
} from '../cluster/connection.ts';
import { type Caller, toActor } from '../http/caller.ts';
import { payloadMismatch, toPolicyError, violationProblem } from '../use-cases/errors.ts';
import { readLiveDeployment } from './cluster.ts';
import type { DeploymentDeps as Deps } from './dependencies.ts';
import { toError } from './errors.ts';

type RunBody = Partial<model.JobCommand> & { readonly job?: string };

const activeMax = 5;
/** Each run leaves a Job and a pod in etcd. */
const keptMax = 100;
const startedByName = 'windlass.dev/started-by';
const payloadHashName = 'windlass.dev/payload-hash';
const write = { fieldManager, deadlineMs };

/** The deployment's Jobs of all types, or the one with this name. Newest first. */
export function readRuns(deps: Deps, { id, namespace }: RequestRecord, name?: string) {
  const filter = { namespace, requestId: id, name };
  return fromCluster(readJobs(requireKube(deps.kube), filter, deps.nowMs(), { deadlineMs }));
}

export async function requireRun(deps: Deps, request: RequestRecord, name: string) {
  const [run] = await readRuns(deps, request, name);
  if (run !== undefined) return run;
  throw new WindlassError('not-found', `There is no run ${name}. Old runs are deleted.`);
}

/** Omits the command, which may contain a password. */
export function presentRun({ job: { metadata }, result }: Omit<ObservedJob, 'pod'>) {
  const { name = '', creationTimestamp: createdAt = '', labels = {}, annotations } = metadata;
  const { terminationMessage: _message, ...shown } = result;
  const type = model.jobTypes.find((each) => each === labels[model.jobLabelNames.type]) ?? 'run';
  const [job = null, startedBy = null] = [
    labels[model.jobLabelNames.job],
    annotations?.[startedByName],
  ];
  return { name, type, job, startedBy, createdAt, ...shown };
}

/** The newest start of each deployment. Starts take turns, so that each counts those before it. */
const starts = new Map<string, Promise<unknown>>();

/** @param key the X-Request-ID. It names the Job, so a retry finds the first attempt's */
export function startRun(
  deps: Deps,
  caller: Caller,
  request: RequestRecord,
  key: string,
  body: RunBody,
) {
  const suffix = hash('sha256', canonicalJson([request.id, caller.userId, key])).slice(0, 12);
  const name = `${shortName(request.identifier).slice(0, 46)}-run-${suffix}`;
  const create = () => createRun(deps, caller, request, name, body);
  const start = (starts.get(request.id) ?? Promise.resolve()).then(create, create);
  starts.set(request.id, start);
  return start.finally(() => starts.get(request.id) === start && starts.delete(request.id));
}

async function createRun(
  deps: Deps,
  caller: Caller,
  request: RequestRecord,
  name: string,
  body: RunBody,
) {
  const { id: requestId, namespace } = request;
  const payloadHash = hash('sha256', canonicalJson(body));
  const toRetry = (run: ObservedJob) => {
    if (run.job.metadata.annotations?.[payloadHashName] !== payloadHash) throw payloadMismatch();
    return { run: presentRun(run), isNew: false };
  };
  const existing = await readRuns(deps, request);
  const first = existing.find(({ job }) => job.metadata.name === name);
  if (first !== undefined) return toRetry(first);
  if (request.type === 'DELETE' && request.status !== 'FAILURE')
    throw toError({ kind: 'deleting' });
  const { live, names } = await readLiveDeployment(deps, { ...request, requestId });
  if (live === null)
    throw conflict('The Deployment is not in the cluster, so it has no pod to run the command in.');
  const { template = {}, selector } = live.spec ?? {};
  const options = {
    ...(await findCommand(deps, request, live, body)),
    requestId,
    type: 'run' as const,
  };
  const main = model.containerName(names);
  checkRunPolicy(deps, caller, live, main, options);
  const runs = existing.map(presentRun);
  checkLimits(
    runs.filter(({ active }) => active),
    body.job,
  );
  const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: model.objectName(names) };
  const metadata = {
    name,
    namespace,
    labels: model.toJobLabels(options),
    annotations: { [startedByName]: caller.userId, [payloadHashName]: payloadHash },
    ownerReferences: [{ ...owner, uid: live.metadata.uid ?? '' }],
  };
  const object = { metadata, spec: model.toJobSpec(template, { ...options, main, selector }) };
  const kube = requireKube(deps.kube);
  for (const old of runs
    .filter(({ type, active }) => type === 'run' && !active)
    .slice(keptMax - 1)) {
    const expired = { spec: { ttlSecondsAfterFinished: 0 } };
    await orNull(kube.mergePatch(jobs, { namespace, name: old.name }, expired, write));
  }
  try {
    await fromCluster(kube.create(jobs, object, { ...write, dryRun: true }));
    // Only the program is recorded. Arguments can contain passwords, as can a quoted command line.
    const program = /^[\w./-]{1,100}$/.exec(options.command[0] ?? '')?.[0] ?? 'a command';
    await audit(deps, caller, request, 'run.start', `Started ${body.job ?? program} as ${name}`);
    const job = await fromCluster(kube.create(jobs, object, write));
    return { run: presentRun({ job, result: model.readJobResult(job, [], 0) }), isNew: true };
  } catch (error) {
    // Another API process may have handled a retry in the meantime.
    const [raced] = await readRuns(deps, request, name);
    if (raced === undefined) throw error;
    return toRetry(raced);
  }
}

/** A job comes from the revision that is in the cluster, like the pod. */
async function findCommand(deps: Deps, request: RequestRecord, live: Deployment, body: RunBody) {
  const { job, command, ...overrides } = body;
  if ((job === undefined) === (command === undefined)) {
    const fields = [
      { field: 'command', message: 'is required, unless job is set, and excludes it' },
    ];
    throw new WindlassError('validation-failed', 'Set either a command or a job.', { fields });
  }
  if (command !== undefined) return { command, ...overrides };
  const applied = await deps.requests.getAwaited(
    request,
    model.readOwnership(live.metadata).revision,
  );
  const found = applied?.spec.jobs?.find(({ name }) => name === job);
  if (found !== undefined) return { ...found, ...overrides };
  throw new WindlassError('not-found', `The deployment has no job named ${job}.`);
}

/** Judges a run as the same change of the Deployment's pod, so it grants no more than a PATCH. */
function checkRunPolicy(
  deps: Deps,
  caller: Caller,
  live: Deployment,
  main: string,
  { command, resources }: model.JobCommand,
): void {
  const template = live.spec?.template ?? {};
  const changed = model.toPod(
    { ...model.readPod(template, main), command, ...(resources && { resources }) },
    main,
  );
  const { namespace, team } = buildNamespaceContext(caller, live.metadata.namespace ?? '');
  // A run names no further Secrets or claims, so their owners don't matter.
  const context = { namespace, isTeam: team?.isOpen === true, databaseOwners: new Map(), main };
  const error = toPolicyError(
    model
      .checkPod(changed, { ...context, present: [template], isSpec: true }, deps.policy)
      .map((finding) => violationProblem({ ...finding, field: model.formatPath(finding.path) })),
  );
  if (error !== null) throw error;
}

function checkLimits(active: readonly ReturnType<typeof presentRun>[], job?: string): void {
  const same = active.find((run) => run.job === job);
  if (same !== undefined) throw conflict(`The job ${job} is already running as ${same.name}.`);
  const names = active.filter(({ type }) => type === 'run').map(({ name }) => name);
  if (names.length < activeMax) return;
  throw conflict(
    `At most ${activeMax} commands can run at once. Wait, or stop one of ${formatNames(names, activeMax)}.`,
  );
}

/** Does nothing if the run has finished, so that its log stays. */
export async function stopRun(deps: Deps, caller: Caller, request: RequestRecord, name: string) {
  const run = await requireRun(deps, request, name);
  const { active, state, message } = run.result;
  if (!active) return presentRun(run);
  await audit(deps, caller, request, 'run.stop', `Stopped ${name}`);
  // The reason why a pod couldn't start would disappear with it.
  const patch = model.toStopPatch(
    (state === 'failed' && message) || `was stopped by ${caller.userId}`,
  );
  const key = { namespace: request.namespace, name };
  await fromCluster(requireKube(deps.kube).mergePatch(jobs, key, patch, write));
  return presentRun(run);
}

function audit(deps: Deps, caller: Caller, request: RequestRecord, action: string, detail: string) {
  const entry = { action, detail, target: request.identifier, namespace: request.namespace };
  return deps.journal.audit({ ...toActor(caller), ...entry, revision: null, outcome: 'accepted' });
}

function conflict(detail: string): WindlassError {
  return new WindlassError('conflict', detail);
}
