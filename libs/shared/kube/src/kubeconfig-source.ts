/** Where the address of the cluster and our identity there come from. login.ts reads them. */

export type KubeconfigSource = {
  /** One path, or several with the system's delimiter, as in KUBECONFIG. Null inside a cluster. */
  readonly kubeconfigPath: string | null;
  /** Context to use. Null for the file's current one. */
  readonly context: string | null;
};

/** The configuration isn't usable, so the process should exit. */
export class KubeconfigError extends Error {
  override readonly name = 'KubeconfigError';
}

/** The cluster from an app's settings (`kubeSettings` of @windlass/config). */
export function toKubeconfigSource(settings: {
  readonly kubeconfig: string | null;
  readonly kubeContext: string | null;
}): KubeconfigSource {
  return { kubeconfigPath: settings.kubeconfig, context: settings.kubeContext };
}
