/** Handles namespaces that were deleted, together with all their objects. */
import { isDenied, type KubeClient, KubeError, namespaces } from '@windlass/kube';

type Call = { readonly namespace?: string | null; readonly signal?: AbortSignal };

/** Also true while it is being deleted. False if Windlass isn't allowed to list namespaces. */
export async function isNamespaceDeleted(
  kube: Pick<KubeClient, 'list'>,
  call: Call,
): Promise<boolean> {
  return (await findDeletion(kube, call)) !== null;
}

/**
 * The RoleBinding of Windlass is deleted with its namespace, so the cluster then denies all reads.
 * This client reports such a namespace as empty instead. Otherwise, the health would never change,
 * and the records couldn't be deleted.
 */
export function withDeletedNamespaces(kube: KubeClient): KubeClient {
  /** Returns an empty list if the namespace was deleted. Otherwise rethrows the error. */
  const listNothing = async (error: unknown, call: Call) => {
    const resourceVersion = isDenied(error) ? await findDeletion(kube, call) : null;
    if (resourceVersion === null) throw error;
    return { items: [], resourceVersion, continue: null };
  };
  return {
    ...kube,
    get: (resource, call) =>
      kube.get(resource, call).catch(async (error: unknown) => {
        await listNothing(error, call);
        const message = `The namespace ${call.namespace} was deleted.`;
        const operation = `get ${resource.plural}`;
        throw new KubeError({
          operation,
          status: 404,
          reason: 'NotFound',
          about: 'object',
          message,
        });
      }),
    list: (resource, call) => kube.list(resource, call).catch((error) => listNothing(error, call)),
    listAll: (resource, call) =>
      kube.listAll(resource, call).catch((error) => listNothing(error, call)),
    listMetadata: (resource, call) =>
      kube
        .listMetadata(resource, call)
        .catch(async (error) => (await listNothing(error, call)).items),
    serves: (resource, call) =>
      kube.serves(resource, call).catch((error) => listNothing(error, call ?? {}).then(() => true)),
  };
}

/** The resource version of a list that shows the deletion, or null. */
async function findDeletion(kube: Pick<KubeClient, 'list'>, { namespace, signal }: Call) {
  if (!namespace) return null;
  const fieldSelector = `metadata.name=${namespace}`;
  try {
    const list = await kube.list(namespaces, {
      namespace: null,
      fieldSelector,
      ...(signal && { signal }),
    });
    const exists = list.items.some(({ metadata }) => metadata.deletionTimestamp === undefined);
    return exists ? null : list.resourceVersion;
  } catch (error) {
    if (isDenied(error)) return null;
    throw error;
  }
}
