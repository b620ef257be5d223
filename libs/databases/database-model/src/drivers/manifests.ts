/** What the manifests of all drivers have in common. */
import { databaseLabels } from '../spec/names.ts';
import type {
  ClusterObject,
  DatabaseIdentity,
  DatabaseSpec,
  Manifest,
  ObjectKind,
} from '../spec/types.ts';

export function toObjectKind(
  group: string,
  version: string,
  kind: string,
  plural = `${kind}s`,
): ObjectKind {
  return { group, version, kind, plural: plural.toLowerCase(), namespaced: true };
}

/** An object of a database. By default, it has the name of the database's resource. */
export function toManifest(
  { group, version, kind }: ObjectKind,
  identity: DatabaseIdentity,
  spec: Manifest['spec'],
  more: Partial<Manifest['metadata']> = {},
): Manifest {
  const { resourceName: name, namespace } = identity;
  const metadata = { name, namespace, labels: databaseLabels(identity), ...more };
  return { apiVersion: `${group}/${version}`, kind, metadata, spec };
}

/** Kubernetes deletes an object with these references together with the database's resource. */
export function toOwnerReferences(
  { group, version, kind }: ObjectKind,
  { resourceName: name }: DatabaseIdentity,
  { metadata: { uid = '' } }: ClusterObject,
) {
  return [{ apiVersion: `${group}/${version}`, kind, name, uid }];
}

/** The resources of each container. No CPU limit, because a throttled database loses connections. */
export function toResources({ cpu, memory }: Pick<DatabaseSpec, 'cpu' | 'memory'>) {
  return { requests: { cpu, memory }, limits: { memory } };
}
