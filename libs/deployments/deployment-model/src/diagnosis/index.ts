/** What is wrong with a deployment. problems.ts decides, and diagnose.ts explains. */
export { findDataWarning, listRestores, type ReleaseCommandHistory } from './data-warning.ts';
export { diagnoseDeployment, summarizeDeployments } from './diagnose.ts';
export { type DeploymentFacts, selectUnhealthy } from './problems.ts';
export type { DeploymentDetails, RestoreOptions } from './types.ts';
