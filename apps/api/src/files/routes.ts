/** The endpoints for files. Read next: apply-file.ts. */
import { newUuid } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { defaultHttpLimits } from '@windlass/http';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { ApiServer } from '../common/http/api-server.ts';
import { type Caller, toScope } from '../common/http/caller.ts';
import { toClaimant } from '../common/http/claimant.ts';
import { parseCommand } from '../common/http/parse-command.ts';
import { toRelativeUrl } from '../common/http/relative-url.ts';
import { createHeaders } from '../common/http/schemas/parameters.ts';
import { jsonResponse, problemResponses } from '../common/http/schemas/responses.ts';
import { createSlotQueue, type SlotQueue } from '../common/http/slot-queue.ts';
import { createSlots, describeLimit, type Slots } from '../common/http/slots.ts';
import { type Command, toWriteContext } from '../common/use-cases/command.ts';
import { payloadMismatch } from '../common/use-cases/errors.ts';
import { runCounted } from '../previews/count-changes.ts';
import { applyFile } from './apply-file.ts';
import { authorizeDeletions, authorizeDocuments, type Permit } from './authorize-documents.ts';
import type { FileDeps } from './dependencies.ts';
import { fileLimits } from './limits.ts';
import { planFile } from './plan-file.ts';
import { presentDryRun, presentFile } from './present.ts';
import { isVisible, readFile, readProgress } from './read-file.ts';
import {
  applyQuery,
  type FileBody,
  fileBodyReference,
  fileParams,
  fileWaitQuery,
} from './schemas.ts';
import type { FileRequest } from './types.ts';
import { bodiesSchema, validateDocuments } from './validate-documents.ts';

const filesPath = '/api/v1/files';

const unchangedOrDryRun = {
  description: 'Nothing to change, or a retry. With dryRun: what would happen.',
  content: {
    'application/json': { schema: { anyOf: [{ $ref: 'AppliedFile#' }, { $ref: 'FileDryRun#' }] } },
  },
};

export function fileRoutes(server: ApiServer, deps: FileDeps): void {
  const largeBodies = createSlots(fileLimits.largeBodies);
  const transactions = createSlotQueue(fileLimits.transactions);
  server.post(filesPath, {
    bodyLimit: fileLimits.bodyBytesMax,
    config: {
      role: 'deployer',
      target: { kind: 'none' },
      previews: 'while-open',
      jsonValuesMax: fileLimits.jsonValuesMax,
    },
    schema: {
      operationId: 'applyFile',
      summary: 'Apply deployments and databases together',
      description:
        'Accepts all documents or none, and then finishes them without the client. Each needs the same role as its PUT. A rejection lists the problems of all documents: in `errors`, and with their codes in `documents`. A 503 with `checked: false` has accepted nothing, because the cluster could not check the file.',
      querystring: applyQuery,
      headers: createHeaders,
      body: fileBodyReference,
      response: {
        200: unchangedOrDryRun,
        202: jsonResponse('Accepted.', 'AppliedFile'),
        ...problemResponses(
          'malformed-body',
          'forbidden',
          'not-found',
          'conflict',
          'identifier-taken',
          'deletion-in-progress',
          'queue-full',
          'quota-exceeded',
          'refused-by-kubernetes',
          'foreign-object',
          'idempotency-payload-mismatch',
          'policy-violation',
          'body-too-large',
          'unsupported-media-type',
        ),
      },
    },
    preParsing: async (request, reply) => limitLargeBodies(largeBodies, request, reply),
    handler: async (request, reply) => {
      const file = await toFileRequest(deps, request, parseCommand(request, reply), request.body);
      const limited = withTurns(deps, transactions, request.caller);
      const respond = () => respondToFile(limited, file, reply);
      return countInPreviews(deps, request.caller, file.documents, respond);
    },
  });

  server.get(`${filesPath}/:id`, {
    config: { role: 'reader', target: { kind: 'none' }, previews: 'allowed' },
    schema: {
      operationId: 'getFile',
      summary: 'Get the progress of a file',
      description:
        'You must be able to read all its documents. A file is kept for 30 days, unless the history of a document is deleted, as when a preview ends.',
      params: fileParams,
      querystring: fileWaitQuery,
      response: { 200: jsonResponse('The file.', 'AppliedFile'), ...problemResponses('not-found') },
    },
    handler: async (request, reply) => {
      const progress = await readFile(deps, parseCommand(request, reply), request.params.id);
      return presentFile(progress, request.caller.teams);
    },
  });
}

