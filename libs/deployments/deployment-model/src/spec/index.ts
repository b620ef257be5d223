/**
 * The spec of a deployment, its rules, the operations that change it, and its Kubernetes objects.
 * Pure. Start with types.ts, then read deployment-manifest.ts.
 */
export { checkIdentifier, checkSpec } from './check-spec.ts';
export { dependencyProblems } from './checks/dependencies.ts';
export {
  type DatabaseConnections,
  databaseNames,
  databaseProblems,
  fillFromDatabases,
  restoreDatabases,
  type VariableUser,
} from './database-variables.ts';
export { specDefaults, toDeployment, toDeploymentSpec } from './deployment-manifest.ts';
export { describeRevision, specDifferences } from './describe-change.ts';
export { diffManifests } from './diff-manifests.ts';
export type * from './manifest-types.ts';
export { applyMergePatch } from './merge-spec.ts';
export {
  annotationNames,
  belongsTo,
  containerName,
  type DeploymentNames,
  isMadeElsewhere,
  isOurs,
  type Ownership,
  objectName,
  ownAnnotations,
  ownLabels,
  readOwnership,
  selectorLabels,
  withoutMarks,
} from './names.ts';
export {
  operationChange,
  type Restored,
  readRestored,
  rebasedSpec,
  type SpecChange,
} from './operation-change.ts';
export {
  findPodHash,
  type NewestRevision,
  type RunningSpec,
  rollbackTarget,
} from './rollback-target.ts';
export { readRolloutFields, readRunningFields } from './running-fields.ts';
export { isEquivalent, isSameSpec, runsTheSame, toNormalForm } from './same-spec.ts';
export { ingressAddress, ingressUrl, toIngress, toService } from './service-manifest.ts';
export { memberPath } from './spec-problem.ts';
export * from './types.ts';
