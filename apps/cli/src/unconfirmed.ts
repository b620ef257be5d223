/** A change whose response is lost may have been made. */
import type { ApiClient } from '@windlass/api-client';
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
    onResponse: ({ id, response }) => {
      if (id === open?.id && response.status < 500) open = null;
    },
  });
  return (failure: Failure): Failure => {
    const { code, message, errors, notes } = failure;
    if (open === null || code === 'unauthenticated') return failure;
    const note = open.path.endsWith('/runs')
      ? `The command may have run. To find out, run: ${commandLine(endpoint, 'get', 'runs', open)}`
      : `The change may have been made. To find out, run: ${commandLine(endpoint, 'get', 'audit')}`;
    // These aren't safe to repeat, so neither the exit code nor a note may advise that.
    if (/\/(?:runs|rollback|force-release)$/.test(open.path))
      return new Failure('outcome-unknown', message, { notes: [note] });
    return new Failure(code, message, { errors, notes: [note, ...notes] });
  };
}
