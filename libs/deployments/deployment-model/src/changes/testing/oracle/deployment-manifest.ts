/**
 * Converts a spec into a Kubernetes Deployment. The result only has the fields that the user or
 * Windlass sets, so it doesn't overwrite the defaults of Kubernetes or the fields of others.
 */
import type {
  Container,
  SecurityContext as ContainerSecurityContext,
  EnvVar,
  PodSecurityContext,
  Volume as PodVolume,
} from '@windlass/kube-types';
import type {
  ContainerFields,
  EnvironmentVariable,
  SecurityContext,
  Volume,
} from '../../../pod/index.ts';
import type { DeploymentManifest, PodManifest } from '../../../spec/manifest-types.ts';
import {
  annotationNames,
  containerName,
  objectName,
  ownAnnotations,
  ownLabels,
  selectorLabels,
} from '../../../spec/names.ts';
import type { DeploymentIdentity, DeploymentSpec, Strategy } from '../../../spec/types.ts';
import { present, presentOrNothing } from './present.ts';

/**
 * @param selector that of the Deployment, if it exists. Pods only get our labels at its creation, because a new label
 *   would restart them
 */
export function toDeployment(
  spec: DeploymentSpec,
  identity: DeploymentIdentity,
  selector?: Readonly<Record<string, string>>,
): DeploymentManifest {
  const labels = { ...spec.labels, ...ownLabels(identity) };
  const podLabels = selector === undefined ? labels : { ...selector, ...spec.labels };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: {
      name: objectName(identity),
      namespace: identity.namespace,
      labels,
      annotations: { ...spec.annotations, ...ownAnnotations(identity) },
    },
    spec: present<DeploymentManifest['spec']>({
      replicas: spec.replicas,
      selector: { matchLabels: selector ?? selectorLabels(identity) },
      template: {
        metadata: present({ labels: podLabels, annotations: podAnnotations(spec) }),
        spec: podSpec(spec, identity),
      },
      strategy: strategy(spec.strategy),
      minReadySeconds: spec.minReadySeconds,
      progressDeadlineSeconds: spec.progressDeadlineSeconds,
      revisionHistoryLimit: spec.revisionHistoryLimit,
      paused: spec.paused ?? false,
    }),
  };
}

/**
 * The pods get the user's annotations and the time of the last restart. They don't get the revision
 * and the request, because each change would then restart all pods.
 */
function podAnnotations(spec: DeploymentSpec): Record<string, string> | undefined {
  if (spec.restartedAt === undefined) {
    return Object.keys(spec.annotations ?? {}).length === 0 ? undefined : { ...spec.annotations };
  }
  return { ...spec.annotations, [annotationNames.restartedAt]: spec.restartedAt };
}

function podSpec(spec: DeploymentSpec, identity: DeploymentIdentity): PodManifest {
  return present<PodManifest>({
    containers: [container(spec, identity)],
    initContainers: nonEmpty(spec.initContainers)?.map(initContainer),
    volumes: nonEmpty(spec.volumes)
      ?.filter(isFirstMount)
      .map((volume) =>
        present<PodVolume>({
          name: volume.name,
          configMap: volume.configMap,
          secret: volume.secret,
          emptyDir: volume.emptyDir,
        }),
      ),
    nodeSelector: nonEmptyRecord(spec.nodeSelector),
    tolerations: nonEmpty(spec.tolerations),
    // Otherwise, a Service of another user could set variables here, such as HTTP_PORT.
    enableServiceLinks: false,
    serviceAccountName: spec.serviceAccountName,
    // Kubernetes copies this old name of the field back, so both must be removed together.
    serviceAccount: spec.serviceAccountName,
    imagePullSecrets: nonEmpty(spec.imagePullSecrets)?.map((name) => ({ name })),
    securityContext: podSecurityContext(spec.securityContext ?? {}),
    terminationGracePeriodSeconds: spec.terminationGracePeriodSeconds,
  });
}

