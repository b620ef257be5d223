/**
 * LockService for the gRPC server: who may call each method, and where the call goes.
 *
 * Read next: callers.ts (identity and rights), session-stream.ts (the client library's stream),
 * unary-calls.ts (single calls), watches/ (streams of changes).
 */
import type { DescMethodUnary, MessageShape } from '@bufbuild/protobuf';
import { Metadata, type ServerDuplexStream, type ServerWritableStream } from '@grpc/grpc-js';
import { raceDeadline, startTimer, systemClock } from '@windlass/base';
import {
  getPeerIdentity,
  type ServedService,
  serve,
  toCallStatus,
  type UnaryContext,
} from '@windlass/grpc';
import { LockCode, type LockScope } from '@windlass/lock-wire';
import { LockService } from '@windlass/proto/lock/v1';
import type { Access } from '../auth/rights.ts';
import type { ReportViolation } from '../auth/violations.ts';
import { LockFailure } from '../base/lock-failure.ts';
import type { AccessRules } from './access.ts';
import {
  type Caller,
  findOperationDenial,
  type IdentifyCaller,
  requireAllowed,
} from './callers.ts';
import type { CatchUp } from './catch-up.ts';
import { ClientQuota } from './client-quota.ts';
import {
  type ForwardedSessionDeps,
  needsForwarding,
  serveOrForwardSession,
} from './forwarded-session.ts';
import type { Callers, Forwarding, UnaryHandler } from './forwarding.ts';
import { createListing } from './listing.ts';
import { parseScope } from './lock-messages.ts';
import { serveSession } from './session-stream.ts';
import { createStreamContext } from './stream-context.ts';
import type { TokenAges } from './token-ages.ts';
import type { UnaryLockCalls } from './unary-calls.ts';
import type { EventHistory } from './watches/event-history.ts';
import { TimeSlices } from './watches/time-slices.ts';
import { type Watcher, Watches } from './watches/watches.ts';

type LockServiceDeps = ForwardedSessionDeps & {
  readonly access: AccessRules;
  readonly ages: TokenAges;
  readonly catchUp: CatchUp;
  readonly forwarding: Forwarding;
  readonly history: EventHistory;
  readonly identify: IdentifyCaller;
  readonly locks: UnaryLockCalls;
  readonly report: ReportViolation;
  /** Scope of the locks. */
  readonly scope: LockScope;
  readonly sessionsMax: number;
};

type AnyStream = ServerWritableStream<unknown, never> | ServerDuplexStream<unknown, never>;

/** A longer delay would overflow a timer. The client then resumes with the same token. */
const callMsMax = 24 * 3_600_000;

