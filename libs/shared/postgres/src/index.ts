/**
 * PostgreSQL, the source of truth for requests: the connection pool and the journal. Stores build
 * on `@windlass/postgres/sql`, and migrations are in `@windlass/postgres/migrate`.
 *
 * Read next: connect.ts, journal/contract.ts, docs/schema.md.
 */
export { connectPostgres, type Postgres } from './connect.ts';
export { toPostgresOptions } from './connection-options.ts';
export * from './contract.ts';
export { readInstallation } from './installation.ts';
export * from './journal/contract.ts';
export { createJournal } from './journal/journal.ts';
export type { Queryable as Transaction } from './query.ts';
export {
  createRecoveryStore,
  type RecoveryStore,
} from './recovery.ts';
export { isInScope } from './scope.ts';
export { createTeamStore, type TeamNamespace, type TeamStore } from './teams.ts';
