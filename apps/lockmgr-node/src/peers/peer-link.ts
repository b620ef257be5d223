/**
 * The connection to one peer: a stream of messages, which is reopened when it breaks. Raft
 * tolerates lost messages, so nothing is stored for a peer that can't receive them.
 */

import {
  type ChannelCredentials,
  type ChannelOptions,
  Client,
  type ClientDuplexStream,
  connectivityState,
  type Metadata,
  type ServiceError,
} from '@grpc/grpc-js';
import { backoffDelayMs, systemRandom } from '@windlass/base';
import { asBuffer, callMetadata, getMethodPath } from '@windlass/grpc';
import { RaftService } from '@windlass/proto/lock/internal/v1/raft';
import type { Log } from '@windlass/telemetry';
import { inflightBytesMax } from '../replica/open-replica.ts';
import { isNotConnected } from './leader-connections.ts';
import { PendingBytes } from './pending-bytes.ts';
import type { Route } from './routes.ts';

/** Short, because a peer that comes back must be connected within an election timeout. */
const reconnectBackoff = { initialMs: 20, maxMs: 200 };

/** A stream that lasted this long was healthy, so its failure is logged. */
const steadyMs = 1_000;

/**
 * Limit of the stream's buffer. Further messages are dropped, as on a bad network. It must hold all
 * data that can be in flight: a follower that catches up can get this in one turn. If it were
 * dropped, it would be sent again and again.
 */
export const bufferedBytesMax = 2 * inflightBytesMax;

/**
 * After this time without a connection, the name is resolved again, and a new connection is opened.
 * After an outage, TCP would wait as long as the outage took. And a replaced pod has a new address.
 *
 * It is also the minimum interval between reconnects to a region whose load balancer has picked a
 * node that can't reach the peer.
 */
const connectDeadlineMs = 2_000;
const checkIntervalMs = 500;

export type PeerLinkOptions = {
  readonly address: string;
  readonly route: Route;
  readonly credentials: ChannelCredentials;
  readonly channelOptions: ChannelOptions;
  readonly log: Log;
  /** Handles a frame from the peer. Throws if it is invalid. */
  readonly receive: (frame: Uint8Array) => void;
  /** Called when messages couldn't be sent to the peer. */
  readonly onUnreachable: () => void;
};

export type PeerLink = {
  readonly address: string;
  readonly isConnected: boolean;
  /** The client for this peer, for calls outside of the stream. */
  readonly client: Client;
  /** Metadata for such a call. */
  readonly metadata: () => Metadata;
  /** Returns false if the frame was dropped. */
  readonly send: (frame: Uint8Array) => boolean;
  readonly close: () => void;
};

const exchangePath = getMethodPath(RaftService.method.exchange);

export function openPeerLink(options: PeerLinkOptions): PeerLink {
  const { address, channelOptions, credentials, receive, log, onUnreachable, route } = options;
  let client = connect();
  let stream: ClientDuplexStream<Uint8Array, Buffer> | null = null;
  let pending = new PendingBytes();
  let failures = 0;
  let openedMs = 0;
  let renewedMs = performance.now();
  let connectedMs = renewedMs;
  let retry: NodeJS.Timeout | null = null;
  let closed = false;
  const metadata = () => callMetadata(route.headers, null);

  function connect(): Client {
    // A separate pool. Otherwise, the next client would get the same broken connection.
    const own = { ...channelOptions, 'grpc.use_local_subchannel_pool': 1 };
    return new Client(route.target, credentials, own);
  }

  function open(): void {
    retry = null;
    const opened = client.makeBidiStreamRequest<Uint8Array, Buffer>(
      exchangePath,
      asBuffer,
      (bytes) => bytes,
      metadata(),
    );
    opened.on('error', (error: ServiceError) => onStreamEnd(opened, error));
    opened.on('end', () => onStreamEnd(opened, null));
    opened.on('data', (frame: Buffer) => {
      try {
        receive(frame);
      } catch (error) {
        log.warn('peer_answer_refused', { address, error });
        opened.cancel();
      }
    });
    stream = opened;
    pending = new PendingBytes();
    openedMs = performance.now();
  }

  function isConnected(): boolean {
    return client.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  function checkConnection(): void {
    const nowMs = performance.now();
    if (isConnected()) connectedMs = nowMs;
    if (nowMs - connectedMs >= connectDeadlineMs) reconnect();
  }

  function reconnect(): void {
    renewedMs = performance.now();
    connectedMs = renewedMs;
    client.close();
    client = connect();
    stream?.cancel();
  }

  function onStreamEnd(
    which: ClientDuplexStream<Uint8Array, Buffer>,
    error: ServiceError | null,
  ): void {
    if (stream !== which) return;
    stream = null;
    if (closed) return;
    if (performance.now() - openedMs > steadyMs) failures = 0;
    if (failures === 0) log.warn('peer_unreachable', { address, error });
    failures += 1;
    onUnreachable();
    const isOld = performance.now() - renewedMs >= connectDeadlineMs;
    if (isOld && error !== null && isNotConnected(error.code, error.details)) reconnect();
    retry = setTimeout(open, backoffDelayMs(failures, reconnectBackoff, systemRandom));
  }

  open();
  const checking = setInterval(checkConnection, checkIntervalMs);
  return {
    address,
    get isConnected() {
      return isConnected();
    },
    get client() {
      return client;
    },
    metadata,
    send: (frame) => {
      if (stream === null || pending.total > bufferedBytesMax) return false;
      pending.add(frame.length);
      stream.write(frame, pending.sent);
      return true;
    },
    close: () => {
      closed = true;
      clearInterval(checking);
      if (retry !== null) clearTimeout(retry);
      stream?.cancel();
      client.close();
    },
  };
}
