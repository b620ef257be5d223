/**
 * A rollback restores a whole replica set. The API has checked that version as the watcher saw it, but it has no record of
 * the sidecars and volumes of older versions, or of an edit that the watcher missed. So the worker checks it again.
 */
import type { PodTemplate } from '@windlass/kube-types';
import { checkPod, formatPath, PodSecurityLevel, type Violation } from '../policy/index.ts';
import { containerName, toDeployment } from '../spec/index.ts';
import type { WantedChange } from './objects.ts';

/** Workers don't have the settings of the API, so they leave images and Secrets to it. */
const policy = {
  imagesAllowed: [],
  imageVersionRequired: false,
  secretsShared: [],
  podFieldsAllowed: [],
};

/** What the policy rejects in the restored pods, unless the present pods or the spec have it too. */
export function findRestoredAccess(
  { spec, identity }: Pick<WantedChange, 'spec' | 'identity'>,
  restored: PodTemplate,
  live: PodTemplate,
): readonly Violation[] {
  const check = (
    pod: PodTemplate,
    podSecurity: PodSecurityLevel,
    present: readonly PodTemplate[],
  ) => {
    const { namespace } = identity;
    const context = {
      namespace,
      isTeam: true,
      databaseOwners: new Map(),
      main: containerName(identity),
      present,
      isSpec: false,
    };
    return checkPod(pod, context, { ...policy, podSecurity });
  };
  const allowed = [live, toDeployment(spec, identity).spec.template];
  const isRestricted = allowed.every((pod) =>
    check(pod, PodSecurityLevel.Restricted, []).every(({ kind }) => kind !== 'pod-security'),
  );
  const level = isRestricted ? PodSecurityLevel.Restricted : PodSecurityLevel.Baseline;
  return check(restored, level, allowed).map(({ rule, path, message }) => ({
    rule,
    field: formatPath(['spec', 'template', ...path]),
    message,
  }));
}
