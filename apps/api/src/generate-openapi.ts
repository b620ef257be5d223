/**
 * Generates the OpenAPI document from the routes, without connecting to anything. `npm run openapi`
 * runs this file to update openapi.json, the command line's schema.json, and the clients' table of
 * roles. A test checks all three.
 */
import { writeFile } from 'node:fs/promises';
import { AssertionError } from '@windlass/base';
import { createHttpServer } from '@windlass/http';
import { createHealth } from '@windlass/lifecycle';
import { createLog, createMetrics } from '@windlass/telemetry';
import type { FastifyInstance } from 'fastify';
import { type ApiServerOptions, addApi } from './server.ts';
import { formatFileSchema } from './site/openapi/file-schema.ts';

/** The parts of the document that tests read. */
type OpenapiOperation = {
  readonly operationId: string;
  readonly summary: string;
  readonly 'x-role': string;
  readonly tags: readonly string[];
  readonly parameters?: readonly { readonly name: string; readonly in: string }[];
  readonly requestBody?: {
    readonly content: Readonly<
      Record<string, { readonly schema?: { readonly $ref?: string }; readonly example?: unknown }>
    >;
  };
  readonly responses: Readonly<Record<string, { readonly content?: object }>>;
};
export type OpenapiDocument = {
  readonly openapi: string;
  readonly paths: Readonly<Record<string, Readonly<Record<string, OpenapiOperation>>>>;
  readonly components: {
    readonly schemas: Readonly<Record<string, { readonly examples?: readonly unknown[] }>>;
  };
};

export async function generateOpenapiDocument(): Promise<OpenapiDocument> {
  const server = await createServerWithoutDeps();
  await server.ready();
  const document = JSON.stringify(server.swagger());
  await server.close();
  const parsed: OpenapiDocument = JSON.parse(document);
  return parsed;
}

export const routeRolesFile = new URL(
  '../../../libs/teams/team-model/src/gen/route-roles.ts',
  import.meta.url,
);

/** The source of `routeRoles`, with which clients know in advance what a member can't do. */
export function formatRouteRoles({ paths }: OpenapiDocument): string {
  const rows = Object.values(paths)
    .flatMap((methods) => Object.values(methods))
    .map((operation) => `  ${operation.operationId}: '${operation['x-role']}',`);
  return `// Generated from the API's routes by \`npm run openapi --workspace @windlass/app-api\`. Don't edit it.

/** The lowest role that each route declares, by \`operationId\`. */
export const routeRoles = {
${rows.sort().join('\n')}
} as const;
`;
}

/** Serves only routes that need no user or dependency. Doesn't listen; the caller closes it. */
export async function createServerWithoutDeps(): Promise<FastifyInstance> {
  const server = createHttpServer({
    app: 'api',
    log: createLog({ app: 'api', level: 'error', format: 'json' }),
    metrics: createMetrics('api'),
    health: createHealth(),
  });
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- none of it is called
  await addApi(server, createPlaceholder('options') as ApiServerOptions);
  return server;
}

/** A placeholder: its members can be read and passed on, but calling one throws. */
function createPlaceholder(name: string): unknown {
  const fail = () => {
    throw new AssertionError(`${name} must not be called while the OpenAPI document is generated`);
  };
  return new Proxy(fail, {
    get: (_target, member) =>
      member === Symbol.toPrimitive ? () => 0 : createPlaceholder(`${name}.${String(member)}`),
  });
}

if (import.meta.main) {
  const file = new URL('../openapi.json', import.meta.url);
  const document = await generateOpenapiDocument();
  await writeFile(file, `${JSON.stringify(document, null, 2)}\n`);
  await writeFile(routeRolesFile, formatRouteRoles(document));
  await writeFile(new URL('../../cli/src/gen/schema.json', import.meta.url), formatFileSchema());
}
