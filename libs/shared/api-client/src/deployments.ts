/** Changes of deployments. Each is made only once, and throws `ApiProblem` or `ApiUnreachable`. */
import type { Calls, Schemas } from './calls.ts';
import { type ChangeOptions, readOutcome, toRequestInit } from './change.ts';

export type CreatedRequest = {
  readonly request: Schemas['DeploymentRequest'];
  /** False if a request with this ID already existed, maybe from an earlier attempt. */
  readonly created: boolean;
};

export type ChangedRequest = {
  readonly request: Schemas['DeploymentRequest'];
  /** False if there was nothing to change, maybe because an earlier attempt got no response. */
  readonly changed: boolean;
};

type DeploymentMethods = {
  /**
   * Requests a deployment. Retries don't create a second request. If your program can crash, pass
   * an `idempotencyKey`, and call this again with the same one.
   */
  readonly createRequest: (
    body: Schemas['CreateDeploymentRequest'],
    options?: ChangeOptions,
  ) => Promise<CreatedRequest>;
  /** Creates a deployment, or updates it. An equal spec adds no revision. */
  readonly putDeployment: (
    id: string,
    body: Schemas['PutDeploymentRequest'],
    options?: ChangeOptions & { readonly acceptRisk?: string },
  ) => Promise<ChangedRequest>;
  /** Takes over a running Deployment. The request's `spec` is the live spec. */
  readonly adoptDeployment: (
    id: string,
    body: Schemas['AdoptDeploymentRequest'],
    options?: ChangeOptions,
  ) => Promise<ChangedRequest>;
  /** Stops managing a deployment, and leaves it running. */
  readonly unadoptDeployment: (id: string, options?: ChangeOptions) => Promise<ChangedRequest>;
};

export function createDeploymentMethods(calls: Calls): DeploymentMethods {
  return {
    createRequest: async (body, options) => {
      const init = { body, ...toRequestInit({}, options) };
      const outcome = await readOutcome(calls.POST('/api/v1/deployments/requests/create', init));
      return { request: outcome.body, created: outcome.accepted };
    },

    putDeployment: async (id, body, options) => {
      const query = options?.acceptRisk ? { acceptRisk: options.acceptRisk } : {};
      const init = { body, ...toRequestInit({ path: { id }, query }, options) };
      const outcome = await readOutcome(calls.PUT('/api/v1/deployments/{id}', init));
      return { request: outcome.body, changed: outcome.accepted };
    },

    adoptDeployment: async (id, body, options) => {
      const init = { body, ...toRequestInit({ path: { id } }, options) };
      const outcome = await readOutcome(calls.POST('/api/v1/deployments/{id}/adopt', init));
      return { request: outcome.body, changed: outcome.accepted };
    },

    unadoptDeployment: async (id, options) => {
      const init = { body: {}, ...toRequestInit({ path: { id } }, options) };
      const outcome = await readOutcome(calls.POST('/api/v1/deployments/{id}/unadopt', init));
      return { request: outcome.body, changed: outcome.accepted };
    },
  };
}
