/** Reads and writes the objects of deployments in Kubernetes. README.md lists the files. */
export { listCertificateNames, parseCertificate, parseKeyPair } from './certificates.ts';
export { createClusterReader } from './cluster-reader.ts';
export { isWindlassRevision, toIdentity } from './identity.ts';
export { expireJob, makeRoomForJob } from './job-quota.ts';
export { listNamespace } from './list-namespace.ts';
export { listReplicaSets } from './list-replica-sets.ts';
export { computePodHash, hashPodSpec } from './pod-hashes.ts';
export { createPreflight, type PreflightSources } from './preflight.ts';
export {
  type DeploymentState,
  readDeploymentState,
  readRunningSpec,
} from './read-deployment-state.ts';
export { createIssuanceReader } from './read-issuance.ts';
export { readJobs } from './read-jobs.ts';
export { toReferenced } from './read-references.ts';
export { isReservedSecret, readReservedUses } from './read-reserved.ts';
export { readVolumeClaims } from './read-volume-claims.ts';
export { sendPlanned } from './send-planned.ts';
