/** The kinds of Kubernetes itself that the planner uses. The drivers have those of the operators. */
import type { Job, PersistentVolumeClaim, Pod, ResourceQuota } from '@windlass/kube-model';
import type { ClusterObject, ObjectKind } from '../spec/types.ts';

/** `objects` only exists for the type checker. */
export type TypedKind<Item extends ClusterObject> = ObjectKind & { readonly objects?: Item };

function toKind(group: string, kind: string): ObjectKind {
  return { group, version: 'v1', kind, plural: `${kind.toLowerCase()}s`, namespaced: true };
}

export const deployments: ObjectKind = toKind('apps', 'Deployment');
export const jobs: TypedKind<Job> = toKind('batch', 'Job');
export const pods: TypedKind<Pod> = toKind('', 'Pod');
export const resourceQuotas: TypedKind<ResourceQuota> = toKind('', 'ResourceQuota');
export const secrets: ObjectKind = toKind('', 'Secret');
export const serviceAccounts: ObjectKind = toKind('', 'ServiceAccount');
export const storageClasses: ObjectKind = {
  ...toKind('storage.k8s.io', 'StorageClass'),
  plural: 'storageclasses',
  namespaced: false,
};
export const volumeClaims: TypedKind<PersistentVolumeClaim> = toKind('', 'PersistentVolumeClaim');
