/** The JSON Schema of the files of `windlass apply`, for editors and for the command line itself. */
import { isObject } from '@windlass/base';
import { databaseNameSchema } from '../databases/schemas/fields.ts';
import { putDatabaseSchema } from '../databases/schemas/put.ts';
import { podSchemas } from '../deployments/schemas/pod.ts';
import { identifierSchema, putBodySchema } from '../deployments/schemas/request.ts';

type Body = { readonly properties: object; readonly required?: readonly string[] };

export function formatFileSchema(): string {
  const schema = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'A document for windlass apply',
    anyOf: [{ $ref: 'deployment#' }, { $ref: 'database#' }],
    definitions: {
      deployment: toDocumentSchema('deployment', identifierSchema, putBodySchema),
      database: toDocumentSchema('database', databaseNameSchema, putDatabaseSchema),
      ...Object.fromEntries(podSchemas.map(({ $id, ...type }) => [$id, type])),
    },
  };
  return `${JSON.stringify(schema, toFileValue, 2)}\n`;
}

function toDocumentSchema(kind: string, name: object, { properties, required = [] }: Body) {
  return {
    type: 'object',
    additionalProperties: false,
    required: [kind, ...required],
    properties: { [kind]: name, ...properties },
  };
}

function toFileValue(name: string, value: unknown): unknown {
  if (name === '$ref') return `#/definitions/${String(value).slice(0, -1)}`;
  if (name.startsWith('x-')) return undefined;
  // The command line reads `value: 8080` as text, so editors must not mark it.
  const types = isObject(value) && !('enum' in value) ? [value['type']].flat() : [];
  const isText = types.includes('string') && !types.includes('integer');
  return isText ? { ...Object(value), type: [...types, 'number', 'boolean'] } : value;
}
