export { connectPostgres, type Postgres } from './connect.ts';
export { toPostgresOptions } from './connection-options.ts';
export * from './contract.ts';
export { readInstallation } from './installation.ts';
export { pageBytesMax } from './pages.ts';
export type { Queryable as Transaction } from './query.ts';
export {
  createRecoveryStore,
  type RecoveryStore,
} from './recovery.ts';
