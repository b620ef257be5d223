/** The commands that change one deployment, and those for dead letters. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import {
  formatIdentifier,
  previewDeletionRole,
  routeRoles,
  type TeamRole,
} from '@windlass/team-model';
import { fromOperationCode } from '../../exit-codes.ts';
import { Failure, isProblem, orNull } from '../../failure.ts';
import type { View } from '../../output.ts';
import type { Session } from '../../session.ts';
import { changeLines, formatValue } from '../../text/lines.ts';
import { commandLine, formatSteps } from '../../text/next-steps.ts';
import {
  defined,
  fetchRequest,
  inNamespace,
  lookUpName,
  parseName,
  parseObjectName,
  resolveName,
  withId,
} from '../names.ts';
import { assertRoleForDeadLetters } from '../roles.ts';
import { confirm, type WaitOptions } from '../wait.ts';
import { patchImage, suggestRestart } from './image.ts';
import { type Change, finish } from './rollout.ts';
import { type SoakOptions, soak } from './soak.ts';
import { noteVolumeClaims } from './volume-claims.ts';

type Request = Schemas['DeploymentRequest'];
type ChangeResponse = Request | Schemas['DryRun'];

export type DeployOptions = SoakOptions & {
  readonly image: string;
  readonly create?: true;
};
export type DeleteOptions = WaitOptions & { readonly yes?: true; readonly deleteData?: true };
export type AdoptOptions = WaitOptions &
  Pick<Schemas['AdoptDeploymentRequest'], 'container' | 'from'> & {
    readonly as?: string;
    readonly dryRun?: true;
  };

function toChange(response: ChangeResponse): Change {
  if ('valid' in response) throw new Error('the API returned a dry run that was not requested');
  return { request: response, changed: true };
}

export async function report(
  session: Session,
  response: ChangeResponse,
  options: WaitOptions,
): Promise<void> {
  session.out.print(await finish(session, toChange(response), options));
}

/** Changes nothing. @throws Failure if the user's role doesn't allow `deploy` */
export async function checkDeploy(session: Session, text: string): Promise<void> {
  await resolveName(session, 'deployment', text, routeRoles.putDeployment);
}

export async function deploy(
  session: Session,
  text: string,
  options: DeployOptions,
): Promise<void> {
  const name = await resolveName(session, 'deployment', text, routeRoles.putDeployment);
  const change = await setImage(session, name, options).catch((error: unknown) => {
    // The deployment was created or changed concurrently.
    if (isProblem(error, 'version-mismatch')) return setImage(session, name, options);
    throw error;
  });
  const view = await finish(session, change, options);
  await soak(session, [change], options);
  session.out.print(view);
  suggestRestart(session, [change]);
}

async function setImage(
  session: Session,
  name: string,
  { create, image }: DeployOptions,
): Promise<Change> {
  const { api } = session;
  const body = { image };
  const request = await fetchRequest(session, name);
  if (request === null) {
    if (!create && session.io.prompt === null) {
      const text = `Deployment ${formatIdentifier(name)} not found. To create it, add --create.`;
      throw new Failure('not-found', text);
    }
    await confirm(session, `create deployment ${formatIdentifier(name)}`, create);
    // Without the header, this PUT would overwrite a deployment that was created in the meantime.
    const params = { path: { id: name }, header: { 'If-None-Match': '*' } };
    return toChange(await bodyOf(api.PUT('/api/v1/deployments/{id}', { params, body })));
  }
  const isSame =
    request.spec.image === body.image && request.type !== 'DELETE' && request.status !== 'FAILURE';
  if (isSame && !(await needsRepair(session, request))) return { request, changed: false };
  const response = await patchImage(session, request, body).catch((error: unknown) => {
    if (!isProblem(error, 'not-found')) throw error;
    // Viewers get this error too. The API's message names a request ID that they don't know.
    throw new Failure(
      error.code,
      `Deployment ${formatIdentifier(name)} not found, or you have read-only access.`,
    );
  });
  return toChange(response);
}

