/** For rules that span several deployments, such as which team uses a host. */
import type { DeploymentSpec } from '@windlass/deployment-model';
import { lockName, type Queryable, sql } from '@windlass/postgres/sql';

/** A spec that a deployment has, or that one of its open revisions will give it. */
type UsedSpec = {
  readonly identifier: string;
  /** Only has the hosts and the volume claims, besides the required fields. */
  readonly spec: DeploymentSpec;
  /** True if an open revision deletes the deployment together with its volume claims. */
  readonly isDeleting: boolean;
};

/**
 * The specs that the deployments in these namespaces have or may still get, if one of the words is
 * a key or a value in them. Callers take turns, so add the revision in the same transaction.
 */
export async function lockSpecs(
  tx: Queryable,
  namespaces: readonly string[],
  words: readonly string[],
): Promise<UsedSpec[]> {
  await lockName(tx, 'specs');
  return listSpecs(tx, namespaces, words);
}

/** Each deployment of a namespace can have 50 open revisions, so whole specs could fill the memory. */
const sharedFields = sql`jsonb_strip_nulls(jsonb_build_object(
  'image', r.spec -> 'image', 'replicas', r.spec -> 'replicas',
  'ingress', (r.spec -> 'ingress') - 'annotations', 'volumeClaims', r.spec -> 'volumeClaims',
  'volumes', jsonb_path_query_array(r.spec,
    '$.volumes[*] ? (exists(@.persistentVolumeClaim) || exists(@.ephemeral))')))`;

export function listSpecs(
  tx: Queryable,
  namespaces: readonly string[],
  words: readonly string[],
): Promise<UsedSpec[]> {
  return tx.$queryRaw<UsedSpec[]>`
    SELECT x.identifier, ${sharedFields} AS spec, EXISTS (
             SELECT FROM revisions WHERE identifier = x.identifier AND status = 'OPEN'
                AND patch ? 'deletesVolumeClaims') AS "isDeleting"
      FROM identifiers x, LATERAL (
      (SELECT spec FROM revisions
        WHERE identifier = x.identifier AND request_id = x.request_id AND status = 'SUCCESS'
        ORDER BY revision DESC
        LIMIT 1)
      UNION ALL
      SELECT spec FROM revisions WHERE identifier = x.identifier AND status = 'OPEN') r
     WHERE x.namespace = ANY(${namespaces}::text[]) AND x.released_at IS NULL
       AND r.spec::text LIKE ANY(${words.map((word) => `%"${word}"%`)}::text[])`;
}
