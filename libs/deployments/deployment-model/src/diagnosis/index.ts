/** What is wrong with a deployment. problems.ts decides, and diagnose.ts explains. */
export { checkRollback, type RollbackFacts } from './check-rollback.ts';
export { findDataWarning, listRestores, type ReleaseCommandHistory } from './data-warning.ts';
export { diagnoseDeployment, summarizeDeployments } from './diagnose.ts';
export { type DeploymentFacts, getSeverity, selectUnhealthy } from './problems.ts';
export type { DeploymentDetails, RestoreOptions, Revision } from './types.ts';
