import { credentials, type ServerDuplexStream } from '@grpc/grpc-js';
import { serve, startGrpcServer } from '@windlass/grpc';
import { RaftService } from '@windlass/proto/lock/internal/v1/raft';
import { createLog, createMetrics } from '@windlass/telemetry';
import { expect, it, onTestFinished, vi } from 'vitest';
import { newMember } from '../testing/new-member.ts';
import { createDirectRoutes } from './routes.ts';
import { RaftTransport } from './transport.ts';

const log = createLog({ app: 'test', level: 'error', format: 'json' });
const peerId = 77;
const inbound = () => true;

/** A peer that sends one frame on each stream. */
function startPeer() {
  const unused = () => Promise.reject(new Error('not called'));
  const exchange = (stream: ServerDuplexStream<Buffer, Uint8Array>) => {
    stream.write(Uint8Array.of(1));
  };
  const methods = { exchange, installSnapshot: unused, join: unused, probe: unused, form: unused };
  return startGrpcServer({
    address: '127.0.0.1',
    port: 0,
    services: [serve(RaftService, methods, { raw: ['exchange'] })],
    log,
    metrics: createMetrics('test'),
    tls: null,
  });
}

/** A transport with two open streams: its own to the peer, and one from the peer. */
async function connect() {
  // No heartbeat closes a stream, however long the test takes.
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const { replica, runner } = await newMember();
  const reported = vi.spyOn(replica, 'reportDisconnected');
  const peer = await startPeer();
  onTestFinished(() => peer.close(0));
  const linkOptions = { credentials: credentials.createInsecure(), channelOptions: {} };
  const network = { linkOptions, findRoute: createDirectRoutes({}) };
  const received = Promise.withResolvers<void>();
  const ended = Promise.withResolvers<void>();
  const linkLog = { ...log, warn: () => ended.resolve() };
  const transport = new RaftTransport({
    runner,
    network,
    log: { ...log, child: () => linkLog },
    receive: () => received.resolve(),
  });
  onTestFinished(() => transport.close());
  transport.setMembers([{ id: peerId, name: 'peer', address: `127.0.0.1:${peer.port}` }]);
  transport.setInbound(peerId, inbound);
  await received.promise;
  const endOutbound = () => Promise.all([peer.close(0), ended.promise]);
  return { endOutbound, reported, transport };
}

it("reports a disconnected peer when its own stream ends after the peer's", async () => {
  const { endOutbound, reported, transport } = await connect();
  transport.removeInbound(inbound);
  expect(reported).not.toHaveBeenCalled();
  await endOutbound();
  expect(reported).toHaveBeenCalledWith(peerId);
});

it("reports a disconnected peer when the peer's stream ends after its own", async () => {
  const { endOutbound, reported, transport } = await connect();
  await endOutbound();
  expect(reported).not.toHaveBeenCalled();
  transport.removeInbound(inbound);
  expect(reported).toHaveBeenCalledWith(peerId);
});