async function toFileRequest(
  deps: FileDeps,
  request: FastifyRequest,
  command: Command,
  body: FileBody,
): Promise<FileRequest> {
  const { documents: sent, assumeDeleted = [] } = body;
  if (assumeDeleted.length > 0 && !command.isDryRun) {
    const fields = [{ field: 'assumeDeleted', message: 'is only allowed with dryRun=server' }];
    throw new WindlassError('validation-failed', 'The body is not valid.', { fields });
  }
  await deps.countRequests(request, sent.length + assumeDeleted.length - 1);
  const errors = validateDocuments(body, request.compileValidationSchema(bodiesSchema, 'body'));
  return {
    command,
    key: command.idempotencyKey ?? newUuid(),
    payloadHash: toWriteContext(command, 'POST FILE', body).payloadHash,
    documents: await authorizeDocuments(deps, request, body, errors),
    deletions: await authorizeDeletions(deps, request, assumeDeleted),
    sources: body.sources ?? sent.flatMap(({ source }) => source ?? []),
    allowUnchecked: body.allowUnchecked ?? false,
    runJobs: body.runJobs ?? null,
  };
}

async function respondToFile(deps: FileDeps, file: FileRequest, reply: FastifyReply) {
  const { caller, isDryRun } = file.command;
  if (isDryRun) return presentDryRun(await planFile(deps, file));
  const { record, documents } = await applyFile(deps, file);
  const progress = await readProgress(deps, record);
  // A user who has left the team must not read the file with an old key.
  if (!isVisible(toScope(caller), progress)) throw payloadMismatch();
  reply
    .code(documents.some(({ changed }) => changed) ? 202 : 200)
    .header('location', toRelativeUrl(reply.request, `${filesPath}/${record.id}`))
    .header('x-request-id', record.idempotencyKey);
  return presentFile(progress, caller.teams, documents);
}

/** The hook for all routes only counts the preview of `X-Preview-ID`. */
function countInPreviews<Value>(
  deps: FileDeps,
  { previewId: counted }: Caller,
  permits: readonly Permit[],
  run: () => Promise<Value>,
): Promise<Value> {
  const next = permits.find(({ caller }) => ![undefined, counted].includes(caller.previewId));
  if (next === undefined) return run();
  const others = permits.filter(({ caller }) => caller.previewId !== next.caller.previewId);
  const runOthers = () => countInPreviews(deps, next.caller, others, run);
  return runCounted(deps.previews, next, runOthers).then((result) => {
    if (!result.ok) throw result.error;
    return result.value;
  });
}

/** Each transaction first waits for a slot. The limit on requests in flight bounds that queue. */
function withTurns(deps: FileDeps, turns: SlotQueue, caller: Caller): FileDeps {
  const { requests } = deps.deployments;
  const transaction: typeof requests.transaction = async (work, options) => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const release = turns.request(toClaimant(caller, null), resolve);
    await promise;
    return requests.transaction(work, options).finally(release);
  };
  return { ...deps, deployments: { ...deps.deployments, requests: { ...requests, transaction } } };
}

/** The limit on requests in flight assumes small bodies. @throws WindlassError `rate-limited` */
function limitLargeBodies(
  slots: Slots,
  { caller, headers }: FastifyRequest,
  reply: FastifyReply,
): void {
  if (Number(headers['content-length']) <= defaultHttpLimits.bodyBytesMax) return;
  const slot = slots.take(toClaimant(caller, null));
  if (!slot.ok) {
    const detail = `Too many large files are in flight. ${describeLimit(slot.error, fileLimits.largeBodies)}`;
    throw new WindlassError('rate-limited', detail, { retryAfterMs: 1_000 });
  }
  if (reply.raw.closed) slot.value();
  else reply.raw.once('close', slot.value);
}
