/** Why a revision has failed, for programs. The CLI loads this file at startup, so it has no imports. */

/** Valid input was declined. */
const rejections = {
  'unsafe-change': 'The preflight check has found a risk that was not accepted.',
  'policy-violation': 'The policy forbids it.',
  'refused-by-kubernetes': 'Kubernetes has rejected it, for example in admission or for a quota.',
  'foreign-object': "An object with this name exists, but Windlass didn't create it.",
  'object-missing': 'An object that it needs is missing, and Windlass cannot create it.',
  'object-changed': 'The Deployment has changed since it was checked for adoption.',
  'object-terminating': 'An object with this name is still being deleted.',
  autoscaled: 'Another autoscaler controls the replicas.',
  'volume-claim-conflict': "An existing volume claim can't be used or changed as requested.",
  'locks-unavailable': "The pods can't get the lock manager's address or CA.",
  'records-outdated': 'PostgreSQL has lost later revisions, which the cluster has.',
  'earlier-change-failed': 'It is incomplete without an earlier change, which has failed.',
  'release-paused': 'It needs a release, but the rollout is paused.',
  'release-stopped': 'A later rollback, deletion or unadoption has stopped its release.',
  superseded: 'A later revision was made while it waited for other documents of its file.',
  'address-taken': 'Another deployment has taken its host and path while it waited.',
} as const;

/** Public, so never rename one. The descriptions are part of the OpenAPI document. */
export const revisionCodes = {
  ...rejections,
  'release-failed': 'Its release command has failed.',
  'release-running': 'The release of an earlier revision was still running.',
  'prerequisite-failed': 'A document of its file that it waited for has failed, or took too long.',
  'database-not-ready': "A database's operator had not created the credentials.",
  'kubernetes-unavailable': 'Kubernetes has failed to handle the requests.',
  'object-contended': 'The object has changed too often to be updated.',
  'attempts-used-up': 'The worker has crashed in each attempt.',
} as const;

export type RevisionCode = keyof typeof revisionCodes;

/** Whether valid input was declined. False if the change was tried, and for a code of a newer API. */
export function isRejection(code: string): boolean {
  return Object.hasOwn(rejections, code);
}
