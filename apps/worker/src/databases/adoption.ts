/** The operations `adopt` and `unadopt`, and what other operations may do if a resource already runs. */
import { required, shortName, toNameArguments } from '@windlass/base';
import {
  type DatabaseIdentity,
  isCreation,
  OperationType,
  toAdoptedMetadata,
  toMarkAnnotations,
  toUnadoptedMetadata,
} from '@windlass/database-model';
import { adviseRecreate } from '@windlass/database-model/diagnosis';
import type { DatabaseStore } from '@windlass/database-store';
import { fieldManager } from '@windlass/kube';
import { isManaged, labelNames, managerName } from '@windlass/kube-model';
import type { Cluster, OperationContext } from './observe.ts';

/** Returns the reason for the user; null if the write may happen. */
export function checkAdopted({ database, operation, resource }: OperationContext): string | null {
  const { adopted, name } = database;
  if (adopted === null) return null;
  const isSame = resource?.metadata.uid === adopted.uid;
  if (operation.type === OperationType.Adopt) {
    // The spec would be outdated, and a drift repair would undo the change.
    return isSame && resource.metadata.generation === adopted.generation
      ? null
      : 'The resource was changed after it was checked. Adopt it again.';
  }
  if (adopted.isForeign && isCreation(operation.type)) return adviseRecreate(database);
  return resource === null || isSame || isManaged(resource.metadata)
    ? null
    : `The resource was replaced by another one. To manage that one, ${adopted.isForeign ? 'run' : 'an admin can run'} \`windlass db unadopt ${toNameArguments(name)}\`, and adopt it again.`;
}

export type OwnerDeps = Cluster & {
  readonly store: Pick<DatabaseStore, 'readResourceOwners'>;
  /** A resource doesn't show which installation it belongs to. */
  readonly hasOtherInstallations: boolean;
};

/**
 * Prevents an empty database beside one whose record was lost. The API checks this too, but a new
 * installation can accept requests before it has listed the cluster.
 */
export async function checkLostRecord(
  { kube, signal, store, hasOtherInstallations }: OwnerDeps,
  { database: { name, namespace }, operation, driver, resource }: OperationContext,
): Promise<string | null> {
  if (operation.type !== OperationType.Create || resource !== null || hasOtherInstallations)
    return null;
  const labelSelector = `${labelNames.managedBy}=${managerName},${labelNames.name}=${shortName(name)}`;
  const found = await kube.listMetadata(driver.resource, { namespace, labelSelector, signal });
  const names = found.map(({ metadata }) => metadata.name ?? '');
  const known = await store.readResourceOwners(namespace, names);
  const lost = names.find((each) => !known.has(each));
  return lost === undefined
    ? null
    : `It already runs as ${namespace}/${lost}, but Windlass has no record of that. Run \`windlass db delete ${toNameArguments(name)} --delete-data\`, which doesn't touch it, and then adopt it.`;
}

/** One patch, which fails with a conflict if the resource has changed since it was read. */
export async function writeHandover(
  { kube, signal }: Cluster,
  { operation, driver, spec, resource }: OperationContext,
  identity: DatabaseIdentity,
): Promise<void> {
  const live = required(resource, 'the resource');
  const metadata =
    operation.type === OperationType.Adopt
      ? toAdoptedMetadata(live, identity, toMarkAnnotations(operation, spec))
      : toUnadoptedMetadata(live);
  const patch = { metadata: { ...metadata, resourceVersion: live.metadata.resourceVersion } };
  const key = { namespace: identity.namespace, name: identity.resourceName };
  await kube.mergePatch(driver.resource, key, patch, { fieldManager, signal });
}
