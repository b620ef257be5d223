/**
 * A rollback restores a whole replica set, with what others had added to it. The API has only checked the spec, so the
 * worker checks the pod. It doesn't have the settings of the API, so it takes the strictest ones that the spec shows.
 */
import type { PodTemplate } from '@windlass/kube-types';
import {
  checkPod,
  formatPath,
  PodSecurityLevel,
  secretNames,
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
  const context = {
    namespace,
    isTeam,
    databaseOwners: new Map(),
    main: containerName(identity),
    isSpec: false,
  };
  const policy = {
    imagesAllowed: [],
    imageVersionRequired: false,
    secretsShared: secretNames(spec),
    podFieldsAllowed: [],
  };
  const check = (
    pod: PodTemplate,
    podSecurity: PodSecurityLevel,
    present: readonly PodTemplate[],
  ) => checkPod(pod, { ...context, present }, { ...policy, podSecurity });
  const allowed = [live, toDeployment(spec, identity).spec.template];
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
