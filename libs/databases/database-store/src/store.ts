/** The store of databases: all methods of its contract, bound to a pool. */

import type { Postgres } from '@windlass/postgres';
import {
  createBinder,
  createTransactionRunner,
  recordClusterReading,
  withErrorConversion,
} from '@windlass/postgres/sql';
import { cancelOperation } from './cancel-operation.ts';
import { catchUp } from './catch-up.ts';
import type { DatabaseStore } from './contract.ts';
import { createDatabase } from './create-database.ts';
import {
  countOverdue,
  findDue,
  listKnownResources,
  readStalledOperations,
} from './due-operations.ts';
import { readLeader } from './leadership.ts';
import { leaseDatabase, renewLease, setDeadlineClock } from './lease-database.ts';
import {
  findNamespace,
  getDatabase,
  getLastDatabase,
  getOperation,
  listDatabases,
  listOperations,
  resolveDatabase,
} from './read-databases.ts';
import { createReadResourceOwners } from './read-owners.ts';
import {
  countArchiveFailures,
  countDatabases,
  listCandidates,
  listRecentOperations,
  withOperations,
} from './read-statuses.ts';
import { recordAndRelease } from './record-and-release.ts';

export function createDatabaseStore(postgres: Postgres): DatabaseStore {
  const bound = createBinder(postgres);
  return {
    createDatabase: bound(createDatabase),
    transaction: createTransactionRunner(postgres),
    getDatabase: bound(getDatabase),
    getLastDatabase: bound(getLastDatabase),
    resolveDatabase: bound(resolveDatabase),
    listDatabases: bound(listDatabases),
    getOperation: bound(getOperation),
    listOperations: bound(listOperations),
    countDatabases: bound(countDatabases),
    listCandidates: bound(listCandidates),
    withOperations: bound(withOperations),
    listRecentOperations: bound(listRecentOperations),
    readLeader: bound(readLeader),
    cancelOperation: bound(cancelOperation),
    countArchiveFailures: bound(countArchiveFailures),
    countOverdue: bound(countOverdue),
    readStalledOperations: bound(readStalledOperations),
    readResourceOwners: createReadResourceOwners(postgres),
    leaseDatabase: bound(leaseDatabase),
    renewLease: bound(renewLease),
    setDeadlineClock: bound(setDeadlineClock),
    recordAndRelease: bound(recordAndRelease),
    catchUp: bound(catchUp),
    findNamespace: bound(findNamespace),
    findDue: bound(findDue),
    recordReading: withErrorConversion((engine, operator, validMs) =>
      recordClusterReading(postgres, [engine, operator], validMs),
    ),
    listKnownResources: bound(listKnownResources),
  };
}