export function lockService(deps: LockServiceDeps): ServedService {
  const { access, calls, catchUp, checks, getClientAddress, history, locks, quota } = deps;
  const { method } = LockService;
  const watches = new Watches(calls, history, new TimeSlices(systemClock.monotonicMs));
  const watchQuota = new ClientQuota('watches', deps.sessionsMax);
  const listLocks = createListing(calls, deps.ages);
  const { read, use } = createGuards(deps);
  /** Whoever knows the ID of a session can use it, so only operators see those of others. */
  const showsSessions = (call: Pick<UnaryContext, 'metadata' | 'peer'>) =>
    access.findOperator(call.metadata, call.peer()) !== null;
  /** Counts a watch against the quota until it closes. */
  const countWatch = (stream: AnyStream, { owner }: Caller): Watcher => {
    const { metadata } = stream;
    const peer = getPeerIdentity(stream);
    const address = getClientAddress(metadata, peer);
    stream.once('cancelled', watchQuota.take(address, owner));
    if (owner !== undefined) {
      const report = () => deps.report({ reason: 'watches', owner });
      stream.once('cancelled', watchQuota.takeShare(owner, report));
    }
    return {
      client: owner?.isEnforced ? `tenant ${owner.tenant}` : `address ${address}`,
      showsSessions: showsSessions({ metadata, peer: () => peer }),
    };
  };
  return serve(
    LockService,
    {
      session: async (stream) => {
        stream.pause();
        const caller = await admitStream(deps, stream, 'use', null);
        if (caller === null) return;
        if (needsForwarding(deps.scope, stream.metadata)) {
          await serveOrForwardSession(deps, stream, caller);
          return;
        }
        const client = getClientAddress(stream.metadata, getPeerIdentity(stream));
        serveSession({ runner: calls.runner(), caller, checks, client, quota }, stream);
        stream.resume();
      },
      openSession: use(method.openSession, () => null, locks.openSession),
      renewSession: use(method.renewSession, () => null, locks.renewSession),
      closeSession: use(method.closeSession, () => null, locks.closeSession),
      acquire: use(method.acquire, ({ acquire }) => acquire?.key ?? null, locks.acquire),
      tryAcquire: use(method.tryAcquire, ({ acquire }) => acquire?.key ?? null, locks.tryAcquire),
      release: use(method.release, ({ release }) => release?.key ?? null, locks.release),
      campaign: use(method.campaign, ({ election }) => election, locks.campaign),
      proclaim: use(method.proclaim, ({ election }) => election, locks.proclaim),
      resign: use(method.resign, ({ election }) => election, locks.resign),
      validate: read(method.validate, ({ key }) => key, locks.validate),
      get: read(
        method.get,
        ({ key }) => key,
        (request, context) => locks.get(request, context, showsSessions(context)),
        'operators',
      ),
      list: read(
        method.list,
        ({ prefix }) => prefix,
        (request, context) => {
          checks.requireScope(parseScope(request.scope));
          return listLocks(request, context, showsSessions(context));
        },
        'operators',
      ),
      watch: async (stream) => {
        // The first message can take seconds. The headers show that the client has reached a node.
        stream.sendMetadata(new Metadata());
        checks.requireScope(parseScope(stream.request.scope));
        const caller = await admitStream(deps, stream, 'read', stream.request.prefix);
        if (caller === null) return;
        const watcher = countWatch(stream, caller);
        const currentIndex = await catchUp('any', createStreamContext(stream));
        if (!stream.cancelled) watches.watch(stream, currentIndex, watcher);
      },
      observe: async (stream) => {
        stream.sendMetadata(new Metadata());
        const { election: key, scope } = stream.request;
        checks.requireScope(parseScope(scope));
        const caller = await admitStream(deps, stream, 'read', key);
        const caughtUp = () => catchUp(key, createStreamContext(stream));
        if (caller !== null) await watches.observe(stream, caughtUp, countWatch(stream, caller));
      },
      forceRelease: deps.forwarding.unary(
        method.forceRelease,
        (request, context) => {
          const actor = access.requireOperator(context.metadata, context.peer());
          return locks.forceRelease(request, context, actor);
        },
        'operators',
      ),
    },
    { raw: ['session'] },
  );
}

/** Wraps unary handlers: checks the caller's access to the key, then serves or forwards the call. */
function createGuards({ calls, forwarding, identify }: LockServiceDeps) {
  const getRunner = () => calls.runner();
  const guard =
    (access: Access) =>
    <Method extends DescMethodUnary>(
      method: Method,
      getKey: (request: MessageShape<Method['input']>) => string | null,
      handle: UnaryHandler<Method>,
      callers?: Callers,
    ): UnaryHandler<Method> => {
      const serveOrForward = forwarding.unary(method, handle, callers);
      const mayWait = method.name === 'Acquire' || method.name === 'Campaign';
      return async (request, context) => {
        const caller = await identify(context);
        const key = getKey(request);
        requireAllowed(
          'sessionId' in request
            ? findOperationDenial(caller, getRunner, Number(request.sessionId), key)
            : caller.findDenial(access, key),
        );
        const response = serveOrForward(request, context, caller);
        if (!mayWait || caller.expiresAtMs === undefined) return response;
        // The end of the call also cancels it at the leader.
        return raceDeadline(response, getRemainingMs(caller.expiresAtMs), () => {
          throw expiredError();
        });
      };
    };
  return { read: guard('read'), use: guard('use') };
}

/**
 * Checks the caller of a stream. The stream ends when its token expires or this node shuts down, and
 * the client then resumes it. Returns null if it has already ended.
 */
async function admitStream(
  { calls, identify }: LockServiceDeps,
  stream: AnyStream,
  access: Access,
  key: string | null,
): Promise<Caller | null> {
  const caller = await identify({ metadata: stream.metadata, peer: () => getPeerIdentity(stream) });
  requireAllowed(caller.findDenial(access, key));
  if (stream.cancelled) return null;
  let isOpen = true;
  const end = (failure: LockFailure) => {
    isOpen = false;
    stream.emit('error', toCallStatus(failure));
  };
  stream.once('cancelled', calls.onInterrupt(end));
  if (caller.expiresAtMs !== undefined) {
    const expire = () => end(expiredError());
    stream.once('cancelled', startTimer(getRemainingMs(caller.expiresAtMs), expire));
  }
  return isOpen ? caller : null;
}

function getRemainingMs(expiresAtMs: number): number {
  return Math.min(expiresAtMs - Date.now(), callMsMax);
}

function expiredError(): LockFailure {
  return new LockFailure(LockCode.Unavailable, 'the token has expired: resume with a new one');
}
