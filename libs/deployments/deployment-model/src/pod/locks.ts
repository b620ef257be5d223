/**
 * What `locks: true` adds to a pod. It is the same in every installation, so that no setting can
 * restart pods. The address and the CA come from a ConfigMap, which the worker writes. See ADR 0101.
 */
import { canonicalJson } from '@windlass/base';
import { withoutDefaults } from './defaults.ts';
import { type Fields, getMember, toFields, toItems } from './fields.ts';

/** The name of the volume, and of the ConfigMap that the pods of a namespace share. */
export const locksName = 'windlass-locks';
/** Not in /run/secrets, where users often mount a read-only volume. */
export const locksDirectory = '/var/run/windlass/locks';
/** Only the lock manager accepts tokens with this audience. */
export const locksAudience = 'lockmgr';

export const locksVariables = [
  { name: 'LOCKS_ADDRESS', configMapKeyRef: { name: locksName, key: 'address' } },
  { name: 'LOCKS_TOKEN_FILE', value: `${locksDirectory}/token` },
  { name: 'LOCKS_CA_FILE', configMapKeyRef: { name: locksName, key: 'ca-file', optional: true } },
  { name: 'LOCKS_TENANT', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
] as const;

/**
 * The most that the lock manager accepts. The kubelet renews a token after 80 % of this time, so
 * pods keep their locks through an outage of Kubernetes' API of almost five hours.
 */
const tokenSeconds = 86_400;

const toLocksVolume = (lifetime: { readonly expirationSeconds?: number }) => ({
  name: locksName,
  projected: {
    sources: [
      { serviceAccountToken: { audience: locksAudience, path: 'token', ...lifetime } },
      {
        configMap: { name: locksName, items: [{ key: 'ca.crt', path: 'ca.crt' }], optional: true },
      },
    ],
  },
});

const locksVolume = toLocksVolume({ expirationSeconds: tokenSeconds });
/** Earlier versions used Kubernetes' default of one hour. Pods keep it until they are replaced. */
const formerLocksVolume = toLocksVolume({});

/** Has no `subPath`, with which the kubelet wouldn't update the files. */
const locksMount = { name: locksName, mountPath: locksDirectory, readOnly: true };

/** The data of the ConfigMap. @param ca certificates as PEM; null without TLS */
export function toLocksData(
  addresses: readonly string[],
  ca: string | null,
): Record<string, string> {
  const address = addresses.join(',');
  if (ca === null) return { address };
  return { address, 'ca.crt': ca, 'ca-file': `${locksDirectory}/ca.crt` };
}

/** Adds the items to the lists of a spec. The variables come first, so that others can refer to them. */
export function expandLocks(fields: Fields): Fields {
  if (fields['locks'] !== true) return fields;
  return {
    ...fields,
    env: [...locksVariables, ...toItems(fields['env'])],
    volumes: [...toItems(fields['volumes']), locksVolume],
    volumeMounts: [...toItems(fields['volumeMounts']), locksMount],
  };
}

/** The volumes of a pod, and the lists of its main container, without the defaults of Kubernetes. */
type Lists = Readonly<Record<'env' | 'volumes' | 'volumeMounts', readonly Fields[]>>;

/**
 * The inverse of `expandLocks`. If somebody has edited one of the items, or has mounted the volume in
 * another container, all of them stay in the lists. So neither the policy nor an export misses an edit.
 */
export function collapseLocks(
  lists: Lists,
  otherContainers: readonly Fields[],
): Lists & { readonly locks?: true } {
  const { env, volumes, volumeMounts } = lists;
  if (!volumes.some(isLocksVolume)) return lists;
  const hasVariables = isEqual(env.filter(isLocksVariable), locksVariables);
  const hasMount = isEqual(volumeMounts.filter(hasLocksName), [locksMount]);
  const isShared = otherContainers.some((each) => toItems(each['volumeMounts']).some(hasLocksName));
  if (!hasVariables || !hasMount || isShared) return lists;
  return {
    locks: true,
    env: env.filter((variable) => !isLocksVariable(variable)),
    volumes: volumes.filter((volume) => !hasLocksName(volume)),
    volumeMounts: volumeMounts.filter((mount) => !hasLocksName(mount)),
  };
}

/** Compares all fields, because a namesake could have a token for another audience. */
export function isLocksVolume(volume: Fields): boolean {
  if (!hasLocksName(volume)) return false;
  const fields = withoutDefaults(volume, 'volumes');
  return isEqual(fields, locksVolume) || isEqual(fields, formerLocksVolume);
}

/** Gives a pod template the form of the volume that `other` has. Edited volumes don't count. */
export function withLocksVolumeOf(template: unknown, other: unknown): Fields {
  return replaceLocksVolume(template, listVolumes(other).find(isLocksVolume));
}

export function withCurrentLocksVolume(template: unknown): Fields {
  return replaceLocksVolume(template, locksVolume);
}

function replaceLocksVolume(template: unknown, volume: Fields | undefined): Fields {
  const fields = toFields(template);
  const present = listVolumes(template);
  if (volume === undefined || !present.some(isLocksVolume)) return fields;
  const volumes = present.map((each) => (isLocksVolume(each) ? volume : each));
  return { ...fields, spec: { ...toFields(fields['spec']), volumes } };
}

function listVolumes(template: unknown): readonly Fields[] {
  return toItems(getMember(getMember(template, 'spec'), 'volumes'));
}

export function isLocksVariable({ name }: Fields): boolean {
  return locksVariables.some((variable) => variable.name === name);
}

function hasLocksName({ name }: Fields): boolean {
  return name === locksName;
}

function isEqual(left: unknown, right: unknown): boolean {
  return canonicalJson(left) === canonicalJson(right);
}
