/** Reads what deployments contribute to /overview and /why. The model diagnoses it. */
import {
  describePrerequisites,
  describeRevision,
  summarizeRevision,
} from '@windlass/deployment-model';
import {
  adviseOnVolume,
  calledChangeMsMax,
  type DeploymentDetails,
  diagnoseDeployment,
  getSeverity,
  listCalledServices,
  listDatabaseReferences,
  selectUnhealthy,
  summarizeDeployments,
} from '@windlass/deployment-model/diagnosis';
import type { DeploymentRecord, ListedRevision } from '@windlass/deployment-store';
import { type LockWaits, problemsShownMax } from '@windlass/diagnosis';
import type { Scope } from '@windlass/team-model';
import type { Pod } from '../common/cluster/schemas.ts';
import { type Problem, readDetail, type SystemReports } from '../common/use-cases/reports.ts';
import { presentPods, readDeploymentObjects } from './cluster.ts';
import { readDeniedMount, type Subject } from './denied-mount.ts';
import type { DeploymentDeps } from './dependencies.ts';
import { type OutageDeps, readCauses, readWithOutages } from './outages.ts';

type Deps = Pick<DeploymentDeps, 'kube' | 'requests' | 'readRestoreOptions'> &
  OutageDeps & {
    readonly readLockWaits: (
      scope: Scope,
      references: readonly string[],
    ) => Promise<readonly LockWaits[]>;
  };

/** Enough for several files of a large application. */
const neighborRevisionsMax = 100;

const changeStates = { OPEN: 'pending', SUCCESS: 'applied', FAILURE: 'failed' } as const;

export function createDeploymentReports(deps: Deps): SystemReports {
  const { status, nowMs } = deps;
  return {
    report: (scope) => report(deps, scope),
    listProblems: (scope) => listProblems(deps, scope),
    diagnose: async (scope, name, waitMs) => {
      const found = await findByName(deps, scope, name);
      if (found === null) return [];
      const names = found.revisions.flatMap(({ release }) => release?.databases ?? []);
      const [{ pods, deniedMount }, restoreOptions, lockWaits, neighborRevisions] =
        await Promise.all([
          tryReadPods(deps, found, waitMs / 2),
          deps.readRestoreOptions(scope, names, found.request.namespace),
          deps.readLockWaits(scope, listDatabaseReferences(found)),
          readNeighborRevisions(deps, scope, { ...found, pods: null }),
        ]);
      const details = { ...found, pods, restoreOptions, lockWaits, neighborRevisions };
      return [adviseOnVolume(diagnoseDeployment(details, nowMs()), deniedMount)];
    },
    changes: async (scope, ageMs, limit) =>
      (await status.listRecentRevisions(scope, ageMs, limit)).map((each) => {
        const revision = [each.operation, each.previousSpec, each.spec, each.restartCause] as const;
        const change = describeRevision(...revision);
        const states = {
          OPEN: describeOpen(each),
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

async function readNeighborRevisions({ status }: Deps, scope: Scope, details: DeploymentDetails) {
  if (listCalledServices(details).length === 0) return [];
  const inNamespace = { ...scope, namespaces: [details.request.namespace] };
  return status.listRecentRevisions(inNamespace, calledChangeMsMax, neighborRevisionsMax);
}

function describeOpen({ waitsFor, release }: ListedRevision): string {
  if (waitsFor !== null) return ` (waiting for ${describePrerequisites(waitsFor.prerequisites)})`;
  return release === null ? '' : ' (releasing)';
}

/** Takes either form of the name. */
async function findByName(deps: Deps, scope: Scope, name: string) {
  const newest = { limit: 1, after: null };
  const [request] = (await deps.requests.listRequests(scope, { identifier: name }, newest)).items;
  if (request === undefined) return null;
  const [found] = await readWithOutages(deps, scope, [request.identifier]);
  // A plain identifier may be in another namespace by now.
  return found?.request.namespace === request.namespace ? found : null;
}

async function listProblems(deps: Deps, scope: Scope): Promise<Problem[]> {
  const candidates = await deps.status.listCandidates(scope);
  const nowMs = deps.nowMs();
  const causes = await readCauses(deps, scope, selectUnhealthy(candidates, nowMs));
  return candidates.flatMap((facts) => {
    const { identifier: name, namespace } = facts.request;
    const severity = getSeverity(facts, nowMs);
    if (severity === 'none') return [];
    return { kind: 'deployment', name, namespace, severity, cause: causes.get(name) };
  });
}

async function report(deps: Deps, scope: Scope) {
  const { status, nowMs } = deps;
  const readAtMs = nowMs();
  const [{ byHealth, unreadSince }, candidates] = await Promise.all([
    status.countDeployments(scope),
    status.listCandidates(scope),
  ]);
  const unhealthy = selectUnhealthy(candidates, nowMs());
  const statuses = await readWithOutages(deps, scope, unhealthy.slice(0, problemsShownMax));
  return {
    ...summarizeDeployments(byHealth, candidates, nowMs()),
    problems: statuses
      .map((each) => diagnoseDeployment(each, nowMs()))
      // It may have recovered between the two reads.
      .filter(({ severity }) => severity !== 'none'),
    problemsOmitted: unhealthy.length - statuses.length,
    readAtMs: unreadSince?.getTime() ?? readAtMs,
  };
}

/**
 * Each is null if the cluster doesn't respond in time. Without the pods, the diagnosis uses the
 * stored replica count.
 */
async function tryReadPods(
  deps: Deps,
  found: Subject & { readonly deployment: DeploymentRecord | null },
  deadlineMs: number,
): Promise<{ pods: readonly Pod[] | null; deniedMount: string | null }> {
  const { deployment } = found;
  const reading =
    deployment &&
    readDetail(
      (signal) => readDeploymentObjects(deps, deployment, signal),
      'reading the pods',
      deadlineMs,
    );
  // Both deadlines start now, so the log only gets the time that the pods leave.
  const [objects, deniedMount] = await Promise.all([
    reading,
    readDetail(
      async (signal) => readDeniedMount(deps, found, await reading, signal),
      'reading a log',
      deadlineMs,
    ),
  ]);
  if (deployment === null || objects === null) return { pods: null, deniedMount };
  return { pods: presentPods(objects, deployment.requestId), deniedMount };
}
