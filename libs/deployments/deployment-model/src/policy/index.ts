/** Checks a deployment against the operator's policy. Pure. Start with policy.ts, then read check-pod.ts. */
export { checkMetadata, defaultIngressAnnotations } from './allow-lists.ts';
export { checkPod } from './check-pod.ts';
export { checkPolicy, type PolicyContext } from './check-policy.ts';
export { describePodUse, describeSpecUse, hasSameUse } from './describe-use.ts';
export { checkImagePattern } from './image-pattern.ts';
export { checkLivePod, listPodOrigins } from './live-pod.ts';
export { checkNamespace, isReservedNamespace, type NamespaceContext } from './namespaces.ts';
export { formatPath } from './paths.ts';
export { type PodPolicy, PodSecurityLevel, type SafetyPolicy, type Violation } from './policy.ts';
export {
  checkContainerReferences,
  listObjectNames,
  listRequiredKeys,
  listVolumeClaimNames,
  secretNames,
} from './references.ts';
export {
  describeReservedUse,
  explainReservation,
  isOperatorAccount,
  listCredentials,
  parseReservations,
  type Reservations,
  type ReservedUse,
} from './reserved-objects.ts';
export {
  describeHolder,
  findHolder,
  findHolderByName,
  isPoolCredential,
  listStoreSecrets,
  mayBeLogin,
  type SecretHolder,
  toLoginName,
} from './reserved-secrets.ts';
