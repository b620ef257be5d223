/** For rules that span several deployments, such as the quota of a namespace. */
import type { DeploymentSpec } from '@windlass/deployment-model';
import { lockName, type Queryable } from '@windlass/postgres/sql';

/** A spec that a deployment has, or that one of its open revisions will give it. */
type UsedSpec = {
  readonly identifier: string;
  readonly spec: DeploymentSpec;
  /** True if an open revision deletes the deployment together with its volume claims. */
  readonly isDeleting: boolean;
};

/**
 * The specs that the deployments in these namespaces have or may still get, if one of the words is
 * a key or a value in them. Transactions with the same `lock` take turns, so add the revision in this one.
 */
export async function lockSpecs(
  tx: Queryable,
  lock: string,
  namespaces: readonly string[],
  words: readonly string[],
): Promise<UsedSpec[]> {
  await lockName(tx, `specs ${lock}`);
  return listSpecs(tx, namespaces, words);
}

export function listSpecs(
  tx: Queryable,
  namespaces: readonly string[],
  words: readonly string[],
): Promise<UsedSpec[]> {
  return tx.$queryRaw<UsedSpec[]>`
    SELECT x.identifier, r.spec, EXISTS (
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
