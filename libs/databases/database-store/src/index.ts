/** Databases and their operations in PostgreSQL. Read next: contract.ts, leadership.ts. */
export * from './contract.ts';
export {
  createReconcilerStore,
  type ReconciledDatabase,
  type ReconcilerStore,
} from './leadership.ts';
export type { LastBackup } from './record-backups.ts';
export { createDatabaseStore } from './store.ts';
