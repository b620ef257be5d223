/** The Pod Security Standards (kubernetes.io/docs/concepts/security/pod-security-standards), as of v1.36. */
import { toFields } from '../pod/fields.ts';
import { type Found, find, getName } from './paths.ts';
import type { Finding, Pod } from './pod.ts';
import { PodSecurityLevel } from './policy.ts';

type Control = {
  readonly rule: string;
  /** Path in the pod and in each container, wherever Kubernetes supports it. See `find`. */
  readonly path: string;
  readonly allows: (value: unknown) => boolean;
  readonly message: string;
  /** Each container must set it, or inherit it from the pod. */
  readonly isRequired?: true;
};

function allow(
  rule: string,
  path: string,
  values: readonly unknown[],
  message = 'must not be set',
): Control {
  return { rule, path, allows: (value) => values.includes(value), message };
}

function allowNames(rule: string, path: string, names: string): Control {
  const values = names.split(/\s+/);
  return allow(rule, path, values, `must be one of ${values.join(', ')}`);
}

const profiles = ['RuntimeDefault', 'Localhost'];
const profileMessage = 'must be RuntimeDefault or Localhost';
const seccomp = 'securityContext.seccompProfile.type';
const addedCapabilities = 'securityContext.capabilities.add.*';
/** Container runtimes grant these by default. */
const defaultCapabilities =
  `AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP
  SETUID SYS_CHROOT`.split(/\s+/);
const safeSysctls = `kernel.shm_rmid_forced net.ipv4.ip_local_port_range net.ipv4.ip_local_reserved_ports
  net.ipv4.ip_unprivileged_port_start net.ipv4.ping_group_range net.ipv4.tcp_fin_timeout net.ipv4.tcp_keepalive_intvl
  net.ipv4.tcp_keepalive_probes net.ipv4.tcp_keepalive_time net.ipv4.tcp_rmem net.ipv4.tcp_syncookies net.ipv4.tcp_wmem`;
const seLinuxTypes = 'container_t container_init_t container_kvm_t container_engine_t';
const restrictedVolumes =
  'configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret'.split(
    ' ',
  );

const notTrue = 'must not be true';
const bothLevels: readonly Control[] = [
  allow('HostProcess', 'securityContext.windowsOptions.hostProcess', [false], notTrue),
  allow('Host Namespaces', 'hostNetwork|hostPID|hostIPC', [false], notTrue),
  allow('Privileged Containers', 'securityContext.privileged', [false], notTrue),
  allow('HostPath Volumes', 'volumes.*.hostPath', []),
  allow('Host Probes', 'livenessProbe|readinessProbe|startupProbe.httpGet|tcpSocket.host', []),
  allow('Host Probes', 'lifecycle.*.httpGet|tcpSocket.host', []),
  allow('AppArmor', 'securityContext.appArmorProfile.type', profiles, profileMessage),
  allowNames('SELinux', 'securityContext.seLinuxOptions.type', seLinuxTypes),
  allow('SELinux', 'securityContext.seLinuxOptions.user|role', []),
  allow('/proc Mount Type', 'securityContext.procMount', ['Default'], 'must be Default'),
  allowNames('Sysctls', 'securityContext.sysctls.*.name', safeSysctls),
];
const hostPorts = allow('Host Ports', 'ports.*.hostPort', [0]);

const baseline: readonly Control[] = [
  ...bothLevels,
  allow(
    'Capabilities',
    addedCapabilities,
    defaultCapabilities,
    'must be one of the default capabilities',
  ),
  hostPorts,
  allow('Seccomp', seccomp, profiles, `${profileMessage}, or not set`),
];

const restricted: readonly Control[] = [
  ...bothLevels,
  hostPorts,
  {
    rule: 'Volume Types',
    path: 'volumes.*',
    allows: (volume) =>
      Object.keys(toFields(volume)).every(
        (name) => name === 'name' || restrictedVolumes.includes(name),
      ),
    message: `must be one of the types ${restrictedVolumes.join(', ')}`,
  },
  {
    ...allow(
      'Privilege Escalation',
      'securityContext.allowPrivilegeEscalation',
      [false],
      'must be false',
    ),
    isRequired: true,
  },
  {
    ...allow('Running as Non-root', 'securityContext.runAsNonRoot', [true], 'must be true'),
    isRequired: true,
  },
  {
    rule: 'Running as Non-root user',
    path: 'securityContext.runAsUser',
    allows: (user) => user !== 0,
    message: 'must not be 0',
  },
  { ...allow('Seccomp', seccomp, profiles, profileMessage), isRequired: true },
  {
    rule: 'Capabilities',
    path: 'securityContext.capabilities.drop',
    allows: (names) => Array.isArray(names) && names.includes('ALL'),
    message: 'must include ALL',
    isRequired: true,
  },
  allow('Capabilities', addedCapabilities, ['NET_BIND_SERVICE'], 'must be NET_BIND_SERVICE'),
];

/**
 * Istio's webhook injects privileged containers. These annotations can modify them, and so can a
 * container with the same name.
 */
const istioAnnotations: ReadonlySet<string> = new Set([
  'inject.istio.io/templates',
  'proxy.istio.io/overrides',
  'sidecar.istio.io/bootstrapOverride',
  'sidecar.istio.io/proxyImage',
  'sidecar.istio.io/userVolume',
  'sidecar.istio.io/userVolumeMount',
]);
const istioContainers: Control = {
  rule: 'Injected Containers',
  path: 'name',
  allows: (name) => name !== 'istio-init' && name !== 'istio-proxy',
  message: 'must not be the name of a container that Istio injects',
};

export function checkPodSecurity(pod: Pod, level: PodSecurityLevel): readonly Finding[] {
  if (level === PodSecurityLevel.Privileged) return [];
  const controls = level === PodSecurityLevel.Restricted ? restricted : baseline;
  const inContainers = pod.containers.flatMap((container) =>
    (container === pod.main ? controls : [...controls, istioContainers]).flatMap((control) =>
      checkControl(pod, container, control),
    ),
  );
  return [...pod.annotations.flatMap(checkAnnotation), ...inContainers];
}

/** Pod-level values are reported once, with the main container. */
function checkControl(pod: Pod, container: Found, control: Control): readonly Finding[] {
  const { rule, path, allows, message, isRequired } = control;
  const isMain = container === pod.main;
  const own = find(container, path);
  const ofPod = isMain || isRequired ? find(pod.spec, path) : [];
  const rejected =
    isRequired && own.length + ofPod.length === 0
      ? [{ path: [...container.path, ...path.split('.')], value: null }]
      : [...(isMain ? ofPod : []), ...own].filter(({ value }) => !allows(value));
  return rejected.map((found) => ({ ...found, kind: 'pod-security', rule, message }));
}

function checkAnnotation(found: Found): readonly Finding[] {
  const name = getName(found);
  const kind = 'pod-security';
  if (istioAnnotations.has(name)) {
    const message = 'must not be set, because it changes the containers of the pods';
    return [{ ...found, kind, rule: istioContainers.rule, message }];
  }
  const isAppArmor = name.startsWith('container.apparmor.security.beta.kubernetes.io/');
  if (!isAppArmor || /^(?:runtime\/default$|localhost\/)/.test(String(found.value))) return [];
  return [
    { ...found, kind, rule: 'AppArmor', message: 'must be runtime/default or a localhost profile' },
  ];
}
