/** Building blocks for the stores of deployments and databases. Apps don't need them. */
export { createStatementBatcher, limitItems } from './batches.ts';
export {
  bindAll,
  createTransactionRunner,
  withErrorConversion,
} from './bind.ts';
export {
  deploymentsUnreadSince,
  recordDeploymentsReading,
  recordReading,
} from './cluster-readings.ts';
export { fromJson, type OuterJoined, oneOf } from './column-values.ts';
export { getSqlState } from './errors.ts';
export type * as Model from './generated/client.ts';
export type { RawQueryable } from './hot-path.ts';
export { lockName, lockUsers } from './locks.ts';
export { afterNumber, afterUuid, dropOverflow, limitBytes, toPage } from './pages.ts';
export { periodicChecks } from './periodic-checks.ts';
export {
  type Alias,
  empty,
  join,
  type Queryable,
  raw,
  retryRaces,
  type Sql,
  sql,
  toInterval,
} from './query.ts';
export { catchUpActions, isKnownRequest } from './recovery.ts';
export { listServerRisks } from './server-risks.ts';
export { toSanitizedJson, toStrictJson, truncateMessage } from './text.ts';
