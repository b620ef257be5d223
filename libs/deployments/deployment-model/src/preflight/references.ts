/** Whether the objects, databases and ports that a deployment refers to exist, and can be used. */
import { formatNames, shortName } from '@windlass/base';
import type { Deployment } from '@windlass/kube-model';
import { toFields } from '../pod/fields.ts';
import { find } from '../policy/paths.ts';
import { parsePod } from '../policy/pod.ts';
import { listSecrets, listVolumeClaimNames } from '../policy/references.ts';
import { listOutdatedDatabases, listVariables } from '../spec/database-variables.ts';
import { containerName, type DeploymentSpec, findFilesName, listAddresses } from '../spec/index.ts';
import type { Finding, Proposal, Referenced, Surroundings } from './types.ts';

export type Reference = {
  readonly kind: 'Secret' | 'ConfigMap' | 'PersistentVolumeClaim' | 'ServiceAccount';
  readonly name: string;
  readonly keys?: readonly string[];
  /** Set if pods may start without it. */
  readonly use?: 'pull' | 'certificate';
};

/** Leaves out what Windlass provides: the ConfigMap of `files`, and the Secrets of its `databases`. */
export function listReferences(
  spec: DeploymentSpec,
  deployment: Deployment,
  databases?: Surroundings['databases'],
): readonly Reference[] {
  const template = deployment.spec?.template ?? {};
  const pod = parsePod(template, '');
  const named = (kind: Reference['kind'], path: string) =>
    find(pod.spec, path).map(({ value }) => ({ kind, name: String(value) }));
  const provided = listVariables(spec).map(
    ({ variable: it }) => it.database && databases?.has(it.database.name) && it.secretKeyRef?.name,
  );
  const configMaps = configMapPaths
    .flatMap((path) => find(pod.spec, path))
    .flatMap((found) => {
      const { name, optional } = toFields(found.value);
      if (optional === true || name === findFilesName(template)) return [];
      const keys = [...find(found, 'key'), ...find(found, 'items.*.key')].map((it) =>
        String(it.value),
      );
      return { kind: 'ConfigMap' as const, name: String(name), keys };
    });
  const { tlsSecret } = spec.ingress ?? {};
  return [
    ...listSecrets(pod)
      .filter(({ name, isOptional }) => !isOptional && !provided.includes(name))
      .map(({ name, keys }) => ({ kind: 'Secret' as const, name, keys })),
    ...configMaps,
    ...named('PersistentVolumeClaim', 'volumes.*.persistentVolumeClaim.claimName'),
    ...named('ServiceAccount', 'serviceAccountName').filter(({ name }) => name !== 'default'),
    ...named('Secret', 'imagePullSecrets.*.name').map((it) => ({ ...it, use: 'pull' as const })),
    ...(tlsSecret ? [{ kind: 'Secret', name: tlsSecret, use: 'certificate' } as const] : []),
  ];
}

const configMapPaths = [
  'containers|initContainers.*.env.*.valueFrom.configMapKeyRef',
  'containers|initContainers.*.envFrom.*.configMapRef',
  'volumes.*.configMap',
  'volumes.*.projected.sources.*.configMap',
];

export function checkReferences(
  { change, calls }: Proposal,
  next: Deployment,
  around: Surroundings,
): Finding[] {
  const { spec, identity } = change;
  // cert-manager creates it for the Ingress, and the pods may mount it too.
  const issued = spec.ingress && `${shortName(identity.identifier)}-windlass-tls`;
  const hosts = listAddresses(spec.ingress).map(({ host }) => host);
  const references = listReferences(spec, next, around.databases);
  const findings = references.flatMap(({ kind, name, keys = [], use }): Finding[] => {
    const field = `${kind}/${name}`;
    const report = (text: string | null, risk?: 'outage') =>
      text === null ? [] : [{ field, message: `The ${kind} ${name} ${text}.`, risk }];
    const object = around.objects.get(field);
    const isCreated = calls.some((it) => it.verb === 'create' && `${it.kind}/${it.name}` === field);
    const other = kind === 'PersistentVolumeClaim' ? findNeighbor(name, next, around) : undefined;
    if (isCreated && other)
      return report(`is created empty, although the deployment ${other} mounts it`);
    if (object === undefined || isCreated || name === issued) return [];
    if (use === 'certificate') return report(checkCertificate(object, hosts, around.nowMs).problem);
    if (use === 'pull') {
      const hasLogin = object?.keys.some((key) => key.startsWith('.docker'));
      const state = object ? 'has no registry login' : "doesn't exist";
      return report(hasLogin ? null : `${state}, so private images can't be pulled`);
    }
    const block = (text: string) => report(`${text}, so new pods can't start`, 'outage');
    if (object === null) return block("doesn't exist");
    const absent = keys.filter((key) => key !== '' && !object.keys.includes(key));
    if (absent.length > 0) return block(`has no key ${formatNames(absent)}`);
    if (!object.accessModes) return [];
    if (object.isDeleting) return block('is being deleted');
    const isShareable = object.accessModes.some((mode) => mode.endsWith('Many'));
    return report(isShareable ? null : describeSharing(next, other));
  });
  const databases = listOutdatedDatabases(spec, around.databases).map((name): Finding => {
    const message = `The variables still lead to the database ${shortName(name)}, which was deleted or unadopted. Apply the deployment's file with a database that exists.`;
    // Without a record, it may still run. Its Secrets show that.
    const risk = around.databases.has(name) ? 'outage' : undefined;
    return { field: `Database/${name}`, message, risk };
  });
  return [...new Map([...findings, ...databases].map((each) => [each.message, each])).values()];
}

