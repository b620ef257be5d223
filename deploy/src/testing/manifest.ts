/** Reads the objects that a chart renders. */

import { required } from '@windlass/base';
import type {
  ConfigMap,
  Container,
  Ingress,
  KubeObject,
  NetworkPolicy,
  ObjectMeta,
  PodSpec,
  PolicyRule,
  RoleBinding,
  StatefulSet,
  WithFields,
} from '@windlass/kube-model';

/** An object of any kind. */
export type Manifest = Required<KubeObject> &
  Pick<ConfigMap, 'data'> &
  Partial<Pick<RoleBinding, 'roleRef'>> & {
    readonly metadata: WithFields<ObjectMeta, 'name'>;
    readonly spec?: Partial<(StatefulSet & Ingress & NetworkPolicy)['spec'] & PodSpec> &
      Readonly<Record<string, unknown>>;
    readonly rules?: readonly WithFields<PolicyRule, 'apiGroups' | 'resources'>[];
  };

export function isManifest(value: unknown): value is Manifest {
  return typeof value === 'object' && value !== null && 'kind' in value && 'metadata' in value;
}

/** The only object of a kind. */
export function only(manifests: readonly Manifest[], kind: string): Manifest {
  const found = manifests.filter((manifest) => manifest.kind === kind);
  if (found.length !== 1) throw new Error(`${found.length} objects of kind ${kind}, not one`);
  return required(found[0], kind);
}

/** The pod template of a Deployment, StatefulSet or Job. */
export function getPodSpec(manifest: Manifest): PodSpec {
  return required(manifest.spec?.template?.spec, `the template of ${manifest.kind}`);
}

/** The only container in the pod template. */
export function getContainer(manifest: Manifest): Container {
  const { containers } = getPodSpec(manifest);
  if (containers.length !== 1) throw new Error(`${containers.length} containers, not one`);
  return required(containers[0], 'the container');
}

/** The container's environment variables. */
export function getEnvironment(container: Container): Readonly<Record<string, string>> {
  return Object.fromEntries((container.env ?? []).map(({ name, value }) => [name, value ?? '']));
}
