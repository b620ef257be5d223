/**
 * LockService for the gRPC server: who may call each method, and where the call goes.
 *
 * Read next: session-stream.ts (the client library's stream), unary-calls.ts (single calls),
 * watches.ts (streams of changes).
 */
import type { EventEmitter } from 'node:events';
import type { Metadata, ServerWritableStream } from '@grpc/grpc-js';
import {
  getPeerIdentity,
  type PeerIdentity,
  type ServedService,
  serve,
  toCallStatus,
} from '@windlass/grpc';
import type { LockScope } from '@windlass/lock-wire';
import { LockService } from '@windlass/proto/lock/v1';
import type { LockCalls } from '../group/lock-calls.ts';
import type { AccessRules } from './access.ts';
import { AddressQuota } from './address-quota.ts';
import type { CatchUp } from './catch-up.ts';
import type { EventHistory } from './event-history.ts';
import {
  type ForwardedSessionDeps,
  needsForwarding,
  serveOrForwardSession,
} from './forwarded-session.ts';
import type { Forwarding } from './forwarding.ts';
import { createListing } from './listing.ts';
import { parseScope } from './lock-messages.ts';
import { serveSession } from './session-stream.ts';
import { createStreamContext } from './stream-context.ts';
import type { TokenAges } from './token-ages.ts';
import type { UnaryLockCalls } from './unary-calls.ts';
import { Watches } from './watches.ts';

type LockServiceDeps = ForwardedSessionDeps & {
  readonly access: AccessRules;
  readonly ages: TokenAges;
  readonly catchUp: CatchUp;
  readonly forwarding: Forwarding;
  readonly history: EventHistory;
  readonly locks: UnaryLockCalls;
  /** Scope of the locks. */
  readonly scope: LockScope;
  readonly sessionsMax: number;
};

export function lockService(deps: LockServiceDeps): ServedService {
  const { access, calls, catchUp, checks, getClientAddress, forwarding, history, locks } = deps;
  const { quota, sessionsMax } = deps;
  const { method } = LockService;
  const watches = new Watches(calls, history);
  const watchQuota = new AddressQuota('watches', sessionsMax);
  const listLocks = createListing(calls, deps.ages);
  const { unary } = forwarding;
  /** Whoever knows the ID of a session can use it, so only operators see those of others. */
  const showsSessions = (metadata: Metadata, peer: PeerIdentity) =>
    access.findOperator(metadata, peer) !== null;
  /**
   * Counts a watch against the quota until it closes. Returns whether it shows the IDs of sessions.
   */
  const admit = (stream: ServerWritableStream<unknown, unknown>) => {
    const peer = getPeerIdentity(stream);
    stream.once('cancelled', watchQuota.take(getClientAddress(stream.metadata, peer)));
    return showsSessions(stream.metadata, peer);
  };
  return serve(
    LockService,
    {
      session: (stream) => {
        if (needsForwarding(deps.scope, stream.metadata)) void serveOrForwardSession(deps, stream);
        else {
          const client = getClientAddress(stream.metadata, getPeerIdentity(stream));
          serveSession({ runner: calls.runner(), checks, client, quota }, stream);
        }
        closeOnShutdown(calls, stream);
      },
      openSession: unary(method.openSession, locks.openSession),
      renewSession: unary(method.renewSession, locks.renewSession),
      closeSession: unary(method.closeSession, locks.closeSession),
      acquire: unary(method.acquire, locks.acquire),
      tryAcquire: unary(method.tryAcquire, locks.tryAcquire),
      release: unary(method.release, locks.release),
      validate: unary(method.validate, locks.validate),
      get: unary(
        method.get,
        (request, context) =>
          locks.get(request, context, showsSessions(context.metadata, context.peer())),
        'operators',
      ),
      list: unary(
        method.list,
        (request, context) => {
          checks.requireScope(parseScope(request.scope));
          return listLocks(request, context, showsSessions(context.metadata, context.peer()));
        },
        'operators',
      ),
      watch: (stream) => {
        checks.requireScope(parseScope(stream.request.scope));
        watches.watch(stream, admit(stream));
        closeOnShutdown(calls, stream);
      },
      forceRelease: unary(
        method.forceRelease,
        (request, context) => {
          const actor = access.requireOperator(context.metadata, context.peer());
          return locks.forceRelease(request, context, actor);
        },
        'operators',
      ),
      campaign: unary(method.campaign, locks.campaign),
      proclaim: unary(method.proclaim, locks.proclaim),
      observe: async (stream) => {
        const { election: key, scope } = stream.request;
        checks.requireScope(parseScope(scope));
        const caughtUp = () => catchUp(key, createStreamContext(stream));
        const observing = watches.observe(stream, caughtUp, admit(stream));
        closeOnShutdown(calls, stream);
        await observing;
      },
      resign: unary(method.resign, locks.resign),
    },
    { raw: ['session'] },
  );
}

/** When this node shuts down, it closes its streams, and the clients reconnect to another node. */
function closeOnShutdown(calls: LockCalls, stream: EventEmitter): void {
  const forget = calls.onInterrupt((failure) => stream.emit('error', toCallStatus(failure)));
  stream.once('cancelled', forget);
}
