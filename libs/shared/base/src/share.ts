/**
 * The share that a namespace counts towards. Workers take turns between shares, and the API limits
 * the slots of each one (ADR 0091). Each namespace is a share of its own.
 *
 * `takeDueRechecks` of the deployment store has the same rule in SQL.
 */
export function getShare(namespace: string): string {
  return namespace;
}
