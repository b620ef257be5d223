/** The endpoints for locks. Read next: access.ts. */
import { WindlassError } from '@windlass/errors';
import type { ApiServer } from '../common/http/api-server.ts';
import { toActor } from '../common/http/caller.ts';
import { pageLimitDefault } from '../common/http/page.ts';
import { reference } from '../common/http/schemas/primitives.ts';
import { jsonResponse, problemResponses } from '../common/http/schemas/responses.ts';
import { findNamespace, narrowPrefix, requireTenant, toForeignKeyError } from './access.ts';
import { forceReleaseAction, type LockDeps } from './dependencies.ts';
import {
  clusterQuery,
  type ForceRelease,
  keyBytesMax,
  locksQuery,
  reasonBytesMax,
} from './schemas.ts';

export function lockRoutes(server: ApiServer, locks: LockDeps): void {
  server.get('/api/v1/locks', {
    config: {
      role: 'reader',
      target: { kind: 'none' },
      previews: 'allowed',
      worksWithoutPostgres: true,
    },
    schema: {
      operationId: 'listLocks',
      summary: 'List held locks',
      description:
        'Returns the holders and the queue of each lock. For viewers and admins. If the lock manager enforces tenants, members get the locks whose key starts with `<namespace>/`, for the namespaces of their teams.',
      querystring: locksQuery,
      response: {
        200: jsonResponse('A page of locks.', 'LockList'),
        ...problemResponses('forbidden', 'invalid-cursor', 'conflict'),
      },
    },
    handler: async ({ caller, query }) => {
      const { scope = 'REGIONAL', prefix = '', waited = false, cursor = '' } = query;
      const isMember = caller.role === 'user';
      const rule = 'Only viewers and admins can read locks';
      const prefixes = isMember
        ? narrowPrefix(await requireTenant(locks, caller, scope, rule), prefix)
        : [prefix];
      const limit = query.limit ?? pageLimitDefault;
      return locks.list({ scope, prefixes, isMember, waited, cursor, limit });
    },
  });

  server.get('/api/v1/locks/cluster', {
    config: {
      role: 'viewer',
      target: { kind: 'none' },
      previews: 'allowed',
      worksWithoutPostgres: true,
    },
    schema: {
      operationId: 'getLockCluster',
      summary: 'Get the status of the lock nodes',
      description:
        'Returns which nodes and regions are up, the leader, and the lag of each follower. Also works without a leader. For viewers and admins.',
      querystring: clusterQuery,
      response: {
        200: jsonResponse('The nodes and regions.', 'LockCluster'),
        ...problemResponses('forbidden'),
      },
    },
    handler: ({ query }) => locks.cluster(query.scope ?? 'REGIONAL'),
  });

  server.post('/api/v1/locks/force-release', {
    config: {
      action: forceReleaseAction,
      role: 'responder',
      target: { kind: 'lock', name: 'body.key' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'forceReleaseLock',
      summary: 'Force-release a lock',
      description:
        'Releases the lock only if it is held with this token, so it is safe to retry. The holder may keep working: only fencing protects your data. For admins. If the lock manager enforces tenants, also for the members of the namespace that the key starts with.',
      body: reference<ForceRelease>('ForceRelease'),
      response: {
        200: jsonResponse('The lock was released.', 'ForceReleased'),
        ...problemResponses('forbidden', 'conflict', 'deadline'),
      },
    },
    handler: async ({ caller, body }) => {
      if (caller.role !== 'admin') {
        const rule = 'Only admins can force-release locks';
        const own = await requireTenant(locks, caller, body.scope, rule);
        if (findNamespace(body.key, own) === null) throw toForeignKeyError(own);
      }
      requireBytes('key', body.key, keyBytesMax);
      requireBytes('reason', body.reason, reasonBytesMax);
      await locks.forceRelease(body, toActor(caller), caller.teams.all);
      return { summary: `Released ${body.key} #${body.token}.` };
    },
  });
}

/** A schema counts characters, but the lock manager counts bytes. */
function requireBytes(field: string, value: string, limit: number): void {
  if (Buffer.byteLength(value) <= limit) return;
  throw new WindlassError('validation-failed', 'One field is not valid.', {
    fields: [{ field, message: `must be at most ${limit} bytes long`, limit }],
  });
}
