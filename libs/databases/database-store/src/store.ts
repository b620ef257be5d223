/** The store of databases: its functions, bound to a pool. */

import type { Postgres } from '@windlass/postgres';
import { bindAll, createTransactionRunner, recordReading } from '@windlass/postgres/sql';
import { readQueue } from './accept-operation.ts';
import { cancelOperation } from './cancel-operation.ts';
import { catchUp } from './catch-up.ts';
import { listLiveRecords } from './clear-namespace.ts';
import { createDatabase } from './create-database.ts';
import {
  countOverdue,
  findDue,
  listKnownResources,
  readStalledOperations,
} from './due-operations.ts';
import {
  identifyById,
  identifyByNames,
  identifyByOperation,
  identifyLastInScope,
  searchByName,
} from './identify.ts';
import { readLeader } from './leadership.ts';
import {
  leaseDatabase,
  postpone,
  renewLease,
  requestChecks,
  setDeadlineClock,
} from './lease-database.ts';
import {
  findDatabaseBySource,
  getDatabase,
  getLastDatabase,
  getOperation,
  isArchiveHidden,
  listDatabases,
  listOperations,
  resolveDatabase,
} from './read-databases.ts';
import { createReadResourceOwners } from './read-owners.ts';
import { readProgress } from './read-progress.ts';
import {
  countArchiveFailures,
  countDatabases,
  listCandidates,
  listRecentOperations,
  readByResources,
  withOperations,
} from './read-statuses.ts';
import { recordAndRelease } from './record-and-release.ts';
import { recordEarlyStart } from './record-early-start.ts';
import { claimDueTest, measureCopyDeletionMs, skipTest } from './restore-tests.ts';
import { countFillingDisks, listMeasured, listMeasuredNamespaces, recordUsage } from './usage.ts';

export type DatabaseStore = ReturnType<typeof createDatabaseStore>;

export function createDatabaseStore(postgres: Postgres) {
  return {
    transaction: createTransactionRunner(postgres),
    readResourceOwners: createReadResourceOwners(postgres),
    readQueue: readQueue.bind(null, postgres.prisma),
    ...bindAll(postgres, {
      createDatabase,
      identifyByNames,
      identifyLastInScope,
      identifyById,
      identifyByOperation,
      searchByName,
      getDatabase,
      getLastDatabase,
      resolveDatabase,
      findDatabaseBySource,
      isArchiveHidden,
      listDatabases,
      getOperation,
      listOperations,
      countDatabases,
      listCandidates,
      readByResources,
      readProgress,
      withOperations,
      listRecentOperations,
      readLeader,
      cancelOperation,
      countArchiveFailures,
      countOverdue,
      readStalledOperations,
      leaseDatabase,
      renewLease,
      setDeadlineClock,
      recordAndRelease,
      recordEarlyStart,
      catchUp,
      claimDueTest,
      measureCopyDeletionMs,
      skipTest,
      postpone,
      requestChecks,
      findDue,
      recordReading,
      listKnownResources,
      listLiveRecords,
      listMeasuredNamespaces,
      listMeasured,
      recordUsage,
      countFillingDisks,
    }),
  };
}
