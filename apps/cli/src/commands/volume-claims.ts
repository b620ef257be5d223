/** Before deployments are deleted, says which volume claims go with them, and which stay. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import type { Session } from '../session.ts';

type Request = Schemas['DeploymentRequest'];
type Claim = NonNullable<Schemas['DryRun']['volumeClaims']>[number];
type Deletion = { readonly ids: readonly string[]; readonly deleteData: boolean };

const LEFT_OVER = "is left over. Deleting again doesn't remove it";

/** Prints one note for each volume claim, even if several of the deployments use it. */
export async function noteVolumeClaims(
  session: Session,
  ids: readonly string[],
  deleteData = false,
): Promise<void> {
  const notes = new Map<string, string>();
  for (const id of ids) {
    for (const { name, note } of await describeClaims(session, id, { ids, deleteData })) {
      // The deletion of another deployment may still remove a claim that this one has left over.
      const keepsEarlierNote = note === LEFT_OVER && notes.has(name);
      if (!keepsEarlierNote) notes.set(name, note);
    }
  }
  for (const [name, note] of notes) session.out.note(`The volume claim ${name} ${note}.`);
}

/** What the deletion does to each claim of one deployment. */
async function describeClaims(
  session: Session,
  id: string,
  deletion: Deletion,
): Promise<{ readonly name: string; readonly note: string }[]> {
  const request = await findRequest(session, id);
  if (request === undefined || !mayHaveClaims(request)) return [];
  const claims = await dryRunDeletion(session, id);
  if (claims === null) {
    const listed = request.spec.volumeClaims ?? [];
    return listed.map(({ name }) => ({ name, note: 'was not checked' }));
  }
  return claims.map((claim) => ({
    name: claim.name,
    note: describeFate(claim, request, deletion),
  }));
}

async function findRequest({ api }: Session, id: string): Promise<Request | undefined> {
  const params = { query: { identifier: id, limit: 1 } };
  const { items } = await bodyOf(api.GET('/api/v1/deployments/requests', { params }));
  return items[0];
}

function mayHaveClaims({ spec, status }: Request): boolean {
  // After a failure, an earlier spec is running, which may have claims that this one lacks.
  if (status === 'FAILURE') return true;
  const { volumeClaims = [], volumes } = spec;
  return volumeClaims.length > 0 || volumes !== undefined;
}

/**
 * Returns the deployment's claims, or null if the dry run fails. That must not stop the command,
 * because a deletion is accepted during an outage of the cluster, but its dry run isn't.
 */
async function dryRunDeletion({ api }: Session, id: string): Promise<readonly Claim[] | null> {
  const params = { path: { id }, query: { dryRun: 'server' } } as const;
  const result = await bodyOf(api.DELETE('/api/v1/deployments/{id}', { params })).catch(() => null);
  if (result === null) return null;
  const isDryRun = 'valid' in result;
  return isDryRun ? (result.volumeClaims ?? []) : [];
}

function describeFate({ usedBy }: Claim, request: Request, { ids, deleteData }: Deletion): string {
  const deletedUsers = ids.map((id) => `deployment ${id}`);
  const remainingUser = usedBy.find((user) => !deletedUsers.includes(user));
  if (remainingUser !== undefined) return `stays, because ${remainingUser} uses it`;
  if (!deleteData) return 'stays. A deployment that lists it gets its data';
  const isAlreadyDeleted = request.type === 'DELETE' && request.status !== 'FAILURE';
  return isAlreadyDeleted ? LEFT_OVER : 'will be deleted permanently';
}
