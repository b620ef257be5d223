/** Reads the objects of all deployments in a namespace at once, for the periodic check for drift. */
import {
  type DependentRow,
  type DeploymentIdentity,
  type DeploymentSpec,
  dependentRows,
  filesLabel,
  isInput,
  objectName,
} from '@windlass/deployment-model';
import { configMaps, deployments, fieldManager, type KubeClient, ownsField } from '@windlass/kube';
import type { Deployment, KubeObject } from '@windlass/kube-model';
import { type Dependents, usesKind } from './read-dependents.ts';
import { ignoreUnusedKind, type NamespaceScope, resources } from './resources.ts';

type Lister = Pick<KubeClient, 'listAll' | 'listMetadata'>;

export type ObjectsByName<Kind> = ReadonlyMap<string | undefined, Kind>;

/** All objects of one kind in the namespace. */
type KindList = { readonly row: DependentRow; readonly objects: ObjectsByName<KubeObject> };

/** Finds the objects of one deployment in the lists, without any request. */
type FindObjects = (
  identity: DeploymentIdentity,
  spec: DeploymentSpec,
) => { readonly deployment: Deployment | null; readonly dependents: Dependents };

/**
 * Lists each kind that one of the specs uses, and then the Deployments. A revision writes its
 * Deployment before it changes or deletes another object. So if a listed object has a part of a
 * revision, the listed Deployment has that revision too.
 */
export async function listNamespace(
  kube: Lister,
  specs: readonly DeploymentSpec[],
  scope: NamespaceScope,
): Promise<FindObjects> {
  const rows = dependentRows.filter((row) => specs.some((spec) => usesKind(spec, row)));
  const kindLists = await Promise.all(rows.map((row) => listKind(kube, row, scope)));
  const deploymentList = await kube.listAll(deployments, scope);
  const deploymentsByName = indexByName(deploymentList.items);
  return (identity, spec) => {
    const deployment = deploymentsByName.get(objectName(identity)) ?? null;
    const entries = kindLists.map(({ row, objects }) => {
      const desired = deployment === null ? [] : row.render(spec, identity, deployment);
      const found = desired.map(({ metadata }) => objects.get(metadata.name));
      return [row.kind, found.filter((object) => object !== undefined)];
    });
    return { deployment, dependents: Object.fromEntries(entries) };
  };
}

async function listKind(kube: Lister, row: DependentRow, scope: NamespaceScope): Promise<KindList> {
  // The status of a volume claim shows whether its volume has the requested size.
  const needsOnlyMetadata = isInput(row) && row.role !== 'storage';
  const objects = needsOnlyMetadata
    ? await listInputs(kube, row, scope)
    : await listWholeObjects(kube, row, scope);
  return { row, objects: indexByName(objects) };
}

async function listWholeObjects(kube: Lister, row: DependentRow, scope: NamespaceScope) {
  const listing = kube.listAll(resources[row.kind], scope);
  const list = await (row.isOptionalKind ? listing.catch(ignoreUnusedKind) : listing);
  return list?.items ?? [];
}

/**
 * For the objects that pods need, such as ConfigMaps, the metadata is enough. The exception is a
 * ConfigMap of `files` that somebody else has written, as in a restore: its contents may differ.
 */
async function listInputs(
  kube: Lister,
  row: DependentRow,
  scope: NamespaceScope,
): Promise<readonly KubeObject[]> {
  const withoutContents = await kube.listMetadata(resources[row.kind], scope);
  const needsContents = row.kind === 'ConfigMap' && withoutContents.some(isCopyOfFiles);
  if (!needsContents) return withoutContents;
  const withContents = await kube.listAll(configMaps, { ...scope, labelSelector: filesLabel });
  return [...withoutContents, ...withContents.items];
}

function isCopyOfFiles(configMap: KubeObject): boolean {
  const holdsFiles = filesLabel in (configMap.metadata.labels ?? {});
  return holdsFiles && !ownsField(configMap, fieldManager, ['data']);
}

/** A later object replaces an earlier one with the same name. */
export function indexByName<Kind extends KubeObject>(
  objects: readonly Kind[],
): ObjectsByName<Kind> {
  return new Map(objects.map((object) => [object.metadata.name, object]));
}
