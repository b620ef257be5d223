import type { KubeObject } from '@windlass/kube-model';
import type { ObjectKey } from './calls.ts';
import { classifyKubeError } from './error-table.ts';
import type { CallOptions, KubeClient } from './kube-client.ts';
import { KubeError } from './kube-error.ts';
import { namespaces, type Resource } from './resources.ts';

/** Returns the object, or null if it doesn't exist. All other errors are thrown. */
export async function findObject<Kind extends KubeObject>(
  client: Pick<KubeClient, 'get'>,
  resource: Resource<Kind>,
  options: ObjectKey & CallOptions,
): Promise<Kind | null> {
  try {
    return await client.get(resource, options);
  } catch (error) {
    if (error instanceof KubeError && classifyKubeError(error) === 'not-found') return null;
    throw error;
  }
}

/** Returns its metadata, or null if it doesn't exist. Windlass may list namespaces, but not get them. */
export async function findNamespace(
  client: Pick<KubeClient, 'listMetadata'>,
  options: { readonly namespace: string } & CallOptions,
): Promise<KubeObject | null> {
  const fieldSelector = `metadata.name=${options.namespace}`;
  const listOptions = { ...options, namespace: null, fieldSelector };
  const [found] = await client.listMetadata(namespaces, listOptions);
  return found ?? null;
}
