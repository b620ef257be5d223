/** `rollback`. It first names the releases that it goes back past. */

import { isDeepStrictEqual } from 'node:util';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatIdentifier, routeRoles } from '@windlass/team-model';
import { Failure } from '../../failure.ts';
import type { Session } from '../../session.ts';
import { commandLine } from '../../text/next-steps.ts';
import { defined, fetchRequest, resolveName } from '../names.ts';
import { warnIfRiskNeedsRole } from '../roles.ts';
import { confirm, type WaitOptions } from '../wait.ts';
import { assertValid, describePause, dryRunView, report } from './deployments.ts';
import { findRevision } from './find-revision.ts';
import { printDataWarning } from './release.ts';

type DryRun = Schemas['DryRun'];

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
  const dryRun = async (signal: AbortSignal | null) => {
    const params = { path: { id }, query: { ...session.risk, dryRun: 'server' as const } };
    const call = api.POST('/api/v1/deployments/{id}/rollback', { params, body, signal });
    const result = await bodyOf(call);
    if (!('valid' in result)) throw new Error('the API ignored the dry run');
    return result;
  };
  if (options.dryRun) return showDryRun(session, id, revision, await dryRun(null));
  // The real request reports the errors, and has the warning too.
  const planned = await dryRun(AbortSignal.timeout(CHECK_DEADLINE_MS)).catch(() => null);
  if (planned !== null) await checkPlan(session, id, revision, planned);
  // Scripts continue, because a rollback that stops to ask would prolong an outage.
  if (planned?.dataWarning && planned.changes.length > 0 && io.prompt !== null)
    await confirm(session, `roll back deployment ${formatIdentifier(id)} anyway`, options.yes);
  const response = await bodyOf(
    api.POST('/api/v1/deployments/{id}/rollback', {
      params: { path: { id }, query: session.risk },
      body,
    }),
  );
  if (!isDeepStrictEqual(listReleases(response), listReleases(planned ?? {})))
    printDataWarning(session, response);
  const own = await findRevision(api, id, () => true).catch(() => null);
  const target = planned?.rollbackTarget;
  if (own?.changes.length === 0) warnOfSameSpec(session, own);
  else if (own && target && revision === undefined)
    out.note(`Returning to the pods of revision ${target.revision}, with ${own.spec.image}.`);
  await report(session, response, options);
}

async function showDryRun(
  session: Session,
  id: string,
  revision: number | undefined,
  planned: DryRun,
): Promise<void> {
  await checkPlan(session, id, revision, planned);
  const view = dryRunView(session, id, 'rolled back', planned);
  if (planned.changes.length === 0) {
    const current = await findRevision(session.api, id, ({ status }) => status !== 'FAILURE');
    if (current !== null) warnOfSameSpec(session, current);
  }
  const request = await fetchRequest(session, id);
  if (request?.spec.paused) throw describePause(session, id, view);
  session.out.print(view);
}

/** Prints the warnings. @throws Failure if the rollback is unsafe, or would change nothing */
async function checkPlan(
  session: Session,
  id: string,
  revision: number | undefined,
  planned: DryRun,
): Promise<void> {
  await rejectIfEmpty(session, id, planned);
  const warning = planned.rollbackTarget?.warning;
  if (warning) session.out.note(`warning: ${warning}`);
  printDataWarning(session, planned);
  const refusals = planned.problems.filter(({ code }) => code === 'unsafe-change');
  if (refusals.length > 0) await warnIfRiskNeedsRole(session, id);
  assertValid(session, { problems: refusals });
  session.warn(id, planned.warnings);
  if (revision === undefined && planned.rollbackTarget)
    await warnIfPublicPortStays(session, id, planned.rollbackTarget.revision);
}

/** Only the dry run can tell: the API's records may lack an edit that kubectl has just made. */
async function rejectIfEmpty(session: Session, id: string, planned: DryRun): Promise<void> {
  const isEmpty = planned.valid && planned.changes.length === 0 && planned.diff.length === 0;
  if (!isEmpty) return;
  const request = await fetchRequest(session, id);
  // The rollback would still clear the failure of the last change, or stop its release.
  if (request?.status !== 'SUCCESS') return;
  const text = `Nothing was rolled back: deployment ${formatIdentifier(id)} already runs that version, with ${request.spec.image}. To return to another version, specify its revision.`;
  const next = commandLine(session.endpoint, 'get', 'revisions', { name: id });
  throw new Failure('conflict', text, { notes: [`next: ${next}`] });
}

/** Without a revision, a rollback keeps the order of the ports, and the Ingress uses the first. */
async function warnIfPublicPortStays(
  session: Session,
  id: string,
  revision: number,
): Promise<void> {
  const { ingress, service } = (await fetchRequest(session, id))?.spec ?? {};
  const [current, ...others] = service?.ports.map(({ port }) => port) ?? [];
  if (ingress === undefined || others.length === 0) return;
  const target = await findRevision(session.api, id, (each) => each.revision === revision);
  const former = target?.spec.service?.ports[0]?.port;
  if (former === undefined || former === current || !others.includes(former)) return;
  const command = commandLine(session.endpoint, 'rollback', { name: id }, revision);
  session.out.note(
    `warning: The ingress stays on port ${current}. In revision ${revision}, it used port ${former}. To restore that too, run: ${command}`,
  );
}

function warnOfSameSpec({ out }: Session, { spec }: Schemas['Revision']): void {
  out.note(
    `warning: The spec is unchanged: ${spec.image} stays, and only changes made with kubectl are undone. To roll back further, specify an earlier revision.`,
  );
}

function listReleases({ dataWarning }: Pick<DryRun, 'dataWarning'>) {
  return dataWarning?.releases.map(({ identifier, revision, status }) => [
    identifier,
    revision,
    status,
  ]);
}
