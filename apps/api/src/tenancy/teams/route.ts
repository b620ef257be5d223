/** GET /api/v1/me and /api/v1/namespaces/:namespace */
import { formatNames, omitUndefined, required } from '@windlass/base';
import { isReservedNamespace, matchesAny } from '@windlass/deployment-model';
import { WindlassError } from '@windlass/errors';
import { teamRoles } from '@windlass/team-model';
import { type Static, Type } from 'typebox';
import type { ApiServer } from '../../common/http/api-server.ts';
import type { Caller } from '../../common/http/caller.ts';
import { nullableText, oneOf, text } from '../../common/http/schemas/primitives.ts';
import {
  emptyResponse,
  jsonResponse,
  problemResponses,
} from '../../common/http/schemas/responses.ts';
import type { NamespaceRules } from './membership.ts';
import { listRoleWarnings } from './warnings.ts';

export type NamespaceSettings = NamespaceRules & { readonly defaultNamespace: string };

const namespaceSchema = Type.Object({
  name: Type.String({ description: 'For shared namespaces, `*` is a wildcard.' }),
  team: nullableText('Null: a shared namespace, in which you only see your own resources.'),
  role: Type.Optional(
    oneOf('Your highest role there. Admins are owners. Not set in shared namespaces.', teamRoles),
  ),
  hosts: Type.Array(Type.String(), { description: 'Host names that `ingress` can use.' }),
  pool: Type.Optional(Type.String({ description: 'Only set if it is in a pool for previews.' })),
});

export const meSchema = Type.Object(
  {
    userId: Type.String({ description: 'Your user ID, as used in `windlass.dev/users`.' }),
    role: oneOf('Your role.', ['user', 'viewer', 'admin']),
    groups: Type.Array(Type.String(), {
      description: 'Your groups, as used in `windlass.dev/groups`.',
    }),
    groupsOmitted: Type.Boolean({
      description: 'True if you are in too many groups. The omitted groups grant no access.',
    }),
    warnings: Type.Optional(
      Type.Array(Type.String(), {
        description:
          'Why you may lack a role, for example because a member differs from your user ID only in letter case. Not set if there are none.',
      }),
    ),
    teams: Type.Array(Type.String(), { description: 'The teams in which you are a member.' }),
    namespaces: Type.Array(namespaceSchema, {
      description: 'The namespaces of your teams, and the shared ones.',
    }),
    jobs: Type.Array(oneOf('A feature.', ['deployments', 'databases', 'locks', 'streams']), {
      description:
        'The features that are available through this API. `streams` appears once a consumer has reported its status.',
    }),
    canListLocks: Type.Boolean({
      description: 'True if your role or a team gives you access to `GET /locks`.',
    }),
    defaultNamespace: Type.String({ description: 'Used if a request names no namespace.' }),
  },
  { $id: 'Me', description: 'The caller, as the API sees it.' },
);
type Me = Static<typeof meSchema>;

export function meRoute(
  server: ApiServer,
  settings: NamespaceSettings,
  connectedSystems: () => Me['jobs'],
  enforcesLockTenants: () => boolean,
): void {
  server.get('/api/v1/me', {
    config: {
      role: 'none',
      target: { kind: 'none' },
      previews: 'allowed',
      worksWithoutPostgres: true,
    },
    schema: {
      operationId: 'getMe',
      summary: 'Get your groups, teams, namespaces and roles',
      description: 'Start here if you get 404 for a resource of your team.',
      tags: ['teams'],
      response: { 200: jsonResponse('The caller.', 'Me'), ...problemResponses() },
    },
    handler: ({ caller }, reply) => {
      const canListLocks =
        caller.role !== 'user' || (caller.teams.own.length > 0 && enforcesLockTenants());
      return reply.send({ ...presentMe(caller, settings), jobs: connectedSystems(), canListLocks });
    },
  });
}

export function checkNamespaceRoute(server: ApiServer, rules: NamespaceRules): void {
  server.get('/api/v1/namespaces/:namespace', {
    config: {
      role: 'none',
      target: { kind: 'none' },
      previews: 'allowed',
      worksWithoutPostgres: true,
    },
    schema: {
      operationId: 'checkNamespace',
      summary: 'Check that a namespace is one of yours',
      description: 'Use it to explain an empty list: a namespace of others looks empty.',
      tags: ['teams'],
      params: Type.Object({ namespace: text('The namespace.', 512, 1) }),
      response: { 204: emptyResponse('You can read it.'), ...problemResponses('not-found') },
    },
    handler: ({ caller, params }, reply) => {
      checkOwnNamespace(caller, rules, params.namespace);
      return reply.code(204).send();
    },
  });
}

/** Reveals only what /me does. @throws WindlassError `not-found`, which lists the namespaces */
export function checkOwnNamespace(caller: Caller, rules: NamespaceRules, namespace: string): void {
  // Admins can adopt in any namespace, and viewers can read all.
  if (caller.role !== 'user') return;
  const namespaces = listNamespaces(caller, rules);
  const patterns = namespaces.map(({ name }) => name);
  if (matchesAny(patterns, namespace)) return;
  const choices = namespaces.filter(({ pool }) => pool === undefined).map(({ name }) => name);
  const detail = `${namespace} is not one of your namespaces (${formatNames(choices) || 'none'}).`;
  throw new WindlassError('not-found', detail);
}

function listNamespaces(caller: Caller, rules: NamespaceRules): Me['namespaces'] {
  const { own, all, find, findTeam, roles } = caller.teams;
  const ofTeams = (caller.role === 'admin' ? all : own)
    .map((name) => ({
      name,
      team: findTeam(name),
      role: caller.role === 'admin' ? ('owner' as const) : required(roles.get(name), 'a role'),
      hosts: [...(find(name)?.hosts ?? [])],
      ...omitUndefined({ pool: find(name)?.pool?.name }),
    }))
    .filter(({ team }) => team !== null);
  const shared = rules.namespacesAllowed
    .filter((name) => find(name) === null && !isReservedNamespace(name, rules))
    .map((name) => ({ name, team: null, hosts: [] }));
  return [...ofTeams, ...shared];
}

function presentMe(caller: Caller, settings: NamespaceSettings): Omit<Me, 'jobs' | 'canListLocks'> {
  const { own, findTeam } = caller.teams;
  const warnings = listRoleWarnings(caller, caller.teams);
  return {
    userId: caller.userId,
    role: caller.role,
    groups: caller.groups.toSorted(),
    groupsOmitted: caller.groupsOmitted,
    ...(warnings.length > 0 && { warnings }),
    teams: [...new Set(own.flatMap((name) => findTeam(name) ?? []))].sort(),
    namespaces: listNamespaces(caller, settings),
    defaultNamespace: settings.defaultNamespace,
  };
}