/** A different live image alone isn't drift: an admission webhook may rewrite every image. */
async function needsRepair({ api, warn }: Session, { id, identifier, status, spec }: Request) {
  if (status !== 'SUCCESS') return false;
  // After an edit in the cluster, only a new revision can be verified.
  const params = { path: { id }, query: { wait: 'rollout', timeoutSeconds: 1 } } as const;
  const { waited } = await bodyOf(api.GET('/api/v1/deployments/requests/{id}', { params }));
  if (waited?.outcome === 'superseded') return true;
  const live = await orNull(bodyOf(api.GET('/api/v1/deployments/{id}', withId(identifier))));
  if (live === null) return false;
  warn(identifier, live.warnings);
  const isEdited = live.outsideChanges.some(({ fields }) =>
    fields.some((field) => field.endsWith('.image')),
  );
  return live.health === 'Missing' || (isEdited && live.image !== spec.image);
}

export async function operate(
  session: Session,
  operation: 'restart' | 'pause' | 'resume' | 'unadopt',
  name: string,
  options: WaitOptions,
): Promise<void> {
  const path = {
    id: await resolveName(session, 'deployment', name, routeRoles[`${operation}Deployment`]),
  };
  const init = { params: { path, query: session.risk }, body: {} };
  const call = session.api.POST(`/api/v1/deployments/{id}/${operation}`, init);
  await report(session, await bodyOf(call), options);
}

export async function scale(
  session: Session,
  name: string,
  replicas: number,
  options: WaitOptions,
): Promise<void> {
  const path = { id: await resolveName(session, 'deployment', name, routeRoles.scaleDeployment) };
  const init = { params: { path, query: session.risk }, body: { replicas } };
  const call = session.api.POST('/api/v1/deployments/{id}/scale', init);
  await report(session, await bodyOf(call), options);
}

export async function remove(
  session: Session,
  text: string,
  options: DeleteOptions,
): Promise<void> {
  const name = await resolveDeletion(session, text, options);
  await noteVolumeClaims(session, [name], options.deleteData);
  const data = options.deleteData ? ' and its data permanently' : '';
  await confirm(session, `delete deployment ${formatIdentifier(name)}${data}`, options.yes);
  session.out.print(await deleteDeployment(session, name, options));
}

/** A deleted deployment may have left data. Its name alone could mean any earlier preview. */
async function resolveDeletion(session: Session, text: string, { deleteData }: DeleteOptions) {
  const name = parseName('deployment', text);
  const hasNamespace = session.namespace !== null || name.includes('.');
  if (deleteData && !hasNamespace) {
    const { state, team, namespace } = await lookUpName(session, name, { kind: 'deployment' });
    if (state === 'deleted' && team !== null) {
      const detail = `The deployment "${name}" is already deleted. To delete its data, add -n ${namespace}.`;
      throw new Failure('usage', detail);
    }
  }
  return resolveName(session, 'deployment', text, getDeletionRole(session, deleteData));
}

/** The role that the deletion of a deployment needs. */
export function getDeletionRole({ preview }: Session, deleteData = false): TeamRole {
  return preview === null || deleteData ? routeRoles.deleteDeployment : previewDeletionRole;
}

export async function deleteDeployment(
  session: Session,
  id: string,
  options: DeleteOptions,
): Promise<View> {
  const data = options.deleteData && { data: 'delete' as const };
  const params = { path: { id }, query: { ...data, ...session.risk } };
  const response = await bodyOf(session.api.DELETE('/api/v1/deployments/{id}', { params }));
  return finish(session, toChange(response), options);
}

export async function adopt(session: Session, text: string, options: AdoptOptions): Promise<void> {
  const { namespace, name } = parseObjectName(session, text);
  const { container, from, as = name } = options;
  if (as.includes('.') && options.as === undefined) {
    throw new Failure(
      'usage',
      `The name "${name}" contains a dot. Use --as to choose another one.`,
    );
  }
  const id = await resolveName(
    inNamespace(session, namespace),
    'deployment',
    as,
    routeRoles.adoptDeployment,
  );
  const body = { namespace, name, ...defined({ container, from }) };
  const params = { path: { id }, query: options.dryRun ? { dryRun: 'server' as const } : {} };
  const call = session.api.POST('/api/v1/deployments/{id}/adopt', { params, body });
  const response = await bodyOf(call).catch((error: unknown) => {
    if (!isProblem(error, 'identifier-taken')) throw error;
    throw new Failure(error.code, error.detail, {
      notes: ['Use --as to choose another name.', ...formatSteps(error.next, session.endpoint)],
    });
  });
  const [, warning] =
    /299 - "([^"]*)"/.exec((await call).response.headers.get('warning') ?? '') ?? [];
  if (warning !== undefined) session.out.note(`warning: ${warning}`);
  if (!('valid' in response)) return report(session, response, options);
  const view = dryRunView(session, id, 'adopted', response);
  const lines = [
    `deployment ${formatIdentifier(id)} would be adopted: nothing changes, and no pod restarts`,
  ];
  session.out.print({ ...view, lines });
  const { warnings = [] } = response;
  if (warnings.length > 0) session.out.note('These stay, but an export cannot express them:');
  for (const { field, message } of warnings) session.out.note(`  ${field} ${message}.`);
}

