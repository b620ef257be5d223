/** GET /api/v1/overview and /api/v1/why/:name. Read next: sources.ts. */
import { Type } from 'typebox';
import type { ApiServer } from '../http/api-server.ts';
import { type Caller, scopeOf } from '../http/caller.ts';
import { noQuery } from '../http/schemas/parameters.ts';
import { text } from '../http/schemas/primitives.ts';
import { jsonResponse, problemResponses } from '../http/schemas/responses.ts';
import type { Diagnosis } from './diagnosis.ts';
import type { OverviewReader } from './sources.ts';

export function overviewRoutes(server: ApiServer, reader: OverviewReader): void {
  server.route({
    method: 'GET',
    url: '/api/v1/overview',
    config: { worksWithoutPostgres: true },
    schema: {
      operationId: 'getOverview',
      summary: 'See what is wrong',
      description:
        'The problems of this region, worst first, a line for each job, and the changes of the last hour. Each part has 500 ms to answer, and says how old it is.',
      tags: ['overview'],
      querystring: noQuery,
      response: { 200: jsonResponse('The overview.', 'Overview'), ...problemResponses() },
    },
    handler: async ({ caller }) => {
      const overview = await reader.overview(scopeOf(caller));
      return { ...overview, problems: withTeams(overview.problems, caller) };
    },
  });
  server.route({
    method: 'GET',
    url: '/api/v1/why/:name',
    config: { worksWithoutPostgres: true },
    schema: {
      operationId: 'explain',
      summary: 'See why something is in its state',
      description:
        'For each deployment, database and stream application with this name: its state, since when, the cause, what still works, and the next steps.',
      tags: ['overview'],
      params: Type.Object({ name: text('The name.', 255, 1) }),
      querystring: noQuery,
      response: {
        200: jsonResponse('All things with this name.', 'DiagnosisList'),
        ...problemResponses('not-found'),
      },
    },
    handler: async ({ caller, params }) => {
      const { items, note } = await reader.why(scopeOf(caller), params.name);
      return { items: withTeams(items, caller), note };
    },
  });
}

function withTeams(diagnoses: readonly Diagnosis[], { teams }: Caller): Diagnosis[] {
  return diagnoses.map((each) =>
    each.namespace === null ? each : { ...each, team: teams.teamOf(each.namespace) },
  );
}
