/** Records rejected requests in the audit trail. */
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
function getAuditTarget(request: FastifyRequest): string {
  const fromPath = getStringProperty(request.params, 'id');
  return (
    fromPath ??
    getStringProperty(request.body, 'identifier') ??
    getStringProperty(request.body, 'key') ??
    ''
  );
}

function getStringProperty(value: unknown, name: string): string | null {
  if (value === null || typeof value !== 'object') return null;
  const member: unknown = Object.entries(value).find(([key]) => key === name)?.[1];
  return typeof member === 'string' ? member : null;
}
