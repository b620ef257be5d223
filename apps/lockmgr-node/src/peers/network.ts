/**
 * How a node connects to the other nodes of its group, and how they authenticate. This exists
 * before the node is a member, because it has to find its cluster first.
 *
 * Read next: transport.ts (Raft messages), peer-calls.ts (unary calls), peer-guard.ts (identity).
 */
import { systemClock } from '@windlass/base';
import { channelOptions, defaultGrpcLimits, watchClientCredentials } from '@windlass/grpc';
import type { LockmgrDeps } from '../base/deps.ts';
import { getClientTls, parsePeerTokens } from '../base/settings.ts';
import { LeaderConnections } from './leader-connections.ts';
import { createPeerCalls, type PeerCalls } from './peer-calls.ts';
import { createPeerGuard, type PeerGuard } from './peer-guard.ts';
import type { PeerLinkOptions } from './peer-link.ts';
import type { CallHeaders, FindRoute } from './routes.ts';

/** A peer that comes back must be connected within an election timeout. */
const reconnectMs = 20;

/**
 * After an outage, TCP backoff stalls a connection for as long as the outage lasted. A short
 * keepalive closes it early. Even a busy machine responds within 2 s.
 */
const limits = { ...defaultGrpcLimits, keepaliveIntervalMs: 1_000, keepaliveTimeoutMs: 2_000 };

export type PeerNetwork = {
  readonly guard: PeerGuard;
  readonly findRoute: FindRoute;
  readonly peerCalls: PeerCalls;
  /** Connections for the calls of clients that this node forwards. */
  readonly connections: LeaderConnections;
  /** Options for the connections that carry Raft messages. */
  readonly linkOptions: Pick<PeerLinkOptions, 'channelOptions' | 'credentials'>;
  readonly close: () => void;
};

/** @param routes receives the headers that authenticate this node */
export function openPeerNetwork(
  { log, metrics, settings }: LockmgrDeps,
  routes: (headers: CallHeaders) => FindRoute,
): PeerNetwork {
  const { credentials, stop: stopRenewing } = watchClientCredentials(getClientTls(settings), log);
  const guard = createPeerGuard({
    settings: {
      ...settings,
      tokenSetting: 'PEER_TOKEN',
      peerTokens: () => parsePeerTokens(settings),
    },
    log,
    metrics,
    monotonicMs: systemClock.monotonicMs,
  });
  const findRoute = routes(guard.headers);
  const httpProxy = settings.peerHttpProxy;
  const options = channelOptions(limits, { httpProxy });
  const peerCalls = createPeerCalls({ credentials, metrics, httpProxy, limits }, findRoute);
  const connections = new LeaderConnections(credentials, options);
  const backoff = {
    'grpc.initial_reconnect_backoff_ms': reconnectMs,
    'grpc.max_reconnect_backoff_ms': 10 * reconnectMs,
  };
  const linkOptions = { credentials, channelOptions: { ...options, ...backoff } };
  const close = () => {
    stopRenewing();
    peerCalls.close();
    connections.close();
  };
  return { guard, findRoute, peerCalls, connections, linkOptions, close };
}
