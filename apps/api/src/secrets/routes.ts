/** The endpoints for secrets, and their schemas. Read next: secrets.ts. */
import { secretKeyForm, secretKeyPattern } from '@windlass/kube-model';
import { type Static, Type } from 'typebox';
import { clusterRateLimit } from '../common/cluster/connection.ts';
import type { ApiServer } from '../common/http/api-server.ts';
import { listQuery, pageSchema, readPage } from '../common/http/page.ts';
import { namespaceSchema } from '../common/http/schemas/parameters.ts';
import { nullableText, oneOf, subdomain, timestamp } from '../common/http/schemas/primitives.ts';
import { emptyResponse, jsonResponse, problemResponses } from '../common/http/schemas/responses.ts';
import { restartSchema } from '../common/http/schemas/restart.ts';
import { warningsSchema } from '../deployments/schemas/findings.ts';
import { checkKeys, type Values } from './plan-secret.ts';
import {
  deleteSecret,
  listSecrets,
  patchSecret,
  type SecretDeps,
  secretNameLengthMax,
} from './secrets.ts';

const secretProperties = {
  name: Type.String(),
  namespace: Type.String(),
  type: Type.String({
    description:
      'Opaque, unless it was created with `.dockerconfigjson`, or with `tls.crt` and `tls.key`.',
  }),
  keys: Type.Array(Type.String()),
  changedAt: timestamp('When a value was last changed through Windlass.'),
  changedBy: nullableText('Who changed it.'),
  usedBy: Type.Array(Type.String(), { description: 'The deployments that refer to it.' }),
};

const secretSchema = Type.Object(
  {
    ...secretProperties,
    restarts: Type.Array(Type.String(), { description: 'The deployments that a change restarts.' }),
  },
  { $id: 'Secret', description: 'A secret, without its values.' },
);

const changedSchema = Type.Object(
  {
    ...secretProperties,
    changedKeys: Type.Array(Type.String(), { description: 'The keys that were set or removed.' }),
    warnings: Type.Optional(warningsSchema("Set if its certificate expires soon, or isn't valid.")),
    deployments: Type.Array(restartSchema, {
      description: 'Those whose pods read it. Empty with `restart=false`.',
    }),
  },
  { $id: 'ChangedSecret', description: 'A secret after a change.' },
);

const base64 = Type.String({
  pattern: '^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$',
  'x-form': 'base64',
});
const patchBody = Type.Object(
  {
    values: Type.Unsafe<Values>({
      type: 'object',
      description: 'Text, `{"base64": …}` for binary data, or null to remove the key.',
      propertyNames: { pattern: secretKeyPattern.source, 'x-form': secretKeyForm },
      additionalProperties: {
        anyOf: [
          Type.String(),
          Type.Null(),
          Type.Object({ base64 }, { additionalProperties: false }),
        ],
      },
    }),
  },
  { additionalProperties: false, examples: [{ values: { API_KEY: 'example', OLD_KEY: null } }] },
);

export const secretSchemas = [
  secretSchema,
  pageSchema<Static<typeof secretSchema>>('SecretList', 'Secret'),
  changedSchema,
];

const url = '/api/v1/secrets/:namespace/:name';
const params = Type.Object({
  namespace: namespaceSchema,
  name: Type.String({ ...subdomain('Name of the secret.'), maxLength: secretNameLengthMax }),
});
const errorCodes = ['not-found', 'conflict', 'refused-by-kubernetes', 'foreign-object'] as const;
const problems = problemResponses(...errorCodes);

export function secretRoutes(server: ApiServer, deps: SecretDeps): void {
  server.get('/api/v1/secrets/:namespace', {
    config: {
      action: 'secret.list',
      role: 'reader',
      target: { kind: 'secret', namespace: 'path.namespace' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'listSecrets',
      summary: "List the secrets of a team's namespace",
      description: 'Sorted by name. No endpoint returns their values.',
      params: Type.Object({ namespace: namespaceSchema }),
      querystring: listQuery({}),
      response: { 200: jsonResponse('A page of secrets.', 'SecretList'), ...problems },
    },
    handler: ({ caller, query, params: { namespace } }) =>
      readPage(
        { caller, query },
        `secrets/${namespace}`,
        (_scope, _filters, page) => listSecrets(deps, caller, namespace, page),
        (secret) => secret,
      ),
  });
  server.patch(url, {
    config: {
      action: 'secret.update',
      role: 'deployer',
      target: { kind: 'secret', name: 'path.name', namespace: 'path.namespace' },
      previews: 'while-open',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'patchSecret',
      summary: 'Set or remove keys of a secret',
      description:
        'Creates the secret if necessary, and keeps its other keys. Restarts the deployments whose pods read it, unless they were created or restarted since its last change. So it is safe to retry.',
      params,
      querystring: Type.Object(
        {
          restart: Type.Optional(Type.Boolean({ description: 'False: restarts nothing.' })),
          keepLogins: Type.Optional(
            Type.Boolean({ description: 'True: `.dockerconfigjson` keeps its other registries.' }),
          ),
        },
        { additionalProperties: false },
      ),
      headers: Type.Object({
        'If-None-Match': Type.Optional(
          oneOf('Only creates. If the secret exists, the response is 412.', ['*']),
        ),
      }),
      body: patchBody,
      response: {
        200: jsonResponse('The secret.', 'ChangedSecret'),
        ...problemResponses(...errorCodes, 'version-mismatch', 'policy-violation'),
      },
    },
    preValidation: async ({ body }) => checkKeys(body),
    handler: ({ caller, params: key, body, query, headers }) =>
      patchSecret(deps, caller, key, {
        values: body.values,
        restart: query.restart ?? true,
        keepLogins: query.keepLogins ?? false,
        onlyNew: headers['if-none-match'] !== undefined,
      }),
  });
  server.delete(url, {
    config: {
      action: 'secret.delete',
      role: 'owner',
      target: { kind: 'secret', name: 'path.name', namespace: 'path.namespace' },
      previews: 'allowed',
      rateLimit: clusterRateLimit,
    },
    schema: {
      operationId: 'deleteSecret',
      summary: 'Delete a secret',
      description: 'Rejected while a deployment uses it.',
      params,
      response: { 204: emptyResponse('The secret is deleted.'), ...problems },
    },
    handler: async (request, reply) => {
      await deleteSecret(deps, request.caller, request.params);
      return reply.code(204).send(null);
    },
  });
}
