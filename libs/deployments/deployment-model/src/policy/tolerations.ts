/** Keeps the pods of users away from the nodes on which the cluster itself runs. */
import type { PodTemplate, Toleration } from '@windlass/kube-types';
import type { DeploymentSpec } from '../spec/index.ts';
import type { Violation } from './policy.ts';

const rule = 'Reserved Nodes';

/** The taints with which Kubernetes and its common distributions reserve nodes. */
const reservedTaints: ReadonlySet<string> = new Set([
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

/** A deployment keeps the tolerations that it has. */
export function tolerationViolations(
  spec: DeploymentSpec,
  present: readonly Partial<DeploymentSpec>[],
): readonly Violation[] {
  const kept = new Set(present.flatMap(({ tolerations = [] }) => tolerations.map(identityOf)));
  return (spec.tolerations ?? []).flatMap((toleration, index) => {
    const message = refusalOf(toleration);
    if (message === null || kept.has(identityOf(toleration))) return [];
    return [{ rule, field: `tolerations[${index}].key`, message }];
  });
}

/** The same for a running Deployment, which has further ways to such nodes. The fields are paths in it. */
export function reservedNodeViolations({ spec }: PodTemplate): readonly Violation[] {
  const { nodeName, priorityClassName = '' } = spec ?? {};
  const isSystem = priorityClassName.startsWith('system-');
  const refusals = [
    ...(spec?.tolerations ?? []).map((toleration, index) => ({
      path: `tolerations[${index}].key`,
      message: refusalOf(toleration),
    })),
    {
      path: 'nodeName',
      message: nodeName === undefined ? null : 'must not be set, because it bypasses the scheduler',
    },
    {
      path: 'priorityClassName',
      message: isSystem
        ? `must not be ${priorityClassName}, which is reserved for the cluster`
        : null,
    },
  ];
  return refusals.flatMap(({ path, message }) =>
    message === null ? [] : [{ rule, field: `spec.template.spec.${path}`, message }],
  );
}

function refusalOf({
  key = '',
  operator,
}: Partial<Record<'key' | 'operator', string>>): string | null {
  if (key === '' && operator === 'Exists') {
    return 'must be set, because the pods would tolerate all taints, also those of the control plane';
  }
  return reservedTaints.has(key)
    ? `must not be ${key}, which marks nodes that are reserved for the cluster`
    : null;
}

function identityOf({ key = '', operator = 'Equal', value = '', effect }: Toleration): string {
  return JSON.stringify([key, operator, value, effect]);
}
