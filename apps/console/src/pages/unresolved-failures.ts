import type { Schemas } from '@windlass/api-client';
import { failureStatuses } from '@windlass/database-model';

type Operation = Pick<Schemas['DatabaseOperation'], 'id' | 'type' | 'status'>;

/**
 * The IDs of the operations that are worth a retry. As in the API's diagnosis, a newer operation
 * of the same type resolves the problem, unless it was cancelled.
 *
 * @param operations newest first
 */
export function findUnresolvedFailures(operations: readonly Operation[]): string[] {
  const attempted = operations.filter(({ status }) => status !== 'cancelled');
  return attempted
    .filter(({ status }) => failureStatuses.includes(status))
    .filter((failed) => attempted.find(({ type }) => type === failed.type) === failed)
    .map(({ id }) => id);
}
