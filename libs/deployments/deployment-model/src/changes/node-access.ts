/**
 * Checks the pod that a rollback restores. It comes from a ReplicaSet, so it can contain outside
 * changes that the API never validated. The worker doesn't have the API's policy settings, so it
 * uses the strictest policy that the spec and the live pod satisfy.
 */
import type { PodTemplate } from '@windlass/kube-model';
import {
  checkPod,
  formatPath,
  listVolumeClaimNames,
  PodSecurityLevel,
  type Violation,
} from '../policy/index.ts';
import { containerName, toDeployment } from '../spec/index.ts';
import type { DesiredChange } from './objects.ts';

/**
 * Policy violations of the restored pod, except those that the live pod or the spec already has.
 */
export function findRestoredAccess(
  { spec, identity, isTeam = false }: Pick<DesiredChange, 'spec' | 'identity' | 'isTeam'>,
  restored: PodTemplate,
  live: PodTemplate,
): readonly Violation[] {
  const { namespace } = identity;
  const desired = toDeployment(spec, identity).spec.template;
  const allowed = [live, desired];
  const knownVolumeClaims = new Set(listVolumeClaimNames(desired));
  const unknownVolumeClaims = listVolumeClaimNames(restored).filter(
    (name) => !knownVolumeClaims.has(name),
  );
  const context = {
    namespace,
    isTeam,
    // Assume that a PersistentVolumeClaim that isn't in the spec belongs to another user's
    // database.
    databaseOwners: new Map(unknownVolumeClaims.map((name) => [name, 'other'] as const)),
    main: containerName(identity),
    isSpec: false,
  };
  const policy = {
    imagesAllowed: [],
    imageVersionRequired: false,
    // A Secret in the spec isn't necessarily shared: it may be allowed for one container or key
    // only.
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
