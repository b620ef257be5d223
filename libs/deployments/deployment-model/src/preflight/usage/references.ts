/** The objects of its namespace that a deployment needs, wherever its spec names them. */
import { compareText } from '@windlass/base';
import type { Deployment, Volume } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { toFields } from '../../pod/fields.ts';
import { locksName } from '../../pod/locks.ts';
import { type Found, find } from '../../policy/paths.ts';
import { type Pod, parsePod } from '../../policy/pod.ts';
import { listSecrets } from '../../policy/references.ts';
import { type DeploymentSpec, findFilesName } from '../../spec/index.ts';
import type { ObjectName, Referenced, Surroundings } from '../types.ts';
import type { Database } from './databases.ts';
import { findCreation, listContainers, type Version } from './version.ts';

type Reference = ObjectName & {
  /** What fails without it: starting a pod, pulling a private image, or HTTPS. */
  readonly purpose: 'start' | 'pull' | 'certificate';
  /** The keys that it must have. */
  readonly keys: readonly string[];
};

export type UsedObject = Reference & {
  /** Null: it doesn't exist. Undefined: unknown. */
  readonly found: Referenced | null | undefined;
};

/** Each object once for each purpose. Leaves out those that the change or an operator provides. */
export function listUsedObjects(
  version: Version,
  databases: readonly Database[],
  { objects }: Surroundings,
): UsedObject[] {
  const providedSecrets = listProvidedSecrets(version, databases);
  const used = new Map<string, UsedObject>();
  for (const reference of listReferences(version.spec, version.deployment)) {
    const { kind, name, purpose } = reference;
    const isProvided = kind === 'Secret' && purpose === 'start' && providedSecrets.includes(name);
    const isCreated = findCreation(version, reference) !== undefined;
    // A Gateway has its own certificates.
    const isIgnored = purpose === 'certificate' && !version.ingress && version.httpRoute !== null;
    if (isProvided || isCreated || isIgnored) continue;

    const id = `${kind}/${name} ${purpose}`;
    const otherKeys = used.get(id)?.keys ?? [];
    const keys = [...new Set([...otherKeys, ...reference.keys])].toSorted(compareText);
    used.set(id, { ...reference, keys, found: objects?.get(`${kind}/${name}`) });
  }
  return [...used.values()].toSorted((left, right) => compareText(left.name, right.name));
}

/** Only its Secrets show whether an unmanaged database still exists, so those are checked. */
function listProvidedSecrets({ spec, identity }: Version, databases: readonly Database[]) {
  const managed = databases.filter(({ state }) => state !== 'unmanaged');
  // cert-manager creates it for the Ingress, and the pods may mount it if an admin allows that.
  const issued = spec.ingress ? [`${shortName(identity.identifier)}-windlass-tls`] : [];
  return [...managed.flatMap(({ sources }) => sources), ...issued];
}

/** Leaves out optional references, the default account, and the ConfigMap of `files`. */
export function listReferences(spec: DeploymentSpec, deployment: Deployment): Reference[] {
  const template = deployment.spec?.template ?? {};
  const volumes = listNeededVolumes(deployment);
  const pod = parsePod({ ...template, spec: { containers: [], ...template.spec, volumes } }, '');
  const claims = findTexts(pod.spec, 'volumes.*.persistentVolumeClaim.claimName');
  const accounts = findTexts(pod.spec, 'serviceAccountName').filter((name) => name !== 'default');
  const pullSecrets = findTexts(pod.spec, 'imagePullSecrets.*.name');
  const certificates = spec.ingress?.tlsSecret ? [spec.ingress.tlsSecret] : [];
  const writtenByWorker = new Set([findFilesName(template), spec.locks ? locksName : undefined]);
  return [
    ...listRequiredSecrets(pod),
    ...listRequiredConfigMaps(pod).filter(({ name }) => !writtenByWorker.has(name)),
    ...toReferences('PersistentVolumeClaim', claims, 'start'),
    ...toReferences('ServiceAccount', accounts, 'start'),
    ...toReferences('Secret', pullSecrets, 'pull'),
    ...toReferences('Secret', certificates, 'certificate'),
  ];
}

/** The kubelet ignores a volume that no container mounts. The scheduler still waits for its claim. */
function listNeededVolumes(deployment: Deployment): Volume[] {
  const mounts = listContainers(deployment).flatMap(({ volumeMounts = [] }) => volumeMounts);
  const volumes = deployment.spec?.template.spec?.volumes ?? [];
  return volumes.filter(
    ({ name, persistentVolumeClaim }) =>
      persistentVolumeClaim !== undefined || mounts.some((mount) => mount.name === name),
  );
}

function listRequiredSecrets(pod: Pod): Reference[] {
  const required = listSecrets(pod).filter(({ isOptional }) => !isOptional);
  return required.map(({ name, keys }) => {
    // The empty key stands for whichever keys the Secret has.
    const namedKeys = keys.filter((key) => key !== '');
    return { kind: 'Secret', name, purpose: 'start', keys: namedKeys };
  });
}

const configMapPaths = [
  'containers|initContainers.*.env.*.valueFrom.configMapKeyRef',
  'containers|initContainers.*.envFrom.*.configMapRef',
  'volumes.*.configMap',
  'volumes.*.projected.sources.*.configMap',
];

function listRequiredConfigMaps(pod: Pod): Reference[] {
  const sources = configMapPaths.flatMap((path) => find(pod.spec, path));
  return sources.flatMap((source) => {
    const { name, optional } = toFields(source.value);
    if (optional === true) return [];
    const keys = [...findTexts(source, 'key'), ...findTexts(source, 'items.*.key')];
    return { kind: 'ConfigMap', name: String(name), purpose: 'start', keys };
  });
}

function toReferences(kind: Reference['kind'], names: string[], purpose: Reference['purpose']) {
  return names.map((name): Reference => ({ kind, name, purpose, keys: [] }));
}

function findTexts(parent: Found, path: string): string[] {
  return find(parent, path).map(({ value }) => String(value));
}