/** A volume can have several mounts. */
function isFirstMount({ name }: Volume, index: number, volumes: readonly Volume[]): boolean {
  return volumes.findIndex((volume) => volume.name === name) === index;
}

function container(spec: DeploymentSpec, identity: DeploymentIdentity): Container {
  return present<Container>({
    name: containerName(identity),
    ...containerFields(spec),
    ports: nonEmpty(spec.ports)?.map((port) => ({
      ...port,
      // The default of Kubernetes, so that unchanged ports don't count as a difference.
      protocol: port.protocol ?? 'TCP',
    })),
    livenessProbe: spec.livenessProbe,
    readinessProbe: spec.readinessProbe,
    startupProbe: spec.startupProbe,
    volumeMounts: nonEmpty(spec.volumes)?.map((volume) =>
      present({
        name: volume.name,
        mountPath: volume.mountPath,
        subPath: volume.subPath,
        readOnly: volume.readOnly,
      }),
    ),
    securityContext: containerSecurityContext(spec.securityContext ?? {}),
  });
}

function initContainer(wanted: ContainerFields): Container {
  return present<Container>({
    name: wanted.name,
    ...containerFields(wanted),
    volumeMounts: nonEmpty(wanted.volumeMounts),
    securityContext: presentOrNothing(wanted.securityContext ?? {}),
  });
}

function containerFields(wanted: Omit<ContainerFields, 'name'>) {
  return {
    image: wanted.image,
    command: nonEmpty(wanted.command),
    args: nonEmpty(wanted.args),
    env: nonEmpty(wanted.env)?.map(environment),
    envFrom: nonEmpty(wanted.envFrom),
    resources: presentOrNothing<NonNullable<Container['resources']>>({
      requests: nonEmptyRecord(wanted.resources?.requests),
      limits: nonEmptyRecord(wanted.resources?.limits),
    }),
  };
}

function environment(variable: EnvironmentVariable): EnvVar {
  const { name, value, secretKeyRef, configMapKeyRef } = variable;
  if (secretKeyRef !== undefined) return { name, valueFrom: { secretKeyRef } };
  if (configMapKeyRef !== undefined) return { name, valueFrom: { configMapKeyRef } };
  return present<EnvVar>({ name, value, valueFrom: undefined });
}

/** User and group apply to the whole pod. `fsGroup` only exists at this level. */
function podSecurityContext(context: SecurityContext): PodSecurityContext | undefined {
  return presentOrNothing<PodSecurityContext>({
    runAsNonRoot: context.runAsNonRoot,
    runAsUser: context.runAsUser,
    runAsGroup: context.runAsGroup,
    fsGroup: context.fsGroup,
    seccompProfile: context.seccompProfile,
  });
}

/** These fields only exist at the level of the container. */
function containerSecurityContext(context: SecurityContext): ContainerSecurityContext | undefined {
  return presentOrNothing<ContainerSecurityContext>({
    privileged: context.privileged,
    allowPrivilegeEscalation: context.allowPrivilegeEscalation,
    readOnlyRootFilesystem: context.readOnlyRootFilesystem,
    capabilities: context.capabilities,
  });
}

/**
 * Always includes `rollingUpdate`, even if it is empty. Otherwise, the defaults that Kubernetes adds
 * there would remain when the type changes to Recreate, and Kubernetes would reject the change.
 */
function strategy(
  wanted: Strategy = { type: 'RollingUpdate' },
): NonNullable<DeploymentManifest['spec']['strategy']> {
  if (wanted.type === 'Recreate') return { type: 'Recreate' };
  const { type, ...rollingUpdate } = wanted;
  return { type, rollingUpdate };
}

function nonEmpty<Item>(items: readonly Item[] | undefined): readonly Item[] | undefined {
  return items === undefined || items.length === 0 ? undefined : items;
}

function nonEmptyRecord(
  record: Readonly<Record<string, string>> | undefined,
): Readonly<Record<string, string>> | undefined {
  return record === undefined || Object.keys(record).length === 0 ? undefined : record;
}
