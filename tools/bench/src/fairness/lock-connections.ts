/** A read from a busy lock manager: on a new connection, against the same read on an old one. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { create, toBinary } from '@bufbuild/protobuf';
import { Client, credentials } from '@grpc/grpc-js';
import { asBuffer, getMethodPath } from '@windlass/grpc';
import { GetRequestSchema, LockService } from '@windlass/proto/lock/v1';
import { stableLeaderEnv, startLockmgr } from '@windlass/testkit';
import { openLockSide } from '../parts/lock-side.ts';
import { buildPeer } from '../parts/peers.ts';
import { printResult } from '../parts/report.ts';
import { compare } from '../parts/rounds.ts';
import { chartEnv, toLockServers } from '../parts/windlass-locks.ts';

const load = { mode: 'own', clients: 640, connections: 10, librarySessions: 10 } as const;
const idleConnections = 400;
const warmUpMs = 3_000;
const loadMs = 20_000;
const readMsMax = 60_000;

export async function benchLockConnections(): Promise<void> {
  const program = [await buildPeer('windlasslock'), '--route=leader'];
  await using cluster = await startLockmgr({ nodes: 3, env: { ...chartEnv, ...stableLeaderEnv } });
  await using busy = openLockSide(toLockServers(cluster), program, load);
  const { address } = await cluster.leader();
  using old = openReader(address);
  await old.read();
  await busy.runFor(warmUpMs);

  const endMs = performance.now() + loadMs;
  const running = busy.runFor(loadMs);
  const onNew: { value: number }[] = [];
  const onOld: { value: number }[] = [];
  while (performance.now() < endMs) {
    using _idle = await openIdleConnections(address);
    using fresh = openReader(address);
    const [newMs, oldMs] = await Promise.all([fresh.read(), old.read()]);
    onNew.push({ value: newMs });
    onOld.push({ value: oldMs });
  }
  await running;
  printResult(compare('fairness.locks.connection-ms', onNew, onOld));
}

/** Resolves when the kernel has queued them, which can be long before the server accepts them. */
async function openIdleConnections(address: string): Promise<Disposable> {
  const { hostname, port } = new URL(`http://${address}`);
  const sockets = Array.from({ length: idleConnections }, () => connect(Number(port), hostname));
  await Promise.all(sockets.map((socket) => once(socket, 'connect')));
  const stack = new DisposableStack();
  for (const socket of sockets) stack.defer(() => void socket.destroy());
  return stack;
}

/** The first `read` opens the connection. Each returns its milliseconds. */
function openReader(address: string) {
  // The shared pool would give all readers the same connection.
  const options = { 'grpc.use_local_subchannel_pool': 1, 'grpc.enable_http_proxy': 0 };
  const client = new Client(address, credentials.createInsecure(), options);
  const path = getMethodPath(LockService.method.get);
  const request = toBinary(GetRequestSchema, create(GetRequestSchema, { key: 'quiet' }));
  const read = () =>
    new Promise<number>((resolve, reject) => {
      const startedMs = performance.now();
      const deadline = Date.now() + readMsMax;
      client.makeUnaryRequest(path, asBuffer, asBuffer, request, { deadline }, (error) => {
        if (error === null) resolve(performance.now() - startedMs);
        else reject(error);
      });
    });
  return { read, [Symbol.dispose]: () => client.close() };
}
