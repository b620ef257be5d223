/** What deployments add to /overview and /why. Read next: diagnose.ts. */
import { formatNumber } from '@windlass/base';
import { describeRevision } from '@windlass/deployment-model';
import type { DeploymentRecord, StatusStore } from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { withDeadline } from '@windlass/lifecycle';
import type { Scope } from '@windlass/postgres';
import type { Pod } from '../cluster/schemas.ts';
import {
  formatCounts,
  type JobReports,
  problemsShownMax,
  problemThresholds,
} from '../overview/diagnosis.ts';
import { readPods } from './cluster.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { diagnoseDeployment } from './diagnose.ts';

type Deps = Pick<DeploymentDeps, 'kube' | 'requests' | 'nowMs'> & {
  readonly status: StatusStore;
};

/** The pods only add a detail, so /why doesn't wait long for the cluster. */
const podsDeadlineMs = 500;

export function createDeploymentReports(deps: Deps): JobReports {
  const { status, nowMs } = deps;
  return {
    report: (scope) => report(deps, scope),
    diagnose: async (scope, name) => {
      const [found] = await status.readStatuses(scope, [name]);
      if (found === undefined) return [];
      return [diagnoseDeployment(found, await tryReadPods(deps, found.deployment), nowMs())];
    },
    changes: async (scope, ageMs, limit) =>
      (await status.listRecentRevisions(scope, ageMs, limit)).map((each) => {
        const what = describeRevision(each.operation, each.previousSpec, each.spec);
        return {
          kind: 'deployment',
          name: each.identifier,
          at: each.createdAt.toISOString(),
          userId: each.createdBy,
          summary: `revision ${each.revision}: ${what}${each.status === 'FAILURE' ? ' (failed)' : ''}`,
        };
      }),
  };
}

async function report({ status, nowMs }: Deps, scope: Scope) {
  const readAtMs = nowMs();
  const [{ byHealth, unreadSince }, unhealthy] = await Promise.all([
    status.countDeployments(scope),
    status.listCandidates(scope, problemThresholds, problemsShownMax),
  ]);
  const statuses = await status.readStatuses(scope, unhealthy.identifiers);
  const total = Object.values(byHealth).reduce((sum, count) => sum + count, 0);
  const unusual = {
    degraded: byHealth.Degraded ?? 0,
    missing: byHealth.Missing ?? 0,
    rolling: byHealth.Progressing ?? 0,
    paused: byHealth.Suspended ?? 0,
    deleting: byHealth.Deleting ?? 0,
    stopped: byHealth.Stopped ?? 0,
    unknown: byHealth.Unknown ?? 0,
  };
  const words = formatCounts(Object.entries(unusual)) ?? 'all healthy';
  return {
    summary: total === 0 ? 'none' : `${formatNumber(total)} in total, ${words}`,
    counts: { total, healthy: byHealth.Healthy ?? 0, ...unusual },
    problems: statuses
      .map((each) => diagnoseDeployment(each, null, nowMs()))
      .filter(({ severity }) => severity !== 'none'),
    problemsOmitted: unhealthy.total - unhealthy.identifiers.length,
    readAtMs: unreadSince?.getTime() ?? readAtMs,
  };
}

/** Null if the cluster doesn't answer in time. The row then says how many pods serve. */
async function tryReadPods(
  deps: Deps,
  deployment: DeploymentRecord | null,
): Promise<readonly Pod[] | null> {
  if (deployment === null) return null;
  const read = (signal: AbortSignal) => readPods(deps, deployment, signal);
  return withDeadline(read, podsDeadlineMs, 'reading the pods').catch((error: unknown) => {
    if (error instanceof WindlassError) return null;
    throw error;
  });
}
