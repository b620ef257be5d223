/** Binds the operations to a pool. They are in the folder of their store. */

import type { Postgres } from '@windlass/postgres';
import {
  bindAll,
  createTransactionRunner,
  periodicChecks,
  recordDeploymentsReading,
  withErrorConversion,
} from '@windlass/postgres/sql';
import { dropDeadLetter } from './dead-letters/drop-dead-letter.ts';
import {
  countOpen,
  getDeadLetter,
  listDeadLetters,
  listForReplay,
} from './dead-letters/read-dead-letters.ts';
import { listMembers } from './files/accept-file.ts';
import {
  findFile,
  findFileByKey,
  leaseFileChecks,
  markSucceeded,
  pruneFiles,
  scheduleFileCheck,
} from './files/read-files.ts';
import { readDeployments } from './files/read-progress.ts';
import { failWaiting, startWaiting } from './files/waiting-revisions.ts';
import { catchUp } from './observed/catch-up.ts';
import {
  listDriftCandidates,
  listDriftNamespaces,
  readLastingWarnings,
  recordCronJobResults,
  recordDrift,
} from './observed/drift.ts';
import { takeDueRechecks } from './observed/due-rechecks.ts';
import { findCrashLog, pruneCrashLogs, recordDegraded, saveCrashLog } from './observed/evidence.ts';
import { compareRevision, findHolder } from './observed/installation.ts';
import {
  forgetObservedVersions,
  listObservedVersions,
  newestObservedVersion,
} from './observed/observed-versions.ts';
import { recordAbsent } from './observed/record-absent.ts';
import { createRecordObserved } from './observed/record-observed.ts';
import { reopenRevision } from './observed/reopen-revision.ts';
import { createAcceptRequest } from './requests/accept-request.ts';
import { checkAddresses } from './requests/addresses.ts';
import { findManaging, getAdopted } from './requests/adopted.ts';
import { listLiveRecords } from './requests/clear-namespace.ts';
import { findNeighbors } from './requests/find-neighbors.ts';
import { findHealthySpec } from './requests/find-rollback-spec.ts';
import { findRevisionByKey, getAwaited, readWarnings } from './requests/get-awaited.ts';
import {
  identifyByDeadLetter,
  identifyByNames,
  identifyByRequest,
  identifyLastInScope,
  searchByName,
} from './requests/identify.ts';
import { listAppliedSpecs } from './requests/list-applied-specs.ts';
import { listDatabaseUsers } from './requests/list-database-users.ts';
import { listDatabaseReleaseCommands, listReleaseCommands } from './requests/list-releases.ts';
import { listSpecs } from './requests/lock-specs.ts';
import { countUsage } from './requests/quotas.ts';
import { getDeployment, listDeployments } from './requests/read-deployments.ts';
import { getRequest, listRequests, listRevisions } from './requests/read-requests.ts';
import {
  findSecretUsers,
  listRestarts,
  listSecretUsers,
  readTime,
  restartSecretUsers,
} from './requests/secret-users.ts';
import { createFinishRevision } from './revisions/finish-revision.ts';
import { createLeaseRevision } from './revisions/lease-revision.ts';
import { pruneRevisions } from './revisions/prune-revisions.ts';
import {
  findDue,
  findSpec,
  listCurrentSpecs,
  readStalledRevisions,
} from './revisions/read-queue.ts';
import { readReleaseCommand, recordReleaseCommand } from './revisions/releases.ts';
import { addWarnings, postpone, renewLease, requeueRevision } from './revisions/update-lease.ts';
import { countDeadLetters, countDeployments } from './status/count.ts';
import { listCandidates } from './status/list-candidates.ts';
import { listMentioning } from './status/list-mentioning.ts';
import { listRecentRevisions, readStatuses } from './status/read-statuses.ts';

