/** The optional Service in front of a deployment's pods, and the optional Ingress in front of that. */
import { shortName } from '@windlass/base';
import type { IngressManifest, ServiceManifest } from './manifest-types.ts';
import { ownAnnotations, ownLabels, selectorLabels } from './names.ts';
import type { DeploymentIdentity, DeploymentSpec, IngressSpec } from './types.ts';

/**
 * Null if the spec has no Service. If Windlass created one earlier, it must then be deleted.
 *
 * @param selector the existing Deployment's selector, if any
 */
export function toService(
  spec: DeploymentSpec,
  identity: DeploymentIdentity,
  selector: Readonly<Record<string, string>> = selectorLabels(identity),
): ServiceManifest | null {
  if (spec.service === undefined) return null;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: toMetadata(spec, identity),
    spec: {
      type: spec.service.type ?? 'ClusterIP',
      selector,
      ports: spec.service.ports.map((port) => ({
        ...port,
        // The default of Kubernetes, so that unchanged ports don't count as a difference.
        protocol: port.protocol ?? 'TCP',
      })),
    },
  };
}

/**
 * Null if the spec has no Ingress. It names no class and no certificate, so it gets the cluster's defaults.
 * It doesn't get the user's annotations, because they would configure the controller that all teams share.
 */
export function toIngress(
  spec: DeploymentSpec,
  identity: DeploymentIdentity,
): IngressManifest | null {
  const [port] = spec.service?.ports ?? [];
  if (spec.ingress === undefined || port === undefined) return null;
  const { host, path = '/' } = spec.ingress;
  const backend = {
    service: { name: shortName(identity.identifier), port: { number: port.port } },
  };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: toMetadata(spec, identity),
    spec: {
      tls: [{ hosts: [host] }],
      rules: [{ host, http: { paths: [{ path, pathType: 'Prefix', backend }] } }],
    },
  };
}

/** For an object that has the deployment's name. */
export function toMetadata(spec: DeploymentSpec, identity: DeploymentIdentity) {
  return {
    name: shortName(identity.identifier),
    namespace: identity.namespace,
    labels: { ...spec.labels, ...ownLabels(identity) },
    annotations: ownAnnotations(identity),
  };
}

/** The address of an Ingress. Null if there is none, or if it has lost its host (see `dependencyProblems`). */
export function ingressUrl(ingress: Partial<IngressSpec> | null | undefined): string | null {
  return ingress?.host === undefined ? null : `https://${ingress.host}${ingress.path ?? '/'}`;
}

/** Host and path. Equal for two Ingresses that match the same requests: Kubernetes ignores a slash at the end. */
export function ingressAddress({ host, path = '/' }: IngressSpec): string {
  return `${host}${path.replace(/(?<=.)\/$/, '')}`;
}
