/** The parts of the OpenAPI document that don't come from the routes. */
import type { FastifyDynamicSwaggerOptions } from '@fastify/swagger';
import { isObject } from '@windlass/base';
import { type ErrorCode, getErrorEntry, problemMediaType } from '@windlass/errors';
import { runningBuild } from '@windlass/telemetry';
import type { Declaration } from '../../tenancy/authorization/declaration.ts';

/** The server can respond with these before or instead of any route. */
const serverErrors: readonly ErrorCode[] = [
  'malformed-request',
  'forbidden',
  'method-not-allowed',
  'request-timeout',
  'preview-closed',
  'body-too-large',
  'uri-too-long',
  'unsupported-media-type',
  'expectation-failed',
  'headers-too-large',
  'internal',
  'deadline',
];

const serverResponses = Object.fromEntries(
  serverErrors.map((code) => [
    code,
    {
      description: `${code}: ${getErrorEntry(code).title}.`,
      content: { [problemMediaType]: { schema: { $ref: '#/components/schemas/Problem' } } },
    },
  ]),
);

export const openapiOptions: FastifyDynamicSwaggerOptions = {
  openapi: {
    openapi: '3.1.0',
    info: {
      title: 'Windlass',
      version: runningBuild.version,
      description:
        'Creates and manages deployments and databases. The API accepts requests immediately (202), and a worker applies them asynchronously.',
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    tags: [
      { name: 'overview', description: 'Current problems and their causes.' },
      { name: 'requests', description: 'Requests to create, change or delete deployments.' },
      { name: 'deployments', description: 'Deployments and their state in the cluster.' },
      {
        name: 'operations',
        description: 'Operations on running deployments. Each one creates a new revision.',
      },
      { name: 'databases', description: 'Databases, and the operations on them.' },
      { name: 'secrets', description: 'API keys and passwords for the deployments of a team.' },
      { name: 'previews', description: 'Namespaces that are lent to pull requests.' },
      { name: 'locks', description: 'Who holds which lock, and the nodes of the lock manager.' },
      { name: 'streams', description: 'Lease consumers, their shards, and the lag.' },
      { name: 'events', description: 'Live updates.' },
      { name: 'dead letters', description: 'Changes that failed after all retries.' },
      { name: 'audit', description: 'Who changed what, and which requests were rejected.' },
      { name: 'teams', description: 'Your identity, teams and namespaces.' },
      { name: 'health', description: 'Checks that the server responds.' },
    ],
    components: {
      responses: serverResponses,
      securitySchemes: {
        userHeader: {
          type: 'apiKey',
          in: 'header',
          name: 'X-User-ID',
          description: 'Header mode: set by a trusted proxy, in UTF-8.',
        },
        bearer: { type: 'http', scheme: 'bearer', bearerFormat: 'JWT', description: 'JWT mode.' },
      },
    },
    security: [{ userHeader: [] }, { bearer: [] }],
  },
  transform: ({ schema, url, route }) => {
    const { role = 'none', roleInOpenPreview: lower } = route.config ?? {};
    const exception =
      lower === undefined ? '' : ` In an open preview, the role ${lower} is enough.`;
    const description = `${schema?.description ?? ''}\n\n${describeRole(role)}${exception}`.trim();
    return { url, schema: { ...schema, description, 'x-role': role } };
  },
  // Relative to this document, for a proxy with a path prefix. The plugin only takes absolute URLs.
  transformObject: (document) => ({
    ...JSON.parse(JSON.stringify(completeOperations(document)), markOmittable),
    servers: [{ url: '.' }],
  }),
  refResolver: {
    // Names the components after the `$id` of their schemas.
    buildLocalReference: (json, _baseUri, _fragment, index) =>
      typeof json.$id === 'string' ? json.$id : `schema-${index}`,
  },
};

/** Without `x-omitempty`, oapi-codegen sends null for an unset field, which removes its value. */
function markOmittable(_name: string, schema: unknown): unknown {
  if (!isObject(schema) || !isObject(schema['properties'])) return schema;
  for (const [name, field] of Object.entries(schema['properties'])) {
    if (!isObject(field) || [schema['required']].flat().includes(name)) continue;
    const forms = [field, field['anyOf'], field['oneOf']].flat().filter(isObject);
    if (forms.flatMap(({ type }) => type).includes('null'))
      Object.assign(field, { 'x-omitempty': true });
  }
  return schema;
}

function describeRole(role: Declaration['role']): string {
  if (role === 'none') return 'Lowest role: none.';
  if (role === 'viewer') return 'Lowest role: global viewer.';
  return `Lowest role in a team's namespace: ${role}.`;
}

type Body = {
  required?: boolean;
  readonly content: Readonly<Record<string, { readonly schema?: { readonly type?: unknown } }>>;
};

type Operation = {
  readonly requestBody?: Body;
  readonly responses: Record<number, object>;
};

/** Adds `serverErrors`. Also, the plugin marks every body as required, but those that can be null are optional. */
function completeOperations(document: { openapiObject?: object; swaggerObject?: object }): object {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the plugin's own output
  const { paths = {} } = document.openapiObject as {
    readonly paths?: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  };
  for (const operations of Object.values(paths)) {
    for (const operation of Object.values(operations)) {
      const { requestBody, responses } = operation;
      for (const code of serverErrors) {
        responses[getErrorEntry(code).status] ??= { $ref: `#/components/responses/${code}` };
      }
      if (requestBody === undefined) continue;
      const types = Object.values(requestBody.content).flatMap(({ schema }) => schema?.type ?? []);
      requestBody.required = !types.includes('null');
    }
  }
  return document.openapiObject ?? {};
}
