/** What databases add to /overview and /why. Read next: diagnose.ts. */
import { formatNumber } from '@windlass/base';
import type { DatabaseStore } from '@windlass/database-store';
import type { Scope } from '@windlass/postgres';
import {
  formatCounts,
  type JobReports,
  namespaceDeletedState,
  problemThresholds,
} from '../overview/diagnosis.ts';
import { describeOperation, diagnoseDatabase } from './diagnose.ts';

export function createDatabaseReports(store: DatabaseStore, nowMs: () => number): JobReports {
  return {
    report: (scope) => report(store, scope, nowMs()),
    diagnose: async (scope, name) => {
      const database = await store.getDatabase(scope, name);
      if (database === null) return [];
      const found = await store.withOperations([database], problemThresholds.failureMs);
      return found.map((each) => diagnoseDatabase(each, nowMs()));
    },
    changes: async (scope, ageMs, limit) =>
      (await store.listRecentOperations(scope, ageMs, limit)).map((each) => ({
        kind: 'database',
        name: each.database,
        at: each.createdAt.toISOString(),
        userId: each.createdBy,
        summary: `${describeOperation(each)}: ${each.status}`,
      })),
  };
}

/** The states of a diagnosis that the line of the overview counts, and their words there. */
const countedStates = [
  ['unhealthy', 'unhealthy', 'unhealthy'],
  ['missing', 'missing', 'missing'],
  [namespaceDeletedState, 'namespaceDeleted', 'in a deleted namespace'],
  ['degraded', 'degraded', 'degraded'],
  ['unknown', 'unknown', 'unknown'],
  ['operation-stuck', 'operationStuck', 'with a stuck operation'],
  ['operation-failed', 'operationFailed', 'with a failed operation'],
  ['backups-missing', 'backupsMissing', 'without a fresh backup'],
  ['repairs-held-back', 'repairsHeldBack', 'repaired too often'],
] as const;

async function report(store: DatabaseStore, scope: Scope, nowMs: number) {
  const [total, suspects] = await Promise.all([
    store.countDatabases(scope),
    store.listSuspects(scope, problemThresholds.failureMs),
  ]);
  const diagnoses = suspects.map((each) => diagnoseDatabase(each, nowMs));
  const counted = countedStates.map(([state, key, words]) => ({
    key,
    words,
    count: diagnoses.filter((each) => each.state === state).length,
  }));
  const words = formatCounts(counted.map((each) => [each.words, each.count])) ?? 'no problems';
  return {
    summary: total === 0 ? 'none' : `${formatNumber(total)} in total, ${words}`,
    counts: { total, ...Object.fromEntries(counted.map(({ key, count }) => [key, count])) },
    problems: diagnoses.filter(({ severity }) => severity !== 'none'),
    readAtMs: suspects.reduce(
      (oldest, { database }) => Math.min(oldest, database.unreadSince?.getTime() ?? oldest),
      nowMs,
    ),
  };
}
