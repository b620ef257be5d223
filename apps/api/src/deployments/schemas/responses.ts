/** The responses about a request, in the OpenAPI document. */
import {
  type JsonResponse,
  jsonResponse,
  problemResponses,
  responseHeader,
  type SchemaReference,
} from '../../common/http/schemas/responses.ts';

/** Headers of all responses about one request. */
export const requestHeaders = {
  ETag: responseHeader('Version of the request, for If-Match and If-None-Match.'),
  'X-Request-ID': responseHeader('The ID for safe retries of this request.'),
};

export const acceptedHeaders = {
  ...requestHeaders,
  Location: responseHeader('The URL of the request, relative to the URL that was called.'),
  'Retry-After': responseHeader('Seconds to wait before you check again.'),
};

export const changeProblems = [
  'malformed-body',
  'not-found',
  'deletion-in-progress',
  'queue-full',
  'conflict',
  'unsafe-change',
  'version-mismatch',
  'idempotency-payload-mismatch',
  'policy-violation',
  'quota-exceeded',
  'body-too-large',
  'unsupported-media-type',
] as const;

/** The responses to all changes of a request: PATCH, DELETE and the operations. */
export const changeResponses = {
  200: requestOrDryRun('A retry: the existing request. With dryRun: what would happen.'),
  202: jsonResponse('A new revision was accepted.', 'DeploymentRequest', acceptedHeaders),
  ...problemResponses(...changeProblems),
};

/** A retry returns the request. With `dryRun`, the body is the result of the dry run. */
export function requestOrDryRun(description: string): JsonResponse<{ anyOf: SchemaReference[] }> {
  const anyOf = [{ $ref: 'DeploymentRequest#' }, { $ref: 'DryRun#' }];
  return {
    description,
    headers: requestHeaders,
    content: { 'application/json': { schema: { anyOf } } },
  };
}
