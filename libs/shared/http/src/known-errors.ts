/** Converts errors from handlers, plugins, Fastify and Node into errors of the registry. */
import { type ErrorCode, isTransient, WindlassError } from '@windlass/errors';
import type { FastifyError, FastifyRequest } from 'fastify';
import type { HttpLimits } from './limits.ts';
import { listSchemaProblems, toValidationError } from './request-problems.ts';

/** Default of Retry-After. */
export const retryAfterMsDefault = 1_000;

type Known = { readonly code: ErrorCode; readonly detail: string };

/** Errors of Fastify and its plugins that the client has caused. */
const frameworkErrors: Readonly<Record<string, Known>> = {
  FST_ERR_BAD_URL: { code: 'malformed-request', detail: 'The encoding of the path is not valid.' },
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: {
    code: 'malformed-body',
    detail: 'The length of the body does not match Content-Length.',
  },
  FST_ERR_CTP_INVALID_MEDIA_TYPE: {
    code: 'unsupported-media-type',
    detail: 'Bodies must be application/json.',
  },
  FST_ERR_ROUTE_MISSING_CONTENT_TYPE: {
    code: 'unsupported-media-type',
    detail: 'Bodies must be application/json.',
  },
  FST_ERR_NOT_FOUND: { code: 'not-found', detail: 'The resource does not exist.' },
};

/** The code for a 4xx status if nothing else is known about the error. */
const codeByStatus: Readonly<Record<number, ErrorCode>> = {
  401: 'unauthenticated',
  403: 'forbidden',
  404: 'not-found',
  405: 'method-not-allowed',
  406: 'not-acceptable',
  408: 'request-timeout',
  409: 'conflict',
  412: 'version-mismatch',
  413: 'body-too-large',
  414: 'uri-too-long',
  415: 'unsupported-media-type',
  417: 'expectation-failed',
  429: 'rate-limited',
  431: 'headers-too-large',
};

/** The error for the response. Unexpected errors become `internal`, with their cause. */
export function toWindlassError(
  error: unknown,
  request: FastifyRequest | null,
  limits: HttpLimits,
): WindlassError {
  if (error instanceof WindlassError) return error;
  if (isFastifyError(error)) {
    if (error.validation !== undefined && request !== null) {
      return toValidationError(listSchemaProblems(request, limits), limits);
    }
    const bodyBytesMax = request?.routeOptions.bodyLimit ?? limits.bodyBytesMax;
    const limited = toLimitError(error, { ...limits, bodyBytesMax });
    if (limited !== null) return limited;
    const known = frameworkErrors[error.code];
    if (known !== undefined) return new WindlassError(known.code, known.detail, { cause: error });
    const status = error.statusCode ?? 500;
    if (status >= 400 && status < 500) {
      const code = codeByStatus[status] ?? 'malformed-request';
      return new WindlassError(code, 'The request was rejected.', { cause: error });
    }
  }
  if (isTransient(error)) {
    const detail = 'A service that Windlass depends on is unavailable. Try again later.';
    const retryAfterMs = retryAfterMsDefault;
    return new WindlassError('unavailable', detail, { cause: error, retryAfterMs });
  }
  return new WindlassError('internal', 'unexpected error', { cause: error });
}

function toLimitError(error: FastifyError, limits: HttpLimits): WindlassError | null {
  if (error.code === 'FST_ERR_CTP_BODY_TOO_LARGE') {
    const limit = limits.bodyBytesMax;
    return new WindlassError('body-too-large', `The body is longer than ${limit} bytes.`, {
      fields: [{ field: 'body', message: `must have at most ${limit} bytes`, limit }],
    });
  }
  if (error.code === 'FST_ERR_MAX_PARAM_LENGTH') {
    const limit = limits.paramLengthMax;
    return new WindlassError('uri-too-long', `A path segment is longer than ${limit} characters.`, {
      fields: [
        { field: 'path', message: `must have segments of at most ${limit} characters`, limit },
      ],
    });
  }
  return null;
}

function isFastifyError(error: unknown): error is FastifyError {
  return error instanceof Error && ('statusCode' in error || 'validation' in error);
}
