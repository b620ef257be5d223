/** Teams, previews and the journal in PostgreSQL. Read next: teams.ts, previews.ts. */
export * from './journal/contract.ts';
export { createJournal, type Journal } from './journal/journal.ts';
export { areJobsSuspended, readPreviewNames, setJobsRunning } from './preview-records.ts';
export {
  createPreviewStore,
  type PreviewRecord,
  type PreviewStore,
  previewStates,
} from './previews.ts';
export {
  createTeamStore,
  type ListedNamespace,
  type PreviewPool,
  type TeamMember,
  type TeamNamespace,
  type TeamStore,
} from './teams.ts';
