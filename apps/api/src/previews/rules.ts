/** What a request may not do in a namespace that is lent to a preview. Pure. */
import { qualifyName, shortName, splitIdentifier } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { FastifyRequest } from 'fastify';
import { findNamedNamespace } from '../common/http/claimant.ts';

/** The fields that matter here. A route's schema has validated them, and rejects those of others. */
export type Fields = {
  Params: { id?: string };
  Body?: {
    identifier?: string;
    name?: string;
    type?: string;
    backupSchedule?: string | null;
    restore?: object;
  } | null;
};
export type Request = FastifyRequest<Fields>;

const adoptions = ['adoptDeployment', 'unadoptDeployment', 'adoptDatabase', 'unadoptDatabase'];

/** @throws WindlassError `conflict` for a restriction; `validation-failed` for a wrong name */
export function checkPreviewRules(request: Request, namespace: string): void {
  const restriction = findRestriction(request);
  if (restriction !== null) throw new WindlassError('conflict', restriction);
  // Plain names are global, so a preview's `web` would take that name from production.
  const created = findNameToCreate(request);
  if (created === null || splitIdentifier(created.name).namespace === namespace) return;
  const message = `must be ${qualifyName(shortName(created.name), namespace)}`;
  throw new WindlassError('validation-failed', 'In a preview, a name must include its namespace.', {
    fields: [{ field: created.field, message }],
  });
}

/** Why no preview can do this; null if it can. */
export function findRestriction({ routeOptions, body }: Request): string | null {
  if (adoptions.includes(routeOptions.schema?.operationId ?? '')) {
    return 'Nothing can be adopted or unadopted in a preview, because its cleanup deletes exactly what it has created.';
  }
  if (body?.type === 'backup' || typeof body?.backupSchedule === 'string') {
    return "A preview's databases can't have backups, because the next preview could restore them.";
  }
  return null;
}

/** Null if the request names no namespace. */
export function findChangedNamespace(request: Request): string | null {
  const name = findNameToCreate(request)?.name ?? '';
  return splitIdentifier(name).namespace ?? findNamedNamespace(request);
}

function findNameToCreate({ routeOptions, params, body }: Request) {
  switch (routeOptions.schema?.operationId ?? '') {
    case 'createDeploymentRequest':
      return { field: 'identifier', name: body?.identifier ?? '' };
    case 'createDatabase':
      return { field: 'name', name: body?.name ?? '' };
    case 'putDeployment':
    case 'putDatabase':
      return { field: 'path.id', name: params.id ?? '' };
    default:
      return null;
  }
}
