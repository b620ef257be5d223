/** `rollback`. It first names the releases that it goes back past. */
import { bodyOf } from '@windlass/api-client';
import { canonicalJson, formatIdentifier } from '@windlass/base';
import type { Session } from '../session.ts';
import { dryRunView, report } from './deployments.ts';
import { defined, fetchRequest, resolveName, withId } from './names.ts';
import { formatDataWarning } from './release.ts';
import { confirm, type WaitOptions } from './wait.ts';

export type RollbackOptions = WaitOptions & { readonly yes?: true; readonly dryRun?: true };

/** A dry run needs the cluster, and must not hold up an urgent rollback. */
const CHECK_DEADLINE_MS = 5_000;

export async function rollback(
  session: Session,
  name: string,
  revision: number | undefined,
  options: RollbackOptions,
) {
  const { api, io, out } = session;
  const id = await resolveName(session, 'deployment', name);
  const body = defined({ revision });
  const dryRun = (signal: AbortSignal | null) => {
    const params = { path: { id }, query: { dryRun: 'server' as const } };
    return bodyOf(api.POST('/api/v1/deployments/{id}/rollback', { params, body, signal }));
  };
  // The real request reports the errors, and has the warning too.
  const planned = await (options.dryRun
    ? dryRun(null)
    : dryRun(AbortSignal.timeout(CHECK_DEADLINE_MS)).catch(() => null));
  for (const line of formatDataWarning(planned ?? {})) out.note(line);
  if (options.dryRun) {
    if (planned === null || !('valid' in planned)) throw new Error('the API ignored the dry run');
    return out.print(dryRunView(id, 'rolled back', planned));
  }
  // Scripts continue, because a rollback that stops to ask would prolong an outage.
  if (planned?.dataWarning !== undefined && io.prompt !== null)
    await confirm(session, `roll back deployment ${formatIdentifier(id)} anyway`, options.yes);
  const before = await fetchRequest(session, id);
  const response = await bodyOf(
    api.POST('/api/v1/deployments/{id}/rollback', { ...withId(id), body }),
  );
  if (response.dataWarning?.message !== planned?.dataWarning?.message)
    for (const line of formatDataWarning(response)) out.note(line);
  if ('spec' in response && canonicalJson(response.spec) === canonicalJson(before?.spec ?? null)) {
    out.note(
      'warning: The spec is unchanged, so this only undoes changes made with kubectl. To roll back further, specify an earlier revision.',
    );
  }
  await report(session, response, options);
}
