/**
 * In a preview, the files are the whole truth: `up` removes the deployments that an earlier `up` has
 * created, and that they no longer have.
 *
 * A request keeps the idempotency key of its creation, so that key marks the deployments of `up`.
 * Unlike a label, it restarts no pod, and neither a later change nor an export affects it.
 */
import type { Schemas } from '@windlass/api-client';
import { required } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import type { Session } from '../../session.ts';
import type { Document } from '../../text/documents.ts';
import { deleteDeployment } from '../deployments/deployments.ts';
import { checkFile, type Outgoing, throwIfRejected, UP_KEY_PREFIX } from '../files/send-file.ts';
import { isDeleted } from '../names.ts';
import type { WaitOptions } from '../wait.ts';

type Request = Schemas['DeploymentRequest'];

/** Includes those whose deletion hasn't finished, because they still have their hosts. */
export async function listObsolete(
  { api, preview }: Session,
  documents: readonly Document[],
): Promise<Request[]> {
  const { namespace } = required(preview, 'the preview of up');
  const all = api.list('/api/v1/deployments/requests', { query: { namespace } });
  const kept = documents.flatMap(({ kind, name }) => (kind === 'deployment' ? name : []));
  return (await Array.fromAsync(all))
    .filter((request) => request.requestId.startsWith(UP_KEY_PREFIX) && !isDeleted(request))
    .filter(({ identifier }) => !kept.includes(identifier));
}

/**
 * Waits even with --no-wait, because the files may need their hosts and their part of the quota.
 *
 * @throws Failure if the files would be rejected afterwards. Then nothing was removed
 */
export async function removeObsolete(
  session: Session,
  outgoing: Outgoing,
  obsolete: readonly Request[],
  options: WaitOptions,
): Promise<void> {
  if (obsolete.length === 0) return;
  const dryRun = await checkFile(
    session,
    outgoing,
    obsolete.map(({ identifier }) => identifier),
  );
  // With `rbac.dryRun: false`, the cluster denies the API what it allows the workers.
  const rejected = dryRun.documents.map(({ index, problems }) => ({
    index,
    problems: problems.filter(({ code }) => code !== 'permission-missing'),
  }));
  throwIfRejected(session, outgoing.documents, rejected);
  for (const { identifier, spec } of obsolete) {
    const data = spec.volumeClaims ? ' Its volume claims stay until the preview closes.' : '';
    session.out.note(
      `Removing deployment ${shortName(identifier)}, because the files no longer have it.${data}`,
    );
    session.out.print(await deleteDeployment(session, identifier, { ...options, wait: true }));
  }
}
