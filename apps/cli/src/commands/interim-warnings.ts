/**
 * The API warns about the state after one change. If a later change of the same command removes the
 * cause, the warning is left out. See ADR 0108.
 */
import { shortName } from '@windlass/base';
import type { Session, Warning } from '../session.ts';
import { type Document, listMountedClaims } from '../text/documents.ts';
import { findNamespace } from './files.ts';
import type { Claim } from './volume-claims.ts';

/** One document may create a claim that only another one mounts. */
export function withoutUnmountedClaims(session: Session, documents: readonly Document[]): Session {
  return withoutWarnings(session, ({ code, parameters }, deployment) => {
    if (code !== 'claim-unmounted') return false;
    const owners = documents.filter(({ name }) => shortName(name) === shortName(deployment));
    const namespaces = owners.map(findNamespace);
    return documents
      .filter((each) => namespaces.includes(findNamespace(each)))
      .some(({ body }) => listMountedClaims(body).includes(parameters?.claim));
  });
}

/**
 * A shared claim stays until its last user is deleted. Only that deletion decides its fate.
 *
 * @param claims of the deployment that is deleted now
 * @param later the deployments that the command deletes afterwards
 */
export function withoutKeptClaims(
  session: Session,
  claims: readonly Claim[],
  later: readonly string[],
): Session {
  const laterUsers = later.map((id) => `deployment ${id}`);
  const shared = claims.filter(({ usedBy }) => usedBy.some((user) => laterUsers.includes(user)));
  return withoutWarnings(
    session,
    ({ code, parameters }) =>
      code === 'claim-kept' && shared.some(({ name }) => name === parameters?.claim),
  );
}

function withoutWarnings(
  session: Session,
  isInterim: (warning: Warning, deployment: string) => boolean,
): Session {
  const warn: Session['warn'] = (name, warnings = [], kind) => {
    const lasting = warnings.filter((each) => !isInterim(each, name));
    session.warn(name, lasting, kind);
  };
  return { ...session, warn };
}
