/** Turns a rejected request into an entry for the audit trail. Read next: rejections.ts. */

import { getErrorCode } from '@windlass/errors';
import { shortName } from '@windlass/team-model';
import type { AuditedResource } from '@windlass/team-store';
import type { FastifyContextConfig, FastifyInstance, FastifyRequest } from 'fastify';
import type { Caller } from '../common/http/caller.ts';
import type { Target } from '../common/http/target.ts';
import { AbortedWait } from '../common/use-cases/errors.ts';
import { getDeclaration, readTarget } from '../tenancy/authorization/declaration.ts';
import { RoleDenial } from '../tenancy/authorization/team-roles.ts';
import type { Rejection, RejectionAudit } from './rejections.ts';

/** Records the rejected requests of all routes that name an `action`, and of users without any rights. */
export function auditRejections(server: FastifyInstance, rejections: RejectionAudit): void {
  server.addHook('onError', (request, _reply, error, done) => {
    // A request that is rejected early has no caller, or no target.
    const { caller, target }: Partial<FastifyRequest> = request;
    const { config } = request.routeOptions;
    const { action = caller?.denial && 'login' } = config;
    if (action !== undefined && caller !== undefined) {
      const written = readTarget(getDeclaration(config).target, request);
      const known = target ?? { ...written, resource: null, hiddenResource: null };
      const isRejection = !(error instanceof AbortedWait) && !isPolling(config, known, error);
      if (isRejection) rejections.record(toRejection(caller, action, known, error));
    }
    done();
  });
}

/** A reader waits for a resource of theirs that isn't in the cluster yet, or is no longer there. */
function isPolling(config: FastifyContextConfig, target: Target, error: unknown): boolean {
  const isPlainRead = config.role === 'reader' && !config.auditsReads;
  const isOwn = target.resource !== null && target.hiddenResource === null;
  return isPlainRead && isOwn && ['not-found', 'conflict'].includes(getErrorCode(error));
}

/** The user reads the entry too, so it shows them nothing that they couldn't already see. */
export function toRejection(
  caller: Caller,
  action: string,
  target: Target,
  error: unknown,
): Rejection {
  const denial = error instanceof RoleDenial ? error : null;
  // A copy would have all the data of its source, so the attempt belongs in that trail.
  const subject = target.source ?? target;
  const namespace = denial?.namespace ?? findAccessibleNamespace(caller, subject);
  const tried = findTriedResource(caller, subject);
  const mayName = tried !== null && (namespace === null || namespace === tried.namespace);
  return {
    caller,
    action,
    target: target.resource?.name ?? target.name,
    namespace,
    resource: mayName ? tried : null,
    code: getErrorCode(error),
    ...(denial && { detail: denial.detail }),
  };
}

/** A team sees the rejections of its members. Those of other users could flood its trail. */
function findAccessibleNamespace(
  { teams }: Caller,
  { namespace, resource, hiddenResource }: Target,
): string | null {
  // With both, the caller's own resource is deleted, and somebody else has its name now.
  if (resource !== null) return hiddenResource === null ? resource.namespace : null;
  return namespace !== null && teams.roles.has(namespace) ? namespace : null;
}

/** Only the cluster knows which secrets and locks exist, so all those of a team's namespace count. */
function findTriedResource({ teams }: Caller, target: Target): AuditedResource | null {
  const resource = target.hiddenResource ?? target.resource;
  if (resource !== null) return { name: shortName(resource.name), namespace: resource.namespace };
  const { name, namespace } = target;
  const isInTeam = namespace !== null && teams.find(namespace) !== null;
  return isInTeam && name.startsWith(`${namespace}/`) ? { name, namespace } : null;
}
