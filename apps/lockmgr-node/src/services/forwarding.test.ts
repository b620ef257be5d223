import { create } from '@bufbuild/protobuf';
import { credentials, Metadata, status } from '@grpc/grpc-js';
import {
  fromGrpcStatus,
  serve,
  startGrpcServer,
  statusOf,
  type UnaryContext,
} from '@windlass/grpc';
import { LockCode } from '@windlass/lock-wire';
import {
  FormRequestSchema,
  ProbeRequestSchema,
  RaftService,
} from '@windlass/proto/lock/internal/v1/raft';
import { AcquireRequestSchema, LockErrorSchema, LockService } from '@windlass/proto/lock/v1';
import { createLog, createMetrics } from '@windlass/telemetry';
import { eventually } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { LockFailure } from '../base/lock-failure.ts';
import { LockCalls } from '../group/lock-calls.ts';
import { LeaderConnections } from '../peers/leader-connections.ts';
import { directRoutes } from '../peers/routes.ts';
import { groupWithoutReplica } from '../testing/new-member.ts';
import { createAccessRules } from './access.ts';
import { createForwarding } from './forwarding.ts';

/** The forwarding of a follower. */
function forwardingTo(leaderAddress: string) {
  class CallsOfFollower extends LockCalls {
    override leaderAddress(): Promise<string> {
      return Promise.resolve(leaderAddress);
    }
  }
  const guard = {
    isGuarded: false,
    headers: {},
    isNode: () => false,
    require: () => undefined,
  };
  const connections = new LeaderConnections(credentials.createInsecure(), {});
  const forwarding = createForwarding({
    calls: new CallsOfFollower(groupWithoutReplica),
    connections,
    findRoute: directRoutes({}),
    access: createAccessRules({ adminToken: null, adminNames: [] }, guard, () => undefined),
    getClientAddress: () => '127.0.0.1',
    guard,
  });
  return { ...forwarding, close: () => connections.close() };
}

/** A server that answers `form`, and answers `probe` with the given function. */
function startLeader(probe: (context: UnaryContext) => Promise<never>) {
  const unheard = () => Promise.reject(new Error('not called'));
  return startGrpcServer({
    address: '127.0.0.1',
    port: 0,
    services: [
      serve(RaftService, {
        exchange: unheard,
        installSnapshot: unheard,
        join: unheard,
        probe: (_, context) => probe(context),
        form: () => ({ accepted: true }),
      }),
    ],
    log: createLog({ app: 'test', level: 'error', format: 'json' }),
    metrics: createMetrics('test'),
    tls: null,
    limits: { concurrentStreamsMax: 1_000 },
  });
}

const doesNotLead = () =>
  Promise.reject(new LockFailure(LockCode.NotLeader, "this node isn't the leader"));

function createContext(signal: AbortSignal): UnaryContext {
  return {
    metadata: new Metadata(),
    signal,
    onCancelled: (listener) => signal.addEventListener('abort', listener),
    remainingMs: () => null,
    peer: () => ({ address: '127.0.0.1:3', certificate: null }),
  };
}

it("doesn't forward a call whose client is gone (invariant 9)", async () => {
  const forwarding = forwardingTo('127.0.0.1:1');
  const acquire = forwarding.unary(LockService.method.acquire, doesNotLead);
  const answered = acquire(create(AcquireRequestSchema), createContext(AbortSignal.abort()));
  await expect(answered).rejects.toMatchObject({ message: 'the caller is gone' });
  forwarding.close();
});

it('returns a LockError with UNAVAILABLE if the leader shuts down before it answers', async () => {
  const { promise: asked, resolve: onRequest } = Promise.withResolvers<void>();
  const leader = await startLeader(() => {
    onRequest();
    return new Promise<never>(() => undefined);
  });
  const forwarding = forwardingTo(`127.0.0.1:${leader.port}`);
  const probe = forwarding.unary(RaftService.method.probe, doesNotLead);
  const answered = probe(create(ProbeRequestSchema), createContext(new AbortController().signal));
  const failure = answered.catch((error: unknown) => error);
  await asked;
  await leader.close(0);
  const error = fromGrpcStatus(statusOf(await failure));
  expect(error).toMatchObject({ code: status.UNAVAILABLE });
  expect(error.detail(LockErrorSchema)).toMatchObject({ code: LockCode.Unavailable });
  forwarding.close();
});

it('has room for another call, however many are waiting, and has no deadline of its own', async () => {
  const remainingMs: (number | null)[] = [];
  const leader = await startLeader((context) => {
    remainingMs.push(context.remainingMs());
    return new Promise<never>(() => undefined);
  });
  const forwarding = forwardingTo(`127.0.0.1:${leader.port}`);
  const gone = new AbortController();
  const wait = forwarding.unary(RaftService.method.probe, doesNotLead);
  const waiting = Array.from({ length: 1_000 }, () =>
    wait(create(ProbeRequestSchema), createContext(gone.signal)),
  );
  const ended = Promise.allSettled(waiting);
  await eventually(() => expect(remainingMs).toHaveLength(1_000));
  expect(new Set(remainingMs)).toEqual(new Set([null]));
  const other = forwarding.unary(RaftService.method.form, doesNotLead);
  await other(create(FormRequestSchema), createContext(AbortSignal.timeout(10_000)));
  gone.abort();
  await ended;
  forwarding.close();
  await leader.close(1_000);
});
