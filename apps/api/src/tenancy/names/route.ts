/** GET /api/v1/names/:identifier. Read next: resolve-name.ts. */
import { teamRoles } from '@windlass/team-model';
import { type Static, Type } from 'typebox';
import type { ApiServer } from '../../common/http/api-server.ts';
import {
  label,
  nullableText,
  oneOf,
  qualifiedName,
  teamSchema,
} from '../../common/http/schemas/primitives.ts';
import { jsonResponse, problemResponses } from '../../common/http/schemas/responses.ts';
import { checkAccess, findByName, kinds, type NameDeps, readFactsOfUse } from './resolve-name.ts';

export const resolvedNameSchema = Type.Object(
  {
    kind: oneOf('The kind of the resource.', kinds),
    name: Type.String({ description: 'The stored name, or the one with which to create it.' }),
    namespace: nullableText('Where it is, or would be created. Null for an unknown ID.'),
    team: teamSchema,
    state: oneOf(
      '`deleted`: a deployment that only has its history. If `role` is higher than reader, it counts as `missing`. A deleted database is `present` while its data is kept.',
      ['present', 'deleted', 'missing'],
    ),
  },
  { $id: 'ResolvedName', description: 'The deployment or database that a name stands for.' },
);
type ResolvedName = Static<typeof resolvedNameSchema>;

const querySchema = Type.Object(
  {
    kind: Type.Optional(oneOf('By default a deployment, or else a database.', kinds)),
    namespace: Type.Optional(label('By default all that you can read, except those of pools.')),
    role: Type.Optional(oneOf('The role that your next requests need.', teamRoles)),
  },
  { additionalProperties: false },
);

export function resolveNameRoute(server: ApiServer, deps: NameDeps): void {
  server.get('/api/v1/names/:identifier', {
    config: {
      action: 'name.resolve',
      role: 'reader',
      // The handler searches for it, and then authorizes the role in the query.
      target: { kind: 'none', name: 'path.identifier', namespace: 'query.namespace' },
      previews: 'allowed',
    },
    schema: {
      operationId: 'resolveName',
      summary: 'Find a deployment or database by its name',
      description:
        'Searches your namespaces for either form of a name. With `role`, it also denies in advance what a change with that role would be denied. It returns 404 only for a namespace that is not yours. If it needs a namespace, the 400 has the member `namespaces`: either the name exists in several, or an admin would change what belongs to others in that one.',
      tags: ['teams'],
      params: Type.Object({
        identifier: qualifiedName('A name such as web or web.shop, or the ID of a database.'),
      }),
      querystring: querySchema,
      response: {
        200: jsonResponse('What the name stands for.', 'ResolvedName'),
        ...problemResponses('forbidden', 'not-found'),
      },
    },
    handler: async (request): Promise<ResolvedName> => {
      const { caller, params, query } = request;
      const found = await findByName(deps, caller, { role: 'reader', ...query, ...params });
      const facts = await readFactsOfUse(deps, request, found);
      // The audit trail then records a denial under the resource.
      request.target = facts.target;
      checkAccess(deps, caller, found, facts);
      const { kind, name, resource } = found;
      const { namespace } = facts.target;
      const team = namespace === null ? null : caller.teams.findTeam(namespace);
      if (resource === null) return { kind, name, namespace, team, state: 'missing' };
      return { kind, name, namespace, team, state: resource.isDeleted ? 'deleted' : 'present' };
    },
  });
}
