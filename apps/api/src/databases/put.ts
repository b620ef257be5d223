/** Creates or updates a database. `planPut` decides, and the store accepts all of it or nothing. */
import { fail, unreachable } from '@windlass/base';
import { type PutRejection, planPut } from '@windlass/database-model';
import type { AcceptedPut, PutDatabaseInput } from '@windlass/database-store';
import { type ErrorCode, WindlassError } from '@windlass/errors';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { toScope } from '../http/caller.ts';
import { toDryRunProblems } from '../http/dry-run.ts';
import { scheduleProblem } from './backups.ts';
import { findOffer } from './catalogue.ts';
import { acceptance, parseIfVersion } from './change.ts';
import { getRequestedFields, prepareCreation } from './create.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { toRejectionError } from './errors.ts';
import { sendPut } from './routes/respond.ts';
import type { CreateDatabaseBody } from './schemas/database.ts';
import type { DatabaseDryRun, PutQuery } from './schemas/put.ts';

/** @param body with the name from the path */
export async function putDatabase(
  deps: DatabaseDeps,
  request: FastifyRequest,
  reply: FastifyReply,
  query: PutQuery,
  body: CreateDatabaseBody,
): Promise<FastifyReply> {
  const preconditions = parsePreconditions(request);
  const put = async (isDryRun: boolean) => {
    const outcome = await deps.databases.putDatabase({
      ...acceptance(deps, request, 'PUT DATABASE', body),
      ...(await prepare(deps, request, body)),
      ...preconditions,
      name: body.name,
      openOperationsMax: deps.openOperationsMax,
      deletionProtection: body.deletionProtection ?? null,
      isDryRun,
    });
    if (!('added' in outcome)) throw toRejectionError(outcome, body.name);
    return outcome;
  };
  if (query.dryRun !== undefined) return reply.send(await toDryRun(put(true)));
  return sendPut(deps, request, reply, await put(false), query);
}

/** Does the part that needs the cluster, so that no row is locked meanwhile. */
async function prepare(
  deps: DatabaseDeps,
  request: FastifyRequest,
  body: CreateDatabaseBody,
): Promise<Pick<PutDatabaseInput, 'creation' | 'plan'>> {
  const existing = await deps.databases.getDatabase(toScope(request.caller), body.name);
  const { creation, offer } =
    existing === null
      ? await prepareCreation(deps, request, body)
      : {
          creation: null,
          offer: body.version === undefined ? null : await findOffer(deps.kube, existing),
        };
  const schedule = scheduleProblem(body.backupSchedule);
  if (schedule !== null) throw toError({ kind: 'invalid', problems: [schedule] });
  const requested = {
    engine: body.engine,
    namespace: body.namespace ?? null,
    backup: body.restore?.backup ?? null,
    spec: getRequestedFields(body),
  };
  return {
    creation,
    // Also needed for a free name, because another call may take it first.
    plan: (target) => {
      const planned = planPut(target, requested, offer?.offers ?? null);
      return planned.ok ? planned : fail(toError(planned.error));
    },
  };
}

function toError(rejection: PutRejection): WindlassError {
  switch (rejection.kind) {
    case 'invalid':
      return new WindlassError(
        'validation-failed',
        'This change of the database is not possible.',
        {
          fields: rejection.problems,
        },
      );
    case 'halted':
      return new WindlassError('conflict', 'The database is halted. Resume it first.');
    case 'no-operator':
      return new WindlassError(
        'conflict',
        'The database has no operator yet. Change backupSchedule when it has been created.',
      );
    default:
      return unreachable(rejection);
  }
}

function parsePreconditions(
  request: FastifyRequest,
): Pick<PutDatabaseInput, 'ifExists' | 'ifVersion'> {
  const { 'if-match': ifMatch, 'if-none-match': ifNoneMatch } = request.headers;
  if (ifNoneMatch === undefined) {
    return { ifExists: ifMatch === undefined ? null : true, ifVersion: parseIfVersion(request) };
  }
  if (ifNoneMatch.trim() === '*' && ifMatch === undefined) {
    return { ifExists: false, ifVersion: null };
  }
  throw new WindlassError('validation-failed', 'If-None-Match must be *, without If-Match.', {
    fields: [{ field: 'header.if-none-match', message: "must be *, and can't have an If-Match" }],
  });
}

/** As for deployments, a dry run lists these refusals as problems. Others are errors as usual. */
const listedCodes: readonly ErrorCode[] = [
  'validation-failed',
  'policy-violation',
  'quota-exceeded',
  'identifier-taken',
  'conflict',
];

async function toDryRun(tried: Promise<AcceptedPut>): Promise<DatabaseDryRun> {
  try {
    const { added, settings } = await tried;
    const operations = added.map(({ type, change }) => ({ type, change }));
    return { valid: true, problems: [], operations, settings };
  } catch (error) {
    if (!(error instanceof WindlassError) || !listedCodes.includes(error.code)) throw error;
    return { valid: false, problems: toDryRunProblems(error), operations: [], settings: {} };
  }
}
