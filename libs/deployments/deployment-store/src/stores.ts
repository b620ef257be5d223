/** Binds the operations to a pool. Each one has its own file, in the folder of its store. */
import type { Postgres } from '@windlass/postgres';
import {
  createBinder,
  deploymentsReadingKey,
  recordClusterReading,
  withErrorConversion,
} from '@windlass/postgres/sql';
import { countOpen } from './dead-letters/count-open.ts';
import type { DeadLetterStore } from './dead-letters/dead-letters.ts';
import { dropDeadLetter } from './dead-letters/drop-dead-letter.ts';
import { getDeadLetter } from './dead-letters/get-dead-letter.ts';
import { listDeadLetters } from './dead-letters/list-dead-letters.ts';
import { listForReplay } from './dead-letters/list-for-replay.ts';
import { recordDeadLetter } from './dead-letters/record-dead-letter.ts';
import { replayDeadLetter } from './dead-letters/replay-dead-letter.ts';
import { catchUp } from './observed/catch-up.ts';
import { compareRevision } from './observed/compare-revision.ts';
import { takeDueRechecks } from './observed/due-rechecks.ts';
import { findHolder } from './observed/installation.ts';
import { listObservedVersions } from './observed/list-observed-versions.ts';
import type { ObservedStore } from './observed/observed.ts';
import { forgetObservedVersions, newestObservedVersion } from './observed/observed-history.ts';
import { recordAbsent } from './observed/record-absent.ts';
import { createRecordObserved } from './observed/record-observed.ts';
import { reopenRevision } from './observed/reopen-revision.ts';
import { createAcceptRequest } from './requests/accept-request.ts';
import { checkAddress } from './requests/addresses.ts';
import { findManaging, getAdopted } from './requests/adopted.ts';
import { changeRequest } from './requests/change-request.ts';
import { findRevisionByKey, getAwaited } from './requests/get-awaited.ts';
import { getDeployment } from './requests/get-deployment.ts';
import { getRequest } from './requests/get-request.ts';
import { listDeployments } from './requests/list-deployments.ts';
import { listRequests } from './requests/list-requests.ts';
import { listRevisions } from './requests/list-revisions.ts';
import { putRequest } from './requests/put-request.ts';
import { countUsage } from './requests/quotas.ts';
import type { RequestStore } from './requests/requests.ts';
import { createClaimRevision } from './revisions/claim-revision.ts';
import { createFinishRevision } from './revisions/end-revision.ts';
import { findNamespace } from './revisions/find-namespace.ts';
import { findStalled } from './revisions/find-stalled.ts';
import { releaseRevision } from './revisions/release-revision.ts';
import { renewClaim } from './revisions/renew-claim.ts';
import type { RevisionQueue } from './revisions/revisions.ts';
import { countDeadLetters, countDeployments, readStalledRevisions } from './status/count.ts';
import { listCandidates } from './status/list-candidates.ts';
import { listRecentRevisions, readStatuses } from './status/read-statuses.ts';
import type { StatusStore } from './status/status.ts';

export type DeploymentStores = {
  readonly requests: RequestStore;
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
      changeRequest: bound(changeRequest),
      putRequest: bound(putRequest),
      getRequest: bound(getRequest),
      listRequests: bound(listRequests),
      getDeployment: bound(getDeployment),
      listDeployments: bound(listDeployments),
      listRevisions: bound(listRevisions),
      getAwaited: bound(getAwaited),
      findRevisionByKey: bound(findRevisionByKey),
      getAdopted: bound(getAdopted),
      findManaging: bound(findManaging),
      checkAddress: withErrorConversion((scope, requestId, spec) =>
        checkAddress(postgres.prisma, scope, requestId, spec),
      ),
      countUsage: bound(countUsage),
    },
    revisions: {
      claimRevision: withErrorConversion(createClaimRevision(postgres)),
      renewClaim: bound(renewClaim),
      finishRevision: withErrorConversion(createFinishRevision(postgres)),
      releaseRevision: bound(releaseRevision),
      findNamespace: bound(findNamespace),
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
      replayDeadLetter: bound(replayDeadLetter),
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
