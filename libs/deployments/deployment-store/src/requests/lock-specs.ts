/** For rules that span several deployments, such as which team uses a host. */
import type { DeploymentSpec } from '@windlass/deployment-model';
import { lockName, type Queryable, sql } from '@windlass/postgres/sql';

/** A spec that a deployment has, or that one of its open revisions will give it. */
type UsedSpec = {
  readonly identifier: string;
  /** Only has the volume claims, besides the required fields. */
  readonly spec: DeploymentSpec;
  /** True if an open revision deletes the deployment together with its volume claims. */
  readonly isDeleting: boolean;
};

type HostUser = { readonly identifier: string; readonly namespace: string };

/** Callers take turns until their transactions end. All teams share this lock. */
export function lockHosts(tx: Queryable): Promise<void> {
  return lockName(tx, 'specs');
}

/**
 * A deployment in these namespaces that has this host, or may still get it. Null if there is none.
 * Callers take turns, so add the revision in the same transaction.
 */
export async function lockAndCheckHost(
  tx: Queryable,
  namespaces: readonly string[],
  host: string,
): Promise<HostUser | null> {
  await lockHosts(tx);
  // The first step repeats the expression of `revisions_hosts_idx`, so it reads no other spec.
  const [row] = await tx.$queryRaw<HostUser[]>`
    WITH uses AS MATERIALIZED (
      SELECT identifier, revision, status FROM revisions
       WHERE spec ? 'ingress'
         AND (coalesce(spec #> '{ingress,aliases}', '[]') || (spec #> '{ingress,host}')) ? ${host}
    )
    SELECT x.identifier, x.namespace FROM uses u JOIN identifiers x USING (identifier)
     WHERE x.namespace = ANY(${namespaces}::text[]) AND x.released_at IS NULL
       AND (u.status = 'OPEN' OR u.revision = (
             SELECT max(revision) FROM revisions
              WHERE identifier = x.identifier AND request_id = x.request_id AND status = 'SUCCESS'))
     LIMIT 1`;
  return row ?? null;
}

/** Each deployment of a namespace can have 50 open revisions, so whole specs could fill the memory. */
const sharedFields = sql`jsonb_strip_nulls(jsonb_build_object(
  'image', r.spec -> 'image', 'replicas', r.spec -> 'replicas',
  'volumeClaims', r.spec -> 'volumeClaims',
  'volumes', jsonb_path_query_array(r.spec,
    '$.volumes[*] ? (exists(@.persistentVolumeClaim) || exists(@.ephemeral))')))`;

/**
 * The specs that the deployments in these namespaces have or may still get, if one of the words is
 * a key or a value in them.
 */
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
