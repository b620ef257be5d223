/** Keeps responders from deploying a spec that has never been applied. */
import { readRestored, type SpecChange } from '@windlass/deployment-model';
import { type CurrentRequest, wasApplied } from '@windlass/deployment-store';
import type { Transaction } from '@windlass/postgres';
import type { Caller } from '../common/http/caller.ts';
import { checkTeamRole, type RoleDenial } from '../tenancy/authorization/team-roles.ts';

/**
 * A rollback to a failed revision, and any operation after a failed creation, would repeat a
 * deployer's change. So they need the same role as its replay. Null if the change is allowed.
 */
export async function checkUnappliedSpec(
  tx: Transaction,
  caller: Caller,
  current: CurrentRequest,
  { patch }: SpecChange,
): Promise<RoleDenial | null> {
  const reason = 'It would deploy a revision that was never applied.';
  const denial = checkTeamRole(caller, current.namespace, 'deployer', reason);
  if (denial === null) return null;
  const restored = readRestored(patch);
  if (restored?.isNamed) return (await wasApplied(tx, current, restored.revision)) ? null : denial;
  const exists = current.isDeployed || current.liveReplicas !== null;
  return exists || (await wasApplied(tx, current)) ? null : denial;
}
