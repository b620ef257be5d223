/** `takeover`: adopts the Deployments of an installation whose records are lost. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ApiProblem, bodyOf, type Schemas } from '@windlass/api-client';
import { formatCount, shortName } from '@windlass/base';
import { Failure } from '../failure.ts';
import type { View } from '../output.ts';
import type { Session } from '../session.ts';
import { commandLine } from '../text/next-steps.ts';
import { confirm } from './wait.ts';

export type TakeoverOptions = { readonly yes?: true; readonly dryRun?: true };

type Unknown = Schemas['UnknownObjectList']['items'][number];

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
  const errors: { field: string; message: string }[] = [];
  await session.out.printEach(
    (async function* () {
      for (const object of objects) {
        const [problem] = await Promise.all([
          adopt(session, object, installation, options),
          sleep(SPACING_MS),
        ]);
        if (problem === null) yield toView(object, options);
        else errors.push({ field: `${object.namespace}/${object.name}`, message: problem });
      }
    })(),
  );
  if (errors.length > 0) {
    const detail = `${errors.length} of ${count} could not be taken over. Fix these errors, then run the command again.`;
    throw new Failure('conflict', detail, { errors });
  }
}

/** Returns the error message, or null. Doesn't wait for a rollout, because no pod changes. */
async function adopt(
  { api }: Session,
  { identifier, namespace, name }: Unknown,
  installation: string,
  { dryRun }: TakeoverOptions,
): Promise<string | null> {
  const query = dryRun ? ({ dryRun: 'server' } as const) : ({ wait: 'applied' } as const);
  const init = {
    params: { path: { id: identifier }, query },
    body: { namespace, name, installation },
  };
  try {
    const response = await bodyOf(api.POST('/api/v1/deployments/{id}/adopt', init));
    if ('valid' in response) return response.problems[0]?.message ?? null;
    if (response.status === 'SUCCESS') return null;
    return response.error?.message ?? 'The adoption was accepted, but has not been applied yet.';
  } catch (error) {
    // These errors would repeat for every remaining Deployment.
    if (!(error instanceof ApiProblem) || [401, 403, 429, 503].includes(error.status)) throw error;
    return [error.detail, ...error.errors.map(({ field, message }) => `${field} ${message}.`)].join(
      ' ',
    );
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
