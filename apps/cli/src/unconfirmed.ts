/** A change whose response is lost may have been made. */
import type { ApiClient } from '@windlass/api-client';
import { isObject } from '@windlass/base';
import { Failure } from './failure.ts';
import { commandLine, type Endpoint } from './text/next-steps.ts';

/** Returns a function that adds this to a failure, if the last change is unconfirmed. */
export function trackChanges(api: ApiClient, endpoint: Endpoint): (failure: Failure) => Failure {
  let open: { readonly id: string; readonly path: string; readonly name: string } | null = null;
  api.use({
    onRequest: ({ id, request, schemaPath: path, params }) => {
      if (request.method !== 'GET' && !params.query?.['dryRun'])
        open = { id, path, name: String(params.path?.['id']) };
    },
    onResponse: async ({ id, response }) => {
      if (id === open?.id && (await isConclusive(response))) open = null;
    },
  });
  return (failure: Failure): Failure => {
    const { code, message, errors, notes, others } = failure;
    if (open === null || code === 'unauthenticated') return failure;
    const note = open.path.endsWith('/runs')
      ? `The command may have run. To find out, run: ${commandLine(endpoint, 'get', 'runs', open)}`
      : `The change may have been made. To find out, run: ${commandLine(endpoint, 'get', 'audit')}`;
    // These aren't safe to repeat, so neither the exit code nor a note may advise that.
    if (/\/(?:runs|rollback|force-release)$/.test(open.path))
      return new Failure('outcome-unknown', message, { notes: [note] });
    return new Failure(code, message, { errors, others, notes: [note, ...notes] });
  };
}

/** After an error of the server, the change may have been made, unless it says that it never got past its check. */
async function isConclusive(response: Response): Promise<boolean> {
  if (response.status < 500) return true;
  const problem: unknown = await response
    .clone()
    .json()
    .catch(() => null);
  return isObject(problem) && problem['checked'] === false;
}
