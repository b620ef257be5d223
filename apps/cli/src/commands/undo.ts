/** `apply --rollback-on-failure`: returns the deployments that it has changed to their revisions. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatIdentifier } from '@windlass/base';
import { Failure, toFailure } from '../failure.ts';
import type { Session } from '../session.ts';
import { findRevision } from './find-revision.ts';
import { withId } from './names.ts';
import { printDataWarning } from './release.ts';
import { type Change, finish } from './rollout.ts';
import type { WaitOptions } from './wait.ts';

type Request = Schemas['DeploymentRequest'];

/** Returns the failure, with the result of each rollback instead of its next steps. */
export async function undoChanges(
  session: Session,
  changes: readonly Change[],
  failure: Failure,
  options: WaitOptions,
): Promise<Failure> {
  const requests = changes.flatMap(({ request, changed }) => (changed ? request : []));
  const objection = findObjection(requests, failure);
  if (objection !== null) {
    const notes = [...failure.notes, `Nothing was rolled back: ${objection}.`];
    return new Failure(failure.code, failure.message, { notes });
  }
  session.out.note('A rollout has failed. Rolling back…');
  // Together, so that one that hangs doesn't delay the others.
  const results = await Promise.all(
    requests.map(async (request) => {
      const result = await undo(session, request, options).catch(
        (error: unknown) => `could not be rolled back: ${toFailure(error, session.advice).message}`,
      );
      return `Deployment ${formatIdentifier(request.identifier)} ${result}`;
    }),
  );
  // The next steps and the number of ready pods are out of date.
  const causes = failure.podCauses ?? failure.notes;
  return new Failure(failure.code, failure.message, { notes: [...causes, ...results] });
}

/** Why all deployments keep their version. Rolling back only the others would mix two versions. */
function findObjection(requests: readonly Request[], { externalCause }: Failure): string | null {
  const isAllNew = requests.every(({ operation }) => operation === 'CREATE');
  if (isAllNew) return 'no existing deployment was changed';
  if (externalCause === undefined) return null;
  return `the pods fail because of a ${externalCause}, so a rollback is unlikely to help`;
}

async function undo(session: Session, own: Request, options: WaitOptions): Promise<string> {
  const { api } = session;
  const target = own.operation === 'CREATE' ? null : await findEarlierRevision(session, own);
  if (target === null) return 'is new, and was left as it is.';
  const body = { revision: target.revision };
  let params = await requireLatest(session, own);
  // The user has asked in advance to go back, and so also to the earlier database.
  const back = { params: { ...params, query: { acceptRisk: 'data-swap' as const } }, body };
  let request = await bodyOf(api.POST('/api/v1/deployments/{id}/rollback', back));
  printDataWarning(session, request);
  // A rollback usually keeps the number of replicas.
  const { replicas, autoscale } = target.spec;
  const isAutoscaled = autoscale !== undefined && replicas > 0 && own.spec.replicas > 0;
  if ('spec' in request && replicas !== request.spec.replicas && !isAutoscaled) {
    const { id, revision } = request;
    await api.waitForRequest(id, { until: 'applied', deadlineMs: options.timeout, revision });
    params = await requireLatest(session, request);
    const init = { params, body: { replicas } };
    request = await bodyOf(api.POST('/api/v1/deployments/{id}/scale', init));
  }
  if ('valid' in request) throw new Error('the API returned a dry run that was not requested');
  await finish(session, { request, changed: true }, options);
  return `was rolled back to revision ${target.revision}.`;
}

/** The last one that was applied. */
function findEarlierRevision({ api }: Session, { identifier, revision }: Request) {
  return findRevision(
    api,
    identifier,
    (each) => each.revision < revision && each.status === 'SUCCESS',
  );
}

/** The parameters of a change that fails if somebody else has made one since this revision. */
async function requireLatest({ api }: Session, { id, identifier, revision }: Request) {
  const read = api.GET('/api/v1/deployments/requests/{id}', withId(id));
  const latest = await bodyOf(read);
  const tag = (await read).response.headers.get('etag');
  if (latest.revision !== revision)
    throw new Failure('superseded', `Revision ${latest.revision} was made in the meantime.`);
  return { path: { id: identifier }, header: { 'If-Match': tag ?? '*' } };
}
