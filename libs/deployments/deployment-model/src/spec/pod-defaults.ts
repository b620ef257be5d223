/**
 * The defaults that Windlass adds to pods: a readiness probe, and the pull policy `Always`. They
 * aren't part of the spec. An annotation lists those that the pods have, so that they can be told
 * from the values of users and of other tools. Read next: ../changes/plan-defaults.ts.
 */
import type { Container, PodTemplate } from '@windlass/kube-model';
import { compact, toFields, unlessEmpty } from '../pod/fields.ts';
import { annotationNames } from './names.ts';
import { isEquivalent } from './same-spec.ts';
import type { DeploymentSpec } from './types.ts';

type PodDefault = 'readinessProbe' | 'imagePullPolicy';
type Spec = Partial<DeploymentSpec>;
type Declared = Pick<Container, 'name' | 'ports' | 'readinessProbe' | 'imagePullPolicy'>;
export type ProbeTarget = { readonly container: string; readonly port: number };

export function hasPodDefault({ metadata }: PodTemplate, name: PodDefault): boolean {
  return metadata?.annotations?.[annotationNames.defaults]?.split(',').includes(name) ?? false;
}

/**
 * The Service's first TCP target, and the container that declares it, or else the main one. Null if
 * that container has its own probe, or the spec declines the default.
 */
export function findProbeTarget(spec: Spec, main: string): ProbeTarget | null {
  const served = spec.service?.ports.find(({ protocol = 'TCP' }) => protocol === 'TCP');
  if (served === undefined || spec.defaultReadinessProbe === false) return null;
  const target = served.targetPort ?? served.port;
  const sidecars = spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === 'Always');
  const running = listDeclared({ ...spec, initContainers: sidecars ?? [] }, main);
  const [match] = running.flatMap((container) =>
    (container.ports ?? [])
      .filter(({ protocol = 'TCP' }) => protocol === 'TCP')
      .filter(({ name, containerPort }) => name === target || containerPort === target)
      .map(({ containerPort }) => ({ container, port: containerPort })),
  );
  const { container, port } = match ?? { container: running[0], port: target };
  if (container === undefined || container.readinessProbe !== undefined) return null;
  return typeof port === 'number' ? { container: container.name, port } : null;
}

/** A probe that another tool has set stays. */
export function withDefaultProbe(template: PodTemplate, target: ProbeTarget | null): PodTemplate {
  const isTarget = ({ name, readinessProbe }: Container) =>
    name === target?.container && readinessProbe === undefined;
  const { containers = [], initContainers = [] } = template.spec ?? {};
  if (target === null || ![...containers, ...initContainers].some(isTarget)) return template;
  const probed = mapContainers(template, (container) =>
    isTarget(container) ? { ...container, readinessProbe: toProbe(target.port) } : container,
  );
  return addMark(probed, 'readinessProbe');
}

/** A node only checks the pod's right to an image when it pulls it. */
export function withAlwaysPull(template: PodTemplate, spec: Spec, main: string): PodTemplate {
  return addMark(
    setPullPolicies(template, spec, main, () => 'Always'),
    'imagePullPolicy',
  );
}

/** The pods as this spec describes them. */
export function withoutPodDefaults(template: PodTemplate, spec: Spec, main: string): PodTemplate {
  const { [annotationNames.defaults]: mark, ...others } = template.metadata?.annotations ?? {};
  if (mark === undefined) return template;
  const declared = listDeclared(spec, main);
  const unprobed = mapContainers(template, (container) => {
    const hasOwn = declared.some((each) => each.name === container.name && each.readinessProbe);
    if (hasOwn || !isDefaultProbe(template, container)) return container;
    const { readinessProbe: _readinessProbe, ...fields } = container;
    return fields;
  });
  const plain = hasPodDefault(template, 'imagePullPolicy')
    ? setPullPolicies(unprobed, spec, main, (own) => own)
    : unprobed;
  return { ...plain, metadata: compact({ ...plain.metadata, annotations: unlessEmpty(others) }) };
}

/** Whether this container of the template has the probe that Windlass has added. */
export function isDefaultProbe(template: PodTemplate, { readinessProbe }: Container): boolean {
  const port = readinessProbe?.tcpSocket?.port;
  if (typeof port !== 'number' || !hasPodDefault(template, 'readinessProbe')) return false;
  return isEquivalent(readinessProbe, toProbe(port), 'readinessProbe');
}

/** With the period of Kubernetes, a pod would wait up to 10 s for requests. The rest are its defaults. */
function toProbe(port: number) {
  const thresholds = { successThreshold: 1, failureThreshold: 3 };
  return { tcpSocket: { port }, periodSeconds: 2, timeoutSeconds: 1, ...thresholds };
}

/** Only for the containers and the image volumes of the spec. */
function setPullPolicies(
  template: PodTemplate,
  spec: Spec,
  main: string,
  choose: (own: string | undefined) => string | undefined,
): PodTemplate {
  const declared = listDeclared(spec, main);
  const { spec: pod, ...rest } = mapContainers(template, (container) => {
    const own = declared.find(({ name }) => name === container.name);
    return own ? setField(container, 'imagePullPolicy', choose(own.imagePullPolicy)) : container;
  });
  const volumes = pod?.volumes?.map((volume) => {
    const own = spec.volumes?.find(({ name }) => name === volume.name)?.image;
    if (own === undefined || volume.image === undefined) return volume;
    return { ...volume, image: setField(volume.image, 'pullPolicy', choose(own.pullPolicy)) };
  });
  return { ...rest, ...(pod && { spec: { ...pod, ...(volumes && { volumes }) } }) };
}

function setField<Fields extends object>(fields: Fields, name: string, value?: string): Fields {
  const changed = { ...fields, [name]: value };
  if (value === undefined) Reflect.deleteProperty(changed, name);
  return changed;
}

/** The main container comes first. */
function listDeclared(spec: Spec, main: string): Declared[] {
  return [{ ...spec, name: main }, ...(spec.containers ?? []), ...(spec.initContainers ?? [])];
}

function mapContainers(template: PodTemplate, map: (each: Container) => Container): PodTemplate {
  if (template.spec === undefined) return template;
  const { containers, initContainers } = template.spec;
  const lists = {
    containers: containers.map(map),
    ...(initContainers && { initContainers: initContainers.map(map) }),
  };
  return { ...template, spec: { ...template.spec, ...lists } };
}

function addMark(template: PodTemplate, name: PodDefault): PodTemplate {
  const { annotations = {} } = template.metadata ?? {};
  const names = new Set([...(annotations[annotationNames.defaults]?.split(',') ?? []), name]);
  const marked = { ...annotations, [annotationNames.defaults]: [...names].toSorted().join() };
  return { ...template, metadata: { ...toFields(template.metadata), annotations: marked } };
}
