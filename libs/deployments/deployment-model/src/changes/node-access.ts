/**
 * A rollback restores whole pods, also the parts that a spec can't have, and that the API therefore hasn't checked.
 * Only somebody with kubectl can have added these parts.
 */

import { canonicalJson, isObject } from '@windlass/base';
import type { PodTemplate } from '@windlass/kube-types';
import {
  PodSecurityLevel,
  podSecurityViolations,
  reservedNodeViolations,
  templateViolations,
  type Violation,
} from '../policy/index.ts';
import { toDeployment } from '../spec/index.ts';
import type { WantedChange } from './objects.ts';

/** What an adoption would reject in the restored pods, unless the present pods or the spec have it too. */
export function findRestoredAccess(
  { spec, identity }: Pick<WantedChange, 'spec' | 'identity'>,
  restored: PodTemplate,
  present: PodTemplate,
): readonly Violation[] {
  // Workers don't know POD_SECURITY. But the spec meets it, so this level is at least as strict.
  const isRestricted = podSecurityViolations(spec, PodSecurityLevel.Restricted).length === 0;
  const level = isRestricted ? PodSecurityLevel.Restricted : PodSecurityLevel.Baseline;
  const check = (pod: PodTemplate) => [
    ...templateViolations(pod, level),
    ...reservedNodeViolations(pod),
    ...listHostMounts(pod),
  ];
  const allowed = [present, toDeployment(spec, identity).spec.template];
  const kept = new Set(allowed.flatMap((pod) => check(pod).map((each) => toKey(pod, each))));
  return check(restored).filter((violation) => !kept.has(toKey(restored, violation)));
}

/** An adoption rejects the volume itself. But here, it may have stayed, while a container has lost its mount. */
function listHostMounts({ spec }: PodTemplate): readonly Violation[] {
  const { volumes = [], initContainers = [], containers = [] } = spec ?? {};
  const ofNode = new Set(volumes.filter(({ hostPath }) => hostPath).map(({ name }) => name));
  return [...initContainers, ...containers].flatMap(({ name, volumeMounts = [] }) =>
    volumeMounts
      .filter((mount) => ofNode.has(mount.name))
      .map((mount) => ({
        rule: 'HostPath Volumes',
        field: `container ${name}`,
        message: `must not mount ${mount.name} ${mount.readOnly ? 'read-only' : 'writable'}`,
      })),
  );
}

/** The same for the same value in a container or volume of the same name, wherever it is in its list. */
function toKey(template: PodTemplate, { field, message }: Violation): string {
  let value: unknown = { spec: { template } };
  const path = field
    .split(/[.[\]]+/)
    .filter((step) => step !== '')
    .map((step) => {
      if (!Array.isArray(value)) {
        value = isObject(value) ? value[step] : undefined;
        return step;
      }
      value = value[Number(step)];
      return isObject(value) ? value['name'] : null;
    });
  return canonicalJson({ path, value, message });
}
