/** Databases and their operations in PostgreSQL. Read next: contract.ts, leadership.ts. */
export {
  enqueueOperation,
  lockDatabase,
  type OperationQueue,
  readQueue,
  toQueue,
} from './accept-operation.ts';
export { writeSettings } from './change-settings.ts';
export { queueDatabaseDeletion } from './clear-namespace.ts';
export * from './contract.ts';
export { isOwn } from './create-database.ts';
export { findCreationRetry, findPutRetry, findRetry, recordPutKey } from './idempotency-keys.ts';
export {
  createReconcilerStore,
  type ReconciledDatabase,
  type ReconcilerStore,
} from './leadership.ts';
export {
  createByPut,
  hasBeenCreated,
  lockDatabaseName,
  updateByPut,
  withdrawFailures,
} from './put-database.ts';
export { readConnections } from './read-connections.ts';
export type { LastBackup } from './record-backups.ts';
export {
  findOpenTest,
  type OpenTest,
  startTest,
  systemActor,
  takeTestTurn,
} from './restore-tests.ts';
export { createDatabaseStore, type DatabaseStore } from './store.ts';
