/** Whether the state of a database allows an operation. */
import type { Database } from '../diagnosis/types.ts';
import type { OperationType } from '../spec/operations.ts';
import { describeCopy } from '../spec/restore-tests.ts';
import { operationRules } from './types/index.ts';

/**
 * The reason for the user; null if the operation is allowed.
 *
 * @param database as it will be when the operation starts
 */
export function findConflict(
  { type, removesData = false }: { readonly type: OperationType; readonly removesData?: boolean },
  database: Database,
): string | null {
  if (database.status === 'gone')
    return 'The database is being unadopted, or deleted with its data.';
  const removesCopy = type === 'delete' && removesData;
  if (database.testOf !== null && !removesCopy) return describeCopy(database.spec);
  for (const findReason of operationRules[type].conflicts) {
    const reason = findReason(database, removesData);
    if (reason !== null) return reason;
  }
  return null;
}
