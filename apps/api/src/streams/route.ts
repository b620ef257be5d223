/** GET /api/v1/streams */
import { requireRole } from '../auth/roles.ts';
import type { ApiServer } from '../http/api-server.ts';
import { noQuery } from '../http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../http/schemas/responses.ts';
import type { StreamDeps } from './monitor.ts';

export function getStreamsRoute(server: ApiServer, streams: StreamDeps): void {
  server.route({
    method: 'GET',
    url: '/api/v1/streams',
    config: { action: 'streams.read', worksWithoutPostgres: true },
    schema: {
      operationId: 'getStreams',
      summary: 'Get the workers, shards, lag and moves of all streams',
      description: 'For viewers and admins. Lease consumers report every 5 s.',
      tags: ['streams'],
      querystring: noQuery,
      response: {
        200: jsonResponse('What the consumers have reported.', 'Streams'),
        ...problemResponses('forbidden'),
      },
    },
    handler: (request, reply) => {
      requireRole(request.caller, 'viewer', 'read streams');
      return reply.send(streams.read());
    },
  });
}
