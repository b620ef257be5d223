/** Creates or updates a database, and waits for its operations. */
import { bodyOf, type Calls, type Schemas } from './calls.ts';
import { type ChangeOptions, readOutcome, toRequestInit } from './change.ts';
import type { Deps } from './deps.ts';
import { longPoll, type WaitOptions } from './long-poll.ts';

export type ChangedDatabase = Schemas['DatabaseWithOperations'] & {
  /** False if there was nothing to change, maybe because an earlier attempt got no response. */
  readonly changed: boolean;
};

/** @throws ApiProblem, such as `identifier-taken` or `validation-failed`; ApiUnreachable */
export async function putDatabase(
  calls: Calls,
  id: string,
  body: Schemas['PutDatabase'],
  options?: ChangeOptions,
): Promise<ChangedDatabase> {
  const init = { body, ...toRequestInit({ path: { id } }, options) };
  const outcome = await readOutcome(calls.PUT('/api/v1/databases/{id}', init));
  return { ...outcome.body, changed: outcome.accepted };
}

/**
 * @returns the operation as last seen; `status` is `queued` or `running` if the deadline came first
 * @throws ApiProblem `not-found`; the last transient error if nothing was seen before the deadline
 */
export function waitForOperation(
  calls: Calls,
  deps: Deps,
  id: string,
  options: WaitOptions = {},
): Promise<Schemas['DatabaseOperation']> {
  return longPoll(deps, options, {
    read: (timeoutSeconds, signal) =>
      bodyOf(
        calls.GET('/api/v1/operations/{id}', {
          params: { path: { id }, query: { wait: 'ended', timeoutSeconds } },
          signal,
        }),
      ),
    isOpen: ({ endedAt }) => endedAt === null,
  });
}
