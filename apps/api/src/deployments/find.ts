/** Finds the request or deployment in a path. */

import type {
  DeploymentRecord,
  RequestRecord,
  RequestStore,
  RequestTarget,
} from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import type { Scope } from '@windlass/team-model';
import { formatIdentifier } from '@windlass/team-model';
import { notFound } from './errors.ts';

/** Returns the request, or throws 404 if it doesn't exist or is out of the scope. */
export async function requireRequest(
  requests: Pick<RequestStore, 'getRequest' | 'listRequests'>,
  scope: Scope,
  target: RequestTarget,
): Promise<RequestRecord> {
  // An identifier refers to its newest request. Earlier ones belong to deleted deployments.
  const record =
    'request' in target
      ? await requests.getRequest(scope, target.request)
      : (await requests.listRequests(scope, target, { limit: 1, after: null })).items[0];
  if (record) return record;
  throw notFound(target);
}

/** Returns the deployment, or throws 404 if it doesn't exist or is out of the scope. */
export async function requireDeployment(
  requests: Pick<RequestStore, 'getDeployment' | 'getRequest' | 'listRequests'>,
  scope: Scope,
  identifier: string,
): Promise<DeploymentRecord> {
  const record = await requests.getDeployment(scope, identifier);
  if (record !== null) return record;
  const { type, namespace } = await requireRequest(requests, scope, { identifier });
  if (type === 'DELETE') throw notFound({ identifier });
  const detail = `Deployment ${formatIdentifier(identifier)} is not in the cluster yet.`;
  const target = { kind: 'deployment', name: identifier, namespace } as const;
  throw new WindlassError('not-found', detail, {
    next: [{ action: 'why', label: 'View the details', target }],
  });
}
