/**
 * One node of the lock manager: opens its Raft groups, and serves clients, operators and the other
 * nodes over gRPC.
 *
 * To see how a lock is granted, read services/lock-service.ts (serve here, or forward),
 * services/session-stream.ts (a client's frames), replica/replica-runner.ts (log entry, disk,
 * commit, response), and granting.ts in @windlass/lock-machine (the decision).
 *
 * To see how a node becomes a member, read group/raft-group.ts.
 */

import { systemClock } from '@windlass/base';
import { type ServedService, startGrpcServer, withGoaway } from '@windlass/grpc';
import { runLoop } from '@windlass/lifecycle';
import { LockScope } from '@windlass/lock-wire';
import { LockService } from '@windlass/proto/lock/v1';
import { listTenants } from './auth/rights.ts';
import { openTokens, type Tokens } from './auth/tokens.ts';
import { createViolationReporter, type ReportViolation } from './auth/violations.ts';
import { requireCertificateName } from './base/certificate-name.ts';
import type { LockmgrDeps } from './base/deps.ts';
import {
  findMissingRegionSetting,
  getAdvertisedAddress,
  type LockmgrSettings,
  parsePeers,
} from './base/settings.ts';
import { RaftGroup } from './group/raft-group.ts';
import { concurrentStreamsMax } from './peers/leader-connections.ts';
import { createRejectionLog } from './peers/rejection-log.ts';
import { createDirectRoutes } from './peers/routes.ts';
import { inBothGroups } from './regions/both-groups.ts';
import { openRegions, type Regions } from './regions/regions.ts';
import { routeToGroups } from './regions/served-groups.ts';
import { createAccessRules } from './services/access.ts';
import { createCallers } from './services/callers.ts';
import { createCatchUp } from './services/catch-up.ts';
import { createClientAddressResolver } from './services/client-address.ts';
import {
  createClusterService,
  createMemberCalls,
  type MemberCalls,
} from './services/cluster-service.ts';
import { createForwarding } from './services/forwarding.ts';
import { lockService } from './services/lock-service.ts';
import { createRaftService } from './services/raft-service.ts';
import { createRequestChecks } from './services/request-checks.ts';
import { SessionQuota } from './services/session-quota.ts';
import { awaitStartup } from './services/startup.ts';
import { createSteering, type Position } from './services/steering.ts';
import { createSamplingLoop, TokenAges } from './services/token-ages.ts';
import { createUnaryLockCalls } from './services/unary-calls.ts';
import { EventHistory } from './services/watches/event-history.ts';

/** At most 50 denied operator calls are logged per second. */
const logIntervalMs = 20;

/** Client streams close within this time. Any remaining calls are cancelled. */
const closeDeadlineMs = 2_000;

export type RunningLockmgr = {
  readonly grpcPort: number;
  /** Identity of this node, for `/actuator/info`. */
  readonly info: () => Readonly<Record<string, unknown>>;
  /** For the startup probe. See services/startup.ts. */
  readonly hasStarted: () => boolean;
};

/** What both groups share for client authentication. `tokens` is null if it is off. */
type ServiceDeps = LockmgrDeps & {
  readonly tokens: Tokens | null;
  readonly report: ReportViolation;
};

export async function startLockmgr(deps: LockmgrDeps): Promise<RunningLockmgr> {
  const { health, log, metrics, lifetime, settings } = deps;
  const regional = await RaftGroup.open(deps, {
    scope: LockScope.Regional,
    self: { name: settings.nodeName, address: getAdvertisedAddress(settings) },
    routes: createDirectRoutes,
  });
  const missing = findMissingRegionSetting(settings);
  if (missing !== null && settings.regionPeers.length > 0) log.warn('regions_closed', { missing });
  const regions = missing === null ? await openRegions(deps) : null;
  const groups = regions === null ? [regional] : [regional, regions.group];

  const tokens = settings.clientAuthMode === 'off' ? null : await openTokens(deps);
  const report = createViolationReporter(deps);
  const served = createServices({ ...deps, tokens, report }, regional, regions);
  const server = await startGrpcServer({
    address: settings.grpcHost,
    port: settings.grpcPort,
    services: served.services,
    log,
    metrics,
    tls: getServerTls(settings),
    limits: { concurrentStreamsMax },
  });
  // Stop hooks run in reverse order.
  for (const group of groups) lifetime.onStop('member', () => group.stop());
  lifetime.onStop('grpc', () => server.close(closeDeadlineMs));
  const nodeId = regional.self.id;
  log.info('grpc_listening', { port: server.port, node: settings.nodeName, nodeId });
  await requireCertificateName(settings);
  await regions?.listen(getServerTls(settings));
  // The leadership transfer runs first, because it needs the connections from other regions.
  for (const group of groups) lifetime.onStop('waiting calls', () => group.calls.shutDown());
  for (const group of groups)
    lifetime.onStop('hand-over', () => group.runner?.transferLeadership());

  health.readiness('member', () => {
    if (regional.runner === null) throw new Error("this node isn't part of a cluster yet");
  });
  health.readiness('leader', () => {
    if (!regional.runner?.replica.leaderAddress) throw new Error('no leader is known');
  });
  const others = parsePeers(settings.peers).filter(({ name }) => name !== settings.nodeName);
  await regional.start(() => Promise.resolve(others));
  await regions?.group.start(regions.others);
  let hasStarted = false;
  const start = async () => {
    await served.awaitStartup();
    // Without keys, this node would deny all clients. So a rolling update must stop here.
    if (settings.clientAuthMode === 'enforce') await tokens?.ready;
    hasStarted = true;
  };
  start().catch(lifetime.fail);
  return {
    grpcPort: server.port,
    info: () => getNodeInfo(regional, settings.regionId),
    hasStarted: () => hasStarted,
  };
}

