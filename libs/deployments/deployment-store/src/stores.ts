/** Binds the operations to a pool. They are in the folder of their store. */
import type { Postgres } from '@windlass/postgres';
import {
  createBinder,
  createTransactionRunner,
  deploymentsReadingKey,
  recordClusterReading,
  withErrorConversion,
} from '@windlass/postgres/sql';
import type { DeadLetterStore } from './dead-letters/dead-letters.ts';
import {
  countOpen,
  getDeadLetter,
  listDeadLetters,
  listForReplay,
} from './dead-letters/read-dead-letters.ts';
import { dropDeadLetter, recordDeadLetter } from './dead-letters/write-dead-letters.ts';
import { catchUp } from './observed/catch-up.ts';
import { recordJobResults, takeDueRechecks } from './observed/due-rechecks.ts';
import { compareRevision, findHolder } from './observed/installation.ts';
import type { ObservedStore } from './observed/observed.ts';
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
import { findRevisionByKey, getAwaited } from './requests/get-awaited.ts';
import { listDatabaseReleases, listReleases } from './requests/list-releases.ts';
import { countUsage } from './requests/quotas.ts';
import { getDeployment, listDeployments } from './requests/read-deployments.ts';
import { getRequest, listRequests, listRevisions } from './requests/read-requests.ts';
import type { RequestStore } from './requests/requests.ts';
import {
  findSecretUsers,
  listSecretUsers,
  readTime,
  restartSecretUsers,
  type SecretUserStore,
} from './requests/secret-users.ts';
import { createClaimRevision } from './revisions/claim-revision.ts';
import { createFinishRevision } from './revisions/finish-revision.ts';
import { findNamespace, findSpec, findStalled } from './revisions/read-queue.ts';
import { readRelease, recordRelease } from './revisions/releases.ts';
import type { RevisionQueue } from './revisions/revisions.ts';
import { releaseRevision, renewClaim } from './revisions/update-claim.ts';
import { countDeadLetters, countDeployments, readStalledRevisions } from './status/count.ts';
import { listCandidates } from './status/list-candidates.ts';
import { listRecentRevisions, readStatuses } from './status/read-statuses.ts';
import type { StatusStore } from './status/status.ts';

export type DeploymentStores = {
  readonly requests: RequestStore;
  readonly secretUsers: SecretUserStore;
  readonly revisions: RevisionQueue;
  readonly observed: ObservedStore;
  readonly deadLetters: DeadLetterStore;
  readonly status: StatusStore;
};

/**
 * Each method is one transaction. Expected outcomes are return values (`kind`). If PostgreSQL is
 * unreachable, a method throws `unavailable`.
 */
export function createDeploymentStores(postgres: Postgres): DeploymentStores {
  const bound = createBinder(postgres);
  return {
    requests: {
      acceptRequest: withErrorConversion(createAcceptRequest(postgres)),
      transaction: createTransactionRunner(postgres),
      getRequest: bound(getRequest),
      listRequests: bound(listRequests),
      getDeployment: bound(getDeployment),
      listDeployments: bound(listDeployments),
      listRevisions: bound(listRevisions),
      listReleases: bound(listReleases),
      listDatabaseReleases: bound(listDatabaseReleases),
      getAwaited: bound(getAwaited),
      findRevisionByKey: bound(findRevisionByKey),
      getAdopted: bound(getAdopted),
      findManaging: withErrorConversion((...args) => findManaging(postgres.prisma, ...args)),
      checkAddresses: withErrorConversion((...args) => checkAddresses(postgres.prisma, ...args)),
      countUsage: bound(countUsage),
    },
    secretUsers: {
      readTime: bound(readTime),
      find: bound(findSecretUsers),
      list: bound(listSecretUsers),
      restart: bound(restartSecretUsers),
    },
    revisions: {
      claimRevision: withErrorConversion(createClaimRevision(postgres)),
      renewClaim: bound(renewClaim),
      finishRevision: withErrorConversion(createFinishRevision(postgres)),
      releaseRevision: bound(releaseRevision),
      readRelease: bound(readRelease),
      recordRelease: bound(recordRelease),
      findNamespace: bound(findNamespace),
      findSpec: bound(findSpec),
      findStalled: bound(findStalled),
    },
    observed: {
      recordObserved: withErrorConversion(createRecordObserved(postgres)),
      recordAbsent: bound(recordAbsent),
      recordReading: withErrorConversion((validMs) =>
        recordClusterReading(postgres, deploymentsReadingKey, validMs),
      ),
      findHolder: bound(findHolder),
      takeDueRechecks: bound(takeDueRechecks),
      recordJobResults: bound(recordJobResults),
      listObservedVersions: bound(listObservedVersions),
      newestObservedVersion: bound(newestObservedVersion),
      forgetObservedVersions: bound(forgetObservedVersions),
      compareRevision: bound(compareRevision),
      catchUp: bound(catchUp),
      reopenRevision: bound(reopenRevision),
    },
    deadLetters: {
      recordDeadLetter: bound(recordDeadLetter),
      listDeadLetters: bound(listDeadLetters),
      getDeadLetter: bound(getDeadLetter),
      listForReplay: bound(listForReplay),
      dropDeadLetter: bound(dropDeadLetter),
      countOpen: bound(countOpen),
    },
    status: {
      countDeployments: bound(countDeployments),
      listCandidates: bound(listCandidates),
      readStatuses: bound(readStatuses),
      listRecentRevisions: bound(listRecentRevisions),
      countDeadLetters: bound(countDeadLetters),
      readStalledRevisions: bound(readStalledRevisions),
    },
  };
}
