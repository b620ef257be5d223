/** GET /api/v1/ping */
import { Type } from 'typebox';
import type { ApiServer } from './api-server.ts';

const responseSchema = Type.Object(
  { status: Type.Literal('ok'), time: Type.String({ format: 'date-time' }) },
  { $id: 'Ping', description: 'The server responds.' },
);

/** Depends on nothing else: it responds as long as the process does. */
export function pingRoute(server: ApiServer, nowMs: () => number): void {
  server.get('/api/v1/ping', {
    schema: {
      operationId: 'ping',
      summary: 'Check that the server responds',
      description:
        'Needs no authentication, and does not check other systems. For those, use /ready.',
      tags: ['health'],
      security: [],
      response: { 200: responseSchema },
    },
    handler: async () => ({ status: 'ok' as const, time: new Date(nowMs()).toISOString() }),
  });
}
