/**
 * Checks the user's role before a command asks a question, or makes the first of several changes.
 * The API checks each request again. For deployments and databases, `resolveName` does this.
 */
import { bodyOf, type Schemas } from '@windlass/api-client';
import {
  acceptRiskRole,
  describeMissingRole,
  includesRole,
  type TeamRole,
} from '@windlass/team-model';
import { Failure } from '../failure.ts';
import type { Session } from '../session.ts';
import { inNamespace, lookUpName, withId } from './names.ts';

type Me = Schemas['Me'];

/** Undefined in a shared namespace, and in those of other teams. */
export function findRole({ namespaces }: Me, namespace: string): TeamRole | undefined {
  return namespaces.find(({ name }) => name === namespace)?.role;
}

/** @throws Failure if the user is a member of the namespace, but has a lower role */
export function assertRole(me: Me, namespace: string, needed: TeamRole): void {
  const role = findRole(me, namespace);
  if (role === undefined || includesRole(role, needed)) return;
  throw new Failure('forbidden', describeMissingRole(role, namespace, needed));
}

/** The error suggests --accept-risk to every role. Never throws, because it only adds to an error. */
export async function warnIfRiskNeedsRole({ api, out }: Session, id: string): Promise<void> {
  const [me, deployment] = await Promise.all([
    api.me().catch(() => null),
    bodyOf(api.GET('/api/v1/deployments/{id}', withId(id))).catch(() => null),
  ]);
  if (me === null || deployment === null) return;
  const role = findRole(me, deployment.namespace);
  if (role === undefined || includesRole(role, acceptRiskRole)) return;
  out.note(
    `warning: You are a ${role} in ${deployment.namespace}. --accept-risk needs the role ${acceptRiskRole}.`,
  );
}

/** @throws for the first dead letter that needs a higher role */
export async function assertRoleForDeadLetters(
  session: Session,
  ids: readonly string[],
  getNeededRole: (letter: Schemas['DeadLetter']) => TeamRole,
): Promise<void> {
  // A single request can't stop halfway.
  if (ids.length === 1) return;
  for (const id of ids) {
    const letter = await bodyOf(session.api.GET('/api/v1/dead-letters/{id}', withId(id)));
    const query = { kind: 'deployment', role: getNeededRole(letter) } as const;
    await lookUpName(inNamespace(session, letter.namespace), letter.identifier, query);
  }
}
