/** Dead letters: work that failed after all retries. Users can read, replay and drop them. */

import { Type } from 'typebox';
import type { ApiServer } from '../../common/http/api-server.ts';
import { toActor, toScope } from '../../common/http/caller.ts';
import { listQuery, namespaceQuery, readPage } from '../../common/http/page.ts';
import { emptyBody } from '../../common/http/schemas/parameters.ts';
import { text } from '../../common/http/schemas/primitives.ts';
import {
  emptyResponse,
  jsonResponse,
  problemResponses,
} from '../../common/http/schemas/responses.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { noDeadLetter } from '../errors.ts';
import { lettersDefault, replayDeadLetter, replayDeadLetters } from '../replay.ts';
import { presentDeadLetter } from '../schemas/dead-letter.ts';
import { deadLetterParams } from '../schemas/parameters.ts';
import { acceptedHeaders } from '../schemas/responses.ts';
import { sendResult } from './respond.ts';

const listQuerySchema = listQuery({
  ...namespaceQuery,
  replayable: Type.Optional(
    Type.Boolean({ description: 'Only those that can be replayed, or only the others.' }),
  ),
  reason: Type.Optional(text('Only reasons that contain this text, in any case.', 200)),
});

/** Dead letters per request. Replaying this many takes a few seconds. */
const lettersMax = 500;

const replayBody = Type.Unsafe<{ ids?: string[]; limit?: number } | null>({
  type: ['object', 'null'],
  additionalProperties: false,
  properties: {
    ids: {
      type: 'array',
      items: { type: 'string', format: 'uuid' },
      maxItems: lettersMax,
      description: 'Only these dead letters. Not together with `limit`.',
    },
    limit: {
      type: 'integer',
      minimum: 1,
      maximum: lettersMax,
      description: `Maximum number of dead letters. Default: ${lettersDefault}.`,
    },
  },
  examples: [{ limit: 100 }],
});

export function deadLetterRoutes(server: ApiServer, deps: DeploymentDeps): void {
  const { deadLetters } = deps;
  server.get('/api/v1/dead-letters', {
    schema: {
      operationId: 'listDeadLetters',
      summary: 'List dead letters',
      description:
        'Work that failed after all retries, with the reason and the number of attempts, newest first.',
      querystring: listQuerySchema,
      response: {
        200: jsonResponse('A page of dead letters.', 'DeadLetterList'),
        ...problemResponses('invalid-cursor', 'cursor-filter-mismatch'),
      },
    },
    handler: (request) =>
      readPage(request, 'dead-letters', deadLetters.listDeadLetters, presentDeadLetter),
  });

  server.get('/api/v1/dead-letters/:id', {
    config: { action: 'dead-letter.read' },
    schema: {
      operationId: 'getDeadLetter',
      summary: 'Get a dead letter',
      params: deadLetterParams,
      response: {
        200: jsonResponse('The dead letter.', 'DeadLetter'),
        ...problemResponses('not-found'),
      },
    },
    handler: async (request, reply) => {
      const letter = await deadLetters.getDeadLetter(toScope(request.caller), request.params.id);
      if (letter === null) throw noDeadLetter();
      return reply.send(presentDeadLetter(letter, request.caller.teams));
    },
  });

  server.post('/api/v1/dead-letters/:id/replay', {
    config: { action: 'dead-letter.replay' },
    schema: {
      operationId: 'replayDeadLetter',
      summary: 'Retry a dead letter',
      description:
        'Adds a revision with the same spec, and sets the request to CREATED. Not possible if there is a newer revision, or if the change is no longer allowed. It needs the role of the original change.',
      params: deadLetterParams,
      body: emptyBody,
      response: {
        202: jsonResponse('A new revision was accepted.', 'DeploymentRequest', acceptedHeaders),
        ...problemResponses(
          'not-found',
          'conflict',
          'forbidden',
          'policy-violation',
          'malformed-body',
          'unsupported-media-type',
        ),
      },
    },
    handler: async (request, reply) => {
      const record = await replayDeadLetter(deps, request.caller, request.params.id);
      return sendResult(reply, { record, isAccepted: true });
    },
  });

  server.post('/api/v1/dead-letters/replay', {
    config: { action: 'dead-letter.replay-all' },
    schema: {
      operationId: 'replayDeadLetters',
      summary: 'Retry several dead letters',
      description:
        'Those in `ids`, or else all: newest first, up to `limit`. Call it again while `more` is true.',
      body: replayBody,
      response: {
        200: jsonResponse('The results.', 'ReplayCounts'),
        ...problemResponses('malformed-body', 'unsupported-media-type'),
      },
    },
    handler: (request) => replayDeadLetters(deps, request.caller, request.body ?? {}),
  });

  server.delete('/api/v1/dead-letters/:id', {
    config: { action: 'dead-letter.drop' },
    schema: {
      operationId: 'dropDeadLetter',
      summary: 'Drop a dead letter',
      description: "It can't be replayed after that. The status of the request is still FAILURE.",
      params: deadLetterParams,
      response: { 204: emptyResponse('Dropped.'), ...problemResponses('not-found') },
    },
    handler: async ({ caller, params }, reply) => {
      const dropped = await deadLetters.dropDeadLetter(toScope(caller), params.id, toActor(caller));
      if (!dropped) throw noDeadLetter();
      return reply.code(204).send();
    },
  });
}
