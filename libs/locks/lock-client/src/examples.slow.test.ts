/** The examples in four languages do what their README says. */
import {
  eventually,
  type LockmgrCluster,
  type SecureLockmgr,
  startLockmgr,
  startSecureLockmgr,
} from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it, type TestContext, vi } from 'vitest';
import { createLockClient } from './index.ts';
import {
  type ExampleProgram,
  goExample,
  grpcurlExample,
  pythonExample,
  run,
  start,
  ToolsMissingError,
  typescriptExample,
} from './testing/example-programs.ts';
import { startLossyProxy } from './testing/lossy-proxy.ts';

/** On a busy machine, a program can take long to start. */
vi.setConfig({ testTimeout: 120_000 });

/** The first build downloads packages and compiles gRPC. */
const firstBuildMs = 1_200_000;

describe('the examples', () => {
  let cluster: LockmgrCluster;
  let secure: SecureLockmgr;

  beforeAll(async () => {
    [cluster, secure] = await Promise.all([startLockmgr({ nodes: 3 }), startSecureLockmgr('tls')]);
  });

  afterAll(() => Promise.all([cluster.stop(), secure.stop()]));

  /** Skips the test, with the reason, if the machine lacks the language. */
  async function orSkip(
    context: TestContext,
    build: () => Promise<ExampleProgram>,
  ): Promise<ExampleProgram> {
    try {
      return await build();
    } catch (error) {
      if (!(error instanceof ToolsMissingError)) throw error;
      context.skip(`this machine can't build the example: ${error.message}`);
      throw error;
    }
  }

  function address(): string {
    return cluster.addresses[0] ?? '';
  }

  /** The leader dies while the program waits for a lock that another client holds. */
  async function runOverFailover(program: ExampleProgram, key: string): Promise<string> {
    await using others = createLockClient({ addresses: cluster.addresses });
    const held = await others.acquire(key);
    const { leader, followers } = await cluster.roles();
    const failover = async () => {
      await eventually(async () => {
        const { lock } = await others.get(key);
        expect(lock.waiters).toHaveLength(1);
      });
      await leader.kill();
      await held.release();
    };
    const [output] = await Promise.all([run(program, followers[0].address), failover()]);
    await leader.start();
    return output;
  }

  it('TypeScript: two tasks, one after the other, with rising tokens', async () => {
    const lines = (await run(typescriptExample(), address())).trim().split('\n');
    const tokens = lines.slice(0, 2).map((line) => Number(line.split(' ').at(-1)));
    expect(tokens[1]).toBeGreaterThan(tokens[0] ?? Number.POSITIVE_INFINITY);
    expect(lines[2]).toBe('written: first, second');
  });

  it('grpcurl: a lock with manual calls', async () => {
    expect(await run(grpcurlExample(), address())).toMatch(
      /^session [1-9]\d*\ntoken [1-9]\d*\nvalid true\nreleased\n$/,
    );
  });

  describe.for([
    { language: 'Go', build: goExample, key: 'example/from-go' },
    { language: 'Python', build: pythonExample, key: 'example/from-python' },
  ])('$language', { timeout: firstBuildMs }, ({ build, key }) => {
    const success = /^token [1-9]\d*\nvalid true\nreleased\n$/;

    it('works while the leader dies, and as a tenant', async (context) => {
      const program = await orSkip(context, build);
      expect(await runOverFailover(program, key)).toMatch(success);
      const env = { ...program.env, ...secure.env, LOCKS_TENANT: 'shop' };
      expect(await run({ ...program, env }, secure.address)).toMatch(success);
    });

    it('leaves the queue when it is cancelled', async (context) => {
      const program = await orSkip(context, build);
      await using others = createLockClient({ addresses: cluster.addresses });
      await others.acquire(key);
      const running = start(program, address());
      await eventually(async () => expect((await others.get(key)).lock.waiters).toHaveLength(1));
      running.child.kill();
      await expect(running).rejects.toMatchObject({ stdout: '' });
      expect((await others.get(key)).lock.waiters).toEqual([]);
    });

    it('leaves nothing behind if each response is lost once', async (context) => {
      const program = await orSkip(context, build);
      await using others = createLockClient({ addresses: cluster.addresses });
      using proxy = await startLossyProxy(address());
      const held = await others.acquire(key);
      const output = run(program, proxy.address);
      await eventually(() => proxy.dropped.has('RenewSession'), { deadlineMs: 60_000 });
      await held.release();
      expect(await output).toMatch(success);
      expect([...proxy.dropped].join(' ')).toBe(
        'OpenSession RenewSession Acquire Validate CloseSession',
      );
      expect((await others.get(key)).lock).toMatchObject({ holders: [], waiters: [] });
    });
  });
});
