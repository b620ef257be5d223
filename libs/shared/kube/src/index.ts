/** The Kubernetes client, with list-and-watch. Read next: kube-client.ts, error-table.ts. */
export type { LogOptions } from './calls.ts';
export { classifyKubeError } from './error-table.ts';
export { findNamespace, findObject } from './find-object.ts';
export type { ObjectChange } from './known-objects.ts';
export { type CallOptions, connectKube, type KubeClient } from './kube-client.ts';
export { isDenied, KubeError } from './kube-error.ts';
export { KubeconfigError, toKubeconfigSource } from './kubeconfig-source.ts';
export { formatSelector } from './label-selector.ts';
export { logBytesMax, socketMessageBytesMax } from './limits.ts';
export { type ListAndWatch, listAndWatch } from './list-and-watch.ts';
export { fieldManager, listOutsideChanges, ownsField } from './managed-fields.ts';
export type { JsonPatchOperation, KubeInput, KubeList } from './objects.ts';
export { compareResourceVersions } from './resource-version.ts';
export {
  configMaps,
  cronJobs,
  deployments,
  events,
  gateways,
  horizontalPodAutoscalers,
  httpRoutes,
  ingressClasses,
  ingresses,
  isUnsafeName,
  jobs,
  namespaces,
  networkPolicies,
  persistentVolumeClaims,
  persistentVolumes,
  podDisruptionBudgets,
  podMetrics,
  pods,
  type Resource,
  replicaSets,
  resourceQuotas,
  secrets,
  serviceAccounts,
  services,
  statefulSets,
  storageClasses,
} from './resources.ts';
export type { SocketRequest } from './socket.ts';
export { toUserLabel } from './user-label.ts';
