/** Before deployments are deleted, says which volume claims go with them, and which stay. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { mapConcurrently } from '@windlass/base';
import { formatIdentifier } from '@windlass/team-model';
import type { Session } from '../../session.ts';
import { REQUESTS_AT_ONCE_MAX } from '../names.ts';

type Request = Schemas['DeploymentRequest'];
export type Claim = NonNullable<Schemas['DryRun']['volumeClaims']>[number];

/** As long as the API waits for the cluster. Retries during an outage must not hold up a deletion. */
const CHECK_DEADLINE_MS = 10_000;

/**
 * Prints one note for each volume claim, even if several of the deployments use it.
 *
 * @returns the claims of each deployment
 */
export async function noteVolumeClaims(
  session: Session,
  ids: readonly string[],
  deleteData = false,
): Promise<ReadonlyMap<string, readonly Claim[]>> {
  const claimsById = new Map<string, readonly Claim[]>();
  const notes = new Set<string>();
  const found = await mapConcurrently(ids, REQUESTS_AT_ONCE_MAX, async (id) => ({
    id,
    claims: await listClaims(session, id),
  }));
  for (const { id, claims } of found) {
    claimsById.set(id, claims ?? []);
    if (claims === null)
      notes.add(`The volume claims of ${formatIdentifier(id)} could not be checked.`);
    for (const claim of claims ?? [])
      notes.add(`The volume claim ${claim.name} ${describeFate(claim, ids, deleteData)}.`);
  }
  for (const note of notes) session.out.note(note);
  return claimsById;
}

/** Whether a deleted deployment has left volume claims. Also true if that is unknown. */
export async function mayHaveKeptData(session: Session, id: string): Promise<boolean> {
  const claims = await listClaims(session, id);
  return claims === null || claims.some(({ managed }) => managed);
}

/**
 * Null if the claims are unknown. That must not stop the command, because a deletion is accepted
 * during an outage of the cluster, but its dry run isn't.
 */
async function listClaims(session: Session, id: string): Promise<readonly Claim[] | null> {
  const request = await findRequest(session, id);
  if (request === undefined || !mayHaveClaims(request)) return [];
  const params = { path: { id }, query: { dryRun: 'server' } } as const;
  const signal = AbortSignal.timeout(CHECK_DEADLINE_MS);
  const call = session.api.DELETE('/api/v1/deployments/{id}', { params, signal });
  const result = await bodyOf(call).catch(() => null);
  const isDryRun = result !== null && 'valid' in result;
  return isDryRun ? (result.volumeClaims ?? null) : null;
}

async function findRequest({ api }: Session, id: string): Promise<Request | undefined> {
  const params = { query: { identifier: id, limit: 1 } };
  const { items } = await bodyOf(api.GET('/api/v1/deployments/requests', { params }));
  return items[0];
}

function mayHaveClaims({ spec, team, operation, status }: Request): boolean {
  const isUnadopted = operation === 'UNADOPT' && status !== 'FAILURE';
  if (isUnadopted) return false;
  // In a team's namespace, any earlier spec may have created claims.
  return Boolean(team) || spec.volumeClaims !== undefined || spec.volumes !== undefined;
}

function describeFate(
  { managed, usedBy }: Claim,
  ids: readonly string[],
  deleteData: boolean,
): string {
  if (!managed) return "stays, because Windlass didn't create it";
  const deletedUsers = ids.map((id) => `deployment ${id}`);
  const remainingUser = usedBy.find((user) => !deletedUsers.includes(user));
  if (remainingUser !== undefined) return `stays, because ${remainingUser} uses it`;
  if (deleteData) return 'will be deleted permanently';
  return 'stays. A deployment that lists it gets its data. To delete it, repeat this command with --delete-data';
}
