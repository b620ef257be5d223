import type { ApiClient, Schemas } from '@windlass/api-client';

/** The newest revision that matches. A page of large specs is short, so it may be on a later page. */
export async function findRevision(
  api: ApiClient,
  identifier: string,
  matches: (revision: Schemas['Revision']) => boolean,
): Promise<Schemas['Revision'] | null> {
  const history = api.list('/api/v1/deployments/{id}/history', { path: { id: identifier } });
  for await (const each of history) if (matches(each)) return each;
  return null;
}
