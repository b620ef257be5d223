/** Dead letters: work that was given up. Users can read, replay and drop them. */
import { Operation, secretNames } from '@windlass/deployment-model';
import type { AdmitReplay, ReplayOutcome } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { Type } from 'typebox';
import type { ApiServer } from '../../http/api-server.ts';
import { type Caller, toActor, toScope } from '../../http/caller.ts';
import { listQuery, readPage } from '../../http/page.ts';
import { emptyBody, noQuery } from '../../http/schemas/parameters.ts';
import { text } from '../../http/schemas/primitives.ts';
import { emptyResponse, jsonResponse, problemResponses } from '../../http/schemas/responses.ts';
import { admitChange } from '../change.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { checkAdoptionNamespace, checkUnadoption } from '../read-adoption.ts';
import { presentDeadLetter, type ReplayCounts } from '../schemas/dead-letter.ts';
import { deadLetterParams } from '../schemas/parameters.ts';
import { acceptedHeaders } from '../schemas/responses.ts';
import { sendRequest } from './respond.ts';

export const deadLetterRoutes = [
  listDeadLettersRoute,
  getDeadLetterRoute,
  replayDeadLetterRoute,
  replayDeadLettersRoute,
  dropDeadLetterRoute,
];

const listQuerySchema = listQuery({
  replayable: Type.Optional(
    Type.Boolean({ description: 'Only those that can be replayed, or only the others.' }),
  ),
  reason: Type.Optional(text('Only reasons that contain this text, in any case.', 200)),
});

function listDeadLettersRoute(server: ApiServer, { deadLetters }: DeploymentDeps): void {
  server.route({
    method: 'GET',
    url: '/api/v1/dead-letters',
    schema: {
      operationId: 'listDeadLetters',
      summary: 'List dead letters',
      description:
        'Work that was given up, with the reason and the number of attempts, newest first.',
      tags: ['dead letters'],
      querystring: listQuerySchema,
      response: {
        200: jsonResponse('A page of dead letters.', 'DeadLetterList'),
        ...problemResponses('invalid-cursor', 'cursor-filter-mismatch'),
      },
    },
    handler: (request) =>
      readPage(request, 'dead-letters', deadLetters.listDeadLetters, presentDeadLetter),
  });
}

