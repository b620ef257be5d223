/** Step 1 of apply-file.ts: authorizes each document as if it were a request to its own route. */
import { mapConcurrently } from '@windlass/base';
import { type FileDocument, sortDocuments } from '@windlass/deployment-model';
import type { WindlassError } from '@windlass/errors';
import type { FastifyRequest } from 'fastify';
import { toRejection } from '../audit/rejections-hook.ts';
import type { Caller } from '../common/http/caller.ts';
import { toDryRunProblems } from '../common/http/dry-run.ts';
import { keepNamespace } from '../common/http/target.ts';
import { putDatabaseRoute } from '../databases/routes/create.ts';
import type { CreateDatabaseBody } from '../databases/schemas/database.ts';
import { deleteDeploymentRoute } from '../deployments/routes/change.ts';
import { putDeploymentRoute } from '../deployments/routes/create.ts';
import type { PutBody } from '../deployments/schemas/request.ts';
import { readFacts } from '../tenancy/authorization/authorize.ts';
import { decide, type Facts } from '../tenancy/authorization/decide.ts';
import type { Declaration } from '../tenancy/authorization/declaration.ts';
import type { FileDeps } from './dependencies.ts';
import { fileLimits } from './limits.ts';
import { toDocumentError, toFileError } from './rejections.ts';
import type { FileBody } from './schemas.ts';

/** The result of one authorization. */
export type Permit = {
  /** With the scope for this part of the request. */
  readonly caller: Caller;
  readonly facts: Facts;
  /** For the audit trail. */
  readonly action: string;
};

export type Document = FileDocument &
  Permit & {
    readonly source: string | null;
    /** Set if it is a deployment, and valid. */
    readonly spec: PutBody | null;
    /** Set if it is a database, and valid. */
    readonly database: CreateDatabaseBody | null;
    /** Why it is not valid. */
    readonly error: WindlassError | null;
  };

type Request = Pick<FastifyRequest, 'caller' | 'method' | 'headers'>;
type Route = Declaration & { readonly action: string };
type Denial = { readonly error: WindlassError };

const routes = { deployment: putDeploymentRoute, database: putDatabaseRoute };

/**
 * Returns them in the order of `sortDocuments`.
 *
 * @param errors from `validateDocuments`
 * @throws WindlassError if any document is denied, or if they have no order
 */
export async function authorizeDocuments(
  deps: FileDeps,
  request: Request,
  { documents }: FileBody,
  errors: readonly (WindlassError | null)[],
): Promise<Document[]> {
  const results = await mapConcurrently(documents, fileLimits.documentsAtOnceMax, (sent, index) =>
    authorizeDocument(deps, request, sent, { index, error: errors[index] ?? null }),
  );
  const denied = results.flatMap((each, index) =>
    'facts' in each ? [] : { index, problems: toDryRunProblems(each.error) },
  );
  if (denied.length > 0) throw toFileError(denied);
  const sorted = sortDocuments(results.filter((each) => 'facts' in each));
  if (sorted.ok) return sorted.value;
  const byIndex = Map.groupBy(sorted.error, ({ index }) => index);
  const rejected = [...byIndex].map(([index, found]) => {
    const problems = found.map(({ field, message }) => ({
      code: 'validation-failed',
      field,
      message,
    }));
    return { index, problems };
  });
  throw toFileError(rejected);
}

/** For `assumeDeleted`. @throws WindlassError if the caller may not delete one of them */
export function authorizeDeletions(
  deps: FileDeps,
  request: Request,
  names: readonly string[],
): Promise<Permit[]> {
  return mapConcurrently(names, fileLimits.documentsAtOnceMax, async (name) => {
    const permit = await authorize(deps, request, deleteDeploymentRoute, name, {});
    if ('error' in permit) throw permit.error;
    return permit;
  });
}

async function authorizeDocument(
  deps: FileDeps,
  request: Request,
  sent: FileBody['documents'][number],
  { index, error }: Pick<Document, 'index' | 'error'>,
): Promise<Document | Denial> {
  const { kind, dependsOn = [], source = null } = sent;
  // Whether it is in a preview only shows now, and a preview would deny a schedule.
  const forPreview = kind === 'database' ? omitBackups(sent.body) : sent.body;
  const permit = await authorize(deps, request, routes[kind], sent.name, forPreview);
  if ('error' in permit) return permit;
  const { target } = permit.facts;
  const { name } = target;
  const namespace = target.namespace ?? deps.deployments.defaultNamespace;
  const document = { ...permit, index, kind, name, namespace, dependsOn, source };
  if (error !== null) return { ...document, spec: null, database: null, error };
  try {
    const chosen = permit.caller.previewId === undefined ? sent.body : forPreview;
    const body = keepNamespace(sent.name, { target, body: chosen });
    return { ...document, ...toTypedBody(kind, name, body), error: null };
  } catch (thrown) {
    return { ...document, spec: null, database: null, error: toDocumentError(thrown) };
  }
}

function toTypedBody(kind: Document['kind'], name: string, body: object) {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- `validateDocuments` has checked it
  const validated = body as PutBody & CreateDatabaseBody;
  if (kind === 'deployment') return { spec: validated, database: null };
  return { spec: null, database: { ...validated, name } };
}

/** A file's backups are meant for production. */
function omitBackups(body: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const { verifyEveryDays: _verifyEveryDays, ...fields } = body;
  return { ...fields, backupSchedule: null };
}

async function authorize(
  deps: FileDeps,
  { caller, method, headers }: Request,
  route: Route,
  name: string,
  body: object,
): Promise<Permit | Denial> {
  const part = { caller, method, headers, params: { id: name }, query: {}, body };
  const facts = await readFacts(deps.authorization, route, part);
  const decision = decide(caller, facts);
  const permit = { caller, facts, action: route.action };
  if (decision.ok) return { ...permit, caller: decision.value };
  auditRejection(deps, permit, decision.error);
  return { error: toDocumentError(decision.error) };
}

export function auditRejection(
  { rejections }: FileDeps,
  permit: Permit,
  error: WindlassError,
): void {
  rejections.record(toRejection(permit.caller, permit.action, permit.facts.target, error));
}
