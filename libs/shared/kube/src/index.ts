/** Kubernetes: calls, sorted errors, list-and-watch. Read next: kube-client.ts, error-table.ts. */
export type * from '@windlass/kube-types';
export type {
  DeleteOptions,
  ListSelection,
  LogOptions,
  ObjectKey,
  WriteOptions,
} from './calls.ts';
export {
  classifyKubeError,
  KubeErrorKind,
} from './error-table.ts';
export { findObject } from './find-object.ts';
export type { ObjectChange } from './known-objects.ts';
export {
  type CallOptions,
  connectKube,
  type KubeClient,
  type KubeClientOptions,
} from './kube-client.ts';
export { isDenied, KubeError, type KubeErrorCause, NoAnswer } from './kube-error.ts';
export { KubeconfigError, type KubeconfigSource, kubeconfigSourceOf } from './kubeconfig-source.ts';
export { selectorOf, selectorText } from './label-selector.ts';
export { logBytesMax, logLinesMax } from './limits.ts';
export { type ListAndWatch, type ListAndWatchOptions, listAndWatch } from './list-and-watch.ts';
export { fieldManager, type OutsideChange, outsideChanges, ownsField } from './managed-fields.ts';
export type { JsonPatchOperation, KubeInput, KubeList, KubeVersion } from './objects.ts';
export { compareResourceVersions } from './resource-version.ts';
export {
  deployments,
  events,
  horizontalPodAutoscalers,
  ingresses,
  namespaces,
  persistentVolumeClaims,
  pods,
  type Resource,
  replicaSets,
  secrets,
  services,
  statefulSets,
} from './resources.ts';
export { userLabelOf } from './user-label.ts';
