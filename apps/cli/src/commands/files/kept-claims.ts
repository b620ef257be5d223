/** For `delete -f`, whose deployments can share volume claims. */
import type { Session, Warning } from '../../session.ts';
import type { Claim } from '../deployments/volume-claims.ts';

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
  const shared = claims.filter((claim) => sharesClaim([claim], later));
  const isInterim = ({ code, parameters }: Warning) =>
    code === 'claim-kept' && shared.some(({ name }) => name === parameters?.claim);
  const warn: Session['warn'] = (name, warnings = [], kind) =>
    session.warn(
      name,
      warnings.filter((each) => !isInterim(each)),
      kind,
    );
  return { ...session, warn };
}

/** Whether another of these deployments uses one of the claims. */
export function sharesClaim(claims: readonly Claim[], others: readonly string[]): boolean {
  return claims.some(({ usedBy }) => others.some((id) => usedBy.includes(`deployment ${id}`)));
}
