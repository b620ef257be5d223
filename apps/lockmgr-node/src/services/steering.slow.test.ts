/** A client that only knows the Service. It has gRPC's defaults, and never retries a call itself. */
import {
  create,
  type DescMethodUnary,
  fromBinary,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from '@bufbuild/protobuf';
import { Client, credentials } from '@grpc/grpc-js';
import { asBuffer, asIs, getMethodPath } from '@windlass/grpc';
import { LockService } from '@windlass/proto/lock/v1';
import { eventually } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { startTcpBalancer } from '../testing/tcp-balancer.ts';
import { patiently, testCluster, testTimeoutMs, withRetries } from '../testing/test-cluster.ts';

const { method } = LockService;
// A busy machine must not change the leader.
const nodeEnv = () => ({ RAFT_ELECTION_TIMEOUT_MS: '3000' });
const { cluster, connect } = testCluster(async () => ({ nodeEnv }));

function connectStockClient(address: string) {
  const client = new Client(address, credentials.createInsecure());
  onTestFinished(() => client.close());
  const call = <Method extends DescMethodUnary>(
    called: Method,
    request: MessageInitShape<Method['input']>,
  ) =>
    new Promise<MessageShape<Method['output']>>((resolve, reject) => {
      const bytes = toBinary(called.input, create(called.input, request));
      client.makeUnaryRequest(getMethodPath(called), asBuffer, asIs, bytes, (error, response) => {
        if (response === undefined) reject(error);
        else resolve(fromBinary<Method['output']>(called.output, response));
      });
    });
  const open = () => call(method.openSession, { ttlMs: testTimeoutMs });
  /** Waits for the lock in a new session. */
  const acquire = async (key: string) => {
    const { sessionId } = await open();
    const wanted = { key, waitMs: testTimeoutMs };
    const { grant } = await call(method.acquire, { sessionId, sequence: 1n, acquire: wanted });
    return { token: grant?.token ?? 0n, release: () => call(method.closeSession, { sessionId }) };
  };
  /** In several tasks, so that calls cross each GOAWAY. */
  const lockWhile = async (goesOn: () => boolean) => {
    const untilMs = performance.now() + patiently.deadlineMs;
    const tasks = Array.from({ length: 8 }, async (_, task) => {
      while (goesOn() && performance.now() < untilMs)
        await (await acquire(`task-${task}`)).release();
    });
    await Promise.all(tasks);
  };
  return { acquire, lockWhile, open };
}

/** Holds a lock, for which a client then waits. Its connections lead to both followers, and then to the leader. */
async function queueAtFollower(key: string) {
  const { leader, followers } = await cluster().roles();
  // Until each follower knows the leader.
  for (const { address } of followers) await withRetries(connectStockClient(address).open);
  const held = await connectStockClient(leader.address).acquire(key);
  const { locks } = connect(leader.address);
  const expectWaiters = (waiterCount: number) =>
    eventually(async () => {
      expect((await locks.get({ key }, patiently)).lock).toMatchObject({ waiterCount });
    }, patiently);
  const service = await startTcpBalancer((connection) => (followers[connection] ?? leader).address);
  const client = connectStockClient(service.address);
  const waiting = client.acquire(key).catch(() => null);
  await expectWaiters(1);
  return { client, expectWaiters, held, service, waiting };
}

it('moves to the leader and stays there, without a failed call or a lost place in a queue', async () => {
  const { client, held, service, waiting } = await queueAtFollower('moved');
  await client.lockWhile(() => service.connections() < 3);
  const untilMs = performance.now() + 2_000;
  await client.lockWhile(() => performance.now() < untilMs);
  expect(service.connections()).toBe(3);

  await held.release();
  expect((await waiting)?.token).toBeGreaterThan(held.token);
});

it('leaves the queue when it dies with a call on its old connection', async () => {
  const { client, expectWaiters, service } = await queueAtFollower('abandoned');
  await client.lockWhile(() => service.connections() < 2);
  service.dropConnections();
  await expectWaiters(0);
  expect(service.connections()).toBeGreaterThan(1);
});
