/** The objects that Windlass writes: those of Kubernetes, with the fields that it always sets. */
import type {
  Container,
  Deployment,
  Ingress,
  LabelSelector,
  ObjectMeta,
  PodSpec,
  Service,
  WithFields,
} from '@windlass/kube-model';

export type ManifestMetadata = WithFields<
  ObjectMeta,
  'name' | 'namespace' | 'labels' | 'annotations'
>;

type Manifest<Kind extends Deployment | Service | Ingress> = WithFields<
  Kind,
  'apiVersion' | 'kind' | 'spec'
> & { readonly metadata: ManifestMetadata };

export type DeploymentManifest = Manifest<Deployment> & {
  readonly spec: {
    readonly replicas: number;
    readonly paused: boolean;
    readonly selector: WithFields<LabelSelector, 'matchLabels'>;
    readonly template: {
      readonly metadata: WithFields<ObjectMeta, 'labels'>;
      readonly spec: PodManifest;
    };
  };
};

type PodManifest = PodSpec & { readonly containers: readonly [Container] };

export type ServiceManifest = Manifest<Service>;
export type IngressManifest = Manifest<Ingress>;
