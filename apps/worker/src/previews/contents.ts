/** Lists what is in a namespace. The same list decides about a lending, and drives the cleanup. */
import { cloudNativePgKinds, drivers } from '@windlass/database-model';
import type { DatabaseStore } from '@windlass/database-store';
import type { ObservedStore } from '@windlass/deployment-store';
import {
  configMaps,
  cronJobs,
  deployments,
  horizontalPodAutoscalers,
  httpRoutes,
  ingresses,
  jobs,
  KubeError,
  persistentVolumeClaims,
  podDisruptionBudgets,
  pods,
  type Resource,
  replicaSets,
  secrets,
  services,
} from '@windlass/kube';
import type { KubeObject, ObjectMeta } from '@windlass/kube-model';
import type { Cluster } from '../cluster.ts';
import { isLeftover, truncateLeftovers } from './rules.ts';

export type ContentsDeps = Cluster & {
  readonly observed: Pick<ObservedStore, 'listLiveRecords'>;
  readonly databases: Pick<DatabaseStore, 'listLiveRecords'>;
};

export type Contents = {
  readonly records: readonly {
    readonly kind: 'deployment' | 'dead letter' | 'database';
    readonly id: string;
    readonly name: string;
  }[];
  /** The leftovers in the cluster. The marker isn't one of them. */
  readonly objects: readonly { readonly resource: Resource; readonly metadata: ObjectMeta }[];
  /** The UIDs of all other objects, such as an admin's pull secret. */
  readonly sharedUids: readonly string[];
};

/** These only exist if their definitions are installed. */
const customKinds: readonly Resource[] = [
  ...drivers.map(({ resource }) => resource),
  cloudNativePgKinds.schedules,
  cloudNativePgKinds.backups,
  httpRoutes,
];

/** The lists aren't one snapshot, so each kind comes before those that its controller creates. */
const kinds: readonly Resource[] = [
  ...customKinds,
  deployments,
  replicaSets,
  cronJobs,
  jobs,
  ingresses,
  pods,
  services,
  horizontalPodAutoscalers,
  podDisruptionBudgets,
  persistentVolumeClaims,
  secrets,
  configMaps,
];

/** @throws KubeError if a list fails or is denied */
export async function listContents(deps: ContentsDeps, namespace: string): Promise<Contents> {
  // Records come first: once they are gone, Windlass creates no more objects.
  const records = [
    ...(await deps.observed.listLiveRecords(namespace)),
    ...(await deps.databases.listLiveRecords(namespace)),
  ];
  const objects = [];
  const sharedUids = [];
  for (const resource of kinds) {
    for (const { metadata } of await listKind(deps, resource, namespace)) {
      if (isLeftover(resource.kind, metadata)) objects.push({ resource, metadata });
      else sharedUids.push(metadata.uid ?? '');
    }
  }
  return { records, objects, sharedUids };
}

async function listKind(
  { kube, signal }: Cluster,
  resource: Resource,
  namespace: string,
): Promise<readonly KubeObject[]> {
  try {
    return await kube.listMetadata(resource, { namespace, signal });
  } catch (error) {
    const isUnserved = error instanceof KubeError && error.status === 404;
    if (isUnserved && customKinds.includes(resource)) return [];
    throw error;
  }
}

/** Such as `database orders` for a record, and `Secret shop` for an object. */
export function describeLeftovers({ records, objects }: Contents): readonly string[] {
  return truncateLeftovers([
    ...records.map(({ kind, name }) => `${kind} ${name}`),
    ...objects.map(({ resource, metadata }) => `${resource.kind} ${metadata.name}`),
  ]);
}
