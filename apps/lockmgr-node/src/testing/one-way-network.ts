/**
 * A network between the nodes of a cluster, in which single directions can be cut. Each node calls
 * the others through its own HTTP proxy (`grpc_proxy`, which grpc-js supports). So caller and
 * callee of each connection are known. A cut holds back the bytes, like a network that loses
 * packets. They arrive late when it heals, or never if the connection has been closed.
 */

import { createServer, type IncomingMessage, type Server } from 'node:http';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '@windlass/base';

export type OneWayNetwork = {
  /** For the option nodeEnv of startLockmgr. */
  readonly getEnv: (name: string) => Readonly<Record<string, string>>;
  /** Blocks everything from `from` to `to`. Takes names, and addresses as in LOCKMGR_PEERS. */
  readonly cut: (from: NetworkNode, to: NetworkNode) => void;
  /** `caller` can no longer connect to `callee`, as if the name had a wrong address. */
  readonly refuse: (caller: NetworkNode, callee: NetworkNode) => void;
  readonly heal: () => void;
  /** Ends all cuts, so that the data of newer connections overtakes that of older ones. */
  readonly healNewestFirst: () => Promise<void>;
  readonly close: () => Promise<void>;
};

type NetworkNode = { readonly name: string; readonly address: string };

/** A caller's connection to an address. */
type Tunnel = {
  readonly caller: string;
  readonly callee: string;
  readonly near: Duplex;
  readonly far: Socket;
};

/** Nodes are named lockmgr-0 and so on. Tests start fewer than this. */
const nodesMax = 5;

export async function openNetwork(): Promise<OneWayNetwork> {
  const tunnels = new Set<Tunnel>();
  let cuts: { readonly from: NetworkNode; readonly to: NetworkNode }[] = [];
  let refused: { readonly caller: string; readonly callee: string }[] = [];
  const ports: number[] = [];
  const servers: Server[] = [];

  function apply(tunnel: Tunnel): void {
    const { caller, callee, far, near } = tunnel;
    const there = cuts.some(({ from, to }) => from.name === caller && to.address === callee);
    const back = cuts.some(({ from, to }) => from.address === callee && to.name === caller);
    setFlow(near, far, !there);
    setFlow(far, near, !back);
  }

  function applyAll(): void {
    for (const tunnel of tunnels) apply(tunnel);
  }

  function isRefused({ caller, callee }: Pick<Tunnel, 'callee' | 'caller'>): boolean {
    return refused.some((each) => each.caller === caller && each.callee === callee);
  }

  function open(caller: string, callee: string, near: Duplex): void {
    if (isRefused({ caller, callee })) {
      near.end('HTTP/1.1 502 Bad Gateway\r\n\r\n');
      return;
    }
    const [host = '', port = '0'] = callee.split(':');
    const far = connect({ host, port: Number(port), allowHalfOpen: false });
    const tunnel = { caller, callee, near, far };
    const end = () => {
      tunnels.delete(tunnel);
      near.destroy();
      far.destroy();
    };
    near.on('error', end).on('close', end);
    far.on('error', end).on('close', end);
    far.once('connect', () => {
      near.write('HTTP/1.1 200 Connection established\r\n\r\n');
      tunnels.add(tunnel);
      apply(tunnel);
    });
  }

  for (let index = 0; index < nodesMax; index += 1) {
    const server = createServer();
    server.on('connect', (request: IncomingMessage, near: Duplex) => {
      open(getNodeName(index), request.url ?? '', near);
    });
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.address();
    assert(address !== null && typeof address === 'object', 'it listens on a port');
    ports.push(address.port);
  }

  return {
    getEnv: (name) => {
      const port = ports.find((_port, index) => getNodeName(index) === name);
      return { PEER_HTTP_PROXY: 'true', grpc_proxy: `http://127.0.0.1:${port ?? 0}` };
    },
    cut: (from, to) => {
      cuts.push({ from, to });
      applyAll();
    },
    refuse: (caller, callee) => {
      refused.push({ caller: caller.name, callee: callee.address });
      for (const tunnel of tunnels) if (isRefused(tunnel)) tunnel.near.destroy();
    },
    heal: () => {
      cuts = [];
      refused = [];
      applyAll();
    },
    healNewestFirst: async () => {
      cuts = [];
      for (const tunnel of [...tunnels].toReversed()) {
        apply(tunnel);
        await sleep(40);
      }
    },
    close: async () => {
      for (const { far, near } of tunnels) {
        near.destroy();
        far.destroy();
      }
      await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
    },
  };
}

function getNodeName(index: number): string {
  return `lockmgr-${index}`;
}

function setFlow(source: Duplex, sink: Duplex, isOpen: boolean): void {
  source.unpipe(sink);
  if (isOpen) source.pipe(sink);
  else source.pause();
}
