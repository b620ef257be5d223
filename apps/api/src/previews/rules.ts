/** What previews never allow, for the `previews` of a route. */
import type { PreviewRule } from '../tenancy/authorization/declaration.ts';

export const neverAdopt: PreviewRule = {
  never:
    'Nothing can be adopted or unadopted in a preview, because its cleanup deletes exactly what it has created.',
};

/** `while-open`, unless the request starts or schedules a backup. */
export function whileOpenWithoutBackups(request: {
  readonly body: { readonly type?: string; readonly backupSchedule?: string | null };
}): PreviewRule {
  const { type, backupSchedule } = request.body;
  if (type !== 'backup' && typeof backupSchedule !== 'string') return 'while-open';
  return {
    never: "A preview's databases can't have backups, because the next preview could restore them.",
  };
}
