export { connectPostgres, type Postgres } from './connect.ts';
export { toPostgresOptions } from './connection-options.ts';
export * from './contract.ts';
export { readInstallation } from './installation.ts';
export * from './journal/contract.ts';
export { createJournal, type Journal } from './journal/journal.ts';
export { pageBytesMax } from './pages.ts';
export { areJobsSuspended, readPreviewNames, setJobsRunning } from './preview-records.ts';
export {
  createPreviewStore,
  type PreviewRecord,
  type PreviewStore,
  previewStates,
} from './previews.ts';
export type { Queryable as Transaction } from './query.ts';
export { type QuotaHolder, toQuotaHolder } from './quota-holder.ts';
export {
  createRecoveryStore,
  type RecoveryStore,
} from './recovery.ts';
export { isInScope } from './scope.ts';
export {
  createTeamStore,
  type ListedNamespace,
  type PreviewPool,
  type TeamMember,
  type TeamNamespace,
  type TeamStore,
} from './teams.ts';
