/** Building blocks for the stores of deployments and databases. Apps don't need them. */
export { createStatementBatcher, fewItems } from './batches.ts';
export {
  createBinder,
  createTransactionRunner,
  type RunTransaction,
  withErrorConversion,
} from './bind.ts';
export {
  deploymentsReadingKey,
  deploymentsUnreadSince,
  recordClusterReading,
} from './cluster-readings.ts';
export { fromJson, type OuterJoined, oneOf } from './column-values.ts';
export { getSqlState } from './errors.ts';
export type * as Model from './generated/client.ts';
export type { RawQueryable } from './hot-path.ts';
export { byShortName, listInScope, type ScopedList, selectShortName } from './list-in-scope.ts';
export { lockUsers } from './lock-users.ts';
export { afterNumber, afterUuid, toPage } from './pages.ts';
export { type Queryable, queryOne, retryRaces } from './query.ts';
export { catchUpActions, isKnownRequest } from './recovery.ts';
export { filterValues, inFilter, inScope, scopeValues } from './scope.ts';
export { toSanitizedJson, toStrictJson, truncateMessage } from './text.ts';
