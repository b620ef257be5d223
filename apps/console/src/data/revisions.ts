import type { ApiClient, Schemas } from '@windlass/api-client';

/** Null if it is no longer in the history. */
export async function findRevision(
  api: ApiClient,
  id: string,
  revision: number,
  signal: AbortSignal,
): Promise<Schemas['Revision'] | null> {
  for await (const each of api.list('/api/v1/deployments/{id}/history', { path: { id }, signal }))
    if (each.revision === revision) return each;
  return null;
}
