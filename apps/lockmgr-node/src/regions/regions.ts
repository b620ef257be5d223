/**
 * The global group: a second Raft group for GLOBAL locks, whose members are the nodes of all
 * regions. It has a separate log, and timeouts for long distances. It doesn't affect REGIONAL
 * locks.
 *
 * Read next: region-routes.ts (addresses of the members), roster.ts (initial members),
 * region-gateway.ts (the port for other regions).
 */

import { create } from '@bufbuild/protobuf';
import { systemClock } from '@windlass/base';
import { overrideSettings } from '@windlass/config';
import { type ServerTlsFiles, startGrpcServer } from '@windlass/grpc';
import { runLoop } from '@windlass/lifecycle';
import { LockScope } from '@windlass/lock-wire';
import {
  type RegionDescription,
  RegionDescriptionSchema,
} from '@windlass/proto/lock/internal/v1/raft';
import type { Log } from '@windlass/telemetry';
import type { LockmgrDeps } from '../base/deps.ts';
import type { LockmgrSettings, PeerAddress } from '../base/settings.ts';
import { RaftGroup } from '../group/raft-group.ts';
import { concurrentStreamsMax } from '../peers/leader-connections.ts';
import { createPeerGuard } from '../peers/peer-guard.ts';
import { type GroupHistory, readHistory, withGroup, writeHistory } from './group-history.ts';
import { regionsFolder, useNext } from './next-folder.ts';
import { createOtherGroups } from './other-groups.ts';
import { createRegionGateway } from './region-gateway.ts';
import { createRegionRoutes, memberName } from './region-routes.ts';
import { createRoster, describeRegion } from './roster.ts';

/** Between regions, a message takes up to 200 ms, and sometimes a second. */
const electionTimeoutMs = 1_000;
const heartbeatIntervalMs = 250;
/** A session must outlast an election, which is slower across regions. */
const ttlMinMs = 10_000;
/** Most of the memory is for REGIONAL locks. */
const locksMax = 100_000;

/** Forwarded streams stay open until they are closed. Their callers reconnect immediately. */
const closeDeadlineMs = 50;

export type Regions = {
  readonly group: RaftGroup;
  /** The other nodes of all regions, for RaftGroup.start(). */
  readonly others: () => Promise<readonly PeerAddress[]>;
  /** What this node reports about its region to other regions. */
  readonly description: () => RegionDescription;
  /** Opens the port for other regions. */
  readonly listen: (tls: ServerTlsFiles | null) => Promise<void>;
};

/** Call this only if findMissingRegionSetting() returns null. */
export async function openRegions(deps: LockmgrDeps): Promise<Regions> {
  const { log, metrics, lifetime } = deps;
  const settings = toGlobalGroupSettings(deps.settings);
  const { dataFolder } = deps.settings;
  const history = await openHistory(dataFolder, settings.regionPeers, log);
  const name = memberName(settings.regionId, settings.nodeName);
  // Includes regions that were removed from the settings, so that they can still be probed.
  const groupSettings = overrideSettings(settings, { regionPeers: history.peers });
  const group = await RaftGroup.open(
    { ...deps, settings: groupSettings, log: log.child({ group: 'regions' }) },
    {
      scope: LockScope.Global,
      self: { name, address: name },
      routes: (headers) => createRegionRoutes(groupSettings, headers),
    },
  );
  const { connections, guard, peerCalls } = group.network;
  const region = describeRegion(settings);
  const { fail } = lifetime;
  const otherGroups = createOtherGroups({ dataFolder, history, region, group, log, fail });
  void runLoop(otherGroups.loop, lifetime.signal, deps);

  async function listen(tls: ServerTlsFiles | null): Promise<void> {
    const { grpcHost, regionPort } = settings;
    const gate = createPeerGuard({
      settings: {
        ...settings,
        tokenSetting: 'REGION_TOKEN',
        peerTokens: () => (settings.regionToken === null ? [] : [settings.regionToken]),
      },
      log,
      metrics,
      monotonicMs: systemClock.monotonicMs,
    });
    const server = await startGrpcServer({
      address: grpcHost,
      port: regionPort,
      services: createRegionGateway({ settings, guard: gate, headers: guard.headers, connections }),
      log,
      metrics,
      tls,
      limits: { concurrentStreamsMax },
      reflection: false,
    });
    lifetime.onStop('regions', () => server.close(closeDeadlineMs));
    log.info('regions_listening', { port: server.port });
  }

  return {
    group,
    others: createRoster({ settings, calls: peerCalls, log }),
    description: () =>
      create(RegionDescriptionSchema, { ...region, groups: otherGroups.groups().map(BigInt) }),
    listen,
  };
}

/** Deletes the old state first, if an operator has run `reset-regions`. */
async function openHistory(
  dataFolder: string,
  regionPeers: readonly string[],
  log: Log,
): Promise<GroupHistory> {
  let history = await readHistory(dataFolder, regionPeers);
  await writeHistory(dataFolder, history);
  const leaveGroup = async () => {
    history = { ...withGroup(history, 0), rivals: [] };
    await writeHistory(dataFolder, history);
  };
  if (await useNext(dataFolder, leaveGroup)) log.warn('regions_replaced');
  return history;
}

/** The node's settings, adapted for the global group. */
export function toGlobalGroupSettings(settings: LockmgrSettings): LockmgrSettings {
  return overrideSettings(settings, {
    dataFolder: regionsFolder(settings.dataFolder),
    electionTimeoutMs,
    heartbeatIntervalMs,
    minTimeoutMs: Math.max(settings.minTimeoutMs, ttlMinMs),
    defaultTimeoutMs: Math.max(settings.defaultTimeoutMs, ttlMinMs),
    maxTimeoutMs: Math.max(settings.maxTimeoutMs, ttlMinMs),
    locksMax: Math.min(settings.locksMax, locksMax),
  });
}
