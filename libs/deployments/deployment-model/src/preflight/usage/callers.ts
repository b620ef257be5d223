/** The calls that other deployments make to this one's Service. */
import { compareText } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import { type Call, listCalls } from '../../spec/calls.ts';
import type { DeploymentIdentity } from '../../spec/index.ts';
import type { Neighbor } from '../types.ts';

export type IncomingCall = Call & { readonly caller: string };

/** A stopped deployment calls nothing, unless it has jobs. */
export function listIncomingCalls(
  { identifier, namespace }: Pick<DeploymentIdentity, 'identifier' | 'namespace'>,
  neighbors: readonly Neighbor[] = [],
): IncomingCall[] {
  const name = shortName(identifier);
  return neighbors
    .filter((each) => shortName(each.identifier) !== name)
    .filter(({ spec }) => spec.replicas > 0 || (spec.jobs ?? []).length > 0)
    .toSorted((left, right) => compareText(left.identifier, right.identifier))
    .flatMap(({ identifier: caller, spec }) =>
      listCalls(spec, namespace)
        .filter(({ service }) => service === name)
        .map((call) => ({ ...call, caller: shortName(caller) })),
    );
}
