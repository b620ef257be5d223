/** The reverse of deployment-manifest.ts: reads pods in the cluster in the form of a spec. */

import { canonicalJson } from '@windlass/base';
import type {
  Container,
  EnvVar,
  PodSpec,
  PodTemplate,
  Probe,
  Volume,
  VolumeMount,
} from '@windlass/kube-types';
import type { EnvironmentVariable } from '../pod/index.ts';
import { isUserName } from './checks/metadata.ts';

type Field =
  | 'command'
  | 'args'
  | 'env'
  | 'envFrom'
  | 'ports'
  | 'resources'
  | 'livenessProbe'
  | 'readinessProbe'
  | 'startupProbe'
  | 'volumes'
  | 'initContainers'
  | 'tolerations'
  | 'securityContext'
  | 'serviceAccountName'
  | 'imagePullSecrets'
  | 'terminationGracePeriodSeconds';

/**
 * What the pods run, as the fields of a spec; null: not set. They differ from the revision's spec if others have changed
 * the Deployment, for example with kubectl.
 */
export type RunningFields = {
  readonly image: string | null;
  readonly labels: Readonly<Record<string, string>> | null;
  readonly annotations: Readonly<Record<string, string>> | null;
  readonly nodeSelector: Readonly<Record<string, string>> | null;
} & Readonly<Record<Field, unknown>>;

/** @param name of the container: see `containerName` */
export function readRunningFields(
  { metadata, spec: pod = { containers: [] } }: PodTemplate,
  name: string,
): RunningFields {
  const container = containerOf(pod, name);
  const { volumeMounts = [] } = container;
  return {
    ...readContainerFields(container),
    ports: filled(container.ports?.map((port) => known(port, portDefaults))),
    livenessProbe: readProbe(container.livenessProbe),
    readinessProbe: readProbe(container.readinessProbe),
    startupProbe: readProbe(container.startupProbe),
    volumes: filled(
      volumeMounts.flatMap((mount) => {
        const source = readVolume(pod, mount.name);
        return source === null ? [] : [{ ...known(mount, mountDefaults), ...source }];
      }),
    ),
    initContainers: filled(
      pod.initContainers
        ?.filter((each) => isPlain(each, pod))
        .map((each) => readInitContainer(each, pod, name)),
    ),
    nodeSelector: filled(pod.nodeSelector),
    tolerations: filled(pod.tolerations?.map((each) => known(each, tolerationDefaults))),
    securityContext: filled({
      ...known(pod.securityContext, podSecurityDefaults),
      // The container's user and profile override those of the pod.
      ...known(container.securityContext, { ...podSecurityDefaults, ...containerSecurityDefaults }),
    }),
    serviceAccountName: pod.serviceAccountName ?? null,
    imagePullSecrets: filled(pod.imagePullSecrets?.map((secret) => secret.name)),
    terminationGracePeriodSeconds:
      known(pod, { terminationGracePeriodSeconds: 30 }).terminationGracePeriodSeconds ?? null,
    labels: filled(ofUsers(metadata?.labels)),
    annotations: filled(ofUsers(metadata?.annotations)),
  };
}

function readContainerFields(container: Container) {
  return {
    image: container.image ?? null,
    command: container.command ?? null,
    args: container.args ?? null,
    env: filled(container.env?.flatMap(readVariable)),
    envFrom: filled(container.envFrom),
    resources: filled(known(container.resources, { requests: null, limits: null })),
  };
}

function readInitContainer(container: Container, pod: PodSpec, main: string): object {
  const mounts = container.volumeMounts?.filter((mount) => isSpecVolume(pod, main, mount.name));
  const fields = {
    name: container.name,
    ...readContainerFields(container),
    volumeMounts: filled(mounts?.map((mount) => known(mount, mountDefaults))),
    securityContext: filled(container.securityContext),
  };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null));
}

/** A spec only has the volumes that its main container mounts. */
function isSpecVolume(pod: PodSpec, main: string, name: string): boolean {
  const { volumeMounts = [] } = containerOf(pod, main);
  return volumeMounts.some((mount) => mount.name === name) && readVolume(pod, name) !== null;
}

/**
 * Whether a spec can have this init container. It can't have sidecars. Neither can it have those with rights that the
 * policy doesn't see, because another image would get these rights.
 */
function isPlain(container: Container, { volumes = [] }: PodSpec): boolean {
  const { securityContext = {}, volumeMounts = [] } = container;
  const isOfHost = ({ name }: VolumeMount) =>
    volumes.some((volume) => volume.name === name && 'hostPath' in volume);
  return (
    !('restartPolicy' in container) &&
    !volumeMounts.some(isOfHost) &&
    Object.keys(securityContext).every(
      (name) => name in podSecurityDefaults || name in containerSecurityDefaults,
    )
  );
}

function ofUsers(names: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(names).filter(([name]) => isUserName(name)));
}

/**
 * What a spec can't have in its container: variables such as the pod's IP address, and mounts of claims or of single
 * files. Others have added them.
 */
export function foreignParts(
  pod: PodSpec,
  name: string,
): { readonly env: readonly EnvVar[]; readonly volumeMounts: readonly VolumeMount[] } {
  const { env = [], volumeMounts = [] } = containerOf(pod, name);
  return {
    env: env.filter((variable) => readVariable(variable).length === 0),
    volumeMounts: volumeMounts.filter((mount) => readVolume(pod, mount.name) === null),
  };
}

