/**
 * The spec of a deployment, its rules, the operations that change it, and its Kubernetes objects.
 * Pure. Start with types.ts, then read deployment-manifest.ts.
 */
export { clampReplicas, countReplicasMax, settleReplicas } from './autoscale.ts';
export { checkIdentifier, checkSpec } from './check-spec.ts';
export { dependencyProblems } from './checks/dependencies.ts';
export {
  type DatabaseConnections,
  databaseNames,
  databaseProblems,
  fillFromDatabases,
  listUrlSecrets,
  listVariables,
  restoreDatabases,
  type VariableUser,
} from './database-variables.ts';
export { specDefaults, toDeployment, toDeploymentSpec } from './deployment-manifest.ts';
export {
  describeRestartCause,
  describeRevision,
  diffSpecs,
  summarizeRevision,
} from './describe-change.ts';
export { diffManifests } from './diff-manifests.ts';
export { findFilesName, hasFiles } from './files.ts';
export { toHttpRoute } from './http-route.ts';
export { checkRebasedLimits, checkSpecLimits, mayBePruned, revisionsKept } from './limits.ts';
export type * from './manifest-types.ts';
export { applyMergePatch } from './merge-spec.ts';
export {
  annotationNames,
  belongsTo,
  containerName,
  type DeploymentNames,
  isFromOtherInstallation,
  isOurs,
  type Ownership,
  objectName,
  ownAnnotations,
  ownLabels,
  readOwnership,
  selectorLabels,
  toUnadoptPatch,
} from './names.ts';
export {
  operationChange,
  type RestartCause,
  type Restored,
  readRestartCause,
  readRestored,
  rebaseSpec,
  type SpecChange,
} from './operation-change.ts';
export {
  findPodHash,
  findRollbackTarget,
  type NewestRevision,
  type RunningSpec,
  toOwnSpec,
} from './rollback-target.ts';
export { readRolloutFields } from './running-fields.ts';
export { hasSamePodFields, isEquivalent, isSameSpec, toNormalForm } from './same-spec.ts';
export {
  type IngressSettings,
  ingressUrl,
  issuedSecretSuffix,
  issuerAnnotation,
  listAddresses,
  toIngress,
  toMetadata,
  toService,
} from './service-manifest.ts';
export { memberPath } from './spec-problem.ts';
export * from './types.ts';
