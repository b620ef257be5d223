/** Shutdown of a node with waiting calls, and with streams from its peers. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { GrpcError, grpcClient, loadClientCredentials } from '@windlass/grpc';
import { LockCode, LockErrorSchema, LockService } from '@windlass/proto/lock/v1';
import { createMetrics } from '@windlass/telemetry';
import {
  eventually,
  type LockmgrCluster,
  stableLeaderEnv,
  startLockmgr,
  temporaryFolder,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { patiently, testTimeoutMs, withRetries } from '../testing/test-cluster.ts';

vi.setConfig({ testTimeout: testTimeoutMs });

const folder = temporaryFolder();
let cluster: LockmgrCluster;
const metrics = createMetrics('test');
const clients: { readonly close: () => void }[] = [];
const soon = { deadlineMs: 5_000 };
/** Long enough that no session expires and no wait ends during the test. */
const ttlMs = testTimeoutMs;
const waitMs = testTimeoutMs;
const waiting = { deadlineMs: testTimeoutMs };

beforeAll(async () => {
  cluster = await startLockmgr({ nodes: 3, dataDir: folder.path, env: stableLeaderEnv });
});

afterAll(async () => {
  for (const client of clients) client.close();
  await cluster.stop();
  folder.remove();
});

function connect(address: string) {
  const client = grpcClient(LockService, address, {
    credentials: loadClientCredentials(null),
    metrics,
  });
  clients.push(client);
  return client.calls;
}

describe('a call that waits at a node that shuts down', () => {
  it('gets an error, and keeps its queue position for a retry at another node', async () => {
    const leader = await cluster.leader();
    const followers = cluster.nodes.filter((node) => node !== leader);
    const [first, remaining] = followers.map(({ address }) => connect(address));
    const atStopping = required(first, 'a follower');
    const atRunning = required(remaining, 'another one');
    const open = async () => {
      const { sessionId } = await withRetries(() => atRunning.openSession({ ttlMs }, soon));
      return sessionId;
    };
    const [holder, waiter, later] = [await open(), await open(), await open()];
    const key = 'ends';
    const acquire = { key, waitMs };
    const taken = { sessionId: holder, sequence: 1n, acquire };
    const { grant } = await withRetries(() => atRunning.acquire(taken, soon));

    const request = { sessionId: waiter, sequence: 1n, acquire };
    const failure = atStopping.acquire(request, waiting).catch((error: unknown) => error);
    const queue = async () => {
      const { lock } = await atRunning.get({ key }, soon);
      return lock?.waiters.map(({ sessionId }) => sessionId) ?? [];
    };
    await eventually(async () => expect(await queue()).toEqual([waiter]), patiently);
    const behind = withRetries(() => atRunning.acquire({ ...request, sessionId: later }, waiting));
    await eventually(async () => expect(await queue()).toEqual([waiter, later]), patiently);
    const stopped = required(followers[0], 'a follower');
    const stopping = stopped.stop();

    const error = await failure;
    // Immediately, because its queue position is kept for less time than a shutdown can take.
    const repeated = withRetries(() => atRunning.acquire(request, waiting));
    expect(error).toBeInstanceOf(GrpcError);
    const detail = error instanceof GrpcError ? error.detail(LockErrorSchema) : null;
    expect(detail?.code).toBe(LockCode.UNAVAILABLE);
    await stopping;

    const release = { key, token: required(grant, 'the grant').token };
    await withRetries(() => atRunning.release({ sessionId: holder, release }, soon));
    const second = required((await repeated).grant, 'the grant after it');
    expect(await withRetries(queue)).toEqual([later]);
    const next = { key, token: second.token };
    await withRetries(() => atRunning.release({ sessionId: waiter, release: next }, soon));
    expect((await behind).grant?.token).toBeGreaterThan(second.token);
    await stopped.start();
  });
});

