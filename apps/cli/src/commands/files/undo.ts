/** `apply --rollback-on-failure`: returns the deployments of a file to their earlier revisions. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import { mapConcurrently } from '@windlass/base';
import { formatIdentifier } from '@windlass/team-model';
import { Failure, isProblem, toFailure } from '../../failure.ts';
import type { Session } from '../../session.ts';
import { type AppliedFile, type FileDeployment, isDeployment } from '../../text/file-progress.ts';
import { findRevision } from '../deployments/find-revision.ts';
import { printDataWarning } from '../deployments/release.ts';
import { chooseTimeoutMs, finish } from '../deployments/rollout.ts';
import { withId } from '../names.ts';
import type { WaitOptions } from '../wait.ts';
import type { Verdict } from './file-verdict.ts';

type Request = Schemas['DeploymentRequest'];

/** Its rollback, or else the end of a sentence about why it has none. */
type Attempt = { readonly document: FileDeployment } & (
  | { readonly request: Request }
  | { readonly result: string }
);

export type Undone = { readonly hasChanged: boolean; readonly notes: readonly string[] };

/** Far below the API's limit on waits. */
const AT_ONCE_MAX = 50;

export async function undoFile(
  session: Session,
  file: AppliedFile,
  { objection }: Verdict,
  options: WaitOptions,
): Promise<Undone> {
  const deployments = file.documents.filter(isDeployment);
  const targets = deployments.filter(needsRollback);
  if (objection !== null || targets.length === 0) {
    const reason = objection ?? explainNoTarget(deployments);
    return { hasChanged: false, notes: [`Nothing was rolled back: ${reason}.`] };
  }
  session.out.note('The file has failed. Rolling back…');
  // All start before any is awaited, because one may only become healthy together with another.
  const attempts = await mapConcurrently(targets, AT_ONCE_MAX, (each) =>
    tryToStart(session, each, options),
  );
  const results = await mapConcurrently(attempts, AT_ONCE_MAX, (each) =>
    tryToFinish(session, each, options),
  );
  // A deployment can only take back its host once the other one has returned it.
  for (const [position, attempt] of attempts.entries()) {
    if (!('result' in attempt) || attempt.result !== ADDRESS_TAKEN) continue;
    results[position] = await tryToFinish(
      session,
      await tryToStart(session, attempt.document, options),
      options,
    );
  }
  const kept = deployments.filter(
    ({ changed, versions }) => changed && versions.earlierRevision === null,
  );
  return {
    hasChanged: true,
    notes: [...results, ...kept.map((each) => toSentence(each, explainKept(each)))],
  };
}

const ADDRESS_TAKEN = 'could not be rolled back: another deployment has its earlier host.';

/** A revision that has failed has changed nothing, unless a worker has given up halfway. */
function needsRollback({ state, versions, result }: FileDeployment): boolean {
  const { earlierRevision, appliedRevision } = versions;
  const isUntouched =
    state === 'failed' && appliedRevision === earlierRevision && !result.deadLettered;
  return earlierRevision !== null && !isUntouched;
}

function explainNoTarget(deployments: readonly FileDeployment[]): string {
  if (deployments.some(({ changed, versions }) => changed && versions.isInLaterFile))
    return 'a later file has its deployments';
  const hasStayed = deployments.some(({ versions }) => versions.earlierRevision !== null);
  return hasStayed ? 'no rollout has started' : 'no existing deployment was changed';
}

function explainKept({ versions }: FileDeployment): string {
  return `is ${versions.isInLaterFile ? 'in a later file' : 'new'}, and was left as it is.`;
}

function toSentence({ name }: FileDeployment, result: string): string {
  return `Deployment ${formatIdentifier(name)} ${result}`;
}

async function tryToStart(
  session: Session,
  document: FileDeployment,
  options: WaitOptions,
): Promise<Attempt> {
  try {
    return { document, request: await startRollback(session, document, options) };
  } catch (error) {
    const isTaken =
      isProblem(error, 'conflict') &&
      error.errors.some(({ field }) => field.startsWith('ingress.'));
    return { document, result: isTaken ? ADDRESS_TAKEN : describeError(session, error) };
  }
}

