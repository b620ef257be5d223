/**
 * The pod fields that users can set. All others require POD_FIELDS_ALLOWED, so a new Kubernetes
 * field is rejected until it is added here. Other rules check the values: Pod Security checks
 * `hostPath`, for example.
 */
import { toFields } from '../pod/fields.ts';
import { isLocksVolume } from '../pod/locks.ts';
import { type Found, getName, listChildren } from './paths.ts';
import type { Finding, Pod } from './pod.ts';
import { matchesAny } from './wildcard.ts';

const container = `args command env envFrom image imagePullPolicy lifecycle livenessProbe name ports readinessProbe
  resizePolicy resources restartPolicy restartPolicyRules securityContext startupProbe stdin stdinOnce
  terminationMessagePath terminationMessagePolicy tty volumeDevices volumeMounts workingDir`;
const hook = 'exec httpGet sleep tcpSocket';
const probe = `exec failureThreshold grpc httpGet initialDelaySeconds periodSeconds successThreshold tcpSocket
  terminationGracePeriodSeconds timeoutSeconds`;
const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';
const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const term = 'labelSelector matchLabelKeys mismatchLabelKeys topologyKey';

/**
 * Keyed by the name of the parent object or list. Children of a field without an entry aren't
 * checked.
 */
const allowedForAll = toTable({
  pod: `activeDeadlineSeconds affinity containers dnsConfig dnsPolicy enableServiceLinks hostAliases hostIPC hostNetwork
    hostPID hostUsers hostname imagePullSecrets initContainers nodeName nodeSelector os readinessGates resources
    restartPolicy securityContext serviceAccount serviceAccountName terminationGracePeriodSeconds tolerations
    topologySpreadConstraints volumes`,
  containers: container,
  initContainers: container,
  env: 'name value valueFrom',
  valueFrom: 'configMapKeyRef fieldRef fileKeyRef resourceFieldRef secretKeyRef',
  configMapKeyRef: 'key name optional',
  secretKeyRef: 'key name optional',
  envFrom: 'configMapRef prefix secretRef',
  configMapRef: 'name optional',
  secretRef: 'name optional',
  ports: 'containerPort hostIP hostPort name protocol',
  resources: 'limits requests',
  lifecycle: 'postStart preStop stopSignal',
  postStart: hook,
  preStop: hook,
  livenessProbe: probe,
  readinessProbe: probe,
  startupProbe: probe,
  exec: 'command',
  grpc: 'port service',
  httpGet: 'host httpHeaders path port scheme',
  tcpSocket: 'host port',
  securityContext: `allowPrivilegeEscalation appArmorProfile capabilities fsGroup fsGroupChangePolicy privileged procMount
    readOnlyRootFilesystem runAsGroup runAsNonRoot runAsUser seLinuxChangePolicy seLinuxOptions seccompProfile
    supplementalGroups supplementalGroupsPolicy sysctls windowsOptions`,
  appArmorProfile: 'localhostProfile type',
  capabilities: 'add drop',
  seLinuxOptions: 'level role type user',
  seccompProfile: 'localhostProfile type',
  windowsOptions: 'hostProcess runAsUserName',
  volumeMounts: 'mountPath mountPropagation name readOnly recursiveReadOnly subPath subPathExpr',
  volumes: 'configMap downwardAPI emptyDir hostPath image name projected secret',
  configMap: 'defaultMode items name optional',
  emptyDir: 'medium sizeLimit',
  image: 'pullPolicy reference',
  secret: 'defaultMode items name optional secretName',
  projected: 'defaultMode sources',
  sources: 'configMap downwardAPI secret',
  persistentVolumeClaim: 'claimName readOnly',
  ephemeral: 'volumeClaimTemplate',
  volumeClaimTemplate: 'metadata spec',
  metadata: 'labels',
  // Excludes `volumeName`, `selector` and data sources, which could expose other users' data.
  spec: 'accessModes resources storageClassName volumeAttributesClassName volumeMode',
  serviceAccountToken: 'audience expirationSeconds path',
  tolerations: 'effect key operator tolerationSeconds value',
  affinity: 'nodeAffinity podAffinity podAntiAffinity',
  nodeAffinity: `${preferred} ${required}`,
  podAffinity: `${preferred} ${required}`,
  podAntiAffinity: preferred,
  [preferred]: 'podAffinityTerm preference weight',
  podAffinityTerm: `${term} namespaceSelector namespaces`,
  // Excludes namespace selection, with which a pod could keep other teams' pods off its nodes.
  [required]: `${term} nodeSelectorTerms`,
});

/**
 * Only allowed in a team's namespace, because they give access to its volumes, tokens, devices, DNS
 * names or nodes.
 */
const allowedForTeams = toTable({
  pod: 'automountServiceAccountToken resourceClaims setHostnameAsFQDN shareProcessNamespace subdomain',
  resources: 'claims',
  volumes: 'ephemeral persistentVolumeClaim',
  sources: 'serviceAccountToken',
  podAntiAffinity: required,
});

export type FieldContext = { readonly namespace: string; readonly isTeam: boolean };

/** @param allowed the setting POD_FIELDS_ALLOWED */
export function checkFields(
  { spec }: Pod,
  { namespace, isTeam }: FieldContext,
  allowed: readonly string[],
): readonly Finding[] {
  const check = (parent: Found, table: string): readonly Finding[] => {
    if (!allowedForAll.has(table)) return [];
    if (table === 'volumes' && isLocksVolume(toFields(parent.value))) {
      // All pods of a namespace can take each other's locks.
      const mayUseLocks = isTeam || matchesAny(allowed, 'locks');
      return mayUseLocks ? [] : [toFinding(parent, 'locks', true)];
    }
    return listChildren(parent).flatMap((found) => {
      if (Array.isArray(parent.value)) return check(found, table);
      const name = getName(found);
      const isForTeams = allowedForTeams.get(table)?.has(name) === true;
      const isListed = allowedForAll.get(table)?.has(name) || (isTeam && isForTeams);
      if (isListed || matchesAny(allowed, name)) return check(found, name);
      if (isHarmless(found, namespace)) return [];
      return [toFinding(found, name, isForTeams)];
    });
  };
  return check(spec, 'pod');
}

function toFinding(found: Found, name: string, isForTeams: boolean): Finding {
  const where = isForTeams ? "in a team's namespace, or " : '';
  const message = `can only be set ${where}if POD_FIELDS_ALLOWED lists ${name}`;
  return { ...found, kind: 'access', rule: 'Pod Fields', message };
}

/** Whether a value grants nothing beyond the field's default. */
function isHarmless(found: Found, namespace: string): boolean {
  const { value } = found;
  switch (getName(found)) {
    case 'automountServiceAccountToken':
    case 'setHostnameAsFQDN':
    case 'shareProcessNamespace':
      return value === false;
    case 'namespaces':
      return Array.isArray(value) && value.every((each) => each === namespace);
    default:
      return Array.isArray(value) && value.length === 0;
  }
}

function toTable(
  entries: Readonly<Record<string, string>>,
): ReadonlyMap<string, ReadonlySet<string>> {
  return new Map(
    Object.entries(entries).map(([name, words]) => [name, new Set(words.split(/\s+/))]),
  );
}
