import { create } from '@bufbuild/protobuf';
import { credentials, Metadata, status } from '@grpc/grpc-js';
import {
  fromCallStatus,
  serve,
  startGrpcServer,
  toCallStatus,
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
import { expect, it, onTestFinished, vi } from 'vitest';
import { LockFailure } from '../base/lock-failure.ts';
import { LockCalls } from '../group/lock-calls.ts';
import { LeaderConnections } from '../peers/leader-connections.ts';
import { createDirectRoutes } from '../peers/routes.ts';
import { groupWithoutReplica } from '../testing/new-member.ts';
import { createAccessRules } from './access.ts';
import { createForwarding } from './forwarding.ts';

/** The call forwarding of a follower node. */
function forwardingTo(firstLeader: string) {
  let leaderAddress = firstLeader;
  const listeners = new Set<(address: string) => void>();
  class CallsOfFollower extends LockCalls {
    override leaderAddress(): Promise<string> {
      return Promise.resolve(leaderAddress);
    }
    override onNewLeader(listener: (address: string) => void): () => void {
      listeners.add(listener);
      return () => listeners.delete(listener);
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
    findRoute: createDirectRoutes({}),
    access: createAccessRules({ adminToken: null, adminNames: [] }, guard, () => undefined),
    getClientAddress: () => '127.0.0.1',
    guard,
  });
  const elect = (address: string) => {
    leaderAddress = address;
    for (const listener of listeners) listener(address);
  };
  return { ...forwarding, elect, close: () => connections.close() };
}

/** A fake leader that accepts `form`, and handles `probe` with the given function. */
function startLeader(probe: (context: UnaryContext) => Promise<never>) {
  const unused = () => Promise.reject(new Error('not called'));
  return startGrpcServer({
    address: '127.0.0.1',
    port: 0,
    services: [
      serve(RaftService, {
        exchange: unused,
        installSnapshot: unused,
        join: unused,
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

const notLeader = () =>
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

it("doesn't forward a call that its client has cancelled", async () => {
  const forwarding = forwardingTo('127.0.0.1:1');
  const acquire = forwarding.unary(LockService.method.acquire, notLeader);
  const response = acquire(create(AcquireRequestSchema), createContext(AbortSignal.abort()));
  await expect(response).rejects.toMatchObject({ message: 'the client cancelled the call' });
  forwarding.close();
});

it("doesn't forward a call that was cancelled while the connection was opened", async () => {
  const leader = await startLeader(notLeader);
  const forwarding = forwardingTo(`127.0.0.1:${leader.port}`);
  const form = forwarding.unary(RaftService.method.form, notLeader);
  const client = new AbortController();
  const response = form(create(FormRequestSchema), createContext(client.signal));
  setImmediate(() => client.abort());
  await expect(response).rejects.toMatchObject({ message: 'the client cancelled the call' });
  forwarding.close();
  await leader.close(0);
});

it('stops connecting to a dead leader as soon as there is a new one', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const forwarding = forwardingTo('127.0.0.1:1');
  onTestFinished(forwarding.close);
  const handle = vi.fn<typeof notLeader>(notLeader);
  const form = forwarding.unary(RaftService.method.form, handle);
  form(create(FormRequestSchema), createContext(new AbortController().signal)).catch(() => null);
  await vi.advanceTimersByTimeAsync(100);
  // This node itself.
  forwarding.elect('');
  await vi.advanceTimersByTimeAsync(100);
  expect(handle).toHaveBeenCalledTimes(2);
});

it('returns a LockError with UNAVAILABLE if the leader shuts down before it responds', async () => {
  const { promise: received, resolve: onRequest } = Promise.withResolvers<void>();
  const leader = await startLeader(() => {
    onRequest();
    return new Promise<never>(() => undefined);
  });
  const forwarding = forwardingTo(`127.0.0.1:${leader.port}`);
  const probe = forwarding.unary(RaftService.method.probe, notLeader);
  const response = probe(create(ProbeRequestSchema), createContext(new AbortController().signal));
  const failure = response.catch((error: unknown) => error);
  await received;
  await leader.close(0);
  const error = fromCallStatus(toCallStatus(await failure));
  expect(error).toMatchObject({ code: status.UNAVAILABLE });
  expect(error.detail(LockErrorSchema)).toMatchObject({ code: LockCode.Unavailable });
  forwarding.close();
});

it.each([
  ['gives up a call to a frozen leader as soon as it is replaced', '127.0.0.1:1', 'was replaced'],
  ['keeps a call if the same leader is elected again', null, 'late response'],
])('%s', async (_name, successor, message) => {
  const received = Promise.withResolvers<void>();
  const responded = Promise.withResolvers<never>();
  const leader = await startLeader(() => {
    received.resolve();
    return responded.promise;
  });
  onTestFinished(() => leader.close(0));
  const address = `127.0.0.1:${leader.port}`;
  const forwarding = forwardingTo(address);
  onTestFinished(forwarding.close);
  const probe = forwarding.unary(RaftService.method.probe, notLeader);
  const response = probe(create(ProbeRequestSchema), createContext(new AbortController().signal));
  await received.promise;
  forwarding.elect(successor ?? address);
  responded.reject(new LockFailure(LockCode.Unavailable, 'late response'));
  await expect(response).rejects.toThrow(message);
});

it('forwards another call while 1,000 are waiting, and adds no deadline', async () => {
  // This leader's low limit leaves no room for health checks.
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const remainingMs: (number | null)[] = [];
  const leader = await startLeader((context) => {
    remainingMs.push(context.remainingMs());
    return new Promise<never>(() => undefined);
  });
  const forwarding = forwardingTo(`127.0.0.1:${leader.port}`);
  const controller = new AbortController();
  const wait = forwarding.unary(RaftService.method.probe, notLeader);
  const waiting = Array.from({ length: 1_000 }, () =>
    wait(create(ProbeRequestSchema), createContext(controller.signal)),
  );
  const settled = Promise.allSettled(waiting);
  await eventually(() => expect(remainingMs).toHaveLength(1_000));
  expect(new Set(remainingMs)).toEqual(new Set([null]));
  const other = forwarding.unary(RaftService.method.form, notLeader);
  await other(create(FormRequestSchema), createContext(AbortSignal.timeout(10_000)));
  controller.abort();
  await settled;
  forwarding.close();
  await leader.close(1_000);
});
