/** Reads and writes the objects of deployments in Kubernetes. README.md lists the files. */
export {
  computePodHash,
  type DeploymentState,
  hashPodSpec,
  isWindlassRevision,
  listNamespace,
  listReplicaSets,
  readDeploymentState,
  readRunningSpec,
  sendPlanned,
  toIdentity,
} from './cluster.ts';
export { expireJob, makeRoomForJob } from './job-quota.ts';
export { createPreflight, type PreflightSources, toReferenced } from './preflight.ts';
export { readJobs } from './read-jobs.ts';
export { readVolumeClaims } from './read-volume-claims.ts';
