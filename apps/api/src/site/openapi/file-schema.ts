/** The JSON Schema of the files of `windlass apply`, for editors and for the command line itself. */
import { isObject } from '@windlass/base';
import { databaseNameSchema } from '../../databases/schemas/fields.ts';
import { putDatabaseSchema } from '../../databases/schemas/put.ts';
import { podSchemas } from '../../deployments/schemas/pod.ts';
import { identifierSchema, putBodySchema } from '../../deployments/schemas/request.ts';
import { files } from '../../deployments/schemas/spec.ts';
import { dependsOnSchema } from '../../files/schemas.ts';

type Body = {
  readonly properties: Readonly<Record<string, unknown>>;
  readonly required?: readonly string[];
};

const documents = [{ $ref: 'deployment#' }, { $ref: 'database#' }];

const list = {
  type: 'object',
  additionalProperties: false,
  required: ['items'],
  properties: {
    shared: { description: 'Any YAML anchors, which the items merge in with `<<: *name`.' },
    items: { type: 'array', items: { anyOf: documents } },
  },
};

/** The command line replaces `from` with `content`. */
const from = { type: 'string', description: 'A local text file, relative to this file.' };
const file = {
  ...files.items,
  required: ['path'],
  properties: { ...files.items.properties, from },
  oneOf: [{ required: ['content'] }, { required: ['from'] }],
};
const deployment = {
  ...putBodySchema,
  properties: {
    ...putBodySchema.properties,
    files: { ...files, items: file },
    dependsOn: dependsOnSchema,
  },
};

/** A value with `${KEY}` can only be checked after `--set` has replaced it. */
const placeholder = String.raw`\$\{[\w.-]+\}`;

export function formatFileSchema(): string {
  const schema = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'A document for windlass apply',
    anyOf: [...documents, list],
    definitions: {
      deployment: toDocumentSchema('deployment', identifierSchema, deployment),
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
  if (!isObject(value)) return value;
  const types = [value['type']].flat();
  const hasNoText = !types.includes('string') && (types[0] === 'integer' || types[0] === 'boolean');
  if (hasNoText) return { ...value, type: [...types, 'string'], pattern: placeholder };
  if (!types.includes('string') && name !== 'propertyNames') return value;
  const { enum: values, pattern, maxLength, ...rest } = value;
  // The command line reads `value: 8080` as text, so editors must not mark it.
  const isText = types.includes('string') && !types.includes('integer') && values === undefined;
  const type = isText ? [...types, 'number', 'boolean'] : value['type'];
  const rules = { enum: values, pattern, maxLength };
  if (Object.values(rules).every((rule) => rule === undefined)) return { ...rest, type };
  return { ...rest, type, anyOf: [rules, { pattern: placeholder }] };
}
