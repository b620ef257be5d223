/** GET /metrics/problems. It names the resources of all teams, so it needs a token. */
import { WindlassError } from '@windlass/errors';
import type { FastifyInstance } from 'fastify';
import type { Problem } from '../common/use-cases/reports.ts';
import { matchesSecret } from '../tenancy/authentication/trusted-proxies.ts';
import type { TeamDirectory } from '../tenancy/teams/directory.ts';
import type { OverviewReader } from './sources.ts';

type Deps = {
  readonly overview: OverviewReader;
  readonly teams: TeamDirectory;
  readonly getMetricsToken: () => string | null;
};

/** Below the default scrape timeout of Prometheus. */
const readDeadlineMs = 8_000;

export function serveProblemMetrics(server: FastifyInstance, deps: Deps): void {
  server.get('/metrics/problems', { schema: { hide: true } }, async ({ headers }, reply) => {
    const [, token] = /^Bearer (.+)$/i.exec(headers.authorization ?? '') ?? [];
    if (!matchesSecret(token, deps.getMetricsToken())) {
      reply.header('www-authenticate', 'Bearer');
      throw new WindlassError('unauthenticated', "Send the API's METRICS_TOKEN as a bearer token.");
    }
    const { findTeam } = await deps.teams.getTeams({ userId: '', groups: [] });
    const { value, failure } = await deps.overview.listProblems(readDeadlineMs);
    // A partial list would resolve alerts, and an old one would contradict the other replicas.
    if (failure !== null) throw new WindlassError('unavailable', failure.reason);
    const problems = (value ?? []).map((each) => ({
      ...each,
      team: findTeam(each.namespace ?? ''),
    }));
    const samples = problems.map((each) => `windlass_problem{${formatLabels(each)}} 1\n`);
    const causes = problems.flatMap(({ cause, ...each }) => {
      // Nothing says that the alert of any other database reaches the same people.
      if (cause === undefined || each.team === null || findTeam(cause.namespace) !== each.team)
        return [];
      return `windlass_problem_cause{${formatLabels(each)},database="${cause.name}"} 1\n`;
    });
    reply.type('text/plain; version=0.0.4; charset=utf-8');
    return `# HELP windlass_problems Deployments and databases with a problem.
# TYPE windlass_problems gauge
windlass_problems ${samples.length}
# HELP windlass_problem A deployment or database with a problem; always 1.
# TYPE windlass_problem gauge
${samples.join('')}# HELP windlass_problem_cause The database of the same team that explains a problem; always 1.
# TYPE windlass_problem_cause gauge
${causes.join('')}`;
  });
}

/** Kubernetes allows no character in these names that would need escaping. */
function formatLabels(problem: Problem & { readonly team: string | null }): string {
  const { kind, name, namespace, team, severity } = problem;
  return `kind="${kind}",name="${name}",namespace="${namespace}",team="${team ?? ''}",severity="${severity}"`;
}
