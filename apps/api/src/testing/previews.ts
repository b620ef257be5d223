/** Previews for tests, without a worker. */
import { required } from '@windlass/base';
import type { PreviewRecord } from '@windlass/team-store';
import type { Caller } from '../common/http/caller.ts';
import { testCaller } from './teams.ts';
import type { TestApi } from './test-api.ts';

export type LentPreview = PreviewRecord & { readonly headers: Readonly<Record<string, string>> };

/** Opens a preview in this namespace of a pool, and confirms it as a worker does. */
export async function lendNamespace(
  { previews }: TestApi,
  namespace: string,
  name: string,
): Promise<LentPreview> {
  await previews.syncPools();
  const { pool } = required(await previews.findPreview({ namespace }), 'a row');
  const input = { pool, name, createdBy: 'ada', namespaces: [namespace] };
  const preview = required(await previews.openPreview(input), 'a free namespace');
  await previews.confirmPreview(preview, preview.expiresAt);
  return { ...preview, headers: { 'x-preview-id': required(preview.id, 'an ID') } };
}

/** A store in memory with one open preview, and a caller who has sent its ID. */
export function memoryPreview(userId = 'ada') {
  const id = 'a-preview';
  let state: PreviewRecord['state'] = 'open';
  const caller: Caller = {
    ...testCaller(userId, () => [{ namespace: 'shop', team: 'shop', users: [userId] }]),
    previewId: id,
    isConfined: true,
  };
  return {
    caller,
    findPreview: async () => ({ state, createdAt: new Date(0) }),
    close: () => {
      state = 'closing';
    },
  };
}