const fail = (state: 'missing' | 'expired' | 'wrong-host', cause: string) => ({
  state,
  problem: `${cause}, so HTTPS requests to the Ingress fail`,
});

type CertificateCheck =
  | { readonly state: 'valid'; readonly problem: null }
  | { readonly state: 'missing' | 'expired' | 'wrong-host'; readonly problem: string };

/** `problem` follows the name of the Secret. */
export function checkCertificate(
  secret: Referenced | null,
  hosts: string[],
  nowMs: number,
): CertificateCheck {
  const { certificate } = secret ?? {};
  if (!certificate)
    return fail(
      'missing',
      secret ? 'has no certificate in tls.crt with its key in tls.key' : "doesn't exist",
    );
  if (certificate.validToDate.getTime() < nowMs)
    return fail('expired', 'has an expired certificate');
  const other = hosts.find((host) => !certificate.checkHost(host));
  if (other) return fail('wrong-host', `has no certificate for ${other}`);
  return { state: 'valid', problem: null } as const;
}

function findNeighbor(volumeClaim: string, own: Deployment, { neighbors }: Surroundings) {
  return neighbors.find(
    ({ metadata, spec }) =>
      metadata.name !== own.metadata.name &&
      spec?.replicas &&
      listVolumeClaimNames(spec.template).includes(volumeClaim),
  )?.metadata.name;
}

function describeSharing({ spec }: Deployment, other: string | undefined) {
  const { replicas = 1, strategy } = spec ?? {};
  if (replicas === 0 || (!other && strategy?.type === 'Recreate' && replicas === 1)) return null;
  const cause = other
    ? `the deployment ${other} mounts it too`
    : 'the replicas or the strategy allow two pods at once';
  return `is ReadWriteOnce, but ${cause}. A second pod can't start on another node, and writes to the same files on the same one`;
}

/** Declaring ports is optional, so a number only counts as wrong if the main container declares any. */
export function checkPorts({ spec, identity }: Proposal['change'], next: Deployment): Finding[] {
  const { containers = [], initContainers = [] } = next.spec?.template.spec ?? {};
  const ports = [...containers, ...initContainers].flatMap((each) => each.ports ?? []);
  const main = containers.find(({ name }) => name === containerName(identity));
  return (spec.service?.ports ?? []).flatMap(
    ({ port, targetPort = port, protocol = 'TCP' }, index) => {
      const usable = ports.filter((each) => (each.protocol ?? 'TCP') === protocol);
      if (usable.some((each) => [each.name, each.containerPort].includes(targetPort))) return [];
      if (typeof targetPort === 'number' && !main?.ports?.length) return [];
      const field = `service.ports[${index}].targetPort`;
      const declared = usable.map((each) => each.containerPort).join(', ') || `no ${protocol} port`;
      const message = `The Service sends requests to port ${targetPort}, but the pods declare ${declared}. Set ${field}, or add the port to \`ports\`.`;
      return { field, message };
    },
  );
}

/** Without `ports`, only the probe shows where the pods listen. It may have its own port, so only a change counts. */
export function findLostTarget({ spec, applied }: Proposal['change']): Finding[] {
  if (spec.ports || !applied || !isProbed(applied.spec) || isProbed(spec) !== false) return [];
  const message =
    'The Service no longer targets the port of the readiness probe. Check its targetPort.';
  return [{ field: 'service.ports', message }];
}

/** Undefined without a probe or a Service. */
const isProbed = ({ readinessProbe: probe, service }: DeploymentSpec) => {
  const { port } = probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc ?? {};
  return port && service?.ports.some((each) => (each.targetPort ?? each.port) === port);
};
