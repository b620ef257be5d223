/** Waits for a change of a deployment, and explains it if it fails. */

import { bodyOf, type Schemas, type WaitedRequest } from '@windlass/api-client';
import { listOperations } from '@windlass/deployment-model/operations';
import { formatIdentifier } from '@windlass/team-model';
import { Failure } from '../../failure.ts';
import type { View } from '../../output.ts';
import type { Session } from '../../session.ts';
import { commandLine, formatSteps } from '../../text/next-steps.ts';
import { inNamespace, type Owner, withId } from '../names.ts';
import { readLog } from '../pods/logs.ts';
import { warnIfRiskNeedsRole } from '../roles.ts';
import { readAdvice, timedOut, type WaitOptions, waitWithProgress } from '../wait.ts';
import { withReleaseCommandLog } from './release.ts';

type Request = Schemas['DeploymentRequest'];
export type Change = { readonly request: Request; readonly changed: boolean };
type Until = 'applied' | 'rollout';

/** Lines of a failed container's log to show. Enough for most stack traces. */
const LAST_LINES = 20;
/** The same as `timeoutSecondsDefault.release` of deployment-model. */
const RELEASE_SECONDS_DEFAULT = 600;

const verbs: Readonly<Record<Request['operation'], string>> = {
  CREATE: 'created',
  UPDATE: 'updated',
  SCALE: 'scaled',
  RESTART: 'restarted',
  PAUSE: 'paused',
  RESUME: 'resumed',
  ROLLBACK: 'rolled back',
  REPLAY: 'replayed',
  DELETE: 'deleted',
  ADOPT: 'adopted',
  UNADOPT: 'unadopted',
};

/** @throws Failure if the change fails or times out. Returns immediately with --no-wait. */
export async function finish(
  anywhere: Session,
  change: Change,
  options: WaitOptions,
): Promise<View> {
  const { request, changed } = change;
  if (!options.wait) return toAcceptedView(change);
  const session = inNamespace(anywhere, request.namespace);
  const timeout = chooseTimeoutMs(request, options);
  const last = await waitForChange(session, change, chooseUntil(change), timeout);
  const { outcome, warnings } = last.waited;
  if (changed || request.status === 'CREATED') session.warn(request.identifier, warnings);
  if (outcome === 'timeout' || outcome === 'interrupted')
    throw timedOut(session, toOwner(request), { ...options, timeout });
  await throwIfFailed(session, change, last);
  return toResultView(session, change, last);
}

export function toAcceptedView(change: Change): View {
  const { request, changed } = change;
  const state = changed ? 'accepted as revision' : 'unchanged: revision';
  return toView(change, request, `${state} ${request.revision}`);
}

/** For a wait that has succeeded. */
export function toResultView(session: Session, change: Change, last: WaitedRequest): View {
  const { outcome, health, message } = last.waited;
  if (outcome !== 'healthy' && health === 'Degraded') session.out.note(`warning: ${message}.`);
  return toView(change, last, describeResult(session, change, last));
}

function toOwner({ identifier }: Request): Owner {
  return { kind: 'deployment', name: identifier };
}

/** @param shown the latest state of the request */
function toView({ request, changed }: Change, shown: Request, text: string): View {
  const name = request.identifier;
  return {
    data: { ...shown, changed },
    names: [`deployment/${name}`],
    lines: [`deployment ${formatIdentifier(name)} ${text}`],
  };
}

function chooseUntil({ request: { operation }, changed }: Change): Until {
  const isPodless = listOperations('isDoneWhenApplied').includes(operation) && changed;
  return isPodless ? 'applied' : 'rollout';
}

/** Unless the user has set --timeout, it is extended by the time that the release may take. */
export function chooseTimeoutMs({ spec: { release } }: Request, options: WaitOptions): number {
  if (options.isTimeoutSet || release === undefined) return options.timeout;
  return options.timeout + (release.timeoutSeconds ?? RELEASE_SECONDS_DEFAULT) * 1_000;
}

/** Prints the progress and the log of the release in the meantime. */
function waitForChange(
  session: Session,
  change: Change,
  until: Until,
  timeoutMs: number,
): Promise<WaitedRequest> {
  const { request, changed } = change;
  const waitForResult = () => {
    const name = formatIdentifier(request.identifier);
    if (changed) session.out.note(`Waiting for revision ${request.revision} of ${name}…`);
    return withReleaseCommandLog(session, change, follow(session, change, until, timeoutMs));
  };
  return waitWithProgress(session, toOwner(request), waitForResult, (signal) =>
    readProgress(session, request, signal),
  );
}

/** One line of progress, or an empty text if there is nothing to say. */
async function readProgress(
  { api, warn }: Session,
  { identifier, revision, spec }: Request,
  signal: AbortSignal,
): Promise<string> {
  const live = await bodyOf(api.GET('/api/v1/deployments/{id}', { ...withId(identifier), signal }));
  if (live.revision >= revision) {
    const lasting = live.warnings.filter(({ code }) => !code.endsWith('-pending'));
    warn(identifier, lasting);
    const route = live.warnings.find(({ code }) => code === 'route-pending');
    return live.health === 'Healthy' && route ? route.message : live.healthMessage;
  }
  // A release shows its own log instead.
  return spec.release === undefined ? 'not applied yet' : '';
}