/** The services of one group, or of both groups on the same port. */
function createServices(deps: ServiceDeps, regional: RaftGroup, regions: Regions | null) {
  const own = createGroupServices(deps, regional, null);
  if (regions === null) return { ...own, services: own.serve(own.members) };
  const global = createGroupServices(deps, regions.group, regions.description);
  const ofRegions = global.serve(global.members);
  return {
    services: own
      .serve(inBothGroups(own.members, global.members, deps.settings.regionId))
      .map((service, index) => routeToGroups(service, ofRegions[index] ?? service)),
    awaitStartup: () => Promise.all([own.awaitStartup(), global.awaitStartup()]),
  };
}

function createGroupServices(
  { log, metrics, report, lifetime, tokens }: ServiceDeps,
  group: RaftGroup,
  describeRegion: Regions['description'] | null,
) {
  const { calls, network, scope } = group;
  const { log: groupLog, settings } = group.deps;
  const { regionId, sessionsMax } = settings;
  const { monotonicMs } = systemClock;
  const logDenied = createRejectionLog(groupLog, 'operator_refused', logIntervalMs, monotonicMs);
  const access = createAccessRules(settings, network.guard, logDenied);
  const checks = createRequestChecks({
    ttlMinMs: settings.minTimeoutMs,
    ttlMaxMs: settings.maxTimeoutMs,
    scope,
    missingForGlobal: findMissingRegionSetting(settings),
  });
  const getClientAddress = createClientAddressResolver(network.guard);
  const identify = createCallers({
    ...network,
    access,
    getClientAddress,
    report,
    scope,
    settings,
    tokens,
  });
  const ages = new TokenAges(monotonicMs);
  const history = new EventHistory(0);
  const quota = new SessionQuota(sessionsMax);
  void group.running.then((runner) => {
    history.follow(runner);
    quota.follow(runner);
    return runner.onNotice((notice) => {
      if (notice.kind === 'tenant-violation')
        report({ owner: notice.owner, reason: notice.reason });
    });
  });

  const state = { ages, history, quota };
  const shared = { ...network, ...state, access, calls, checks, getClientAddress, group, log };
  const forwarding = createForwarding(shared);
  const locks = createUnaryLockCalls(shared);
  const get = forwarding.unary(LockService.method.get, (request, context) =>
    locks.get(request, context),
  );
  const catchUp = createCatchUp(calls, get, scope);
  void group.running.then((runner) => {
    const name = scope === LockScope.Global ? 'global token ages' : 'token ages';
    const loop = createSamplingLoop(name, { ages, runner, catchUp, log: groupLog });
    return runLoop(loop, lifetime.signal, { log, metrics });
  });
  const tenants = [...listTenants(settings, scope, regionId)];
  const enforcesTenants = settings.clientAuthMode === 'enforce';
  const node = { region: regionId, buildVersion: metrics.build.version, enforcesTenants, tenants };
  const cluster = { ...shared, ...node, forwarding, peers: parsePeers(settings.peers) };
  const forClients = lockService({
    ...shared,
    catchUp,
    forwarding,
    identify,
    locks,
    report,
    scope,
    sessionsMax,
  });
  const shouldReconnect = createSteering({
    address: group.self.address,
    getPosition: () => getPosition(group),
    monotonicMs,
    scope,
  });
  return {
    members: createMemberCalls(cluster),
    serve: (members: MemberCalls): readonly ServedService[] => [
      withGoaway(forClients, shouldReconnect),
      createClusterService(cluster, members),
      createRaftService({ group, log, fail: lifetime.fail, describeRegion }),
    ],
    awaitStartup: () => awaitStartup({ group, catchUp, log: groupLog, signal: lifetime.signal }),
  };
}

function getServerTls(settings: LockmgrSettings) {
  const { tlsCaFile, tlsCertFile, tlsClientCertificates, tlsKeyFile } = settings;
  if (tlsCertFile === null || tlsKeyFile === null) return null;
  return {
    certificateFile: tlsCertFile,
    privateKeyFile: tlsKeyFile,
    ...(tlsClientCertificates && tlsCaFile !== null ? { clientCaFile: tlsCaFile } : {}),
  };
}

function getPosition({ runner, self }: RaftGroup): Position {
  const replica = runner?.replica;
  if (!replica?.configuration.members.some(({ id }) => id === self.id)) return 'no member';
  if (replica.raft.leader === 0) return 'leaderless';
  return replica.raft.leader === self.id ? 'leader' : 'follower';
}

/** For `/actuator/info`. IDs are strings, because many JSON parsers lose precision from 2^53. */
function getNodeInfo(
  { runner, self }: RaftGroup,
  region: string,
): Readonly<Record<string, unknown>> {
  const node = { name: self.name, id: String(self.id), address: self.address };
  if (runner === null) return { node, region, cluster: null };
  const { configuration, leader, role, term } = runner.replica.raft.status();
  const findName = (id: number) => configuration.members.find((each) => each.id === id)?.name;
  return {
    node: { ...node, role: configuration.learners.includes(self.id) ? 'learner' : role },
    region,
    cluster: {
      id: String(runner.clusterId),
      term,
      leader: findName(leader) ?? null,
      members: configuration.members.map((each) => each.name).toSorted(),
    },
  };
}
