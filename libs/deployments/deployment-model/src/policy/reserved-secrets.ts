/**
 * The Secrets that are reserved without an admin's list, because their credentials would outlast a
 * member's access. Names work before a Secret exists, and without permission to read it.
 */
import { isObject } from '@windlass/base';
import { labelNames, type Secret, secretLabel } from '@windlass/kube-model';
import { issuedSecretSuffix } from '../spec/index.ts';

/** Whom a Secret is reserved for. */
export type SecretHolder = keyof typeof holderLabels;

const holderLabels = {
  operator: "a database's operator",
  backups: 'backups',
  helm: 'Helm',
  'cert-manager': 'cert-manager',
  'restore-test': 'a restore test',
  pool: 'imagePullSecrets and ingress.tlsSecret, because all previews share it',
} as const;

/** During a renewal, cert-manager keeps the next key in a Secret with a random suffix. */
const issuedName = new RegExp(`${issuedSecretSuffix}(?:-[a-z0-9]{5})?$`);

const operatorGroups = /(?:^|\.)(?:cnpg\.io|kubedb\.com|kubestash\.com)\//;
const operatorNames = new Set(['cloudnative-pg', 'kubedb.com', 'kubestash.com']);
/** The logins for applications, also of databases that Windlass has no record of. */
const loginSuffix = /-(?:app|auth|reader|url)$/;

/** What the operators append to a database's name for their own Secrets, and for its login. */
const operatorSuffixes = [
  { own: /-(?:ca|server|replication|superuser)$/, login: '-app' },
  { own: /-(?:server|client|metrics-exporter)-cert$/, login: '-auth' },
];

/** Continues the Secret's name. */
export function describeHolder(holder: SecretHolder): string {
  return `is reserved for ${holderLabels[holder]}`;
}

export function findHolderByName(name: string): SecretHolder | undefined {
  // The key of the bucket, as docs/databases/backups.md names it.
  if (name === 'windlass-backups') return 'backups';
  if (name.startsWith('sh.helm.release.v1.')) return 'helm';
  return issuedName.test(name) ? 'cert-manager' : undefined;
}

/** A chart's ordinary Secrets have no holder, and neither have those of a team's own Certificates. */
export function findHolder({ metadata, type }: Secret): SecretHolder | undefined {
  if (type === 'helm.sh/release.v1') return 'helm';
  const { name = '', labels = {}, ownerReferences = [] } = metadata;
  const isOwned = ownerReferences.some(({ apiVersion }) => operatorGroups.test(apiVersion));
  // KubeDB's Secrets can outlive their database, and then only have the label.
  const isLabelled = operatorNames.has(labels[labelNames.managedBy] ?? '');
  return (isOwned || isLabelled) && !loginSuffix.test(name) ? 'operator' : undefined;
}

const poolTypes = /^kubernetes\.io\/(?:tls|dockerconfigjson|dockercfg)$/;

/** Whether a pool reserves it: a registry's password or a TLS key that the preview hasn't set itself. */
export function isPoolCredential({ metadata, type = '' }: Secret): boolean {
  return poolTypes.test(type) && metadata.labels?.[secretLabel] === undefined;
}

export function mayBeLogin(name: string): boolean {
  return loginSuffix.test(name);
}

/**
 * The login of the database whose operator would use this name, such as `orders-app` for
 * `orders-ca`. The name is only reserved if that database is known, so `corp-ca` stays free.
 */
export function toLoginName(name: string): string | null {
  const suffixes = operatorSuffixes.find(({ own }) => own.test(name));
  return suffixes === undefined ? null : name.replace(suffixes.own, suffixes.login);
}

/**
 * The Secrets in the spec of a backup store. They are found by their shape, which covers every
 * provider: `{name, key}` in an ObjectStore, and `secretName` in KubeStash's BackupStorage.
 */
export function listStoreSecrets(spec: unknown): readonly string[] {
  if (Array.isArray(spec)) return spec.flatMap(listStoreSecrets);
  if (!isObject(spec)) return [];
  const { configMapKeyRef: _configMap, ...fields } = spec;
  const name = 'key' in fields ? fields['name'] : fields['secretName'];
  return typeof name === 'string' ? [name] : listStoreSecrets(Object.values(fields));
}
