/** Reads what deployments contribute to /overview and /why. The model diagnoses it. */
import { describeRevision, summarizeRevision } from '@windlass/deployment-model';
import {
  diagnoseDeployment,
  getSeverity,
  selectUnhealthy,
  summarizeDeployments,
} from '@windlass/deployment-model/diagnosis';
import type { DeploymentRecord, StatusStore } from '@windlass/deployment-store';
import { problemsShownMax } from '@windlass/diagnosis';
import type { Scope } from '@windlass/postgres';
import type { Pod } from '../common/cluster/schemas.ts';
import { readDetail, type SystemReports } from '../common/use-cases/reports.ts';
import { readPods } from './cluster.ts';
import type { DeploymentDeps } from './dependencies.ts';

type Deps = Pick<DeploymentDeps, 'kube' | 'requests' | 'readRestoreOptions' | 'nowMs'> & {
  readonly status: StatusStore;
};

const changeStates = { OPEN: 'pending', SUCCESS: 'applied', FAILURE: 'failed' } as const;

export function createDeploymentReports(deps: Deps): SystemReports {
  const { status, nowMs } = deps;
  return {
    report: (scope) => report(deps, scope),
    listProblems: async (scope) =>
      (await status.listCandidates(scope)).flatMap((facts) => {
        const { identifier: name, namespace } = facts.request;
        const severity = getSeverity(facts, nowMs());
        return severity === 'none' ? [] : { kind: 'deployment', name, namespace, severity };
      }),
    diagnose: async (scope, name) => {
      const [found] = await status.readStatuses(scope, [name]);
      if (found === undefined) return [];
      const names = found.revisions.flatMap(({ release }) => release?.databases ?? []);
      const [pods, restoreOptions] = await Promise.all([
        tryReadPods(deps, found.deployment),
        deps.readRestoreOptions(scope, names, found.request.namespace),
      ]);
      return [diagnoseDeployment({ ...found, pods, restoreOptions }, nowMs())];
    },
    changes: async (scope, ageMs, limit) =>
      (await status.listRecentRevisions(scope, ageMs, limit)).map((each) => {
        const revision = [each.operation, each.previousSpec, each.spec, each.restartCause] as const;
        const change = describeRevision(...revision);
        const states = {
          OPEN: each.release ? ' (releasing)' : '',
          FAILURE: ' (failed)',
          SUCCESS: '',
        };
        return {
          kind: 'deployment',
          name: each.identifier,
          at: each.createdAt.toISOString(),
          userId: each.createdBy,
          summary: `revision ${each.revision}: ${change}${states[each.status]}`,
          state:
            each.isRollingOut && each.status === 'SUCCESS' ? 'pending' : changeStates[each.status],
          ...summarizeRevision(...revision),
        };
      }),
  };
}

async function report({ status, nowMs }: Deps, scope: Scope) {
  const readAtMs = nowMs();
  const [{ byHealth, unreadSince }, candidates] = await Promise.all([
    status.countDeployments(scope),
    status.listCandidates(scope),
  ]);
  const unhealthy = selectUnhealthy(candidates, nowMs());
  const statuses = await status.readStatuses(scope, unhealthy.slice(0, problemsShownMax));
  return {
    ...summarizeDeployments(byHealth, candidates, nowMs()),
    problems: statuses
      .map((each) => diagnoseDeployment({ ...each, pods: null }, nowMs()))
      // It may have recovered between the two reads.
      .filter(({ severity }) => severity !== 'none'),
    problemsOmitted: unhealthy.length - statuses.length,
    readAtMs: unreadSince?.getTime() ?? readAtMs,
  };
}

/** Null if the cluster doesn't respond in time. The diagnosis then uses the stored replica count. */
async function tryReadPods(
  deps: Deps,
  deployment: DeploymentRecord | null,
): Promise<readonly Pod[] | null> {
  if (deployment === null) return null;
  return readDetail((signal) => readPods(deps, deployment, signal), 'reading the pods');
}
