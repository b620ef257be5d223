/** Reads what databases contribute to /overview and /why. The model diagnoses it. */

import { isUuid } from '@windlass/base';
import { findConflict, type OperationType, operationRules } from '@windlass/database-model';
import {
  addUsage,
  type DatabaseFacts,
  describeLastRestore,
  describeOperation,
  diagnoseDatabase,
  findOutage,
  summarizeDatabases,
  summarizeOperation,
} from '@windlass/database-model/diagnosis';
import {
  type DatabaseOperation,
  type DatabaseRecord,
  DatabaseStatus,
  type DatabaseStore,
  type DatabaseWithOperations,
  toQueue,
} from '@windlass/database-store';
import {
  addDependants,
  type Dependants,
  type Outage,
  problemsShownMax,
  problemThresholds,
} from '@windlass/diagnosis';
import type { KubeClient } from '@windlass/kube';
import type { Scope } from '@windlass/team-model';
import { readDetail, type SystemReports } from '../common/use-cases/reports.ts';
import { findMissingForBackups } from './prerequisites.ts';

/** Databases that only lack a backup schedule. Far more than one cluster can run. */
const unscheduledMax = 100_000;

const changeStates = {
  queued: 'pending',
  running: 'pending',
  done: 'applied',
  failed: 'failed',
  deadline: 'failed',
  cancelled: 'cancelled',
  superseded: 'cancelled',
} as const;

type ReadDependants = (scope: Scope, database: Outage) => Promise<Dependants>;

export function createDatabaseReports(
  store: DatabaseStore,
  kube: KubeClient | null,
  nowMs: () => number,
  readDependants: ReadDependants,
): SystemReports {
  const readAffected = async (scope: Scope, database: DatabaseRecord): Promise<Dependants> => {
    const [facts] = await store.readByResources(scope, [database], problemThresholds.failureMs);
    const outage = facts === undefined ? null : findOutage(facts, nowMs());
    const isDown = outage?.state === 'down' || outage?.state === 'exhausted';
    return isDown ? readDependants(scope, outage) : { deployments: [], isComplete: true };
  };
  return {
    report: (scope) => report(store, scope, nowMs()),
    listProblems: async (scope) =>
      (await store.listCandidates(scope, problemThresholds.failureMs, unscheduledMax)).candidates
        .map((each) => ({ ...each, database: { ...each.database, unreadSince: null } }))
        .map((each) => diagnose(each, nowMs()))
        .filter(({ severity }) => severity !== 'none'),
    diagnose: async (scope, name) => {
      const database = await store.getLastDatabase(scope, name);
      const hasLostName = database?.status === DatabaseStatus.Gone && !isUuid(name);
      if (database === null || hasLostName) return [];
      const [found, backupObstacle, dependants] = await Promise.all([
        store.withOperations([database], problemThresholds.failureMs),
        readBackupObstacle(kube, database),
        readAffected(scope, database),
      ]);
      const atMs = nowMs();
      const isNeeded = dependants.deployments.length > 0;
      return found
        .map((each) => diagnose({ ...each, backupObstacle, isNeeded }, atMs))
        .map((diagnosis) => addDependants(diagnosis, dependants))
        .map((diagnosis) => addUsage(diagnosis, database, atMs));
    },
    changes: async (scope, ageMs, limit) =>
      (await store.listRecentOperations(scope, ageMs, limit)).map((each) => ({
        kind: 'database',
        name: each.database,
        at: each.createdAt.toISOString(),
        userId: each.createdBy,
        summary: `${describeOperation(each)}: ${each.status}`,
        state: changeStates[each.status],
        ...summarizeOperation(each),
        ...(each.origin !== 'drift' && { action: operationRules[each.type].pastTense }),
      })),
  };
}

async function report(store: DatabaseStore, scope: Scope, nowMs: number) {
  const [total, { candidates, omitted }] = await Promise.all([
    store.countDatabases(scope),
    store.listCandidates(scope, problemThresholds.failureMs, problemsShownMax),
  ]);
  const diagnoses = candidates.map((each) => diagnose(each, nowMs));
  const { summary, counts, tile } = summarizeDatabases(total, diagnoses, omitted);
  const databases = candidates.map(({ database }) => database);
  return {
    summary: summary + describeLastRestore(databases, nowMs),
    counts,
    tile,
    problems: diagnoses.filter(({ severity }) => severity !== 'none'),
    problemsOmitted: omitted,
    readAtMs: candidates.reduce(
      (oldest, { database }) => Math.min(oldest, database.unreadSince?.getTime() ?? oldest),
      nowMs,
    ),
  };
}

function readBackupObstacle(kube: KubeClient | null, database: DatabaseRecord) {
  return readDetail(() => findMissingForBackups(kube, database), 'checking for backups');
}

function diagnose(
  facts: DatabaseWithOperations & Pick<DatabaseFacts, 'backupObstacle' | 'isNeeded'>,
  nowMs: number,
) {
  const { database, operations } = facts;
  const unsettled = operations.filter(({ isSettled }) => !isSettled).toReversed();
  const { projected } = toQueue(database, unsettled);
  const accepts = (type: OperationType) => findConflict({ type }, projected) === null;
  const canRetry = (operation: DatabaseOperation) => findConflict(operation, projected) === null;
  const withRetry = operations.map((each) => ({ ...each, canRetry: canRetry(each) }));
  return diagnoseDatabase({ ...facts, operations: withRetry, accepts }, nowMs);
}
