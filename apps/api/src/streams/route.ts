/** GET /api/v1/streams */

import type { ApiServer } from '../common/http/api-server.ts';
import { jsonResponse, problemResponses } from '../common/http/schemas/responses.ts';
import type { StreamDeps } from './monitor.ts';

export function getStreamsRoute(server: ApiServer, streams: StreamDeps): void {
  server.get('/api/v1/streams', {
    config: {
      action: 'streams.read',
      role: 'viewer',
      target: { kind: 'none' },
      previews: 'allowed',
      worksWithoutPostgres: true,
    },
    schema: {
      operationId: 'getStreams',
      summary: 'Get the workers, shards, lag and moves of all streams',
      description: 'For viewers and admins. Lease consumers report every 5 s.',
      tags: ['streams'],
      response: {
        200: jsonResponse('What the consumers have reported.', 'Streams'),
        ...problemResponses('forbidden'),
      },
    },
    handler: (_request, reply) => reply.send(streams.read()),
  });
}
