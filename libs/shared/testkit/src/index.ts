/**
 * Real servers for tests and for the local stack, and a runner for data-driven tests.
 *
 * Tests: run/. Launchers: servers/. Scripts: scripts/. Lease consumers and their records: streams/,
 * a separate export.
 */

export { type CommandOutcome, run, succeed } from './command.ts';
export {
  documentedArguments,
  readExamples,
  runExample,
  runTypescript,
  shellExamples,
} from './documentation.ts';
export { eventually } from './eventually.ts';
export {
  findChromium,
  findDebianPostgres,
  findRedis,
  isMissing,
  isSkipped,
  lacksJava,
  lacksMicromamba,
  lacksProc,
  lacksPython,
} from './installed-programs.ts';
export { listLoopbackHosts, withIpv6Failure } from './ip-families.ts';
export { movingName } from './moving-name.ts';
export { installCommit, isCommit } from './other-commit.ts';
export { type PublicDeployment, readPublicDeployments } from './public-manifests.ts';
export { waitForReadyApi } from './ready-api.ts';
export { getAppProgram } from './run/app-programs.ts';
export { bundleProgram } from './run/bundle-program.ts';
export { type TemporaryFolder, temporaryFolder } from './run/folder.ts';
export { type OwnServer, ownServer } from './run/own-server.ts';
export { queryOnce } from './run/query.ts';
export { type TestKubernetes, testKubernetes } from './run/test-kubernetes.ts';
export { type TestNats, testNats } from './run/test-nats.ts';
export { type TestPostgres, testPostgres, toDirectUrl } from './run/test-postgres.ts';
export type { Directive } from './scripts/parse.ts';
export { runScripts } from './scripts/run-scripts.ts';
export { countAcceptTurns } from './servers/accept-turns.ts';
export { findOnPath, locateServers, ServersMissingError } from './servers/binaries.ts';
export { getServerTls, writeCertificates } from './servers/certificates.ts';
export { fewerCollectionsFlag } from './servers/cpu-savings.ts';
export { createDistance } from './servers/distance.ts';
export { type RunningDynamodb, startDynamodb } from './servers/dynamodb.ts';
export { startEgressProxy } from './servers/egress-proxy.ts';
export { plainEnv, startProcess } from './servers/keeper.ts';
export { type RunningKinesis, startKinesis } from './servers/kinesis.ts';
export { startKubeDbStandIn } from './servers/kubedb.ts';
export { prepareCredentials } from './servers/kubernetes/credentials.ts';
export { type KubeRequester, kubeRequester } from './servers/kubernetes/kube-request.ts';
export { startKubernetes } from './servers/kubernetes/kubernetes.ts';
export { killLeftovers } from './servers/leftovers.ts';
export { releaseLock, takeLock } from './servers/lock-file.ts';
export {
  type LockmgrCluster,
  type LockmgrNode,
  type LockmgrOptions,
  stableLeaderEnv,
  startLockmgr,
} from './servers/lockmgr.ts';
export { startNats } from './servers/nats.ts';
export { startPgBouncer } from './servers/pgbouncer.ts';
export * from './servers/pins.ts';
export { freePorts, isFree, pickPort, reserve } from './servers/ports.ts';
export { startPostgres } from './servers/postgres.ts';
export {
  identify,
  isAlive,
  isIdentity,
  liveHolder,
  ownIdentity,
  type ProcessIdentity,
} from './servers/process-identity.ts';
export { processTree } from './servers/process-tree.ts';
export { type LockmgrRegions, startRegions } from './servers/regions.ts';
export { type SecureLockmgr, startSecureLockmgr } from './servers/secure-lockmgr.ts';
export { downloadSources } from './servers/sources.ts';
export { isHealthy, logSize, whenReady } from './servers/starting.ts';
export { signalProcess, stopProcess } from './servers/stop-process.ts';
export { errorCode } from './servers/system-error.ts';
export { type IssuedCertificate, testAuthority } from './servers/test-authority.ts';
export { startTokenIssuer, type TokenIssuer } from './servers/token-issuer.ts';
export * from './servers/types.ts';
