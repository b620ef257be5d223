/**
 * The rules for a spec that a JSON schema can't express: unique names, references to other fields, and
 * fields that exclude each other. They cover the common fields. Kubernetes judges the values of the others.
 */

import type { SpecProblem } from '@windlass/base';
import { listOtherContainers } from '../pod/index.ts';
import { containerProblems } from './checks/containers.ts';
import { dependencyProblems } from './checks/dependencies.ts';
import { environmentProblems, pullSecretProblems } from './checks/environment.ts';
import { ingressProblems } from './checks/ingress.ts';
import { metadataProblems } from './checks/metadata.ts';
import { portProblems } from './checks/ports.ts';
import { probeProblems } from './checks/probes.ts';
import { resourceProblems } from './checks/resources.ts';
import { rolloutProblems } from './checks/rollout.ts';
import { schedulingProblems } from './checks/scheduling.ts';
import { securityProblems } from './checks/security.ts';
import { volumeProblems } from './checks/volumes.ts';
import { reservedIdentifiers } from './names.ts';
import type { DeploymentSpec } from './types.ts';

const checks = [
  portProblems,
  environmentProblems,
  pullSecretProblems,
  resourceProblems,
  probeProblems,
  metadataProblems,
  volumeProblems,
  securityProblems,
  containerProblems,
  schedulingProblems,
  rolloutProblems,
  ingressProblems,
  dependencyProblems,
] as const;

/**
 * All problems of a spec, in the order of `checks`; empty if it is valid. The API's schema has already
 * checked the structure.
 */
export function checkSpec(spec: DeploymentSpec): readonly SpecProblem[] {
  return checks.flatMap((check) => check(spec));
}

/** In any namespace, a Service with this name replaces the API server's address in new pods. */
const apiServerName = 'kubernetes';

/**
 * The problems of an identifier, which must already be an RFC 1123 label. Before Kubernetes 1.36, the
 * name of a Service must start with a letter (RFC 1035), so the identifier must too if there is a Service.
 *
 * @param main the name of the main container
 */
export function checkIdentifier(
  identifier: string,
  spec: Pick<DeploymentSpec, 'service' | 'initContainers' | 'containers'>,
  main = identifier,
): readonly SpecProblem[] {
  const field = 'identifier';
  if (reservedIdentifiers.includes(identifier)) {
    return [{ field, message: `must not be ${identifier}, because the API uses this name` }];
  }
  // An adopted gateway can have such a container.
  if (main === identifier && /^istio-(?:init|proxy)$/.test(main)) {
    return [
      { field, message: `must not be ${main}, because Istio gives rights to this container` },
    ];
  }
  const namesake = listOtherContainers(spec).find(({ container }) => container.name === main);
  if (namesake !== undefined) {
    const message = `must not be ${main}, because the main container has this name`;
    return [{ field: `${namesake.field}.name`, message }];
  }
  if (spec.service === undefined) return [];
  if (identifier === apiServerName) {
    return [{ field, message: `must not be ${identifier} if there is a service` }];
  }
  return /^[0-9]/.test(identifier)
    ? [{ field, message: 'must start with a letter if there is a service' }]
    : [];
}
