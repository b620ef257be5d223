/** What the stores of deployments and databases are built with. Apps don't need it. */
export { createStatementBatcher, fewItems } from './batches.ts';
export { binding, convertingErrors } from './bind.ts';
export {
  deploymentsPart,
  deploymentsUnreadSince,
  recordClusterReading,
} from './cluster-readings.ts';
export { fromJson, oneOf, type WholeNumber } from './column-values.ts';
export { sqlStateOf } from './errors.ts';
export { listInScope, type ScopedList } from './list-in-scope.ts';
export { lockUsers } from './lock-users.ts';
export { afterNumber, afterUuid, pageOf } from './pages.ts';
export {
  inTransaction,
  type Queryable,
  query,
  queryOne,
  retryRaces,
  type Statement,
} from './query.ts';
export { catchUpActions, isKnownRequest } from './recovery.ts';
export { inScope, scopeValues } from './scope.ts';
export { boundedMessage, callersJson, ownJson } from './text.ts';
