/** Where the pods are known to listen, and where the Service sends its requests. */
import { compareText } from '@windlass/base';
import type { Container } from '@windlass/kube-model';
import { containerName, type DeploymentSpec } from '../../spec/index.ts';
import { isDefaultProbe } from '../../spec/pod-defaults.ts';
import type { Version } from './version.ts';

/** Such as `8080` for TCP, or `53/UDP`. */
type Port = string;

export type Target = {
  /** Where the spec sets it. */
  readonly field: string;
  /** The Service's own port. */
  readonly source: { readonly name: string | undefined; readonly port: Port };
  readonly port: Port;
  /** The port is a name that no container defines. Other names are replaced by their numbers. */
  readonly isUndefinedName: boolean;
};

export type Ports = {
  /** Sorted. */
  readonly declared: readonly Port[];
  /** Declared or probed. Sorted. */
  readonly known: readonly Port[];
  /** False if the main container has no known port. It may then listen on any. */
  readonly describesMainContainer: boolean;
  /** In the order of the spec. The Ingress uses the first one. */
  readonly targets: readonly Target[];
  /** The Service's own ports, which callers use. */
  readonly served: readonly number[];
};

export function toPorts(version: Version): Ports {
  const containers = listRunningContainers(version);
  const main = containers.find(({ name }) => name === containerName(version.identity));
  return {
    declared: toSortedSet(containers.flatMap(listDeclared)),
    known: toSortedSet(containers.flatMap(listKnown)),
    describesMainContainer: main !== undefined && listKnown(main).length > 0,
    targets: listTargets(version, containers),
    served: listServedPorts(version.spec),
  };
}

export function listServedPorts({ service }: DeploymentSpec): number[] {
  return (service?.ports ?? []).map(({ port }) => port);
}

/**
 * An init container has finished before the first request arrives, unless it is a sidecar. The
 * default probe is left out, because it only repeats the Service's target.
 */
function listRunningContainers({ deployment }: Version): Container[] {
  const template = deployment.spec?.template ?? {};
  const { containers = [], initContainers = [] } = template.spec ?? {};
  const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always');
  return [...containers, ...sidecars].map((container) =>
    isDefaultProbe(template, container) ? { ...container, readinessProbe: {} } : container,
  );
}

function listKnown(container: Container): Port[] {
  return [...listDeclared(container), ...listProbed(container)];
}

function listDeclared({ ports = [] }: Container): Port[] {
  return ports.map(({ containerPort, protocol }) => formatPort(containerPort, protocol));
}

/** Skips named ports, because those are declared too. */
function listProbed({ readinessProbe, livenessProbe, startupProbe }: Container): Port[] {
  return [readinessProbe, livenessProbe, startupProbe].flatMap((probe) => {
    const action = probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc;
    return typeof action?.port === 'number' ? formatPort(action.port) : [];
  });
}

function listTargets({ spec }: Version, containers: readonly Container[]): Target[] {
  const declared = containers.flatMap(({ ports = [] }) => ports);
  const servicePorts = spec.service?.ports ?? [];
  return servicePorts.map(({ name, port, targetPort = port, protocol = 'TCP' }, index) => {
    const named = declared.find(
      (each) => each.name === targetPort && (each.protocol ?? 'TCP') === protocol,
    );
    const resolved = named?.containerPort ?? targetPort;
    return {
      field: `service.ports[${index}].targetPort`,
      source: { name, port: formatPort(port, protocol) },
      port: formatPort(resolved, protocol),
      isUndefinedName: typeof resolved === 'string',
    };
  });
}

function formatPort(port: number | string, protocol = 'TCP'): Port {
  return protocol === 'TCP' ? String(port) : `${port}/${protocol}`;
}

function toSortedSet(ports: readonly Port[]): Port[] {
  return [...new Set(ports)].toSorted(compareText);
}
