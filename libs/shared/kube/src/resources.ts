/** The kinds of objects that we use, as data, and their paths on the API server. */
import { assert } from '@windlass/base';
import type {
  Deployment,
  HorizontalPodAutoscaler,
  Ingress,
  KubeEvent,
  KubeObject,
  PersistentVolumeClaim,
  Pod,
  ReplicaSet,
  Secret,
  Service,
  StatefulSet,
} from '@windlass/kube-types';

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

export const deployments: Resource<Deployment> = {
  group: 'apps',
  version: 'v1',
  plural: 'deployments',
  kind: 'Deployment',
  namespaced: true,
};
export const statefulSets: Resource<StatefulSet> = {
  group: 'apps',
  version: 'v1',
  plural: 'statefulsets',
  kind: 'StatefulSet',
  namespaced: true,
};
export const replicaSets: Resource<ReplicaSet> = {
  group: 'apps',
  version: 'v1',
  plural: 'replicasets',
  kind: 'ReplicaSet',
  namespaced: true,
};
export const pods: Resource<Pod> = {
  group: '',
  version: 'v1',
  plural: 'pods',
  kind: 'Pod',
  namespaced: true,
};
export const services: Resource<Service> = {
  group: '',
  version: 'v1',
  plural: 'services',
  kind: 'Service',
  namespaced: true,
};
export const ingresses: Resource<Ingress> = {
  group: 'networking.k8s.io',
  version: 'v1',
  plural: 'ingresses',
  kind: 'Ingress',
  namespaced: true,
};
export const secrets: Resource<Secret> = {
  group: '',
  version: 'v1',
  plural: 'secrets',
  kind: 'Secret',
  namespaced: true,
};
export const persistentVolumeClaims: Resource<PersistentVolumeClaim> = {
  group: '',
  version: 'v1',
  plural: 'persistentvolumeclaims',
  kind: 'PersistentVolumeClaim',
  namespaced: true,
};
/** Events of the core group, which have involvedObject. All components still write these. */
export const events: Resource<KubeEvent> = {
  group: '',
  version: 'v1',
  plural: 'events',
  kind: 'Event',
  namespaced: true,
};
export const horizontalPodAutoscalers: Resource<HorizontalPodAutoscaler> = {
  group: 'autoscaling',
  version: 'v2',
  plural: 'horizontalpodautoscalers',
  kind: 'HorizontalPodAutoscaler',
  namespaced: true,
};
export const namespaces: Resource = {
  group: '',
  version: 'v1',
  plural: 'namespaces',
  kind: 'Namespace',
  namespaced: false,
};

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
