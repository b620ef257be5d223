import type { PlannedKind } from '@windlass/deployment-model';
import {
  type CallOptions,
  configMaps,
  cronJobs,
  deployments,
  horizontalPodAutoscalers,
  httpRoutes,
  ingresses,
  KubeError,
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
  HTTPRoute: httpRoutes,
  HorizontalPodAutoscaler: horizontalPodAutoscalers,
  PodDisruptionBudget: podDisruptionBudgets,
  ConfigMap: configMaps,
  ServiceAccount: serviceAccounts,
  CronJob: cronJobs,
  PersistentVolumeClaim: persistentVolumeClaims,
};

/** Rethrows the error, unless the cluster lacks the kind, or Windlass has no permission for it. */
export function ignoreUnusedKind(error: unknown): undefined {
  const isUnused = error instanceof KubeError && [403, 404].includes(error.status);
  if (!isUnused) throw error;
}
