/**
 * Lets a `grow` correct a larger one that was never delivered. Kubernetes accepts a lower request
 * while it is above the volume's capacity (the feature RecoverVolumeExpansionFailure).
 */
import { type Driver, isLarger, OperationType } from '@windlass/database-model';
import {
  classifyKubeError,
  fieldManager,
  isDenied,
  KubeError,
  persistentVolumeClaims,
} from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { type Cluster, listOversizedClaims, type OperationContext } from './observe.ts';

const validationName = 'cnpg.io/validation';
/** Shows that Windlass has turned the validation off, and has the annotation's earlier value. */
const earlierValidationName = 'windlass.dev/earlier-validation';

/** Returns the reason for the user if Kubernetes rejects it, and otherwise null. */
export async function lowerClaims(
  cluster: Cluster,
  context: OperationContext,
  { dryRun }: { readonly dryRun: boolean },
): Promise<string | null> {
  const {
    type,
    change: { storage },
  } = context.operation;
  if (type !== OperationType.Grow) return null;
  const patch = { spec: { resources: { requests: { storage } } } };
  const options = { fieldManager, dryRun, signal: cluster.signal };
  for (const { metadata, spec, status } of await listOversizedClaims(cluster, context)) {
    const key = { namespace: context.database.namespace, name: metadata.name ?? '' };
    try {
      await cluster.kube.mergePatch(persistentVolumeClaims, key, patch, options);
    } catch (error) {
      const isPermanent = error instanceof KubeError && classifyKubeError(error) === 'permanent';
      if (!isPermanent || isDenied(error)) throw error;
      const requested = spec?.resources?.requests?.storage;
      const capacity = status?.capacity?.storage ?? '0';
      const choice = isLarger(storage ?? '0', capacity) ? '' : `, or to more than ${capacity}`;
      return `The volume claim ${key.name} requests ${requested}, and Kubernetes can't lower that to ${storage}. Set storage to ${requested}${choice}.`;
    }
  }
  return null;
}

/**
 * CloudNativePG's webhook rejects any size below the last one written, whatever the volumes have.
 * So this one write, which changes nothing else, turns the validation off.
 */
export async function lowerResource(
  cluster: Cluster,
  { driver, resource, operation }: OperationContext,
): Promise<void> {
  const size = operation.change.storage;
  if (resource === null || size === undefined) return;
  if (!isLarger(driver.read(resource).spec.storage, size)) return;
  const { name = '', namespace = null, resourceVersion } = resource.metadata;
  const earlier = resource.metadata.annotations?.[validationName] ?? '';
  const annotations = { [validationName]: 'disabled', [earlierValidationName]: earlier };
  const patch = { metadata: { annotations, resourceVersion }, spec: { storage: { size } } };
  const options = { fieldManager, signal: cluster.signal };
  const lowered = await cluster.kube.mergePatch(
    driver.resource,
    { namespace, name },
    patch,
    options,
  );
  await restoreValidation(cluster, driver, lowered);
}

/** Each check calls this too, in case a worker has crashed in `lowerResource`. */
export async function restoreValidation(
  { kube, signal }: Cluster,
  driver: Driver,
  resource: KubeObject | null,
): Promise<void> {
  const earlier = resource?.metadata.annotations?.[earlierValidationName];
  if (resource === null || earlier === undefined) return;
  const { name = '', namespace = null } = resource.metadata;
  const annotations = { [validationName]: earlier || null, [earlierValidationName]: null };
  const patch = { metadata: { annotations } };
  await kube.mergePatch(driver.resource, { namespace, name }, patch, { fieldManager, signal });
}
