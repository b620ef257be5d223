/** Deployments in PostgreSQL. Read next: stores.ts. */
export type * from './dead-letters/dead-letters.ts';
export * from './dead-letters/replay-dead-letter.ts';
export * from './files/accept-file.ts';
export type * from './files/files.ts';
export { findFileByKey } from './files/read-files.ts';
export { type FileProgress, readFileFacts, readFileProgress } from './files/read-progress.ts';
export type { DriftCandidate } from './observed/drift.ts';
export type { CrashLog } from './observed/evidence.ts';
export type * from './observed/observed.ts';
export { acceptRequestIn } from './requests/accept-request.ts';
export { checkAddresses } from './requests/addresses.ts';
export {
  addDataDeletion,
  addRevision,
  checkRequestState,
  findApplied,
  findPutRetry,
  findRetry,
  readPutState,
  recordPutKey,
} from './requests/change-request.ts';
export { queueDeploymentDeletion } from './requests/clear-namespace.ts';
export { findRollbackSpec, readRollbackFacts, wasApplied } from './requests/find-rollback-spec.ts';
export { lockAndCheckHost, lockHosts } from './requests/lock-specs.ts';
export { type LockedRequest, lockRequest } from './requests/locked-request.ts';
export { listExceededQuotas } from './requests/quotas.ts';
export type * from './requests/requests.ts';
export { findChangedSecret, type SecretUserRestart } from './requests/secret-users.ts';
export type * from './revisions/revisions.ts';
export type * from './status/status.ts';
export * from './stores.ts';
