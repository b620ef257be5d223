/** The objects of its namespace that a pod uses: Secrets, the service account, and volume claims. */
import type { SpecProblem } from '@windlass/base';
import type { PodTemplate } from '@windlass/kube-model';
import { type Fields, toFields, toItems } from '../pod/fields.ts';
import { listOtherContainers, type PodFields, toPod } from '../pod/index.ts';
import { type Found, find, formatPath, getName, listChildren } from './paths.ts';
import { type Finding, type Pod, parsePod } from './pod.ts';
import { matchesAny } from './wildcard.ts';

export type ReferenceContext = {
  readonly isTeam: boolean;
  /**
   * The names from `listObjectNames` that belong to a database, and whether the deployment's owner
   * owns it.
   */
  readonly databaseOwners: ReadonlyMap<string, 'self' | 'other'>;
};

export type SecretReference = Found & {
  readonly name: string;
  /**
   * The keys that containers can read. `''` means all keys. Empty if only the kubelet uses the
   * Secret.
   */
  readonly keys: readonly string[];
  readonly isOptional: boolean;
};

/** The Secrets that a spec or a patch names, wherever they are. */
export function secretNames(fields: object): readonly string[] {
  return listSecrets(render({ ...fields })).map(({ name }) => name);
}

/** The keys of a Secret without which the pods of a spec can't start. */
export function listRequiredKeys(fields: object, secret: string): readonly string[] {
  return listSecrets(render({ ...fields }))
    .filter(({ name, isOptional }) => name === secret && !isOptional)
    .flatMap(({ keys }) => keys);
}

/**
 * Names of the Secrets, service account and volume claims in a spec, to check if they belong to a
 * database.
 */
export function listObjectNames(fields: Fields): readonly string[] {
  const pod = render(fields);
  return [
    ...listSecrets(pod).map(({ name }) => name),
    ...find(pod.spec, 'serviceAccountName').map(({ value }) => String(value)),
    ...listVolumeClaims(pod).flatMap(toOwnerNames),
    ...find({ path: [], value: fields }, 'volumeClaims.*.name').flatMap(toOwnerNames),
  ];
}

export function listVolumeClaimNames(template: PodTemplate): readonly string[] {
  return listVolumeClaims(parsePod(template, '')).map(({ value }) => String(value));
}

/** Kubernetes accepts a `resourceFieldRef` to a container that doesn't exist, but the pod then can't start. */
export function checkContainerReferences(spec: PodFields, main: string): readonly SpecProblem[] {
  const names = [main, ...listOtherContainers(spec).map(({ container }) => container.name)];
  const message = `must be one of this deployment's containers: ${names.join(', ')}`;
  return resourceFieldParents
    .flatMap((parent) => find({ path: [], value: spec }, parent))
    .flatMap((found) => find(found, 'resourceFieldRef.containerName'))
    .filter(({ value }) => !names.includes(String(value)))
    .map(({ path }) => ({ field: formatPath(path), message }));
}

const resourceFieldParents = [
  'env.*.valueFrom',
  'containers|initContainers.*.env.*.valueFrom',
  'volumes.*.downwardAPI.items.*',
  'volumes.*.projected.sources.*.downwardAPI.items.*',
];

function render(fields: Fields): Pod {
  return parsePod(toPod(fields, ''), '');
}

/**
 * Finds references by field name (`secretName`, `secretRef` …), so new volume types are covered
 * too.
 */
export function listSecrets({ spec, containers, volumes }: Pod): readonly SecretReference[] {
  const search = (parent: Found): readonly SecretReference[] =>
    listChildren(parent).flatMap((found) => {
      const { value: name } = found;
      if (typeof name !== 'string') return search(found);
      const isName = getName(found) === 'name' && /secret(?:Key)?(?:Ref)?$/i.test(getName(parent));
      if (!isName && getName(found) !== 'secretName') return [];
      const isOptional = toFields(parent.value)['optional'] === true;
      return [{ ...found, name, keys: listReadableKeys(parent), isOptional }];
    });
  return [
    ...[...containers, ...volumes].filter(mentionsSecret).flatMap(search),
    ...find(spec, 'imagePullSecrets.*.name').map((found) => ({
      ...found,
      name: String(found.value),
      keys: [],
      isOptional: true,
    })),
  ];
}

/** Much cheaper than a search with paths. */
function mentionsSecret({ value }: Found): boolean {
  return /secret/i.test(JSON.stringify(value));
}

function listReadableKeys(reference: Found): readonly string[] {
  const { key, items } = toFields(reference.value);
  const isOneKey = getName(reference) === 'secretKeyRef' && typeof key === 'string';
  if (reference.path[1] !== 'volumes') return [isOneKey ? key : ''];
  if (getName(reference) !== 'secret') return [];
  const keys = toItems(items).map((item) => String(item['key']));
  return keys.length === 0 ? [''] : keys;
}

function listVolumeClaims({ spec }: Pod): readonly Found[] {
  return [
    ...find(spec, 'volumes.*.persistentVolumeClaim.claimName'),
    ...find(spec, 'volumes.*.ephemeral.volumeClaimTemplate.spec.dataSource|dataSourceRef.name'),
  ];
}

/**
 * A StatefulSet prefixes a volume claim with its template's name, as in KubeDB's `data-orders-x7k2p-0`.
 */
export function toOwnerNames({ value }: Pick<Found, 'value'>): readonly string[] {
  return [String(value), String(value).replace(/^[^-]*-/, '')];
}

/** @param shared the setting SHARED_SECRETS */
export function checkReferences(
  pod: Pod,
  { isTeam, databaseOwners }: ReferenceContext,
  shared: readonly string[],
): readonly Finding[] {
  // A team shares the Secrets and service accounts in its namespace, except for those of
  // reserved-objects.ts. Wildcards in SHARED_SECRETS don't match the Secrets of other users' databases.
  const isShared = (name: string) =>
    isTeam ||
    (databaseOwners.get(name) === 'other' ? shared.includes(name) : matchesAny(shared, name));
  const kind = 'access';
  const rule = 'Shared Secrets';
  const secrets = listSecrets(pod)
    .filter(({ name }) => databaseOwners.get(name) !== 'self' && !isShared(name))
    .map((found): Finding => {
      const message = `must be a Secret of your own databases, or one that SHARED_SECRETS lists, not ${found.name}`;
      return { path: found.path, value: [found.name, found.keys], kind, rule, message };
    });
  const account = find(pod.spec, 'serviceAccountName')
    .filter(({ value }) => value !== 'default' && !isShared(String(value)))
    .map((found): Finding => {
      const message = `must be default, or an account that SHARED_SECRETS lists, not ${String(found.value)}`;
      return { ...found, kind, rule, message };
    });
  // By name, because the operator would give its permissions to an account that a user created first.
  const operatorAccount = find(pod.spec, 'serviceAccountName')
    .filter(({ value }) => account.length === 0 && databaseOwners.has(String(value)))
    .map((found): Finding => {
      const message = `must not be ${String(found.value)}, which is reserved for a database's operator`;
      return { ...found, kind, rule: 'Service Accounts', message };
    });
  // Rejected even for the database's owner: write access to its files allows running code in its
  // pod.
  const volumeClaims = listVolumeClaims(pod)
    .filter((found) => toOwnerNames(found).some((name) => databaseOwners.has(name)))
    .map((found): Finding => {
      const message = `must not be ${String(found.value)}, which belongs to a database`;
      return { ...found, kind, rule: 'Database Volumes', message };
    });
  return [...secrets, ...account, ...operatorAccount, ...volumeClaims];
}
