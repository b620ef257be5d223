/** Finds the request or deployment that a call refers to. */
import type {
  ChangeInput,
  DeploymentRecord,
  RequestRecord,
  RequestStore,
} from '@windlass/deployment-store';
import type { Scope } from '@windlass/postgres';
import { notFound } from './errors.ts';

type Store = Pick<RequestStore, 'getRequest' | 'listRequests'>;

/** Finds the request by its ID, or by the identifier of its deployment; null if there is none. */
export async function findRequest(
  requests: Store,
  scope: Scope,
  target: ChangeInput['target'],
): Promise<RequestRecord | null> {
  if ('request' in target) return requests.getRequest(scope, target.request);
  // Only the newest one matters. Earlier requests ended when their deployment was deleted.
  const page = await requests.listRequests(
    scope,
    { identifier: target.identifier },
    { limit: 1, after: null },
  );
  return page.items[0] ?? null;
}

/** Same as findRequest, but throws 404 if the request doesn't exist or is out of the scope. */
export async function requireRequest(
  requests: Store,
  scope: Scope,
  target: ChangeInput['target'],
): Promise<RequestRecord> {
  const record = await findRequest(requests, scope, target);
  if (record !== null) return record;
  throw notFound(target);
}

/** Returns the deployment, or throws 404 if it doesn't exist or is out of the scope. */
export async function requireDeployment(
  requests: Pick<RequestStore, 'getDeployment'>,
  scope: Scope,
  identifier: string,
): Promise<DeploymentRecord> {
  const record = await requests.getDeployment(scope, identifier);
  if (record !== null) return record;
  throw notFound({ identifier });
}
