/**
 * Reads the dependent objects of one deployment, such as its Service and its Ingress. A "row" is the
 * description of one such kind in deployment-model's table `dependentRows`.
 */

import {
  type ClusterState,
  type DependentRow,
  type DeploymentIdentity,
  type DeploymentSpec,
  dependentRows,
  isInput,
  isShared,
} from '@windlass/deployment-model';
import { findObject, formatSelector, type KubeClient, KubeError } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { ignoreUnusedKind, type NamespaceScope, resources } from './resources.ts';

/** The objects of each kind that was read. A kind that wasn't read is absent. */
export type Dependents = ClusterState['dependents'];

/** The deployment whose objects are read. */
export type Query = {
  readonly kube: Pick<KubeClient, 'get' | 'listAll'>;
  readonly identity: DeploymentIdentity;
  /** The desired spec, which determines the names of some objects. Empty if there is none. */
  readonly spec: Partial<DeploymentSpec>;
  readonly scope: NamespaceScope;
};

export function usesKind(spec: Partial<DeploymentSpec>, row: DependentRow): boolean {
  return Boolean(spec[row.field]);
}

/**
 * Reads the kinds that one of the specs uses, and always Services. Every installation has permission
 * to read Services, so a leftover Service is always found.
 */
export function readUsedKinds(query: Query, specs: readonly DeploymentSpec[]): Promise<Dependents> {
  return readInParallel(listUsedRows(specs), (row) => readKind(query, row));
}

/**
 * Reads the kinds in which a deletion looks for objects that have lost their owner. The pods' inputs
 * are left out: they either outlive the deployment, or are deleted after its pods. A missing
 * permission never blocks a deletion.
 */
export function readDeletedKinds(
  query: Query,
  specs: readonly DeploymentSpec[],
): Promise<Dependents> {
  const rows = listUsedRows(specs).filter((row) => !isInput(row));
  return readInParallel(rows, (row) => readKindIfPermitted(query, row));
}

function listUsedRows(specs: readonly DeploymentSpec[]): readonly DependentRow[] {
  return dependentRows.filter(
    (row) => row.kind === 'Service' || specs.some((spec) => usesKind(spec, row)),
  );
}

/**
 * Adds the remaining kinds that a Deployment can own. This is needed if Windlass's records don't show
 * which kinds exist.
 */
export async function addOtherKinds(query: Query, known: Dependents): Promise<Dependents> {
  const rows = dependentRows.filter((row) => known[row.kind] === undefined && !isShared(row));
  const others = await readInParallel(rows, (row) => readKindIfPermitted(query, row));
  return { ...known, ...others };
}

/**
 * Before an object is created, the plan checks that no object with another name already does the same
 * job. This lists the whole namespace for each kind that needs that check.
 */
export function listNeighbors({ kube, spec, scope }: Query, own: Dependents): Promise<Dependents> {
  const rows = dependentRows.filter((row) => {
    const canHaveRival = row.isRival !== undefined;
    const willBeCreated = usesKind(spec, row) && own[row.kind]?.length === 0;
    return canHaveRival && willBeCreated;
  });
  return readInParallel(rows, async ({ kind }) => {
    const { items } = await kube.listAll(resources[kind], scope);
    return items;
  });
}

async function readInParallel(
  rows: readonly DependentRow[],
  read: (row: DependentRow) => Promise<readonly KubeObject[]>,
): Promise<Dependents> {
  const entries = await Promise.all(rows.map(async (row) => [row.kind, await read(row)]));
  return Object.fromEntries(entries);
}

/** If Windlass may not read a kind, it can't have created an object of that kind either. */
async function readKindIfPermitted(
  query: Query,
  row: DependentRow,
): Promise<readonly KubeObject[]> {
  try {
    return await readKind(query, row);
  } catch (error) {
    if (error instanceof KubeError && error.status === 403) return [];
    throw error;
  }
}

/**
 * Reads the objects that have the deployment's labels, and those that have one of its desired names.
 * An object with such a name may lack the labels, because somebody else has created it.
 */
async function readKind(query: Query, row: DependentRow): Promise<readonly KubeObject[]> {
  const { kube, identity, spec, scope } = query;
  const selection = row.select?.(spec, identity);
  const desiredNames = selection?.names ?? [shortName(identity.identifier)];

  const labelled = selection?.labels ? await listByLabels(query, row, selection.labels) : [];
  const foundNames = new Set(labelled.map(({ metadata }) => metadata.name));
  const missingNames = desiredNames.filter((name) => !foundNames.has(name));
  const named = await Promise.all(
    missingNames.map((name) => {
      const found = findObject(kube, resources[row.kind], { ...scope, name });
      return row.isOptionalKind ? found.catch(ignoreUnusedKind) : found;
    }),
  );
  return [...labelled, ...named.flatMap((object) => object ?? [])];
}

async function listByLabels(
  { kube, scope }: Query,
  row: DependentRow,
  matchLabels: Readonly<Record<string, string>>,
): Promise<readonly KubeObject[]> {
  const labelSelector = formatSelector({ matchLabels });
  const { items } = await kube.listAll(resources[row.kind], { ...scope, labelSelector });
  return items;
}
