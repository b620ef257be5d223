/** Hashes of pod templates. They are stored in PostgreSQL, so their inputs must not change. */
import { hash } from 'node:crypto';
import { canonicalJson } from '@windlass/base';
import type { Deployment, PodTemplate } from '@windlass/kube-model';

/** Reloader restarts pods by setting a variable with this prefix. That doesn't make another version. */
const reloaderVariablePrefix = 'STAKATER_';

/** Covers the whole template. It shows whether the pods have changed since an adoption was checked. */
export function computePodHash({ spec }: Deployment): string {
  return hash('sha256', canonicalJson(spec?.template ?? {}));
}

/**
 * Identifies a version of the pods for rollbacks. A Deployment and its ReplicaSet have the same hash,
 * because Kubernetes serializes their pod specs in the same field order.
 */
export function hashPodSpec({ spec = { containers: [] } }: PodTemplate): string {
  const containers = spec.containers.map(({ env = [], ...otherFields }) => {
    const ownVariables = env.filter(({ name }) => !name.startsWith(reloaderVariablePrefix));
    return [otherFields, ownVariables];
  });
  return hash('sha1', JSON.stringify({ ...spec, containers }));
}
