/**
 * The rules for a spec that a JSON schema can't express: unique names, references to other fields,
 * and fields that exclude each other. They cover the common fields. Kubernetes validates the rest.
 */

import { type SpecProblem } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import { listOtherContainers } from '../pod/index.ts';
import { containerProblems } from './checks/containers.ts';
import { dependencyProblems } from './checks/dependencies.ts';
import { environmentProblems, pullSecretProblems } from './checks/environment.ts';
import { fileProblems } from './checks/files.ts';
import { ingressProblems } from './checks/ingress.ts';
import { jobProblems } from './checks/jobs.ts';
import { lockProblems } from './checks/locks.ts';
import { metadataProblems } from './checks/metadata.ts';
import { portProblems } from './checks/ports.ts';
import { probeProblems } from './checks/probes.ts';
import { resourceProblems } from './checks/resources.ts';
import { rolloutProblems } from './checks/rollout.ts';
import { autoscaleProblems, budgetProblems } from './checks/scaling.ts';
import { schedulingProblems } from './checks/scheduling.ts';
import { securityProblems } from './checks/security.ts';
import { volumeClaimProblems } from './checks/volume-claims.ts';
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
  volumeClaimProblems,
  fileProblems,
  lockProblems,
  securityProblems,
  containerProblems,
  schedulingProblems,
  rolloutProblems,
  autoscaleProblems,
  budgetProblems,
  ingressProblems,
  jobProblems,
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
 * The problems of an identifier, whose short name must already be an RFC 1123 label. Before Kubernetes 1.36, the
 * name of a Service must start with a letter (RFC 1035), so the short name must too if there is a Service.
 *
 * @param main the name of the main container
 */
export function checkIdentifier(
  identifier: string,
  spec: Pick<DeploymentSpec, 'service' | 'initContainers' | 'containers'>,
  main = shortName(identifier),
): readonly SpecProblem[] {
  const field = 'identifier';
  const name = shortName(identifier);
  if (reservedIdentifiers.includes(name)) {
    return [{ field, message: `must not be ${name}, because the API uses this name` }];
  }
  // An adopted gateway can have such a container.
  if (main === name && /^istio-(?:init|proxy)$/.test(main)) {
    return [
      { field, message: `must not be ${main}, because Istio grants privileges to this container` },
    ];
  }
  const namesake = listOtherContainers(spec).find(({ container }) => container.name === main);
  if (namesake !== undefined) {
    const message = `must not be ${main}, because the main container has this name`;
    return [{ field: `${namesake.field}.name`, message }];
  }
  if (spec.service === undefined) return [];
  if (name === apiServerName) {
    return [{ field, message: `must not be ${name} if there is a service` }];
  }
  return /^[0-9]/.test(name)
    ? [{ field, message: 'must start with a letter if there is a service' }]
    : [];
}
