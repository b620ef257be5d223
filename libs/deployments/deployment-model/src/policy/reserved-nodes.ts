/** Keeps user pods off control plane and system nodes. No setting overrides this. */
import { toFields } from '../pod/fields.ts';
import { type Found, find, getName } from './paths.ts';
import type { Finding, Pod } from './pod.ts';

/** The taints and labels with which Kubernetes and its common distributions reserve nodes. */
const reservedKeys: ReadonlySet<unknown> = new Set([
  'node-role.kubernetes.io/control-plane',
  'node-role.kubernetes.io/master',
  // RKE
  'node-role.kubernetes.io/controlplane',
  'node-role.kubernetes.io/etcd',
  // AKS, EKS, k3s and RKE2
  'CriticalAddonsOnly',
  'components.gke.io/gke-managed-components',
  // Cordoned nodes
  'node.kubernetes.io/unschedulable',
]);

const reason = 'marks nodes that are reserved for the cluster';
const nodeTerms = [
  'requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms.*',
  'preferredDuringSchedulingIgnoredDuringExecution.*.preference',
].map((term) => `affinity.nodeAffinity.${term}.matchExpressions.*`);
const topologies = [
  'topologySpreadConstraints.*.topologyKey',
  'affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution.*.topologyKey',
];

export function checkReservedNodes({ spec }: Pod): readonly Finding[] {
  return [
    ...find(spec, 'tolerations.*').flatMap(checkToleration),
    // Some distributions don't taint these nodes.
    ...find(spec, 'nodeSelector')
      .flatMap(({ path, value }) =>
        Object.keys(toFields(value)).map((key) => ({ path: [...path, key], value: key })),
      )
      .filter((found) => reservedKeys.has(getName(found)))
      .map((found) => reject(found, `must not be set, because it ${reason}`)),
    ...nodeTerms
      .flatMap((term) => find(spec, term))
      .filter(({ value }) => toFields(value)['operator'] !== 'DoesNotExist')
      .filter(({ value }) => toFields(value)['operator'] !== 'NotIn')
      .flatMap(checkKey),
    // The scheduler skips nodes that lack this label.
    ...topologies
      .flatMap((topology) => find(spec, topology))
      .filter(({ value }) => reservedKeys.has(value))
      .map((found) => reject(found, `must not be ${String(found.value)}, which ${reason}`)),
    ...find(spec, 'nodeName').map((found) =>
      reject(found, 'must not be set, because it bypasses the scheduler'),
    ),
    ...find(spec, 'priorityClassName')
      .filter(({ value }) => String(value).startsWith('system-'))
      .map((found) =>
        reject(found, `must not be ${String(found.value)}, which is reserved for the cluster`),
      ),
  ];
}

function checkToleration({ path, value }: Found): readonly Finding[] {
  const { key, operator } = toFields(value);
  if (key || operator !== 'Exists') return checkKey({ path, value });
  const message =
    'must be set, because the pods would tolerate all taints, also those of the control plane';
  return [reject({ path: [...path, 'key'], value }, message)];
}

function checkKey({ path, value }: Found): readonly Finding[] {
  const { key } = toFields(value);
  if (!reservedKeys.has(key)) return [];
  return [reject({ path: [...path, 'key'], value }, `must not be ${String(key)}, which ${reason}`)];
}

function reject(found: Found, message: string): Finding {
  return { ...found, kind: 'access', rule: 'Reserved Nodes', message };
}
