/** What is wrong with a database. Read next: diagnose.ts. */

export type { Operation } from '../operations/records.ts';
export {
  type Advice,
  advise,
  adviseCreateAgain,
  adviseMissingLogin,
  adviseRecreate,
  prepend,
  steps,
  suggestAfter,
  toAdvice,
} from './advice.ts';
export { archivingGraceMs } from './backup-findings.ts';
export { describeOperation, summarizeOperation } from './describe-operation.ts';
export { describeLastRestore, diagnoseDatabase, summarizeDatabases } from './diagnose.ts';
export { type Downtime, findLockWaits, findOutage } from './outage.ts';
export { findRestoreWarning, hasScheduledTests } from './restore-findings.ts';
export type { DatabaseFacts } from './types.ts';
export { addUsage } from './usage-findings.ts';