async function tryToFinish(
  session: Session,
  attempt: Attempt,
  options: WaitOptions,
): Promise<string> {
  const { document } = attempt;
  if ('result' in attempt) return toSentence(document, attempt.result);
  const result = await finish(session, { request: attempt.request, changed: true }, options).then(
    () => describeRollback(document),
    (error: unknown) => describeError(session, error),
  );
  return toSentence(document, result);
}

function describeRollback({ state, versions }: FileDeployment): string {
  const { revision, earlierRevision, appliedRevision } = versions;
  const hasOnlyWaited = state === 'waiting' && appliedRevision === earlierRevision;
  return hasOnlyWaited
    ? `keeps the spec of revision ${earlierRevision}. Its waiting revision ${revision} was cancelled.`
    : `was rolled back to revision ${earlierRevision}.`;
}

function describeError({ advice }: Session, error: unknown): string {
  return `could not be rolled back: ${toFailure(error, advice).message}`;
}

async function startRollback(
  session: Session,
  document: FileDeployment,
  options: WaitOptions,
): Promise<Request> {
  const { api } = session;
  const { result: own, state, versions } = document;
  // The rollback would stop a migration halfway.
  if (state === 'applying' && own.spec.release !== undefined) {
    const deadlineMs = chooseTimeoutMs(own, options);
    await api.waitForRequest(own.id, { until: 'applied', deadlineMs, revision: versions.revision });
  }
  const target = await findRevision(
    api,
    own.identifier,
    (each) => each.revision === versions.earlierRevision,
  );
  if (target === null)
    throw new Failure('not-found', `Revision ${versions.earlierRevision} is no longer kept.`);
  // The user has asked in advance to go back, and so also to the earlier database.
  const query = { acceptRisk: 'data-swap' };
  const request = await changeUnlessNewer(
    session,
    { ...own, revision: versions.revision },
    (params) =>
      bodyOf(
        api.POST('/api/v1/deployments/{id}/rollback', {
          params: { ...params, query },
          body: { revision: target.revision },
        }),
      ),
  );
  printDataWarning(session, request);
  // A rollback usually keeps the number of replicas.
  const { replicas, autoscale } = target.spec;
  const isAutoscaled = autoscale !== undefined && replicas > 0 && own.spec.replicas > 0;
  if (replicas === request.spec.replicas || isAutoscaled) return request;
  await api.waitForRequest(request.id, {
    until: 'applied',
    deadlineMs: options.timeout,
    revision: request.revision,
  });
  return changeUnlessNewer(session, request, (params) =>
    bodyOf(api.POST('/api/v1/deployments/{id}/scale', { params, body: { replicas } })),
  );
}

type Parameters = {
  readonly path: { readonly id: string };
  readonly header: { readonly 'If-Match': string };
};

/** A request's tag also changes when its revision finishes, which happens only once. */
const ATTEMPTS_MAX = 2;

/** Sends a change that fails if somebody else has made one since this revision. */
async function changeUnlessNewer(
  { api }: Session,
  { id, identifier, revision }: Request,
  send: (params: Parameters) => Promise<Request | Schemas['DryRun']>,
): Promise<Request> {
  for (let attempts = 1; ; attempts += 1) {
    const read = api.GET('/api/v1/deployments/requests/{id}', withId(id));
    const latest = await bodyOf(read);
    if (latest.revision !== revision)
      throw new Failure('superseded', `Revision ${latest.revision} was made in the meantime.`);
    const header = { 'If-Match': (await read).response.headers.get('etag') ?? '*' };
    try {
      const response = await send({ path: { id: identifier }, header });
      if ('valid' in response) throw new Error('the API returned a dry run that was not requested');
      return response;
    } catch (error) {
      if (!isProblem(error, 'version-mismatch') || attempts === ATTEMPTS_MAX) throw error;
    }
  }
}
