/** `takeover`: adopts the Deployments of an installation whose records are lost. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ApiProblem, bodyOf, type Schemas } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import { findWorstCode } from '../../exit-codes.ts';
import { Failure } from '../../failure.ts';
import type { View } from '../../output.ts';
import type { Session } from '../../session.ts';
import { commandLine } from '../../text/next-steps.ts';
import { confirm } from '../wait.ts';

export type TakeoverOptions = { readonly yes?: true; readonly dryRun?: true };

type Unknown = Schemas['UnknownObjectList']['items'][number];
type Problem = { readonly code: string; readonly message: string };

/** The API allows 20 adoptions per second. */
const SPACING_MS = 60;

export async function takeover(
  session: Session,
  installation: string,
  options: TakeoverOptions,
): Promise<void> {
  const { items } = await bodyOf(session.api.GET('/api/v1/unknown-objects'));
  const objects = items.filter((each) => each.installation === installation);
  if (objects.length === 0) {
    const detail = `No Deployments of installation ${installation} are left to take over. Run \`${commandLine(session.endpoint, 'status')}\` to see the installation IDs.`;
    throw new Failure('not-found', detail);
  }
  const count = formatCount(objects.length, 'deployment');
  const action = `confirm that the records of installation ${installation} are lost, and take over ${count}`;
  if (!options.dryRun) await confirm(session, action, options.yes);
  await session.out.printEach(adoptEach(session, objects, installation, options));
}

/** @throws Failure at the end, if any adoption has failed */
async function* adoptEach(
  session: Session,
  objects: readonly Unknown[],
  installation: string,
  options: TakeoverOptions,
) {
  const problems: (Problem & { readonly field: string })[] = [];
  for (const object of objects) {
    const [problem] = await Promise.all([
      adopt(session, object, installation, options),
      sleep(SPACING_MS),
    ]);
    if (problem === null) yield toView(object, options);
    else problems.push({ ...problem, field: `${object.namespace}/${object.name}` });
  }
  const code = findWorstCode(problems);
  if (code === undefined) return;
  const errors = problems.map(({ field, message }) => ({ field, message }));
  const detail = `${errors.length} of ${formatCount(objects.length, 'deployment')} could not be taken over. Fix these errors, then run the command again.`;
  throw new Failure(code, detail, { errors });
}

/** Null if it has succeeded. Doesn't wait for a rollout, because no pod changes. */
async function adopt(
  { api }: Session,
  { identifier, namespace, name }: Unknown,
  installation: string,
  { dryRun }: TakeoverOptions,
): Promise<Problem | null> {
  const query = dryRun ? ({ dryRun: 'server' } as const) : ({ wait: 'applied' } as const);
  const init = {
    params: { path: { id: identifier }, query },
    body: { namespace, name, installation },
  };
  try {
    const response = await bodyOf(api.POST('/api/v1/deployments/{id}/adopt', init));
    if ('valid' in response) return response.problems[0] ?? null;
    if (response.status === 'SUCCESS') return null;
    const message = 'The adoption was accepted, but has not been applied yet.';
    return response.error ?? { code: 'timeout', message };
  } catch (error) {
    // These errors would repeat for every remaining Deployment.
    if (!(error instanceof ApiProblem) || [401, 403, 429, 502, 503, 504].includes(error.status))
      throw error;
    const fields = error.errors.map(({ field, message }) => `${field} ${message}.`);
    return { code: error.code, message: [error.detail, ...fields].join(' ') };
  }
}

function toView(object: Unknown, { dryRun }: TakeoverOptions): View {
  const { identifier, namespace } = object;
  return {
    data: object,
    names: [`deployment/${identifier}`],
    lines: [
      `deployment ${shortName(identifier)} in ${namespace} ${dryRun ? 'would be ' : ''}taken over`,
    ],
  };
}
