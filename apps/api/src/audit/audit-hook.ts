/** Records rejected requests in the audit trail. */
import { isObject } from '@windlass/base';
import { getErrorCode } from '@windlass/errors';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { RejectionAudit } from './rejections.ts';

export function auditRejections(server: FastifyInstance, rejections: RejectionAudit): void {
  server.addHook('onError', (request, _reply, error, done) => {
    const { action } = request.routeOptions.config;
    // Without a caller, there is no user to record.
    if (action !== undefined && request.caller !== undefined) {
      rejections.record({
        caller: request.caller,
        action,
        target: getAuditTarget(request),
        code: getErrorCode(error),
      });
    }
    done();
  });
}

/** The target of the change: from the path, the identifier of a creation, or the key of a lock. */
function getAuditTarget({ params, body }: FastifyRequest): string {
  return getString(params, 'id') ?? getString(body, 'identifier') ?? getString(body, 'key') ?? '';
}

function getString(value: unknown, name: string): string | null {
  return isObject(value) && typeof value[name] === 'string' ? value[name] : null;
}
