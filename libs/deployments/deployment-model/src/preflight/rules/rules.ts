/** Step 2: all rules. To add one, list it here, and add its cases to ../testing/cases.ts. */
import { findBrokenCalls } from './callers.ts';
import { findBadCertificates, rejectMissingCertificate } from './certificates.ts';
import { findUndoneEdits } from './edits.ts';
import { findDroppedRoutes, findMovedRoutes, rejectForbiddenHosts } from './hosts.ts';
import { findIgnoredPullPolicies } from './images.ts';
import { findContinuingJobs } from './jobs.ts';
import { findNewUnknownTargets, recallUnknownTargets } from './ports.ts';
import {
  findJobsWithoutRoom,
  findPodsWithoutRoom,
  rejectObjectsWithoutRoom,
  rejectOversizedPods,
  rejectOversizedRelease,
} from './quotas.ts';
import {
  findBadPullSecrets,
  findDeletedDatabases,
  findDisabledLogins,
  findMissingObjects,
} from './references.ts';
import {
  findBadGatewayAnnotation,
  findIgnoredOptions,
  findPendingRoute,
  findUnservedIngress,
  findUnservedRoute,
  rejectIgnoredAnnotations,
  rejectSharedPath,
  rejectUnservedHosts,
} from './serving.ts';
import { findClaimSwaps, findDatabaseSwaps } from './swaps.ts';
import { findUnexpandedVariables } from './variables.ts';
import {
  findContestedClaims,
  findLostClaims,
  findLostClaimsOfOthers,
  findMissingClasses,
  findUnmountedClaims,
} from './volumes.ts';

export const rules = {
  /** They stop the change, whichever risks it accepts. */
  rejections: [
    rejectForbiddenHosts,
    rejectUnservedHosts,
    rejectIgnoredAnnotations,
    rejectSharedPath,
    rejectMissingCertificate,
    rejectOversizedPods,
    rejectOversizedRelease,
    rejectObjectsWithoutRoom,
  ],
  /** What the change does. This is reported once. */
  ofChange: [
    findLostClaims,
    findLostClaimsOfOthers,
    findClaimSwaps,
    findDatabaseSwaps,
    findDroppedRoutes,
    findMovedRoutes,
    findBrokenCalls,
    findIgnoredOptions,
    findIgnoredPullPolicies,
    findUndoneEdits,
    findContinuingJobs,
    findPodsWithoutRoom,
    findJobsWithoutRoom,
  ],
  /** What is wrong after the change. The deployment's status shows this too. */
  ofResult: [
    // First, because they can be critical, and the number of warnings is limited.
    findUnservedRoute,
    findBadCertificates,
    findUnservedIngress,
    findBadGatewayAnnotation,
    findMissingObjects,
    findDeletedDatabases,
    findDisabledLogins,
    findMissingClasses,
    findBadPullSecrets,
    findUnmountedClaims,
    findContestedClaims,
    findNewUnknownTargets,
    findUnexpandedVariables,
  ],
  /** Only the deployment's status shows these. */
  reminders: [findPendingRoute, recallUnknownTargets],
} as const;
