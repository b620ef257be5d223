/** The store of databases: all methods of its contract, bound to a pool. */

import type { Postgres } from '@windlass/postgres';
import { createBinder, recordClusterReading, withErrorConversion } from '@windlass/postgres/sql';
import { acceptOperation } from './accept-operation.ts';
import { cancelOperation } from './cancel-operation.ts';
import { catchUp } from './catch-up.ts';
import { changeSettings } from './change-settings.ts';
import type { DatabaseStore } from './contract.ts';
import { countOverdue } from './count-overdue.ts';
import { createDatabase } from './create-database.ts';
import { findDue, listKnownResources } from './find-due.ts';
import { findNamespace } from './find-namespace.ts';
import { readLeader } from './leadership.ts';
import { leaseDatabase, renewLease, setDeadlineClock } from './lease-database.ts';
import { putDatabase } from './put-database.ts';
import {
  getDatabase,
  getLastDatabase,
  getOperation,
  listDatabases,
  listOperations,
} from './read-databases.ts';
import { createReadResourceOwners } from './read-owners.ts';
import { readStalledOperations } from './read-stalled.ts';
import {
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
    putDatabase: bound(putDatabase),
    acceptOperation: bound(acceptOperation),
    changeSettings: bound(changeSettings),
    getDatabase: bound(getDatabase),
    getLastDatabase: bound(getLastDatabase),
    listDatabases: bound(listDatabases),
    getOperation: bound(getOperation),
    listOperations: bound(listOperations),
    countDatabases: bound(countDatabases),
    listCandidates: bound(listCandidates),
    withOperations: bound(withOperations),
    listRecentOperations: bound(listRecentOperations),
    readLeader: bound(readLeader),
    cancelOperation: bound(cancelOperation),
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
