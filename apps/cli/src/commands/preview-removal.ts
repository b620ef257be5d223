/**
 * In a preview, the files are the whole truth: `up` removes the deployments that an earlier `up` has
 * created, and that they no longer have.
 *
 * A request keeps the idempotency key of its creation, so that key marks the deployments of `up`.
 * Unlike a label, it restarts no pod, and neither a later change nor an export affects it.
 */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { newUuid, required, shortName } from '@windlass/base';
import { isProblem } from '../failure.ts';
import type { Session } from '../session.ts';
import type { Document } from '../text/documents.ts';
import { assertValid, deleteDeployment } from './deployments.ts';
import type { Removal } from './dry-run.ts';
import { isDeleted } from './names.ts';
import type { WaitOptions } from './wait.ts';

type Request = Schemas['DeploymentRequest'];

const KEY_PREFIX = 'preview-up-';

export function createUpKey(): string {
  return KEY_PREFIX + newUuid();
}

/** Changes nothing. @throws Failure if a deletion would be rejected */
export async function planRemovals(
  session: Session,
  documents: readonly Document[],
): Promise<Removal[]> {
  const removals: Removal[] = [];
  for (const request of await listObsolete(session, documents))
    removals.push({ request, effects: await dryRunRemoval(session, request) });
  return removals;
}

async function dryRunRemoval(session: Session, { identifier }: Request) {
  const params = { path: { id: identifier }, query: { dryRun: 'server' } } as const;
  const call = bodyOf(session.api.DELETE('/api/v1/deployments/{id}', { params }));
  const dryRun = await call.catch((error: unknown) => {
    // As in `checkFirst`, an installation without dry runs can still deploy.
    if (isProblem(error, 'permission-missing')) return null;
    throw error;
  });
  if (dryRun === null) return undefined;
  if (!('valid' in dryRun)) throw new Error('the API ignored the dry run');
  assertValid(session, dryRun);
  return dryRun.effects;
}

/** Includes those whose deletion hasn't finished, because they still have their hosts. */
async function listObsolete(
  { api, preview }: Session,
  documents: readonly Document[],
): Promise<Request[]> {
  const { namespace } = required(preview, 'the preview of up');
  const all = api.list('/api/v1/deployments/requests', { query: { namespace } });
  const kept = documents.flatMap(({ kind, name }) => (kind === 'deployment' ? name : []));
  return (await Array.fromAsync(all))
    .filter((request) => request.requestId.startsWith(KEY_PREFIX) && !isDeleted(request))
    .filter(({ identifier }) => !kept.includes(identifier));
}

/** Waits even with --no-wait, because the files may need their hosts and their part of the quota. */
export async function removeObsolete(
  session: Session,
  removals: readonly Removal[],
  options: WaitOptions,
): Promise<void> {
  for (const { request } of removals) {
    const { identifier, spec } = request;
    const data = spec.volumeClaims ? ' Its volume claims stay until the preview closes.' : '';
    session.out.note(
      `Removing deployment ${shortName(identifier)}, because the files no longer have it.${data}`,
    );
    session.out.print(await deleteDeployment(session, identifier, { ...options, wait: true }));
  }
}
