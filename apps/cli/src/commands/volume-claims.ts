import { bodyOf } from '@windlass/api-client';
import type { Session } from '../session.ts';

/** Before these deployments are deleted, says which volume claims go with them, and which stay. */
export async function noteVolumeClaims({ api, out }: Session, ids: string[], deleteData = false) {
  const notes = new Map<string, string>();
  for (const id of ids) {
    const list = { params: { query: { identifier: id, limit: 1 } } };
    const [request] = (await bodyOf(api.GET('/api/v1/deployments/requests', list))).items;
    const { volumeClaims = [], volumes } = request?.spec ?? {};
    // After a failure, this isn't the spec that runs.
    if (!request || !(volumeClaims[0] || volumes || request.status === 'FAILURE')) continue;
    const isRepeated = request.type === 'DELETE' && request.status !== 'FAILURE';
    const params = { path: { id }, query: { dryRun: 'server' } } as const;
    // A deletion is accepted without the cluster, but its dry run isn't.
    const run = await bodyOf(api.DELETE('/api/v1/deployments/{id}', { params })).catch(() => null);
    if (!run) for (const { name } of volumeClaims) notes.set(name, 'was not checked');
    for (const { name, usedBy } of (run && 'valid' in run && run.volumeClaims) || []) {
      const user = usedBy.find((each) => !ids.some((own) => each === `deployment ${own}`));
      if (user) notes.set(name, `stays, because ${user} uses it`);
      else if (!deleteData) notes.set(name, 'stays. A deployment that lists it gets its data');
      else if (!isRepeated) notes.set(name, 'will be deleted permanently');
      else if (!notes.has(name)) notes.set(name, "is left over. Deleting again doesn't remove it");
    }
  }
  for (const [name, note] of notes) out.note(`The volume claim ${name} ${note}.`);
}
