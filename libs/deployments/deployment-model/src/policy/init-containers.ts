/** Init containers have the same rules for images and Pod Security as the main container. */
import { canonicalJson } from '@windlass/base';
import type { ContainerFields } from '../pod/index.ts';
import { type DeploymentSpec, within } from '../spec/index.ts';
import { imageViolations } from './images.ts';
import { podSecurityViolations } from './pod-security.ts';
import type { SafetyPolicy, Violation } from './policy.ts';

/**
 * Skips those that the deployment already has, exactly as they are. Otherwise, an init container that
 * somebody has added with kubectl would block each rollback.
 */
export function initContainerViolations(
  spec: DeploymentSpec,
  present: readonly Partial<DeploymentSpec>[],
  policy: SafetyPolicy,
): readonly Violation[] {
  const had = present.flatMap(({ initContainers = [] }) => initContainers);
  const kept = new Set(had.map((container) => canonicalJson(container)));
  return (spec.initContainers ?? []).flatMap((container, index) => {
    if (kept.has(canonicalJson(container))) return [];
    return within(`initContainers[${index}]`, [
      ...imageViolations(container, policy),
      ...podSecurityViolations(asMainContainer(container, spec), policy.podSecurity),
    ]);
  });
}

/** With what it inherits from the pod. */
function asMainContainer(
  { image, securityContext }: ContainerFields,
  spec: DeploymentSpec,
): DeploymentSpec {
  const {
    privileged: _privileged,
    allowPrivilegeEscalation: _escalation,
    capabilities: _capabilities,
    ...ofPod
  } = spec.securityContext ?? {};
  return { image, replicas: spec.replicas, securityContext: { ...ofPod, ...securityContext } };
}
