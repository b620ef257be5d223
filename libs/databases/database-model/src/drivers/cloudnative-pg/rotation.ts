/**
 * A new password for the owner: the worker deletes the Secret, and CloudNativePG creates it again.
 * An annotation names the old Secret first. So a worker that continues after a crash can tell the
 * new Secret from the old one, and doesn't replace the password twice.
 */
import { secrets } from '../../cluster/kinds.ts';
import type { Cluster } from '../../cluster/snapshot.ts';
import { type ClusterWrite, toDeletion, toMergePatch } from '../../cluster/writes.ts';
import type { ClusterObject } from '../../spec/types.ts';
import type { ChangeInput, LiveState } from '../driver.ts';
import { field } from '../fields.ts';
import { cloudNativePgKinds } from './backups.ts';
import { findSecret } from './objects.ts';

/** Its value is `<when the operation was accepted>/<UID of the Secret>`. */
const replacedName = 'windlass.dev/replaced-secret';
/** Nothing shows when PostgreSQL gets a new password. On an overloaded node, it took about 5 s. */
const passwordDelayMs = 10_000;

export function toOwnerSecretName(resourceName = ''): string {
  return `${resourceName}-app`;
}

export function planRotation(
  { acceptedAt }: ChangeInput,
  resource: ClusterObject,
  cluster: Cluster,
): readonly ClusterWrite[] {
  const secret = findSecret(resource, cluster, toOwnerSecretName(resource.metadata.name));
  if (secret === null) return [];
  const annotations = { [replacedName]: `${acceptedAt.toISOString()}/${secret.metadata.uid}` };
  return [
    toMergePatch(cloudNativePgKinds.clusters, resource, { metadata: { annotations } }),
    toDeletion(secrets, secret),
  ];
}

export function isSecretDeleted({ acceptedAt }: ChangeInput, live: LiveState): boolean {
  const { resource, secret, wasSubmitted } = live;
  if (wasSubmitted || secret === null) return true;
  const [accepted, oldUid] = (resource.metadata.annotations?.[replacedName] ?? '').split('/');
  return accepted === acceptedAt.toISOString() && oldUid !== secret.uid;
}

export function hasNewPassword({ now }: ChangeInput, { resource, secret }: LiveState): boolean {
  if (secret === null) return false;
  const seenVersion = field(resource.status, 'secretsResourceVersion', 'applicationSecretVersion');
  const ageMs = now.getTime() - Date.parse(secret.creationTimestamp ?? '');
  return seenVersion === secret.resourceVersion && ageMs >= passwordDelayMs;
}
