/** Compares specs by their meaning: Kubernetes fills in defaults, and writes 0.5 as 500m. */
import { canonicalJson, isObject, parseQuantityNanos } from '@windlass/base';
import type { DeploymentSpec } from './types.ts';

/**
 * By the name of the field, at any depth. `securityContext` has none, because an explicit `false`
 * means something to admission policies.
 */
const defaults: ReadonlyMap<string, readonly unknown[]> = new Map(
  Object.entries({
    failureThreshold: [3],
    initialDelaySeconds: [0],
    maxSurge: ['25%'],
    maxUnavailable: ['25%'],
    minReadySeconds: [0],
    operator: ['Equal'],
    optional: [false],
    path: ['/', ''],
    periodSeconds: [10],
    progressDeadlineSeconds: [600],
    protocol: ['TCP'],
    readOnly: [false],
    revisionHistoryLimit: [10],
    scheme: ['HTTP'],
    service: [''],
    serviceAccountName: ['default'],
    successThreshold: [1],
    terminationGracePeriodSeconds: [30],
    timeoutSeconds: [1],
    type: ['ClusterIP', 'RollingUpdate'],
    value: [''],
  }),
);

/** Users choose the names in these. */
const textMaps: ReadonlySet<string> = new Set(['labels', 'annotations', 'nodeSelector']);

export function isSameSpec(left: DeploymentSpec, right: DeploymentSpec): boolean {
  return canonicalJson(normalize(left)) === canonicalJson(normalize(right));
}

/** Without defaults, and without empty lists and objects. */
function normalize(value: unknown, name = '', parent = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => normalize(item));
  const isQuantity = name === 'sizeLimit' || parent === 'requests' || parent === 'limits';
  if (isQuantity) return String(parseQuantityNanos(String(value)));
  if (!isObject(value) || textMaps.has(name)) return value;
  const members = Object.entries(value)
    .filter(([key, member]) => !defaults.get(key)?.includes(member))
    .filter(([key, member]) => key !== 'targetPort' || member !== value['port'])
    .map(([key, member]) => [key, normalize(member, key, name)] as const)
    .filter(([, member]) => !['{}', '[]'].includes(canonicalJson(member)));
  return Object.fromEntries(members);
}
