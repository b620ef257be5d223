/** Records reads of sensitive data in the audit trail, such as logs and passwords. */
import type { Journal } from '@windlass/team-store';
import type { FastifyRequest } from 'fastify';
import { toActor } from '../common/http/caller.ts';

/**
 * Call this after the data was read, and before it is sent. Then a rejected request only has the
 * entry of its rejection, and nothing is disclosed without an entry.
 */
export async function auditRead(
  { journal }: { readonly journal: Pick<Journal, 'audit'> },
  { caller }: FastifyRequest,
  action: string,
  target: string,
  namespace: string,
): Promise<void> {
  await journal.audit({
    ...toActor(caller),
    action,
    target,
    namespace,
    revision: null,
    outcome: 'accepted',
  });
}
