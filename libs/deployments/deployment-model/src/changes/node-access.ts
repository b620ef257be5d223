/**
 * A rollback restores a whole replica set, with what others had added to it. The API has only checked the spec, so the
 * worker checks the pod. It doesn't have the settings of the API, so it takes the strictest ones that the spec shows.
 */
import type { PodTemplate } from '@windlass/kube-types';
import {
  checkPod,
  formatPath,
  listClaimNames,
  PodSecurityLevel,
  type Violation,
} from '../policy/index.ts';
import { containerName, toDeployment } from '../spec/index.ts';
import type { DesiredChange } from './objects.ts';

/** What the policy rejects in the restored pods, unless the live pods or the spec have it too. */
export function findRestoredAccess(
  { spec, identity, isTeam = false }: Pick<DesiredChange, 'spec' | 'identity' | 'isTeam'>,
  restored: PodTemplate,
  live: PodTemplate,
): readonly Violation[] {
  const { namespace } = identity;
  const desired = toDeployment(spec, identity).spec.template;
  const allowed = [live, desired];
  const knownClaims = new Set(listClaimNames(desired));
  const unknownClaims = listClaimNames(restored).filter((name) => !knownClaims.has(name));
  const context = {
    namespace,
    isTeam,
    // A claim that the API has not seen may be that of a database.
    databaseOwners: new Map(unknownClaims.map((name) => [name, 'other'] as const)),
    main: containerName(identity),
    isSpec: false,
  };
  const policy = {
    imagesAllowed: [],
    imageVersionRequired: false,
    // The spec may only have kept a Secret, for one container or one key.
    secretsShared: [],
    podFieldsAllowed: [],
  };
  const check = (
    pod: PodTemplate,
    podSecurity: PodSecurityLevel,
    present: readonly PodTemplate[],
  ) => checkPod(pod, { ...context, present }, { ...policy, podSecurity });
  const isRestricted = allowed
    .flatMap((pod) => check(pod, PodSecurityLevel.Restricted, []))
    .every(({ kind }) => kind !== 'pod-security');
  const level = isRestricted ? PodSecurityLevel.Restricted : PodSecurityLevel.Baseline;
  return check(restored, level, allowed).map(({ rule, path, message }) => ({
    rule,
    field: formatPath(['spec', 'template', ...path]),
    message,
  }));
}
