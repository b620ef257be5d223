/** The further roles of the routes for operations. `databaseOperationRoles` has one for each type. */

import { isDeletion, type OperationType, operationRules } from '@windlass/database-model';
import { databaseOperationRoles } from '@windlass/team-model';
import { type Caller, toReadScope } from '../common/http/caller.ts';
import type { FurtherRole } from '../tenancy/authorization/declaration.ts';
import type { DatabaseDeps } from './dependencies.ts';

type OperationRequest = { readonly caller: Caller; readonly params: { readonly id: string } };

/** Responders may restart, resume, back up, grow and resize. The other types need a deployer. */
export function needsRoleOfType(request: {
  readonly body: { readonly type: OperationType };
}): FurtherRole {
  return { role: databaseOperationRoles[request.body.type] };
}

/** Otherwise, a responder could repeat a failed deletion. */
export async function needsRoleOfOriginal(
  { databases }: DatabaseDeps,
  { caller, params }: OperationRequest,
): Promise<FurtherRole | null> {
  const operation = await databases.getOperation(toReadScope(caller), params.id);
  return operation === null ? null : { role: databaseOperationRoles[operation.type] };
}

/** A deletion that waits for this operation would start if it were cancelled. */
export async function needsOwnerIfDeletionWaits(
  { databases }: DatabaseDeps,
  { caller, params }: OperationRequest,
): Promise<FurtherRole | null> {
  const scope = toReadScope(caller);
  const operation = await databases.getOperation(scope, params.id);
  if (operation === null || operation.isSettled) return null;
  if (!operationRules[operation.type].queue.holdsDeletion) return null;
  const database = await databases.getDatabase(scope, operation.databaseId);
  if (database === null) return null;
  const { unsettled } = await databases.readQueue(database);
  if (!unsettled.some(isDeletion)) return null;
  return { role: 'owner', reason: 'The database would be deleted without this backup.' };
}
