/**
 * Lets a `grow` lower the size in a Cluster. CloudNativePG's webhook rejects any size below the last
 * one written, whatever the volumes have. So one write turns the validation off, and lowers only the
 * size. The next write turns the validation on again.
 */
import { type ClusterWrite, toMergePatch } from '../../cluster/writes.ts';
import type { ClusterObject } from '../../spec/types.ts';
import { cloudNativePgKinds } from './backups.ts';

const { clusters } = cloudNativePgKinds;
const validationName = 'cnpg.io/validation';
/** Shows that Windlass has turned the validation off, and has the annotation's earlier value. */
const earlierValidationName = 'windlass.dev/earlier-validation';

export function lowerSize(resource: ClusterObject, size: string): readonly ClusterWrite[] {
  const earlier = resource.metadata.annotations?.[validationName] ?? '';
  const annotations = { [validationName]: 'disabled', [earlierValidationName]: earlier };
  const patch = { metadata: { annotations }, spec: { storage: { size } } };
  return [toMergePatch(clusters, resource, patch), toRestoration(resource, earlier)];
}

/** Empty unless a worker has crashed between the two writes. */
export function repairValidation(resource: ClusterObject): readonly ClusterWrite[] {
  const earlier = resource.metadata.annotations?.[earlierValidationName];
  return earlier === undefined ? [] : [toRestoration(resource, earlier)];
}

function toRestoration(resource: ClusterObject, earlier: string): ClusterWrite {
  const annotations = { [validationName]: earlier || null, [earlierValidationName]: null };
  return toMergePatch(clusters, resource, { metadata: { annotations } });
}