function getDeadLetterRoute(server: ApiServer, { deadLetters }: DeploymentDeps): void {
  server.route({
    method: 'GET',
    url: '/api/v1/dead-letters/:id',
    config: { action: 'dead-letter.read' },
    schema: {
      operationId: 'getDeadLetter',
      summary: 'Get a dead letter',
      tags: ['dead letters'],
      params: deadLetterParams,
      querystring: noQuery,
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
}

function replayDeadLetterRoute(server: ApiServer, deps: DeploymentDeps): void {
  server.route({
    method: 'POST',
    url: '/api/v1/dead-letters/:id/replay',
    config: { action: 'dead-letter.replay' },
    schema: {
      operationId: 'replayDeadLetter',
      summary: 'Retry a dead letter',
      description:
        'Adds a revision with the same spec, and sets the request to CREATED. Not possible if there is a newer revision, or if the change is no longer allowed.',
      tags: ['dead letters'],
      params: deadLetterParams,
      querystring: noQuery,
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
      const outcome = await replay(deps, request.caller, request.params.id);
      switch (outcome.kind) {
        case 'replayed':
          deps.onCommitted(outcome.request.identifier);
          return sendRequest(reply, 202, outcome.request);
        case 'rejected':
          throw outcome.error;
        case 'not-found':
          throw noDeadLetter();
        case 'superseded':
          throw new WindlassError('conflict', 'The deployment has a newer revision.');
        case 'already-ended':
          throw new WindlassError('conflict', 'The dead letter was already replayed or dropped.');
        case 'not-replayable':
          throw new WindlassError(
            'conflict',
            'The dead letter has no request, so it can only be dropped.',
          );
        default:
          return outcome satisfies never;
      }
    },
  });
}

/** The policy may have changed since, and the caller may have fewer rights than who made the change. */
function replay(deps: DeploymentDeps, caller: Caller, id: string): Promise<ReplayOutcome> {
  const admit: AdmitReplay = async (current, change, transaction) => {
    const { operation, namespace } = current;
    if (operation === Operation.Delete) return null;
    if (operation === Operation.Unadopt) return checkUnadoption(deps, caller, current);
    const owners = await deps.readDatabaseOwners(secretNames(change.spec), transaction);
    return (
      (operation === Operation.Adopt ? checkAdoptionNamespace(deps, caller, namespace) : null) ??
      admitChange(deps, caller, current, change, owners)
    );
  };
  return deps.deadLetters.replayDeadLetter(toScope(caller), id, toActor(caller), admit);
}

/** Dead letters per call, which take a few seconds of transactions at most. */
const lettersMax = 500;
const lettersDefault = 100;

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

function replayDeadLettersRoute(server: ApiServer, deps: DeploymentDeps): void {
  const { deadLetters } = deps;
  server.route({
    method: 'POST',
    url: '/api/v1/dead-letters/replay',
    config: { action: 'dead-letter.replay-all' },
    schema: {
      operationId: 'replayDeadLetters',
      summary: 'Retry several dead letters',
      description:
        'Those in `ids`, or else all: newest first, up to `limit`. Call it again while `more` is true.',
      tags: ['dead letters'],
      querystring: noQuery,
      body: replayBody,
      response: {
        200: jsonResponse('The results.', 'ReplayCounts'),
        ...problemResponses('malformed-body', 'unsupported-media-type'),
      },
    },
    handler: async (request, reply) => {
      const { caller } = request;
      const scope = toScope(caller);
      const { ids: chosen, limit: requested } = request.body ?? {};
      if (chosen !== undefined && requested !== undefined) {
        throw new WindlassError('validation-failed', 'Send either ids or limit.', {
          fields: [{ field: 'limit', message: 'must not be sent together with ids' }],
        });
      }
      const limit = chosen?.length ?? requested ?? lettersDefault;
      const ids = chosen ?? (await deadLetters.listForReplay(scope, limit + 1));
      const counts = {
        replayed: 0,
        rejected: 0,
        superseded: 0,
        ended: 0,
        notReplayable: 0,
        notFound: 0,
      };
      for (const id of ids.slice(0, limit)) {
        const outcome = await replay(deps, caller, id);
        if (outcome.kind === 'replayed') deps.onCommitted(outcome.request.identifier);
        counts[counterByOutcome[outcome.kind]] += 1;
      }
      // Dead letters that can be replayed come first. If none was replayed, there are no more of
      // them.
      const more = ids.length > limit && counts.replayed > 0;
      return reply.send({ ...counts, more } satisfies ReplayCounts);
    },
  });
}

const counterByOutcome = {
  replayed: 'replayed',
  rejected: 'rejected',
  superseded: 'superseded',
  'already-ended': 'ended',
  'not-found': 'notFound',
  'not-replayable': 'notReplayable',
} as const;

function dropDeadLetterRoute(server: ApiServer, { deadLetters }: DeploymentDeps): void {
  server.route({
    method: 'DELETE',
    url: '/api/v1/dead-letters/:id',
    config: { action: 'dead-letter.drop' },
    schema: {
      operationId: 'dropDeadLetter',
      summary: 'Drop a dead letter',
      description: "It can't be replayed after that. The status of the request is still FAILURE.",
      tags: ['dead letters'],
      params: deadLetterParams,
      querystring: noQuery,
      response: { 204: emptyResponse('Dropped.'), ...problemResponses('not-found') },
    },
    handler: async (request, reply) => {
      const { caller } = request;
      const dropped = await deadLetters.dropDeadLetter(
        toScope(caller),
        request.params.id,
        toActor(caller),
      );
      if (!dropped) throw noDeadLetter();
      return reply.code(204).send();
    },
  });
}

function noDeadLetter(): WindlassError {
  return new WindlassError('not-found', 'There is no such dead letter.');
}
