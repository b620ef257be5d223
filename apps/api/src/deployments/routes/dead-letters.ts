/** Dead letters: work that failed after all retries. Users can read, replay and drop them. */

import { getReplayRole } from '@windlass/deployment-model';
import type { FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import type { RejectionAudit } from '../../audit/rejections.ts';
import { toRejection } from '../../audit/rejections-hook.ts';
import type { ApiServer } from '../../common/http/api-server.ts';
import { type Caller, toActor, toReadScope, toScope } from '../../common/http/caller.ts';
import { listQuery, namespaceQuery, readPage } from '../../common/http/page.ts';
import { emptyBody } from '../../common/http/schemas/parameters.ts';
import { text } from '../../common/http/schemas/primitives.ts';
import {
  emptyResponse,
  jsonResponse,
  problemResponses,
} from '../../common/http/schemas/responses.ts';
import { runCounted } from '../../previews/count-changes.ts';
import type { PreviewDeps } from '../../previews/previews.ts';
import { type AuthorizationDeps, readFacts } from '../../tenancy/authorization/authorize.ts';
import { decide } from '../../tenancy/authorization/decide.ts';
import type { Declaration, FurtherRole } from '../../tenancy/authorization/declaration.ts';
import type { DeploymentDeps } from '../dependencies.ts';
import { noDeadLetter } from '../errors.ts';
import {
  lettersDefault,
  type ReplayResult,
  replayDeadLetter,
  replayDeadLetters,
  tryReplay,
} from '../replay.ts';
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

const replayAllAction = 'dead-letter.replay-all';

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

type Deps = DeploymentDeps & {
  readonly authorization: AuthorizationDeps;
  readonly previews: PreviewDeps;
  readonly rejections: RejectionAudit;
};

export function deadLetterRoutes(server: ApiServer, deps: Deps): void {
  const { deadLetters } = deps;
  server.get('/api/v1/dead-letters', {
    config: {
      role: 'reader',
      target: { kind: 'none', namespace: 'query.namespace' },
      previews: 'allowed',
    },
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
    config: {
      action: 'dead-letter.read',
      role: 'reader',
      target: { kind: 'dead-letter', name: 'path.id' },
      previews: 'allowed',
    },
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
      const letter = await deadLetters.getDeadLetter(toScope(request.caller), request.target.name);
      if (letter === null) throw noDeadLetter();
      return reply.send(presentDeadLetter(letter, request.caller.teams));
    },
  });

  const replayOne: Declaration = {
    role: 'responder',
    furtherRole: needsRoleOfOriginal.bind(null, deps),
    target: { kind: 'dead-letter', name: 'path.id' },
    previews: 'while-open',
  };
  server.post('/api/v1/dead-letters/:id/replay', {
    config: { action: 'dead-letter.replay', ...replayOne },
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
      const record = await replayDeadLetter(deps, request.caller, request.target.name);
      return sendResult(reply, { record, isAccepted: true });
    },
  });

  server.post('/api/v1/dead-letters/replay', {
    config: {
      action: replayAllAction,
      role: 'responder',
      target: { kind: 'none' },
      previews: 'while-open',
    },
    schema: {
      operationId: 'replayDeadLetters',
      summary: 'Retry several dead letters',
      description:
        'Those in `ids`, or else all: newest first, up to `limit`. Call it again while `more` is true. Each one needs the same rights as a single replay, or counts as `rejected`.',
      body: replayBody,
      response: {
        200: jsonResponse('The results.', 'ReplayCounts'),
        ...problemResponses('malformed-body', 'unsupported-media-type'),
      },
    },
    handler: (request) =>
      replayDeadLetters(deps, request.caller, request.body ?? {}, (id) =>
        replayAsPart(deps, replayOne, request, id),
      ),
  });

  server.delete('/api/v1/dead-letters/:id', {
    config: {
      action: 'dead-letter.drop',
      role: 'deployer',
      target: { kind: 'dead-letter', name: 'path.id' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'dropDeadLetter',
      summary: 'Drop a dead letter',
      description: "It can't be replayed after that. The status of the request is still FAILURE.",
      params: deadLetterParams,
      response: { 204: emptyResponse('Dropped.'), ...problemResponses('not-found') },
    },
    handler: async ({ caller, target }, reply) => {
      const dropped = await deadLetters.dropDeadLetter(
        toScope(caller),
        target.name,
        toActor(caller),
      );
      if (!dropped) throw noDeadLetter();
      return reply.code(204).send();
    },
  });
}

/** Otherwise, a responder could repeat a failed deletion. */
async function needsRoleOfOriginal(
  { deadLetters }: Deps,
  { caller, params }: { readonly caller: Caller; readonly params: { readonly id: string } },
): Promise<FurtherRole | null> {
  const letter = await deadLetters.getDeadLetter(toReadScope(caller), params.id);
  return letter === null ? null : { role: getReplayRole(letter.operation) };
}

/** Authorizes, counts and audits one of several replays as if it were a request of its own. */
async function replayAsPart(
  deps: Deps,
  route: Declaration,
  { caller, method, headers }: FastifyRequest,
  id: string,
): Promise<ReplayResult> {
  const request = { caller, method, headers, params: { id }, query: {}, body: null };
  const facts = await readFacts(deps.authorization, route, request);
  const decision = decide(caller, facts);
  const counted = decision.ok
    ? await runCounted(deps.previews, { caller: decision.value, facts }, () =>
        tryReplay(deps, decision.value, id),
      )
    : decision;
  const result: ReplayResult = counted.ok
    ? counted.value
    : { kind: 'rejected', error: counted.error };
  if (result.kind === 'rejected' || result.kind === 'not-found') {
    const error = result.kind === 'rejected' ? result.error : noDeadLetter();
    deps.rejections.record(toRejection(caller, replayAllAction, facts.target, error));
  }
  return result;
}
