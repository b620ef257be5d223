/** The responses in the OpenAPI document: a named schema, headers, and the errors. */
import { type ErrorCode, getErrorEntry, problemMediaType } from '@windlass/errors';
import { type TUnsafe, Type } from 'typebox';
import { nextSteps } from './diagnosis.ts';

export const problemSchema = Type.Object(
  {
    type: Type.String({ format: 'uri', description: 'Identifies the kind of problem.' }),
    title: Type.String(),
    status: Type.Integer(),
    detail: Type.String({ description: 'What is wrong in this case.' }),
    instance: Type.String({ description: 'Path of the request.' }),
    code: Type.String({ description: 'Identifies the error. It is the last part of `type`.' }),
    errors: Type.Array(
      Type.Object({
        field: Type.String(),
        message: Type.String(),
        limit: Type.Optional(
          Type.Unsafe<number | string>({
            type: ['number', 'string'],
            description: 'The limit that was exceeded.',
          }),
        ),
      }),
      { description: 'All invalid fields.' },
    ),
    next: Type.Optional(nextSteps),
  },
  {
    $id: 'Problem',
    additionalProperties: true,
    description: 'A problem document (RFC 9457).',
    examples: [
      {
        type: 'https://windlass.dev/problems/validation-failed',
        title: 'The request is not valid',
        status: 400,
        detail: 'One field is not valid.',
        instance: '/api/v1/deployments/requests/create',
        code: 'validation-failed',
        errors: [{ field: 'replicas', message: 'must be at most 1000', limit: 1000 }],
      },
    ],
  },
);

type Header = { readonly type: 'string'; readonly description: string };
type Headers = Readonly<Record<string, Header>>;

export const responseHeader = (description: string): Header => ({ type: 'string', description });

export const tagHeader = { ETag: responseHeader('Version of the returned resource.') };

export type SchemaReference = { readonly $ref: string };

/** OpenAPI's description of a response with a JSON body. */
export type JsonResponse<Schema> = {
  readonly description: string;
  readonly headers?: Headers;
  readonly content: { readonly 'application/json': { readonly schema: Schema } };
};

/** A response whose body has a named schema. */
export function jsonResponse(
  description: string,
  schemaName: string,
  headers: Headers = {},
): JsonResponse<SchemaReference> {
  return {
    description,
    ...(Object.keys(headers).length === 0 ? {} : { headers }),
    content: { 'application/json': { schema: { $ref: `${schemaName}#` } } },
  };
}

type EventStreamContent = { readonly 'text/event-stream': { readonly schema: TUnsafe } };

/** For `content`. The schema describes each event of the stream, as OpenAPI 3.2 does with `itemSchema`. */
export function eventStreamContent(event: string, data: string): EventStreamContent {
  const properties = {
    event: { type: 'string', description: event },
    data: { type: 'string', description: data },
    id: { type: 'string', description: 'The position after this event.' },
    retry: { type: 'integer', description: 'Milliseconds to wait before reconnecting.' },
  };
  const description = 'One server-sent event. The stream has any number of them.';
  return {
    'text/event-stream': {
      schema: Type.Unsafe<unknown>({ type: 'object', description, properties }),
    },
  };
}

type EmptyResponse = {
  readonly description: string;
  readonly type: string;
};

export function emptyResponse(description: string): EmptyResponse {
  return { description, type: 'null' };
}

/** Errors that any authenticated request can get. */
const common: readonly ErrorCode[] = [
  'validation-failed',
  'unauthenticated',
  'rate-limited',
  'unavailable',
];

type ProblemResponse = {
  readonly description: string;
  readonly content: { readonly [problemMediaType]: { readonly schema: SchemaReference } };
};

/** The errors of an endpoint, grouped by status. All of them are problem documents. */
export function problemResponses(...codes: readonly ErrorCode[]): Record<string, ProblemResponse> {
  const all = new Set([...common, ...codes]);
  const byStatus = Map.groupBy(all, (code) => getErrorEntry(code).status);
  return Object.fromEntries(
    [...byStatus].map(([status, statusCodes]) => [
      status,
      {
        description: statusCodes.map((code) => `${code}: ${getErrorEntry(code).title}.`).join(' '),
        content: { [problemMediaType]: { schema: { $ref: 'Problem#' } } },
      },
    ]),
  );
}