export type DeploymentStores = ReturnType<typeof createDeploymentStores>;
export type RequestStore = DeploymentStores['requests'];
export type FileStore = DeploymentStores['files'];
export type SecretUserStore = DeploymentStores['secretUsers'];
export type RevisionQueue = DeploymentStores['revisions'];
export type ObservedStore = DeploymentStores['observed'];
export type DeadLetterStore = DeploymentStores['deadLetters'];
export type StatusStore = DeploymentStores['status'];

/**
 * Each method is one transaction. Expected outcomes are return values (`kind`). If PostgreSQL is
 * unreachable, a method throws `unavailable`.
 */
export function createDeploymentStores(postgres: Postgres) {
  return {
    requests: {
      acceptRequest: withErrorConversion(createAcceptRequest(postgres)),
      transaction: createTransactionRunner(postgres),
      listSpecs: withErrorConversion(listSpecs.bind(null, postgres.prisma)),
      findManaging: withErrorConversion(findManaging.bind(null, postgres.prisma)),
      checkAddresses: withErrorConversion(checkAddresses.bind(null, postgres.prisma)),
      ...bindAll(postgres, {
        identifyByNames,
        identifyLastInScope,
        identifyByRequest,
        identifyByDeadLetter,
        searchByName,
        getRequest,
        listRequests,
        getDeployment,
        listDeployments,
        listRevisions,
        pruneRevisions,
        findCrashLog,
        listReleaseCommands,
        listAppliedSpecs,
        listDatabaseUsers,
        listDatabaseReleaseCommands,
        getAwaited,
        readWarnings,
        readLastingWarnings,
        findHealthySpec,
        findNeighbors,
        findRevisionByKey,
        getAdopted,
        countUsage,
      }),
    },
    files: {
      findFileByKey: withErrorConversion(findFileByKey.bind(null, postgres.prisma)),
      listMembers: withErrorConversion(listMembers.bind(null, postgres.prisma)),
      ...bindAll(postgres, {
        findFile,
        readDeployments,
        markSucceeded,
        leaseFileChecks,
        scheduleFileCheck,
        startWaiting,
        failWaiting,
        pruneFiles,
      }),
    },
    secretUsers: bindAll(postgres, {
      readTime,
      find: findSecretUsers,
      list: listSecretUsers,
      restart: restartSecretUsers,
      listRestarts,
    }),
    revisions: {
      leaseRevision: withErrorConversion(createLeaseRevision(postgres)),
      listSpecs: withErrorConversion(listSpecs.bind(null, postgres.prisma)),
      finishRevision: withErrorConversion(createFinishRevision(postgres)),
      ...bindAll(postgres, {
        renewLease,
        addWarnings,
        readLastingWarnings,
        findHealthySpec,
        findNeighbors,
        requeueRevision,
        readReleaseCommand,
        recordReleaseCommand,
        findSpec,
        listCurrentSpecs,
        findDue,
        postpone,
      }),
    },
    observed: {
      recordObserved: withErrorConversion(createRecordObserved(postgres)),
      ...bindAll(postgres, {
        ...periodicChecks,
        recordAbsent,
        recordDegraded,
        saveCrashLog,
        pruneCrashLogs,
        recordReading: recordDeploymentsReading,
        findHolder,
        takeDueRechecks,
        recordCronJobResults,
        listLiveRecords,
        listDriftNamespaces,
        listDriftCandidates,
        recordDrift,
        listObservedVersions,
        newestObservedVersion,
        forgetObservedVersions,
        compareRevision,
        catchUp,
        reopenRevision,
      }),
    },
    deadLetters: bindAll(postgres, {
      listDeadLetters,
      getDeadLetter,
      listForReplay,
      dropDeadLetter,
      countOpen,
    }),
    status: bindAll(postgres, {
      countDeployments,
      listCandidates,
      listMentioning,
      readStatuses,
      listRecentRevisions,
      countDeadLetters,
      readStalledRevisions,
    }),
  };
}
