/** Operations on databases: start, list, get, cancel and retry. */
import { OperationType, type SpecChange } from '@windlass/database-model';
import type { DatabaseOperation, DatabaseRecord } from '@windlass/database-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { Type } from 'typebox';
import type { ApiServer } from '../../http/api-server.ts';
import { toActor, toScope } from '../../http/caller.ts';
import { listQuery, readPage } from '../../http/page.ts';
import { changeHeaders, createHeaders, emptyBody, noQuery } from '../../http/schemas/parameters.ts';
import { oneOf } from '../../http/schemas/primitives.ts';
import { jsonResponse, problemResponses } from '../../http/schemas/responses.ts';
import { findOffer } from '../catalogue.ts';
import { acceptOperation } from '../change.ts';
import { plannedDeletion, plannedOperation } from '../check-operation.ts';
import type { DatabaseDeps } from '../dependencies.ts';
import { noOperation } from '../errors.ts';
import { requireDatabase, requireOperation } from '../find.ts';
import {
  presentOperation,
  type StartOperationBody,
  startOperationReference,
} from '../schemas/operation.ts';
import { databaseParams, operationParams, operationWaitQuery } from '../schemas/parameters.ts';
import { waitForOperation } from '../wait-for-operation.ts';
import { databasesPath, operationsPath } from './respond.ts';

export const databaseOperationRoutes = [
  startOperationRoute,
  listOperationsRoute,
  getOperationRoute,
  cancelOperationRoute,
  retryOperationRoute,
];

type StartedType = StartOperationBody['type'];

/** The fields that each type changes. It needs at least one of them. */
const fieldsByType: Readonly<Record<StartedType, readonly (keyof SpecChange)[]>> = {
  scale: ['replicas'],
  resize: ['cpu', 'memory'],
  grow: ['storage'],
  update: ['version'],
  reconfigure: ['config'],
  'schedule-backups': ['backupSchedule'],
  backup: [],
  restart: [],
  'rotate-credentials': [],
  halt: [],
  resume: [],
  recreate: [],
};

const listQuerySchema = listQuery({
  type: Type.Optional(oneOf('Only operations of this type.', Object.values(OperationType))),
});

function startOperationRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'POST',
    url: `${databasesPath}/:id/operations`,
    config: { action: 'database.operate' },
    schema: {
      operationId: 'startDatabaseOperation',
      summary: 'Start an operation on a database',
      description:
        'Operations run one at a time, in order. `status` and `reason` show how each one ended.',
      tags: ['databases'],
      params: databaseParams,
      querystring: operationWaitQuery,
      headers: changeHeaders,
      body: startOperationReference,
      response: acceptedResponses,
    },
    handler: async (request, reply) => {
      const { body, params } = request;
      const change = toSpecChange(body);
      const offers =
        change.version === undefined
          ? null
          : await offersFor(deps, await requireDatabase(deps, request, params.id));
      return acceptOperation(deps, request, reply, {
        target: params.id,
        query: request.query,
        body,
        plan: plannedOperation(body.type, change, offers),
      });
    },
  });
}

function listOperationsRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'GET',
    url: `${databasesPath}/:id/operations`,
    config: { action: 'database.operations' },
    schema: {
      operationId: 'listDatabaseOperations',
      summary: 'List the operations on a database',
      description: 'Newest first.',
      tags: ['databases'],
      params: databaseParams,
      querystring: listQuerySchema,
      response: {
        200: jsonResponse('A page of operations.', 'DatabaseOperationList'),
        ...problemResponses('not-found', 'invalid-cursor', 'cursor-filter-mismatch'),
      },
    },
    handler: async (request) => {
      const { id } = await requireDatabase(deps, request, request.params.id);
      return readPage(
        request,
        `operations of ${id}`,
        (scope, filters, page) => deps.databases.listOperations(scope, id, filters, page),
        presentOperation,
      );
    },
  });
}

function getOperationRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'GET',
    url: `${operationsPath}/:id`,
    config: { action: 'operation.read' },
    schema: {
      operationId: 'getOperation',
      summary: 'Get an operation',
      tags: ['databases'],
      params: operationParams,
      querystring: operationWaitQuery,
      response: {
        200: jsonResponse('The operation.', 'DatabaseOperation'),
        ...problemResponses('not-found'),
      },
    },
    handler: async (request, reply) => {
      const operation = await requireOperation(deps, request, request.params.id);
      const seen = await waitForOperation(deps.databases, request, operation, request.query, () =>
        deps.waits.reserve(request.caller.userId),
      );
      return reply.send(presentOperation(seen));
    },
  });
}

function cancelOperationRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'POST',
    url: `${operationsPath}/:id/cancel`,
    config: { action: 'operation.cancel' },
    schema: {
      operationId: 'cancelOperation',
      summary: 'Cancel an operation that has not started',
      description: "Once the operator works on it, an operation can't be stopped (409).",
      tags: ['databases'],
      params: operationParams,
      querystring: noQuery,
      headers: createHeaders,
      body: emptyBody,
      response: {
        202: jsonResponse(
          'The operation ends as `cancelled`, unless the operator starts it first.',
          'DatabaseOperation',
        ),
        ...problemResponses('not-found', 'conflict'),
      },
    },
    handler: async (request, reply) => {
      const { caller, params } = request;
      const outcome = await deps.databases.cancelOperation(
        toScope(caller),
        params.id,
        toActor(caller),
      );
      switch (outcome.kind) {
        case 'accepted':
          deps.onCommitted(outcome.operation.database);
          return reply.code(202).send(presentOperation(outcome.operation));
        case 'not-found':
          throw noOperation(params.id);
        case 'too-late':
          throw new WindlassError('conflict', describeTooLate(outcome.operation));
        default:
          return outcome satisfies never;
      }
    },
  });
}

function retryOperationRoute(server: ApiServer, deps: DatabaseDeps): void {
  server.route({
    method: 'POST',
    url: `${operationsPath}/:id/retry`,
    config: { action: 'operation.retry' },
    schema: {
      operationId: 'retryOperation',
      summary: 'Retry an operation',
      description:
        'Starts a new operation with the same change, if this one ended without success.',
      tags: ['databases'],
      params: operationParams,
      querystring: operationWaitQuery,
      headers: changeHeaders,
      body: emptyBody,
      response: acceptedResponses,
    },
    handler: async (request, reply) => {
      const operation = await requireOperation(deps, request, request.params.id);
      if (operation.endedAt === null || operation.status === 'done') {
        const detail = `Only operations that ended without success can be retried. This one is ${operation.status}.`;
        throw new WindlassError('conflict', detail);
      }
      const { type, change, removesData, databaseId } = operation;
      return acceptOperation(deps, request, reply, {
        target: databaseId,
        query: request.query,
        body: { retry: operation.id },
        plan:
          type === OperationType.Delete
            ? plannedDeletion(removesData)
            : plannedOperation(type, change, null),
      });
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

function toSpecChange({ type, ...given }: StartOperationBody): SpecChange {
  const taken = fieldsByType[type];
  const problems: FieldProblem[] = Object.keys(given)
    .filter((field) => !taken.some((each) => each === field))
    .map((field) => ({ field, message: `must be left out, because ${type} doesn't change it` }));
  const [first] = taken;
  if (first !== undefined && taken.every((field) => !(field in given))) {
    problems.push({ field: first, message: `is required for ${type}` });
  }
  if (problems.length > 0) {
    throw new WindlassError('validation-failed', 'The operation needs other fields.', {
      fields: problems,
    });
  }
  if (type === 'halt') return { halted: true };
  if (type === 'resume') return { halted: false };
  return given;
}

async function offersFor({ kube }: DatabaseDeps, database: DatabaseRecord) {
  return (await findOffer(kube, database))?.offers ?? null;
}

function describeTooLate({ status, step, type }: DatabaseOperation): string {
  return step === 'ended'
    ? `The operation has ended: ${status}.`
    : `The operator has already started this operation (${type}), so it can't be cancelled.`;
}