/** @throws Failure if the API would reject the change */
export function assertValid(
  session: Session,
  { problems }: Pick<Schemas['DatabaseDryRun'], 'problems'>,
): void {
  const rejection = toRejection(session, problems);
  if (rejection !== null) throw rejection;
}

/** Null if there are no problems. */
export function toRejection(
  { endpoint }: Session,
  problems: Readonly<Schemas['DatabaseDryRun']['problems']>,
): Failure | null {
  const [first] = problems;
  if (first === undefined) return null;
  const errors = problems.map(({ code, field, message }) => ({
    field: code === 'unsafe-change' ? '' : (field ?? ''),
    message,
  }));
  const notes = formatSteps(
    problems.flatMap(({ next = [] }) => next),
    endpoint,
  );
  const firstCode = first.operation === undefined ? first.code : fromOperationCode(first.code);
  return new Failure(firstCode, 'The change would be rejected.', { errors, notes });
}

function formatBriefly(value: unknown): string | null {
  return value === null ? null : formatValue(value).replace(/(?<=^.{200}).+/s, '…');
}

export function dryRunView(
  session: Session,
  name: string,
  verb: string,
  dryRun: Schemas['DryRun'],
): View {
  assertValid(session, dryRun);
  // If the spec stays the same, the cluster may still be repaired.
  const repairs = dryRun.diff.map(({ path, before, after }) => ({
    field: path,
    before: formatBriefly(before),
    after: formatBriefly(after),
  }));
  const lines = changeLines(dryRun.changes.length > 0 ? dryRun.changes : repairs);
  const result =
    !lines[0] && ['updated', 'rolled back'].includes(verb) ? 'unchanged' : `would be ${verb}`;
  const release = dryRun.runsRelease ? ['  The release would run first.'] : [];
  return {
    data: { deployment: name, ...dryRun },
    names: [`deployment/${name}`],
    lines: [`deployment ${formatIdentifier(name)} ${result}`, ...lines, ...release],
  };
}

/** For `--dry-run`. The real command saves the change, but fails because no pod runs it. */
export function describePause({ endpoint }: Session, name: string, view: View): Failure {
  const text = `The change would be saved but not verified, because deployment ${formatIdentifier(name)} is paused.`;
  const next = `next: ${commandLine(endpoint, 'resume', { name })}`;
  const changes = view.lines.map((line) => (typeof line === 'string' ? line : line.text));
  return new Failure('conflict', text, { notes: [...changes, next] });
}

export async function replay(
  session: Session,
  ids: readonly string[],
  options: WaitOptions,
): Promise<void> {
  await assertRoleForDeadLetters(session, ids, ({ replayRole }) => replayRole);
  return session.out.printEach(
    (async function* () {
      // Start all replays first, so that one failed rollout doesn't block the rest.
      const requests: Request[] = [];
      for (const id of ids) {
        const init = { ...withId(id), body: {} };
        const request = await bodyOf(session.api.POST('/api/v1/dead-letters/{id}/replay', init));
        if (options.wait) requests.push(request);
        else yield finish(session, toChange(request), options);
        session.out.note(`Replaying ${id}.`);
      }
      for (const request of requests) yield finish(session, toChange(request), options);
    })(),
  );
}

export async function drop(session: Session, ids: readonly string[]): Promise<void> {
  const { api, out } = session;
  await assertRoleForDeadLetters(session, ids, () => routeRoles.dropDeadLetter);
  return out.printEach(
    (async function* () {
      for (const id of ids) {
        await api.DELETE('/api/v1/dead-letters/{id}', withId(id));
        yield { data: { id }, names: [id], lines: [`dead letter ${id} dropped`] };
      }
    })(),
  );
}
