/** What is wrong with a database. Read next: diagnose.ts. */
export { archivingGraceMs } from './backup-findings.ts';
export {
  adviseCreateAgain,
  adviseRecreate,
  describeLastRestore,
  describeOperation,
  diagnoseDatabase,
  summarizeDatabases,
  summarizeOperation,
} from './diagnose.ts';
export type { Database, Operation } from './types.ts';
