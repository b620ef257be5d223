import type { KubeClient } from '@windlass/kube';

/** Access to Kubernetes for one piece of work. The signal aborts its requests at a shutdown. */
export type Cluster = { readonly kube: KubeClient; readonly signal: AbortSignal };