/** @throws Failure if the wait has ended, but the user didn't get what they asked for */
export async function throwIfFailed(
  session: Session,
  { request, changed }: Change,
  last: WaitedRequest,
): Promise<void> {
  const { outcome, reason, message } = last.waited;
  const owner = toOwner(request);
  const subject = `Revision ${last.revision} of ${formatIdentifier(owner.name)}`;
  if (outcome === 'superseded') throw describeReplacement(session, request, last);
  // The revision isn't at fault, so --rollback-on-failure must not undo it.
  if (outcome === 'degraded' && reason === 'NodeNotResponding') {
    const text = `${subject} is applied, but not healthy. ${message}.`;
    throw new Failure('conflict', text, await readAdvice(session, owner));
  }
  if (outcome === 'failed' || outcome === 'degraded') throw await explain(session, request, last);
  // The image may only have seemed unchanged because an earlier revision with it was still open.
  const isImageMissing =
    !changed && last.revision === request.revision && last.spec.image !== request.spec.image;
  if (isImageMissing) {
    const text = `${request.spec.image} was not deployed, because an earlier revision has failed.`;
    throw new Failure('earlier-change-failed', text, await readAdvice(session, owner));
  }
  if (outcome === 'drifted') {
    throw new Failure('conflict', `${subject} was rolled out, but is not healthy. ${message}.`, {
      notes: [`next: ${commandLine(session.endpoint, 'why', owner)}`],
    });
  }
}

/** @throws Failure if the deployment is paused, so that the change can't take effect */
export function describeResult(
  { endpoint }: Session,
  { request, changed }: Change,
  last: WaitedRequest,
): string {
  const { identifier: name, revision, operation } = request;
  const { outcome, pending = [] } = last.waited;
  const verb = changed ? verbs[operation] : 'unchanged';
  if (pending.length > 0 && outcome !== 'suspended')
    return `${verb}: revision ${last.revision} is applied, but not complete yet. ${pending.join(' ')}`;
  if (outcome === 'healthy') return `${verb}: revision ${last.revision} is healthy`;
  if (outcome === 'unverified')
    return `${verb}: revision ${last.revision} was not verified (0 pods)`;
  if (outcome !== 'suspended') return verb;
  const resume = commandLine(endpoint, 'resume', { name });
  // Kubernetes also scales a paused Deployment.
  if (operation === 'SCALE' && changed)
    return `${verb}, but paused: run \`${resume}\` to verify its pods`;
  const text = `Revision ${revision} was saved but not verified, because deployment ${formatIdentifier(name)} is paused.`;
  throw new Failure('conflict', text, { notes: [`next: ${resume}`] });
}

async function follow(
  { api }: Session,
  { request: { id, revision }, changed }: Change,
  until: Until,
  deadlineMs: number,
): Promise<WaitedRequest> {
  const waitForOwn = () => api.waitForRequest(id, { until, deadlineMs, revision });
  if (changed) return waitForOwn();
  // With `revision`, the wait would fail if an autoscaler has changed the replicas since.
  const last = await api.waitForRequest(id, { until, deadlineMs });
  return last.revision === revision || last.waited.outcome === 'timeout' ? last : waitForOwn();
}

function describeReplacement({ endpoint }: Session, own: Request, last: WaitedRequest): Failure {
  const { identifier: name, revision } = own;
  // Without a later revision, the cause was a change in the cluster.
  const hasLaterRevision = last.revision !== revision;
  const by = hasLaterRevision ? ` by revision ${last.revision}` : '';
  const text = `Revision ${revision} of ${formatIdentifier(name)} was superseded${by}. ${last.waited.message ?? ''}`;
  const next = hasLaterRevision
    ? commandLine(endpoint, 'get', 'revisions', { name })
    : commandLine(endpoint, 'why', toOwner(own));
  return new Failure('superseded', text.trim(), { notes: [`next: ${next}`] });
}

async function explain(session: Session, own: Request, last: WaitedRequest): Promise<Failure> {
  const { identifier: name, waited, error } = last;
  // A failed wait only has a message if the awaited revision has failed, and is no longer the
  // newest. Otherwise, the error is that of the request's newest revision.
  const isAboutOwnRevision = waited.outcome === 'failed' && waited.message !== undefined;
  const { revision } = isAboutOwnRevision ? own : last;
  // The diagnosis only has the steps of the newest revision's error.
  const ownSteps = isAboutOwnRevision ? formatSteps(waited.next, session.endpoint) : [];
  const reason = [waited.reason, waited.message].filter(Boolean).join(', ') || error?.message;
  // Report the failure even if the logs or the next steps can't be fetched.
  const [logLines, { causes, notes, externalCause }] = await Promise.all([
    waited.outcome === 'degraded' ? fetchLastLogLines(session, name).catch(() => []) : [],
    readAdvice(session, { kind: 'deployment', name }),
  ]);
  const code = waited.code ?? 'change-failed';
  if (code === 'unsafe-change') await warnIfRiskNeedsRole(session, name);
  const text = `Revision ${revision} of ${formatIdentifier(name)} failed: ${reason}`;
  return new Failure(code, text, {
    notes: [...ownSteps, ...logLines, ...notes],
    externalCause,
    podCauses: waited.outcome === 'degraded' ? [...logLines, ...causes] : null,
  });
}

/** The API selects the failing container, which has no previous log until it restarts. */
async function fetchLastLogLines(session: Session, name: string): Promise<string[]> {
  const owner = { kind: 'deployment', name } as const;
  const readCurrent = () => readLog(session, owner, { tail: LAST_LINES });
  const log = await readLog(session, owner, { tail: LAST_LINES, previous: true }).catch(
    readCurrent,
  );
  // The failing pods still exist, so saved lines are those of an earlier failure.
  const { pods, container, lines, notice } =
    log.savedRevision === undefined ? log : await readCurrent();
  const source = `container ${container} in pod ${pods.join(', ')}`;
  if (lines.length === 0) return [`the log of ${source} is empty`];
  const notices = notice === undefined ? [] : [notice];
  return [`last log lines of ${source}:`, ...lines.map((line) => `| ${line}`), ...notices];
}
