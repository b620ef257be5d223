/** GET /api/v1/overview and /api/v1/why/:name. Read next: sources.ts. */

import { type Diagnosis, restrictToAccess } from '@windlass/diagnosis';
import type { TeamRole } from '@windlass/team-model';
import { isInScope } from '@windlass/team-model';
import { Type } from 'typebox';
import type { ApiServer } from '../common/http/api-server.ts';
import { type Caller, toScope } from '../common/http/caller.ts';
import { namespaceFilter, namespaceQuery } from '../common/http/page.ts';
import { text } from '../common/http/schemas/primitives.ts';
import { jsonResponse, problemResponses } from '../common/http/schemas/responses.ts';
import type { OverviewReader } from './sources.ts';
import { waitMsDefault } from './timed-reader.ts';

/** Below the deadlines of clients and proxies. */
const waitSecondsMax = 10;

const waitHeaders = Type.Object({
  Prefer: Type.Optional(
    Type.String({
      description: `With \`wait=6\`, each part has 6 seconds to respond. At most ${waitSecondsMax}.`,
    }),
  ),
});

export function overviewRoutes(server: ApiServer, reader: OverviewReader): void {
  server.get('/api/v1/overview', {
    config: {
      role: 'reader',
      target: { kind: 'none', namespace: 'query.namespace' },
      previews: 'allowed',
      worksWithoutPostgres: true,
    },
    schema: {
      operationId: 'getOverview',
      summary: 'Get the status overview',
      description:
        'Returns the problems of this region by severity, a summary for each system, and the changes of the last hour. By default, each part has 500 ms to respond. A part that times out shows its last known data and the age of that data. `team` and `namespace` narrow the deployments, databases and dead letters. Previews are left out, unless one is selected.',
      querystring: Type.Object(namespaceQuery, { additionalProperties: false }),
      headers: waitHeaders,
      response: { 200: jsonResponse('The overview.', 'Overview'), ...problemResponses() },
    },
    handler: async ({ caller, query, headers }) => {
      const filter = namespaceFilter(caller.teams, query.namespace, query.team);
      const overview = await reader.overview(
        { ...toScope(caller), ...filter },
        parseWaitMs(headers),
      );
      return { ...overview, problems: presentToCaller(overview.problems, caller) };
    },
  });
  server.get('/api/v1/why/:name', {
    config: {
      role: 'reader',
      target: { kind: 'none' },
      previews: 'allowed',
      worksWithoutPostgres: true,
    },
    schema: {
      operationId: 'explain',
      summary: 'Explain the state of a resource',
      description:
        'Returns a diagnosis for each deployment, database, stream application and held lock with this name: its state, the cause, the impact, and the next steps.',
      params: Type.Object({
        name: text('A name such as web or web.shop, or the key of a lock.', 512, 1),
      }),
      headers: waitHeaders,
      response: {
        200: jsonResponse('All resources with this name.', 'DiagnosisList'),
        ...problemResponses('not-found', 'forbidden'),
      },
    },
    handler: async ({ caller, params, headers }) => {
      const { items, note } = await reader.why(toScope(caller), params.name, parseWaitMs(headers));
      return { items: presentToCaller(items, caller), note };
    },
  });
}

/** RFC 7240. */
function parseWaitMs({ prefer }: Readonly<Record<string, unknown>>): number {
  const [, seconds = 0] = /\bwait=(\d+)/.exec(String(prefer)) ?? [];
  return Math.max(waitMsDefault, 1_000 * Math.min(Number(seconds), waitSecondsMax));
}

/** Adds the teams, and marks or removes the steps that the caller isn't allowed to take. */
function presentToCaller(diagnoses: readonly Diagnosis[], caller: Caller): Diagnosis[] {
  return diagnoses.map((each) => {
    const { namespace, userId = null } = each;
    if (namespace === null) return each;
    const role = findRole(caller, { namespace, userId });
    return restrictToAccess({ ...each, team: caller.teams.findTeam(namespace) }, role);
  });
}

/** Admins count as owners, as do creators in a shared namespace. Null for a global viewer. */
function findRole(
  caller: Caller,
  resource: { readonly namespace: string; readonly userId: string | null },
): TeamRole | null {
  if (caller.role === 'admin') return 'owner';
  if (!isInScope(toScope({ ...caller, role: 'user' }), resource)) return null;
  return caller.teams.roles.get(resource.namespace) ?? 'owner';
}
