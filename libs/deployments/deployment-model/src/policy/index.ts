/** Checks a deployment against the operator's policy. Pure. Start with policy.ts. */
export { secretNames } from './allow-lists.ts';
export { checkPolicy, type PolicyContext } from './check-policy.ts';
export { hostViolations } from './hosts.ts';
export { imagePatternProblem } from './image-pattern.ts';
export { isReservedNamespace, type NamespaceContext, namespaceViolations } from './namespaces.ts';
export { podSecurityViolations } from './pod-security.ts';
export { PodSecurityLevel, type SafetyPolicy, type Violation } from './policy.ts';
export { templateViolations } from './template-security.ts';
export { reservedNodeViolations } from './tolerations.ts';
