/** `rollback`. It first names the releases that it goes back past. */

import { bodyOf } from '@windlass/api-client';
import { formatIdentifier, routeRoles } from '@windlass/base';
import type { Session } from '../session.ts';
import { assertValid, dryRunView, report } from './deployments.ts';
import { defined, resolveName } from './names.ts';
import { printDataWarning } from './release.ts';
import { warnIfRiskNeedsRole } from './roles.ts';
import { confirm, type WaitOptions } from './wait.ts';

export type RollbackOptions = WaitOptions & { readonly yes?: true; readonly dryRun?: true };

/** A dry run needs the cluster, and must not hold up an urgent rollback. */
const CHECK_DEADLINE_MS = 5_000;

export async function rollback(
  session: Session,
  name: string,
  revision: number | undefined,
  options: RollbackOptions,
): Promise<void> {
  const { api, io, out } = session;
  const id = await resolveName(session, 'deployment', name, routeRoles.rollbackDeployment);
  const body = defined({ revision });
  const dryRun = (signal: AbortSignal | null) => {
    const params = { path: { id }, query: { ...session.risk, dryRun: 'server' as const } };
    return bodyOf(api.POST('/api/v1/deployments/{id}/rollback', { params, body, signal }));
  };
  // The real request reports the errors, and has the warning too.
  const planned = await (options.dryRun
    ? dryRun(null)
    : dryRun(AbortSignal.timeout(CHECK_DEADLINE_MS)).catch(() => null));
  const target = planned && 'valid' in planned ? planned.rollbackTarget : undefined;
  if (target?.warning) out.note(`warning: ${target.warning}`);
  printDataWarning(session, planned ?? {});
  if (planned && 'valid' in planned) {
    const refusals = planned.problems.filter(({ code }) => code === 'unsafe-change');
    if (refusals.length > 0) await warnIfRiskNeedsRole(session, id);
    assertValid(session, { problems: refusals });
    session.warn(id, planned.warnings);
  }
  if (options.dryRun) {
    if (planned === null || !('valid' in planned)) throw new Error('the API ignored the dry run');
    return out.print(dryRunView(session, id, 'rolled back', planned));
  }
  // Scripts continue, because a rollback that stops to ask would prolong an outage.
  if (planned?.dataWarning && 'valid' in planned && planned.changes[0] && io.prompt !== null)
    await confirm(session, `roll back deployment ${formatIdentifier(id)} anyway`, options.yes);
  const response = await bodyOf(
    api.POST('/api/v1/deployments/{id}/rollback', {
      params: { path: { id }, query: session.risk },
      body,
    }),
  );
  if (response.dataWarning?.message !== planned?.dataWarning?.message)
    printDataWarning(session, response);
  const params = { path: { id }, query: { limit: 1 } };
  const history = api.GET('/api/v1/deployments/{id}/history', { params });
  const [own] = (await bodyOf(history).catch(() => null))?.items ?? [];
  if (own?.changes.length === 0) {
    out.note(
      `warning: The spec is unchanged: ${own.spec.image} stays, and only changes made with kubectl are undone. To roll back further, specify an earlier revision.`,
    );
  } else if (own && target && revision === undefined)
    out.note(`Returning to the pods of revision ${target.revision}, with ${own.spec.image}.`);
  await report(session, response, options);
}
