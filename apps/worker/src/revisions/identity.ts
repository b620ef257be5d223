import type { DeploymentIdentity } from '@windlass/deployment-model';
import type { ClaimedRevision } from '@windlass/deployment-store';
import { toUserLabel } from '@windlass/kube';

export function toIdentity(claim: ClaimedRevision): DeploymentIdentity {
  return {
    identifier: claim.identifier,
    adopted: claim.adopted,
    namespace: claim.namespace,
    userId: claim.userId,
    userLabel: toUserLabel(claim.userId),
    requestId: claim.request,
    installation: claim.installation,
    revision: claim.revision,
  };
}
