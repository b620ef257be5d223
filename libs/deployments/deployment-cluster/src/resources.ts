import type { PlannedKind } from '@windlass/deployment-model';
import {
  type CallOptions,
  configMaps,
  cronJobs,
  deployments,
  horizontalPodAutoscalers,
  ingresses,
  persistentVolumeClaims,
  podDisruptionBudgets,
  type Resource,
  secrets,
  serviceAccounts,
  services,
} from '@windlass/kube';

/** The options for requests within one namespace. */
export type NamespaceScope = CallOptions & { readonly namespace: string };

/** The API resource of each kind that a deployment writes or refers to. */
export const resources: Readonly<Record<PlannedKind | 'Secret', Resource>> = {
  Secret: secrets,
  Deployment: deployments,
  Service: services,
  Ingress: ingresses,
  HorizontalPodAutoscaler: horizontalPodAutoscalers,
  PodDisruptionBudget: podDisruptionBudgets,
  ConfigMap: configMaps,
  ServiceAccount: serviceAccounts,
  CronJob: cronJobs,
  PersistentVolumeClaim: persistentVolumeClaims,
};
