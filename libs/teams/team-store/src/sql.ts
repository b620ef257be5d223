/** Scopes and the journal, for the statements of other stores. Apps don't need them. */
export { auditFailures } from './journal/audit-failures.ts';
export { formatAuditDetail } from './journal/journal.ts';
export { deleteInBatches } from './journal/prune.ts';
export {
  byShortName,
  contains,
  hasName,
  listInScope,
  type ScopedList,
  selectShortName,
} from './list-in-scope.ts';
export { inFilter, inScope, isInPreview } from './scope.ts';
export { selectMatches } from './search-by-name.ts';
