/**
 * A region has one address, and any of its nodes can be behind it. One of them is partitioned from
 * the others. All connections lead to this node at first.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { create } from '@bufbuild/protobuf';
import { credentials } from '@grpc/grpc-js';
import { required } from '@windlass/base';
import { asBuffer, callMetadata, getMethodPath, serve, startGrpcServer } from '@windlass/grpc';
import {
  ExchangeResponseSchema,
  ProbeRequestSchema,
  ProbeResponseSchema,
  RaftService,
} from '@windlass/proto/lock/internal/v1/raft';
import { createLog, createMetrics } from '@windlass/telemetry';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { isUnsent, LeaderConnections } from '../peers/leader-connections.ts';
import { createPeerCalls } from '../peers/peer-calls.ts';
import { createPeerGuard } from '../peers/peer-guard.ts';
import { openPeerLink } from '../peers/peer-link.ts';
import type { FindRoute } from '../peers/routes.ts';
import { startTcpBalancer } from '../testing/tcp-balancer.ts';
import { createRegionGateway } from './region-gateway.ts';
import { createRegionRoutes } from './region-routes.ts';

const log = createLog({ app: 'test', level: 'error', format: 'json' });
const metrics = createMetrics('test');
const common = { address: '127.0.0.1', port: 0, log, metrics, tls: null };
const insecure = credentials.createInsecure();
const token = 'a-token-of-the-regions';
const member = 'west/lockmgr-1';
const timeoutMs = 30_000;

/** Ports of the region's nodes that forward calls. */
const entries = { cutOff: 0, connected: 0 };

beforeAll(async () => {
  const node = await startGrpcServer({
    ...common,
    services: [
      serve(RaftService, {
        exchange: (stream) => {
          stream.on('data', () => stream.write(create(ExchangeResponseSchema, { clusterId: 1n })));
        },
        probe: () => create(ProbeResponseSchema),
        form: unused,
        join: unused,
        installSnapshot: unused,
      }),
    ],
  });
  // Nothing arrives, as on a network that drops all packets.
  const blackHole = createServer().listen(0, '127.0.0.1');
  await once(blackHole, 'listening');
  entries.cutOff = await startEntry(getPort(blackHole));
  entries.connected = await startEntry(node.port);
  return async () => {
    blackHole.close();
    await node.close(0);
  };
});

function unused(): never {
  throw new Error('not called');
}

function getPort(server: ReturnType<typeof createServer>): number {
  const address = server.address();
  return typeof address === 'object' ? required(address, 'an address').port : 0;
}

/** A node that forwards calls to lockmgr-1, which it reaches on this port. */
async function startEntry(port: number): Promise<number> {
  const settings = {
    tokenSetting: 'REGION_TOKEN',
    peerTokens: () => [token],
    peerNames: [],
  } as const;
  const gate = await startGrpcServer({
    ...common,
    services: createRegionGateway({
      settings: {
        regionId: 'west',
        nodeName: 'lockmgr-0',
        grpcHost: '127.0.0.1',
        grpcPort: 1,
        peers: [`lockmgr-1=127.0.0.1:${port}`],
        regionPeers: [],
        regionToken: token,
      },
      guard: createPeerGuard({
        settings: { ...settings, tlsClientCertificates: false },
        log,
        metrics,
        monotonicMs: () => 0,
      }),
      headers: {},
      connections: new LeaderConnections(insecure, {}),
    }),
  });
  return gate.port;
}

/** The region's load balancer. It chooses another node for the second connection. */
async function startBalancer(): Promise<{ findRoute: FindRoute; connections: () => number }> {
  const balancer = await startTcpBalancer(
    (connection) => `127.0.0.1:${connection === 0 ? entries.cutOff : entries.connected}`,
  );
  const findRoute = createRegionRoutes(
    {
      regionId: 'east',
      nodeName: 'lockmgr-0',
      grpcHost: '127.0.0.1',
      grpcPort: 1,
      peers: [],
      regionPeers: [`west=${balancer.address}`],
      regionToken: token,
    },
    {},
  );
  return { findRoute, connections: balancer.connections };
}

it('Raft messages fail over to another node', { timeout: timeoutMs }, async () => {
  const { connections, findRoute } = await startBalancer();
  const responded = Promise.withResolvers<void>();
  const link = openPeerLink({
    address: member,
    credentials: insecure,
    channelOptions: {},
    route: findRoute(member),
    receive: () => responded.resolve(),
    log,
    onUnreachable: () => undefined,
  });
  const sending = setInterval(() => link.send(new Uint8Array(0)), 100);
  onTestFinished(() => {
    clearInterval(sending);
    link.close();
  });
  await responded.promise;
  expect(connections()).toBe(2);
});

it('forwarded calls of clients fail over to another node', { timeout: timeoutMs }, async () => {
  const { connections, findRoute } = await startBalancer();
  const { headers, target } = findRoute(member);
  const forwarded = new LeaderConnections(insecure, {});
  onTestFinished(() => forwarded.close());
  const call = () =>
    forwarded.use(
      target,
      (client) =>
        new Promise((resolve) => {
          const path = getMethodPath(RaftService.method.probe);
          const nothing = new Uint8Array(0);
          const responded = (error: unknown) => resolve(error);
          client.makeUnaryRequest(
            path,
            asBuffer,
            (bytes) => bytes,
            nothing,
            callMetadata(headers),
            responded,
          );
        }),
    );
  await expect.poll(call, { timeout: timeoutMs }).toBeNull();
  expect(connections()).toBe(2);
});

it('calls between nodes fail over to another node', { timeout: timeoutMs }, async () => {
  const { connections, findRoute } = await startBalancer();
  const calls = createPeerCalls({ credentials: insecure, metrics }, findRoute);
  onTestFinished(calls.close);
  // The gateway says in the details of its status that the call is safe to repeat.
  const first = await calls.probe(member, create(ProbeRequestSchema), timeoutMs);
  expect(!first.ok && isUnsent(first.error)).toBe(true);
  const probe = async () => (await calls.probe(member, create(ProbeRequestSchema), 5_000)).ok;
  await expect.poll(probe, { timeout: timeoutMs }).toBe(true);
  expect(connections()).toBe(2);
});
