/** GET /api/v1/events */

import type { RequestStore } from '@windlass/deployment-store';
import { SubjectKind } from '@windlass/postgres';
import { type ActivityFilter } from '@windlass/team-store';
import { Type } from 'typebox';
import type { ApiServer } from '../common/http/api-server.ts';
import { toScope } from '../common/http/caller.ts';
import { idempotencyKey } from '../common/http/schemas/primitives.ts';
import { eventStreamContent, problemResponses } from '../common/http/schemas/responses.ts';
import { qualifyInContext } from '../common/use-cases/names.ts';
import { databaseNameSchema } from '../databases/schemas/fields.ts';
import { requireRequest } from '../deployments/find.ts';
import { identifierSchema } from '../deployments/schemas/request.ts';
import type { EventStreams } from './event-streams.ts';

const eventIdLengthMax = 128;

const querySchema = Type.Object(
  {
    request: Type.Optional(idempotencyKey('Only events of this request.')),
    deployment: Type.Optional(identifierSchema),
    database: Type.Optional(databaseNameSchema),
    lastEventId: Type.Optional(
      Type.String({
        description: "Same as Last-Event-ID, for clients that can't set headers.",
        maxLength: eventIdLengthMax,
      }),
    ),
  },
  { additionalProperties: false },
);

const headersSchema = Type.Object({
  'Last-Event-ID': Type.Optional(
    Type.String({
      description:
        'ID of the last event that you received. The stream starts with the events after it.',
      maxLength: eventIdLengthMax,
    }),
  ),
});

export function streamEventsRoute(
  server: ApiServer,
  streams: EventStreams,
  requests: RequestStore,
): void {
  server.get('/api/v1/events', {
    exposeHeadRoute: false,
    config: {
      action: 'events.stream',
      role: 'reader',
      target: { kind: 'request', name: 'query.request' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'streamEvents',
      summary: 'Follow changes',
      description:
        'Server-sent events for your resources and those of your teams (for admins: of all users), or for a single request, deployment or database. The first event is `ready`. A `gap` event means that events were lost: read the current state again. To resume a stream, send Last-Event-ID. With `X-Preview-ID`, the stream only has the events of that preview, and ends when it is closed.',
      tags: ['events'],
      querystring: querySchema,
      headers: headersSchema,
      response: {
        200: {
          description: 'The events.',
          content: eventStreamContent(
            '`ready`, `gap`, or the type of a change, such as `deployment.changed`.',
            'JSON. For a change: `type`, `identifier`, `requestId`, `at` and `data`.',
          ),
        },
        ...problemResponses('not-found', 'deadline'),
      },
    },
    handler: async (request, reply) => {
      const { caller, query } = request;
      const { deployment, database } = query;
      const scope = toScope(caller);
      const followed =
        query.request === undefined
          ? null
          : await requireRequest(requests, scope, { request: query.request });
      const filter: ActivityFilter = {
        ...(deployment !== undefined && {
          kind: SubjectKind.Deployment,
          identifier: qualifyInContext(scope, deployment),
        }),
        ...(database !== undefined && {
          kind: SubjectKind.Database,
          identifier: qualifyInContext(scope, database),
        }),
        ...(followed && { request: followed.id }),
      };
      const stream = await streams.open(caller, filter, getLastEventId(request.headers, query));
      // Otherwise, buffering proxies would delay the events.
      reply.header('x-accel-buffering', 'no');
      return reply.type('text/event-stream; charset=utf-8').send(stream);
    },
  });
}

function getLastEventId(
  headers: Readonly<Record<string, unknown>>,
  query: { readonly lastEventId?: string },
): string | null {
  const header = headers['last-event-id'];
  const given = typeof header === 'string' ? header : query.lastEventId;
  return given === undefined || given === '' ? null : given;
}
