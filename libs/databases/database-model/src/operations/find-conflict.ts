/** Whether the state of a database allows an operation. */
import { type Advice, toAdvice } from '../diagnosis/advice.ts';
import type { OperationType } from '../spec/operations.ts';
import { describeCopy } from '../spec/restore-tests.ts';
import type { Database } from './records.ts';
import { operationRules } from './types/index.ts';

/**
 * The reason for the user, with the next steps; null if the operation is allowed.
 *
 * @param database as it will be when the operation starts
 */
export function findConflict(
  { type, removesData = false }: { readonly type: OperationType; readonly removesData?: boolean },
  database: Database,
): Advice | null {
  if (database.status === 'gone')
    return toAdvice('The database is being unadopted, or deleted with its data.');
  const removesCopy = type === 'delete' && removesData;
  if (database.testOf !== null && !removesCopy) return toAdvice(describeCopy(database.spec));
  for (const findReason of operationRules[type].conflicts) {
    const reason = findReason(database, removesData);
    if (reason !== null) return reason;
  }
  return null;
}
