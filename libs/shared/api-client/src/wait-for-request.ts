/** Waits for a request to finish. Read next: long-poll.ts. */
import { bodyOf, type Calls, type Schemas } from './calls.ts';
import type { Deps } from './deps.ts';
import { longPoll, type WaitOptions } from './long-poll.ts';

export type WaitForRequestOptions = WaitOptions & {
  /**
   * `applied` (default): until SUCCESS or FAILURE. `rollout`: also until the rollout is Healthy,
   * Degraded, Suspended or Stopped, or the deployment is gone.
   */
  readonly until?: 'applied' | 'rollout';
  /**
   * The revision that your change has returned. If a newer change replaces it, the outcome is
   * `superseded`. Without it, the outcome can be that of a later change.
   */
  readonly revision?: number;
};

/** The request, with the reason why the wait ended. */
export type WaitedRequest = Schemas['DeploymentRequest'] & {
  readonly waited: NonNullable<Schemas['DeploymentRequest']['waited']>;
};

/**
 * @param id the ID of the request, or the X-Request-ID that was sent with it
 * @returns the request as last seen; `waited.outcome` is `failed` after a FAILURE, and `timeout` or
 *   `interrupted` if the deadline came first
 * @throws ApiProblem `not-found`; the last transient error if nothing was seen before the deadline
 */
export function waitForRequest(
  calls: Calls,
  deps: Deps,
  id: string,
  { until = 'applied', revision, ...options }: WaitForRequestOptions = {},
): Promise<WaitedRequest> {
  return longPoll<WaitedRequest>(deps, options, {
    read: async (timeoutSeconds, signal) => {
      const query = { wait: until, timeoutSeconds, ...(revision !== undefined && { revision }) };
      const init = { params: { path: { id }, query }, signal };
      const request = await bodyOf(calls.GET('/api/v1/deployments/requests/{id}', init));
      return { ...request, waited: request.waited ?? { outcome: 'timeout' } };
    },
    isOpen: ({ waited }) => waited.outcome === 'timeout' || waited.outcome === 'interrupted',
  });
}
