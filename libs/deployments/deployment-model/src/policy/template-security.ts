/**
 * The Pod Security Standards (v1.36) for a whole pod template, with all that a spec can't have. Whoever may set the image
 * of an adopted Deployment gets the rights of its pods. For specs, see pod-security.ts.
 */

import { isObject } from '@windlass/base';
import type { PodTemplate } from '@windlass/kube-types';
import { capabilitiesBaseline } from './pod-security.ts';
import { PodSecurityLevel, type Violation } from './policy.ts';

/** A value in the template, with its path. */
type Found = { readonly field: string; readonly value: unknown };

type Control = {
  readonly rule: string;
  /** Paths, as in Kubernetes' documentation. `*` stands for all items of a list. */
  readonly paths: readonly string[];
  /** Values that are allowed, in addition to none. */
  readonly allowed: readonly unknown[];
};

const containerLists = ['spec.containers.*', 'spec.initContainers.*'];
const inContainers = (path: string) => containerLists.map((list) => `${list}.${path}`);
const inContexts = (path: string) => [
  `spec.securityContext.${path}`,
  ...inContainers(`securityContext.${path}`),
];

const probeHosts = [
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
  'lifecycle.postStart',
  'lifecycle.preStop',
]
  .flatMap((probe) => [`${probe}.httpGet.host`, `${probe}.tcpSocket.host`])
  .flatMap(inContainers);
const profiles = ['RuntimeDefault', 'Localhost'];
const addedCapabilities = inContainers('securityContext.capabilities.add.*');
const safeSysctls = [
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ping_group_range',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.tcp_wmem',
];
const seLinuxTypes = ['container_t', 'container_init_t', 'container_kvm_t', 'container_engine_t'];

const baselineControls: readonly Control[] = [
  { rule: 'HostProcess', paths: inContexts('windowsOptions.hostProcess'), allowed: [false] },
  {
    rule: 'Host Namespaces',
    paths: ['spec.hostNetwork', 'spec.hostPID', 'spec.hostIPC'],
    allowed: [false],
  },
  {
    rule: 'Privileged Containers',
    paths: inContainers('securityContext.privileged'),
    allowed: [false],
  },
  { rule: 'HostPath Volumes', paths: ['spec.volumes.*.hostPath'], allowed: [] },
  { rule: 'Host Ports', paths: inContainers('ports.*.hostPort'), allowed: [] },
  { rule: 'Host Probes', paths: probeHosts, allowed: [] },
  { rule: 'AppArmor', paths: inContexts('appArmorProfile.type'), allowed: profiles },
  { rule: 'SELinux', paths: inContexts('seLinuxOptions.type'), allowed: seLinuxTypes },
  {
    rule: 'SELinux',
    paths: ['seLinuxOptions.user', 'seLinuxOptions.role'].flatMap(inContexts),
    allowed: [],
  },
  {
    rule: '/proc Mount Type',
    paths: inContainers('securityContext.procMount'),
    allowed: ['Default'],
  },
  { rule: 'Seccomp', paths: inContexts('seccompProfile.type'), allowed: profiles },
  { rule: 'Sysctls', paths: ['spec.securityContext.sysctls.*.name'], allowed: safeSysctls },
];

const restrictedVolumes = [
  'configMap',
  'csi',
  'downwardAPI',
  'emptyDir',
  'ephemeral',
  'image',
  'persistentVolumeClaim',
  'projected',
  'secret',
];
const appArmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';

/** All violations of this level. Their fields are paths in the Deployment. */
export function templateViolations(
  template: PodTemplate,
  level: PodSecurityLevel,
): readonly Violation[] {
  if (level === PodSecurityLevel.Privileged) return [];
  const root = { field: 'spec.template', value: template };
  const isRestricted = level === PodSecurityLevel.Restricted;
  const capabilities = isRestricted ? ['NET_BIND_SERVICE'] : [...capabilitiesBaseline];
  const controls = [
    ...baselineControls,
    { rule: 'Capabilities', paths: addedCapabilities, allowed: capabilities },
  ];
  return [
    ...controls.flatMap((control) => violationsOf(root, control)),
    ...appArmorViolations(template),
    ...(isRestricted ? restrictedViolations(root) : []),
  ];
}

function violationsOf(root: Found, { rule, paths, allowed }: Control): readonly Violation[] {
  return paths
    .flatMap((path) => find(root, path))
    .filter(({ value }) => !allowed.includes(value))
    .map(({ field, value }) => {
      const message = `must not be ${allowed.length === 0 ? 'set' : String(value)}`;
      return { rule, field, message };
    });
}

function appArmorViolations({ metadata }: PodTemplate): readonly Violation[] {
  return Object.entries(metadata?.annotations ?? {})
    .filter(([name]) => name.startsWith(appArmorPrefix))
    .filter(([, value]) => !/^(?:$|runtime\/default$|localhost\/)/.test(value))
    .map(([name, value]) => {
      const field = `spec.template.metadata.annotations[${JSON.stringify(name)}]`;
      return { rule: 'AppArmor', field, message: `must not be ${value}` };
    });
}

function restrictedViolations(root: Found): readonly Violation[] {
  const volumes = find(root, 'spec.volumes.*')
    .filter((volume) => !restrictedVolumes.some((type) => find(volume, type).length > 0))
    .map(({ field }) => {
      const message = `must be one of the types ${restrictedVolumes.join(', ')}`;
      return { rule: 'Volume Types', field, message };
    });
  const asRoot = inContexts('runAsUser')
    .flatMap((path) => find(root, path))
    .filter(({ value }) => value === 0)
    .map(({ field }) => ({ rule: 'Running as Non-root user', field, message: 'must not be 0' }));
  const containers = containerLists.flatMap((path) => find(root, path));
  return [...volumes, ...asRoot, ...containers.flatMap((each) => missingSettings(root, each))];
}

/** What each container must set, or inherit from the pod. */
function missingSettings(root: Found, container: Found): readonly Violation[] {
  const required = [
    ['Privilege Escalation', 'allowPrivilegeEscalation', [false], 'must be false'],
    ['Running as Non-root', 'runAsNonRoot', [true], 'must be true'],
    ['Seccomp', 'seccompProfile.type', profiles, 'must be RuntimeDefault or Localhost'],
    ['Capabilities', 'capabilities.drop.*', ['ALL'], 'must include ALL'],
  ] as const;
  return required.flatMap(([rule, path, wanted, message]) => {
    const own = find(container, `securityContext.${path}`);
    const found = own.length > 0 ? own : find(root, `spec.securityContext.${path}`);
    if (found.some(({ value }) => wanted.some((each) => each === value))) return [];
    return [
      { rule, field: `${container.field}.securityContext.${path.replace('.*', '')}`, message },
    ];
  });
}

/** The values that are set at a path. */
function find(start: Found, path: string): readonly Found[] {
  return path
    .split('.')
    .reduce<readonly Found[]>(
      (parents, name) => parents.flatMap((parent) => childrenOf(parent, name)),
      [start],
    );
}

function childrenOf({ field, value }: Found, name: string): readonly Found[] {
  if (name === '*') {
    const items: readonly unknown[] = Array.isArray(value) ? value : [];
    return items.map((item, index) => ({ field: `${field}[${index}]`, value: item }));
  }
  const child = isObject(value) ? value[name] : undefined;
  return child === undefined ? [] : [{ field: `${field}.${name}`, value: child }];
}