/**
 * The same for an init container. Null if a spec can't have it at all.
 *
 * @param main the name of the main container
 */
export function foreignInitParts(
  container: Container,
  pod: PodSpec,
  main: string,
): ReturnType<typeof foreignParts> | null {
  if (!isPlain(container, pod)) return null;
  const { env = [], volumeMounts = [] } = container;
  return {
    env: env.filter((variable) => readVariable(variable).length === 0),
    volumeMounts: volumeMounts.filter((mount) => !isSpecVolume(pod, main, mount.name)),
  };
}

/** Whether the wanted init container runs what the live one does. Only its resources may differ. */
export function isSameInit(
  wanted: Container,
  live: Container,
  pod: PodSpec,
  main: string,
): boolean {
  const { volumeMounts = [] } = wanted;
  const keyOf = (container: Container) =>
    canonicalJson({ ...readInitContainer(container, pod, main), resources: null });
  const hasNewVolume = volumeMounts.some(({ name }) => !isSpecVolume(pod, main, name));
  return !hasNewVolume && keyOf(wanted) === keyOf(live);
}

/** The live mount, with details such as `subPathExpr`, if a spec shows it as the wanted one. Otherwise, the wanted one. */
export function keptMount(wanted: VolumeMount, live: readonly VolumeMount[] = []): VolumeMount {
  const key = canonicalJson(known(wanted, mountDefaults));
  return live.find((mount) => canonicalJson(known(mount, mountDefaults)) === key) ?? wanted;
}

/** The same for a volume, with details such as `defaultMode`. */
export function keptVolume(wanted: Volume, pod: PodSpec): Volume {
  const live = pod.volumes?.find(({ name }) => name === wanted.name);
  const key = canonicalJson(readVolume({ containers: [], volumes: [wanted] }, wanted.name));
  return live !== undefined && canonicalJson(readVolume(pod, live.name)) === key ? live : wanted;
}

/** Others may have added containers before ours. */
export function containerOf({ containers }: PodSpec, name: string): Container {
  return containers.find((each) => each.name === name) ?? containers[0] ?? { name };
}

/** The fields of a spec, with the defaults of Kubernetes. Null: no default. */
const portDefaults = { name: null, containerPort: null, protocol: 'TCP', hostPort: null };
const mountDefaults = { name: null, mountPath: null, subPath: '', readOnly: false };
const tolerationDefaults = {
  key: '',
  operator: 'Equal',
  value: '',
  effect: '',
  tolerationSeconds: null,
};
const podSecurityDefaults = {
  runAsNonRoot: null,
  runAsUser: null,
  runAsGroup: null,
  fsGroup: null,
  seccompProfile: null,
};
const containerSecurityDefaults = {
  privileged: null,
  allowPrivilegeEscalation: null,
  readOnlyRootFilesystem: null,
  capabilities: null,
};
const probeDefaults = {
  tcpSocket: null,
  exec: null,
  initialDelaySeconds: 0,
  periodSeconds: 10,
  timeoutSeconds: 1,
  successThreshold: 1,
  failureThreshold: 3,
};

/** Only the fields that a spec has, without those that have their default value. */
function known<Value extends object>(
  value: Value | undefined,
  defaults: { readonly [Name in keyof Value]?: unknown },
): Value {
  const standard = new Map(Object.entries(defaults));
  const members = Object.entries(value ?? {}).filter(
    ([name, member]) => standard.has(name) && member !== standard.get(name),
  );
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only optional fields are left out
  return Object.fromEntries(members) as Value;
}

function filled<Value extends object>(value: Value | undefined): Value | null {
  return value === undefined || Object.keys(value).length === 0 ? null : value;
}

/** Leaves out variables that a spec can't have, such as the pod's IP address. */
function readVariable({ name, value = '', valueFrom }: EnvVar): EnvironmentVariable[] {
  if (valueFrom === undefined) return [{ name, value }];
  const { secretKeyRef, configMapKeyRef } = valueFrom;
  if (secretKeyRef !== undefined) return [{ name, secretKeyRef: { name: '', ...secretKeyRef } }];
  return configMapKeyRef === undefined
    ? []
    : [{ name, configMapKeyRef: { name: '', ...configMapKeyRef } }];
}

function readProbe(probe: Probe | undefined): object | null {
  if (probe === undefined) return null;
  const { httpGet, grpc } = probe;
  return {
    ...known(probe, probeDefaults),
    ...(httpGet && { httpGet: known(httpGet, { path: '/', port: null, scheme: 'HTTP' }) }),
    ...(grpc && { grpc: known(grpc, { port: null, service: '' }) }),
  };
}

/** Null for volumes that a spec can't have, such as claims, or single keys of a Secret. */
function readVolume({ volumes = [] }: PodSpec, name: string): object | null {
  const { configMap, secret, emptyDir } = volumes.find((each) => each.name === name) ?? {};
  if ('items' in (configMap ?? secret ?? {})) return null;
  if (configMap) return { configMap: known(configMap, { name: null, optional: false }) };
  if (secret) return { secret: known(secret, { secretName: null, optional: false }) };
  return emptyDir ? { emptyDir: known(emptyDir, { medium: '', sizeLimit: null }) } : null;
}
