/** Operations on databases: start, list, get, cancel and retry. */
import { findConflict, OperationType } from '@windlass/database-model';
import { Type } from 'typebox';
import type { ApiServer } from '../../common/http/api-server.ts';
import { toScope } from '../../common/http/caller.ts';
import { listQuery, readPage } from '../../common/http/page.ts';
import { parseCommand } from '../../common/http/parse-command.ts';
import { changeHeaders, createHeaders, emptyBody } from '../../common/http/schemas/parameters.ts';
import { oneOf } from '../../common/http/schemas/primitives.ts';
import { jsonResponse, problemResponses } from '../../common/http/schemas/responses.ts';
import { whileOpenWithoutBackups } from '../../previews/rules.ts';
import { cancelOperation, retryOperation, startOperation } from '../change.ts';
import { addWaitReason, readOperation } from '../complete.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { requireDatabase } from '../find.ts';
import {
  needsOwnerIfDeletionWaits,
  needsRoleOfOriginal,
  needsRoleOfType,
} from '../operation-roles.ts';
import { presentOperation, startOperationReference } from '../schemas/operation.ts';
import { databaseParams, operationParams, operationWaitQuery } from '../schemas/parameters.ts';
import { databasesPath, operationsPath, sendOperation } from './respond.ts';

const listQuerySchema = listQuery({
  type: Type.Optional(oneOf('Only operations of this type.', Object.values(OperationType))),
});

const rotations: readonly OperationType[] = [
  OperationType.RotateCredentials,
  OperationType.RotateReadOnlyCredentials,
];

export function databaseOperationRoutes(server: ApiServer, deps: DatabaseDeps): void {
  server.post(`${databasesPath}/:id/operations`, {
    config: {
      action: 'database.operate',
      role: 'responder',
      furtherRole: needsRoleOfType,
      target: { kind: 'database', name: 'path.id' },
      previews: whileOpenWithoutBackups,
    },
    schema: {
      operationId: 'startDatabaseOperation',
      summary: 'Start an operation on a database',
      description:
        'Operations run one at a time, in order. `status` and `reason` show the result of each one. Responders can start restart, resume, backup, grow and resize. The others need a deployer.',
      params: databaseParams,
      querystring: operationWaitQuery,
      headers: changeHeaders,
      body: startOperationReference,
      response: acceptedResponses,
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      const { target, body } = request;
      return sendOperation(reply, await startOperation(deps, command, target.name, body));
    },
  });

  server.get(`${databasesPath}/:id/operations`, {
    config: {
      action: 'database.operations',
      role: 'reader',
      target: { kind: 'database', name: 'path.id' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'listDatabaseOperations',
      summary: 'List the operations on a database',
      description: 'Newest first.',
      params: databaseParams,
      querystring: listQuerySchema,
      response: {
        200: jsonResponse('A page of operations.', 'DatabaseOperationList'),
        ...problemResponses('not-found', 'invalid-cursor', 'cursor-filter-mismatch'),
      },
    },
    handler: async (request) => {
      const database = await requireDatabase(deps, request.caller, request.target.name);
      const { projected, unsettled } = await deps.databases.readQueue(database);
      const { id } = database;
      return readPage(
        request,
        `operations of ${id}`,
        (scope, filters, page) => deps.databases.listOperations(scope, id, filters, page),
        (it) => ({
          ...presentOperation(addWaitReason(it, unsettled, database)),
          canRetry: it.endedAt !== null && it.status !== 'done' && !findConflict(it, projected),
        }),
      );
    },
  });

  server.get(`${operationsPath}/:id`, {
    config: {
      action: 'operation.read',
      role: 'reader',
      target: { kind: 'operation', name: 'path.id' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'getOperation',
      summary: 'Get an operation',
      params: operationParams,
      querystring: operationWaitQuery,
      response: {
        200: jsonResponse('The operation.', 'DatabaseOperation'),
        ...problemResponses('not-found'),
      },
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      const operation = presentOperation(await readOperation(deps, command, request.target.name));
      if (!rotations.includes(operation.type)) return operation;
      const restarts = await deps.listRestarts(toScope(request.caller), operation.id);
      return { ...operation, restarts };
    },
  });

  server.post(`${operationsPath}/:id/cancel`, {
    config: {
      action: 'operation.cancel',
      role: 'responder',
      furtherRole: needsOwnerIfDeletionWaits.bind(null, deps),
      target: { kind: 'operation', name: 'path.id' },
      previews: 'while-open',
    },
    schema: {
      operationId: 'cancelOperation',
      summary: 'Cancel an operation',
      description:
        "Possible until the operator starts it, and again once it has run for two minutes. A backup can always be cancelled. A started create, update or delete can't (409). A backup that a deletion waits for needs an owner.",
      params: operationParams,
      headers: createHeaders,
      body: emptyBody,
      response: {
        202: jsonResponse(
          'The operation will be `cancelled`, unless the operator starts or finishes it first.',
          'DatabaseOperation',
        ),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const operation = await cancelOperation(deps, request.caller, request.target.name);
      return reply.code(202).send(presentOperation(operation));
    },
  });

  server.post(`${operationsPath}/:id/retry`, {
    config: {
      action: 'operation.retry',
      role: 'responder',
      furtherRole: needsRoleOfOriginal.bind(null, deps),
      target: { kind: 'operation', name: 'path.id' },
      previews: 'while-open',
    },
    schema: {
      operationId: 'retryOperation',
      summary: 'Retry an operation',
      description:
        'Starts a new operation with the same change, if this one did not succeed. It needs the role of the original operation.',
      params: operationParams,
      querystring: operationWaitQuery,
      headers: changeHeaders,
      body: emptyBody,
      response: acceptedResponses,
    },
    handler: async (request, reply) => {
      const command = parseCommand(request, reply);
      return sendOperation(reply, await retryOperation(deps, command, request.target.name));
    },
  });
}

const acceptedResponses = {
  200: jsonResponse('A retry: nothing new was started.', 'AcceptedOperation'),
  202: jsonResponse('Accepted.', 'AcceptedOperation'),
  ...problemResponses(
    'malformed-body',
    'not-found',
    'conflict',
    'queue-full',
    'quota-exceeded',
    'version-mismatch',
    'idempotency-payload-mismatch',
  ),
};
