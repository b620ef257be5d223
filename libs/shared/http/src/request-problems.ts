/** Collects all problems with a request's path, query, body and headers in one list. */
import { type FieldProblem, WindlassError } from '@windlass/errors';
import type { FastifyRequest } from 'fastify';
import { type RequestPart, requestParts, toFieldProblems } from './field-problems.ts';
import type { HttpLimits } from './limits.ts';
import { findExcessValues, findUnsafeValues, isTooDeep } from './unsafe-values.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Replaces the server's limit, for a route with a `bodyLimit` of its own. */
    readonly jsonValuesMax?: number;
  }
}

/**
 * Problems that don't depend on a schema, because no route accepts such values. If there are any,
 * the problems of the schemas are added, so that the response is complete.
 *
 * @returns null if there are none; Fastify then checks the schemas
 */
export function checkUnsafeValues(
  request: FastifyRequest,
  limits: HttpLimits,
): WindlassError | null {
  const { jsonDepthMax, fieldProblemsMax } = limits;
  const { jsonValuesMax = limits.jsonValuesMax } = request.routeOptions.config;
  const excess = findExcessValues(request.body, jsonValuesMax);
  if (excess !== null) return toValidationError([excess], limits);
  const unsafe = [
    ...findUnsafeValues(request.params, requestParts.params, jsonDepthMax, fieldProblemsMax),
    ...findUnsafeValues(request.body, requestParts.body, jsonDepthMax, fieldProblemsMax),
    ...findUnsafeValues(request.query, requestParts.querystring, jsonDepthMax, fieldProblemsMax),
  ];
  if (unsafe.length === 0) return null;
  // Validators are recursive, so values that are nested too deeply must not reach them.
  const invalid = unsafe.some(isTooDeep) ? [] : listSchemaProblems(request, limits);
  const named = new Set(unsafe.map(({ field }) => field));
  return toValidationError(
    [...unsafe, ...invalid.filter(({ field }) => !named.has(field))],
    limits,
  );
}

/** The problems of all parts that have a schema. Fastify would stop at the first invalid part. */
export function listSchemaProblems(
  request: FastifyRequest,
  limits: HttpLimits,
): readonly FieldProblem[] {
  const values: Readonly<Record<RequestPart, unknown>> = {
    params: request.params,
    body: request.body,
    querystring: request.query,
    headers: request.headers,
  };
  return (['params', 'body', 'querystring', 'headers'] as const).flatMap((part) => {
    const validate = request.getValidationFunction(part);
    // ajv's validators are synchronous, and `errors` belongs to their last call.
    if (validate === undefined || validate(values[part])) return [];
    if (part === 'body' && values.body === undefined) {
      return [{ field: 'body', message: 'is required' }];
    }
    return toFieldProblems(validate.errors ?? [], part, limits.fieldProblemsMax);
  });
}

export function toValidationError(
  fields: readonly FieldProblem[],
  { fieldProblemsMax }: HttpLimits,
): WindlassError {
  const detail =
    fields.length === 1 ? 'One field is not valid.' : `${fields.length} fields are not valid.`;
  return new WindlassError('validation-failed', detail, {
    fields: fields.slice(0, fieldProblemsMax),
  });
}
