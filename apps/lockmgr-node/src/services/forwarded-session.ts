/**
 * Forwards the Session stream of a client that can't reach the leader. When the leader changes, the
 * stream ends, and the client resumes its session in a new one.
 */
import type { Metadata } from '@grpc/grpc-js';
import { callMetadata, getMethodPath, getPeerIdentity, toCallStatus } from '@windlass/grpc';
import { LockCode, LockScope } from '@windlass/lock-wire';
import { LockService } from '@windlass/proto/lock/v1';
import { LockFailure } from '../base/lock-failure.ts';
import type { LockCalls } from '../group/lock-calls.ts';
import { type LeaderConnections, waitForLeaderConnection } from '../peers/leader-connections.ts';
import type { FindRoute } from '../peers/routes.ts';
import { forwardedKey } from './access.ts';
import type { Caller } from './callers.ts';
import { type ClientAddressResolver, clientKey } from './client-address.ts';
import { type ByteStream, relay } from './relay.ts';
import type { RequestChecks } from './request-checks.ts';
import type { SessionQuota } from './session-quota.ts';
import { serveSession } from './session-stream.ts';

const sessionPath = getMethodPath(LockService.method.session);

/** Metadata: `no` if the client can't connect to the leader. */
const redirectKey = 'windlass-redirect';

const leaderChangedMessage = 'the leader has changed: resume the session';

export type ForwardedSessionDeps = {
  readonly calls: LockCalls;
  readonly checks: RequestChecks;
  readonly getClientAddress: ClientAddressResolver;
  readonly findRoute: FindRoute;
  readonly connections: LeaderConnections;
  readonly quota: SessionQuota;
};

/** True for all GLOBAL locks, because clients can't reach the nodes of other regions. */
export function needsForwarding(scope: LockScope, metadata: Metadata): boolean {
  return scope === LockScope.Global || metadata.get(redirectKey).includes('no');
}

/** Serves a paused stream if this node is the leader. Otherwise, forwards it to the leader, once. */
export async function serveOrForwardSession(
  deps: ForwardedSessionDeps,
  stream: ByteStream,
  caller: Caller,
): Promise<void> {
  const { calls, checks, getClientAddress, connections, findRoute, quota } = deps;
  const cancelled = new AbortController();
  stream.once('cancelled', () => cancelled.abort());
  try {
    const address = await calls.leaderAddress(cancelled);
    const client = getClientAddress(stream.metadata, getPeerIdentity(stream));
    if (stream.cancelled || client === null) return;
    if (address === '') {
      serveSession({ runner: calls.runner(), caller, checks, quota, client }, stream, 'end');
      stream.resume();
      return;
    }
    if (stream.metadata.get(forwardedKey).length > 0) {
      throw new LockFailure(LockCode.Unavailable, leaderChangedMessage);
    }
    const { headers, target } = findRoute(address);
    const marks = { [redirectKey]: 'no', [forwardedKey]: '1', [clientKey]: client };
    const metadata = callMetadata({ ...headers, ...marks, ...caller.headers }, null);
    await connections.use(target, async (channel) => {
      await waitForLeaderConnection(channel, target, calls);
      const replaced = new AbortController();
      const forget = calls.onLeaderReplaced(address, () => replaced.abort(leaderChangedMessage));
      await relay(stream, channel, sessionPath, metadata, replaced.signal).finally(forget);
    });
  } catch (error) {
    stream.emit('error', toCallStatus(error));
  }
}
