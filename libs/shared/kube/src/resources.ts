/** The kinds of objects that we use, as data, and their paths on the API server. */
import { assert } from '@windlass/base';
import type {
  ConfigMap,
  CronJob,
  Deployment,
  Gateway,
  HorizontalPodAutoscaler,
  HttpRoute,
  Ingress,
  Job,
  KubeEvent,
  KubeObject,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  ReplicaSet,
  ResourceQuota,
  Secret,
  Service,
  StatefulSet,
} from '@windlass/kube-model';
import { gatewayGroup } from '@windlass/kube-model';

/** Kind is the type of the objects. It only exists for the type checker. */
export type Resource<Kind extends KubeObject = KubeObject> = {
  /** API group. Empty for the core group. */
  readonly group: string;
  readonly version: string;
  /** Lower-case plural, as in paths and in messages of Kubernetes. */
  readonly plural: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly objects?: Kind;
};

export const deployments = defineResource<Deployment>('apps', 'v1', 'deployments', 'Deployment');
export const statefulSets = defineResource<StatefulSet>(
  'apps',
  'v1',
  'statefulsets',
  'StatefulSet',
);
export const replicaSets = defineResource<ReplicaSet>('apps', 'v1', 'replicasets', 'ReplicaSet');
export const pods = defineResource<Pod>('', 'v1', 'pods', 'Pod');
export const podMetrics = defineResource<
  KubeObject & { containers?: { name: string; usage?: Record<string, string> }[] }
>('metrics.k8s.io', 'v1beta1', 'pods', 'PodMetrics');
export const services = defineResource<Service>('', 'v1', 'services', 'Service');
export const ingresses = defineResource<Ingress>('networking.k8s.io', 'v1', 'ingresses', 'Ingress');
export const ingressClasses: Resource = {
  group: 'networking.k8s.io',
  version: 'v1',
  plural: 'ingressclasses',
  kind: 'IngressClass',
  namespaced: false,
};
export const httpRoutes = defineResource<HttpRoute>(gatewayGroup, 'v1', 'httproutes', 'HTTPRoute');
export const gateways = defineResource<Gateway>(gatewayGroup, 'v1', 'gateways', 'Gateway');
export const jobs = defineResource<Job>('batch', 'v1', 'jobs', 'Job');
export const cronJobs = defineResource<CronJob>('batch', 'v1', 'cronjobs', 'CronJob');
export const podDisruptionBudgets = defineResource(
  'policy',
  'v1',
  'poddisruptionbudgets',
  'PodDisruptionBudget',
);
export const serviceAccounts = defineResource('', 'v1', 'serviceaccounts', 'ServiceAccount');
export const configMaps = defineResource<ConfigMap>('', 'v1', 'configmaps', 'ConfigMap');
export const secrets = defineResource<Secret>('', 'v1', 'secrets', 'Secret');
export const persistentVolumeClaims = defineResource<PersistentVolumeClaim>(
  '',
  'v1',
  'persistentvolumeclaims',
  'PersistentVolumeClaim',
);
export const persistentVolumes: Resource<PersistentVolume> = {
  group: '',
  version: 'v1',
  plural: 'persistentvolumes',
  kind: 'PersistentVolume',
  namespaced: false,
};
export const storageClasses: Resource = {
  group: 'storage.k8s.io',
  version: 'v1',
  plural: 'storageclasses',
  kind: 'StorageClass',
  namespaced: false,
};
/** Events of the core group, which have involvedObject. All components still write these. */
export const events = defineResource<KubeEvent>('', 'v1', 'events', 'Event');
export const horizontalPodAutoscalers = defineResource<HorizontalPodAutoscaler>(
  'autoscaling',
  'v2',
  'horizontalpodautoscalers',
  'HorizontalPodAutoscaler',
);
export const resourceQuotas = defineResource<ResourceQuota>(
  '',
  'v1',
  'resourcequotas',
  'ResourceQuota',
);
export const networkPolicies = defineResource(
  'networking.k8s.io',
  'v1',
  'networkpolicies',
  'NetworkPolicy',
);
export const namespaces: Resource = {
  group: '',
  version: 'v1',
  plural: 'namespaces',
  kind: 'Namespace',
  namespaced: false,
};

/** For kinds whose objects have a namespace. */
function defineResource<Kind extends KubeObject>(
  group: string,
  version: string,
  plural: string,
  kind: string,
): Resource<Kind> {
  return { group, version, plural, kind, namespaced: true };
}

/** Value of an object's apiVersion field. */
export function getApiVersion(resource: Resource): string {
  return resource.group === '' ? resource.version : `${resource.group}/${resource.version}`;
}

/**
 * Path of a collection.
 *
 * @param namespace null for all namespaces, or if the resource has none
 */
export function collectionPath(resource: Resource, namespace: string | null): string {
  checkNamespace(resource, namespace);
  const root = resource.group === '' ? '/api' : `/apis/${resource.group}`;
  const scope = namespace === null ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  return `${root}/${resource.version}${scope}/${resource.plural}`;
}

/** Path of one object. The namespace is null only for resources without one. */
export function objectPath(resource: Resource, namespace: string | null, name: string): string {
  checkKey(resource, namespace, name);
  return `${collectionPath(resource, namespace)}/${encodeURIComponent(name)}`;
}

/** In a URL, these names lead to the collection or its parent, which a DELETE would then delete. */
export function isUnsafeName(name: string | null): boolean {
  return name === '' || name === '.' || name === '..';
}

export function checkNamespace({ namespaced, plural }: Resource, namespace: string | null): void {
  assert(namespaced || namespace === null, `${plural} have no namespace`);
  assert(!isUnsafeName(namespace), `${plural}: the namespace is empty, or only dots`);
}

export function checkKey(resource: Resource, namespace: string | null, name: string): void {
  checkNamespace(resource, namespace);
  assert(!resource.namespaced || namespace !== null, `${resource.plural} need a namespace`);
  assert(!isUnsafeName(name), `${resource.plural}: the name is empty, or only dots`);
}