describe('a lock that is granted after its call was cancelled', () => {
  it('stays held, and a retry gets its grant', async () => {
    const leader = await cluster.leader();
    const follower = cluster.nodes.find((node) => node !== leader);
    const node = connect(required(follower, 'a follower').address);
    const open = () => withRetries(() => node.openSession({ ttlMs }, soon));
    const [{ sessionId: holder }, { sessionId }] = [await open(), await open()];
    const holders = async (key: string) => {
      const { lock } = await withRetries(() => node.get({ key }, soon));
      return lock?.holders.map((each) => each.sessionId) ?? [];
    };
    /** The caller waits for a moment. Then the lock is released. */
    const leave = async (key: string, sequence: bigint) => {
      const acquire = { key, waitMs };
      const { grant } = await withRetries(() =>
        node.acquire({ sessionId: holder, sequence, acquire }, soon),
      );
      const call = { sessionId, sequence, acquire };
      const cancel = new AbortController();
      const failure = node
        .acquire(call, { ...waiting, signal: cancel.signal })
        .catch((error: unknown) => error);
      await eventually(async () => {
        expect((await node.get({ key }, soon)).lock?.waiterCount).toBe(1);
      }, patiently);
      cancel.abort();
      expect(await failure).toBeInstanceOf(GrpcError);
      const release = { key, token: required(grant, 'the grant').token };
      await withRetries(() => node.release({ sessionId: holder, release }, soon));
      expect(await holders(key)).toEqual([sessionId]);
      return call;
    };
    const call = await leave('retried', 1n);
    // Longer than the grace period of a cancelled wait.
    await sleep(6_000);
    expect(await holders('retried')).toEqual([sessionId]);
    expect((await withRetries(() => node.acquire(call, soon))).grant?.key).toBe('retried');
  });
});

describe('a node that shuts down', () => {
  it('closes the streams of its peers, so that no call is cancelled', async () => {
    // Retried, because the machine can be too busy. If nothing closed the streams, each attempt
    // would take too long.
    await eventually(
      async () => {
        const leader = await cluster.leader();
        const { exitCode, log } = await stopNode(leader);
        await leader.start();
        expect(exitCode).toBe(0);
        expect(log).toContain('"app_stopped"');
        expect(log).not.toContain('grpc_calls_broken_off');
      },
      { deadlineMs: testTimeoutMs / 2 },
    );
  });

  /** Stops a node. Returns its exit code, and what it has logged meanwhile. */
  async function stopNode(node: Awaited<ReturnType<LockmgrCluster['leader']>>) {
    const before = readFileSync(node.logFile).length;
    const { code } = await node.stop();
    const log = readFileSync(node.logFile).subarray(before).toString();
    return { exitCode: code, log };
  }
});

describe('an election with unary calls', () => {
  it('ignores late repeats of a campaign and a proclamation', async () => {
    const node = connect((await cluster.leader()).address);
    const open = () => withRetries(() => node.openSession({ ttlMs }, soon));
    const [{ sessionId }, { sessionId: other }] = [await open(), await open()];
    const election = 'plain';
    const campaign = (sequence: bigint, value: string) =>
      withRetries(() =>
        node.campaign({ sessionId, sequence, election, value: Buffer.from(value) }, soon),
      );
    const { term } = await campaign(1n, 'starting');
    const proclaim = (sequence: bigint, value: string) =>
      node.proclaim({ sessionId, sequence, election, term, value: Buffer.from(value) }, soon);
    await proclaim(3n, 'ready');
    await proclaim(2n, 'loading');
    expect(await campaign(1n, 'starting')).toMatchObject({ term });
    const { lock } = await withRetries(() => node.get({ key: election }, soon));
    expect(Buffer.from(lock?.holders[0]?.metadata ?? []).toString()).toBe('ready');
    await withRetries(() => node.resign({ sessionId, election, term }, soon));
    await expect(node.campaign({ sessionId, sequence: 1n, election }, soon)).rejects.toThrow(
      'holds nothing',
    );
    const next = await withRetries(() =>
      node.campaign({ sessionId: other, sequence: 1n, election }, soon),
    );
    expect(next.term).toBeGreaterThan(term);
  });
});
