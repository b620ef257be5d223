/** Server start and shutdown, and detection of lost clients. */
import net from 'node:net';
import { status as codes } from '@grpc/grpc-js';
import { RaftService } from '@windlass/proto/lock/internal/v1/raft';
import {
  countAcceptTurns,
  eventually,
  lacksProc,
  listLoopbackHosts,
  withIpv6Failure,
} from '@windlass/testkit';
import { afterEach, describe, expect, it } from 'vitest';
import { catchGrpcError, lockClient, rawClient, sendBytes } from './testing/clients.ts';
import { type DemoServer, startDemoServer } from './testing/demo-server.ts';

/** Long enough that no call reaches it, even on a busy machine. */
const deadlineMs = 60_000;
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

async function start(options = {}): Promise<DemoServer> {
  const demo = await startDemoServer(options);
  cleanups.push(() => demo.server.close(100));
  return demo;
}

function connect(address: string) {
  const client = lockClient(address);
  cleanups.push(() => client.close());
  return client;
}

it.skipIf(lacksProc())('accepts many connections in each turn of the event loop', async () => {
  const { server } = await start();
  expect(await countAcceptTurns(server.port, 200)).toBeLessThan(50);
});

describe('a server at ::', () => {
  const validateAt = (host: string, { server }: DemoServer) =>
    connect(`${host}:${server.port}`).calls.validate({ key: 'a' }, { deadlineMs });

  it('listens on both IP families', async () => {
    const demo = await start({ address: '::' });
    for (const host of listLoopbackHosts()) await validateAt(host, demo);
    expect(demo.seen.peers[0]?.address).toMatch(/^127\.0\.0\.1:\d+$/);
  });

  it('listens on IPv4 on a kernel without IPv6', async () => {
    const demo = await withIpv6Failure('EAFNOSUPPORT', () => start({ address: '::' }));
    await validateAt('127.0.0.1', demo);
    expect(demo.seen.peers).toHaveLength(1);
  });
});

/** A test that waits for this deadline times out. */
const neverMs = 3_600_000;

describe('closing', () => {
  it('lets calls finish, accepts no new ones, and resolves after the last one', async () => {
    const demo = await start();
    const client = connect(demo.address);
    const inFlight = client.calls.validate({ key: 'slow' }, { deadlineMs });
    await eventually(() => expect(demo.seen.traces).toHaveLength(1));
    const closed = demo.server.close(neverMs);
    const late = connect(demo.address).calls.validate({ key: 'a' }, { deadlineMs });
    expect(await catchGrpcError(late)).toMatchObject({ code: codes.UNAVAILABLE });
    demo.finishSlow();
    expect(await inFlight).toMatchObject({ valid: true });
    await closed;
  });

  it('cancels the remaining calls at the deadline', async () => {
    const demo = await start();
    const inFlight = catchGrpcError(
      connect(demo.address).calls.validate({ key: 'endless' }, { deadlineMs }),
    );
    await eventually(() => expect(demo.seen.traces).toHaveLength(1));
    await demo.server.close(200);
    expect([codes.CANCELLED, codes.UNAVAILABLE]).toContain((await inFlight).code);
    await eventually(() => expect(demo.seen.cancelled).toContain('endless with 1'));
  });

  it('does not wait for connections without calls', async () => {
    const demo = await start();
    await connect(demo.address).calls.validate({ key: 'a' }, { deadlineMs });
    await expect(demo.server.close(neverMs)).resolves.toBeUndefined();
  });
});

describe('a client that disappeared without closing its connection', () => {
  it('has its calls cancelled after the keepalive interval and timeout', async () => {
    const limits = { keepaliveIntervalMs: 100, keepaliveTimeoutMs: 100 };
    const demo = await start({ limits });
    const proxy = await blackHoleProxy(demo.server.port);
    const client = connect(`127.0.0.1:${proxy.port}`);
    const controller = new AbortController();
    const options = { deadlineMs, signal: controller.signal };
    const lost = catchGrpcError(client.calls.validate({ key: 'endless' }, options));
    await eventually(() => expect(demo.seen.traces).toHaveLength(1));
    proxy.swallow();
    await eventually(() => expect(demo.seen.cancelled).toContain('endless with 1'));
    controller.abort();
    await lost;
  });
});

describe('a caller whose connection breaks', () => {
  it("doesn't count as a failure of its unfinished call", async () => {
    const demo = await start();
    const proxy = await blackHoleProxy(demo.server.port);
    const address = `127.0.0.1:${proxy.port}`;
    const lost = catchGrpcError(
      connect(address).calls.validate({ key: 'until cancelled' }, { deadlineMs }),
    );
    const other = rawClient(address);
    cleanups.push(() => other.close());
    const { installSnapshot } = RaftService.method;
    const snapshot = sendBytes(other, installSnapshot, [new Uint8Array(0)]);
    await eventually(() => {
      expect(demo.seen.traces).toHaveLength(1);
      expect(demo.seen.chunks).toBe(1);
    });
    proxy.disconnect();
    await Promise.all([lost, snapshot]);
    await eventually(() => expect(logged(demo, 'grpc_caller_gone')).toHaveLength(2));
    expect(logged(demo, 'grpc_caller_gone')).toMatchObject([
      { level: 'debug' },
      { level: 'debug' },
    ]);
    expect(logged(demo, 'grpc_call_failed')).toEqual([]);
  });

  const logged = ({ entries }: Awaited<ReturnType<typeof start>>, name: string) =>
    entries.filter(({ msg }) => msg === name);
});

/** Forwards everything until swallow() makes it drop all data. Both connections stay open. */
async function blackHoleProxy(port: number) {
  const pairs: net.Socket[] = [];
  let swallows = false;
  const server = net.createServer((near) => {
    const far = net.connect(port, '127.0.0.1');
    pairs.push(near, far);
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      from.on('error', () => undefined);
      from.on('data', (bytes) => swallows || to.write(bytes));
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  cleanups.push(() => {
    for (const socket of pairs) socket.destroy();
    server.close();
  });
  const address = server.address();
  return {
    port: typeof address === 'object' ? (address?.port ?? 0) : 0,
    swallow: () => {
      swallows = true;
    },
    disconnect: () => {
      for (const socket of pairs) socket.destroy();
    },
  };
}
