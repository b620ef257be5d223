/** The label and annotation keys that users can set. */

/** Names under app.kubernetes.io by which Windlass, Helm and operators select pods. */
const ownNames: ReadonlySet<string> = new Set([
  'app.kubernetes.io/instance',
  'app.kubernetes.io/managed-by',
  'app.kubernetes.io/name',
]);
/** Names in the reserved domains that only describe an object. */
export const descriptiveNames: readonly string[] = [
  'kubernetes.io/change-cause',
  'kubernetes.io/description',
];
/** Prefixes in the reserved domains that users can use. */
const openPrefixes: ReadonlySet<string> = new Set([
  'app.kubernetes.io',
  'cluster-autoscaler.kubernetes.io',
]);
/**
 * These domains and their subdomains belong to Windlass, Kubernetes and its controllers. With labels
 * of the last three, a pod could get the connections to another user's database.
 */
const reservedDomains = [
  'windlass.dev',
  'kubernetes.io',
  'k8s.io',
  'cnpg.io',
  'kubedb.com',
  'kubestash.com',
] as const;

/** Whether a label or annotation belongs to users, not to Windlass, Kubernetes or its controllers. */
export function isUserName(key: string): boolean {
  const slash = key.indexOf('/');
  if (slash < 0 || descriptiveNames.includes(key)) return true;
  const prefix = key.slice(0, slash);
  if (openPrefixes.has(prefix)) return !ownNames.has(key);
  return !reservedDomains.some((domain) => prefix === domain || prefix.endsWith(`.${domain}`));
}
