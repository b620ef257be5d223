/** GET /api/v1/login */

import type { FastifyRequest } from 'fastify';
import { type Static, Type } from 'typebox';
import type { ApiServer } from '../../common/http/api-server.ts';
import { oneOf } from '../../common/http/schemas/primitives.ts';

const providerSchema = Type.Object(
  {
    issuer: Type.String(),
    clientId: Type.String(),
    cliClientId: Type.Optional(Type.String({ description: 'Replaces clientId for the CLI.' })),
    cliPort: Type.Optional(
      Type.Integer({ description: "The port in the CLI's redirect URI. Default: any free port." }),
    ),
    scope: Type.Optional(Type.String({ description: 'If set, request exactly this scope.' })),
  },
  { description: 'The OpenID Connect provider at which people log in, with a public client.' },
);
const loginSchema = Type.Object(
  {
    kind: oneOf('What identifies you: a bearer token, any name in X-User-ID, or a proxy.', [
      'token',
      'name',
      'proxy',
    ]),
    provider: Type.Optional(providerSchema),
  },
  { description: 'How to log in.' },
);
export type DescribeLogin = (request: FastifyRequest) => Static<typeof loginSchema>;

export function loginRoute(server: ApiServer, describeLogin: DescribeLogin): void {
  server.get('/api/v1/login', {
    schema: {
      operationId: 'getLoginMethod',
      summary: 'Find out how to log in',
      description: 'Needs no authentication.',
      tags: ['teams'],
      security: [],
      response: { 200: loginSchema },
    },
    handler: async (request) => describeLogin(request),
  });
}
