/** What is wrong with a deployment. problems.ts decides, and diagnose.ts explains. */
export { calledChangeMsMax, listCalledServices } from './called-changes.ts';
export { checkRollback, type RollbackFacts } from './check-rollback.ts';
export { findDataWarning, listRestores, type ReleaseCommandHistory } from './data-warning.ts';
export { listDatabaseReferences, listSpecReferences } from './database-references.ts';
export { diagnoseDeployment, summarizeDeployments } from './diagnose.ts';
export { toDependant } from './follow-databases.ts';
export {
  type DeploymentFacts,
  getSeverity,
  hasOneWorstProblem,
  selectUnhealthy,
} from './problems.ts';
export type { DeploymentDetails, RestoreOptions, Revision } from './types.ts';
export { adviseOnVolume, findDeniedMount, listMountsWithoutGroup } from './volume-access.ts';
