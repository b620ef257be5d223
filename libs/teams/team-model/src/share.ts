/**
 * The share that a namespace counts towards. Workers take turns between shares, and the API limits
 * the slots of each one (ADR 0091). A pool of previews is one share, and so is each other namespace.
 *
 * `takeDueRechecks` of the deployment store has the same rule in SQL.
 *
 * @param pool the namespace's pool, if it has one. Its name can also be that of a namespace
 */
export function getShare(namespace: string, pool: { readonly name: string } | null): string {
  return pool === null ? namespace : `pool/${pool.name}`;
}
