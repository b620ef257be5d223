/**
 * Connections for forwarded calls. HTTP/2 limits the calls on a connection, and silently delays any
 * further ones. So a release could get stuck behind the acquires that wait for it.
 *
 * A forwarded call can wait for hours without a message, so each connection has health checks.
 */
import { create } from '@bufbuild/protobuf';
import { anyPack } from '@bufbuild/protobuf/wkt';
import {
  type ChannelCredentials,
  type ChannelOptions,
  Client,
  connectivityState,
  InterceptingCall,
  type Interceptor,
  status,
} from '@grpc/grpc-js';
import { asIs, fromCallStatus, GrpcError } from '@windlass/grpc';
import { ErrorInfoSchema } from '@windlass/proto/google/rpc';
import { LockErrorSchema } from '@windlass/proto/lock/v1';
import { type Heartbeat, startHeartbeat } from './heartbeat.ts';

/** The limit of a node's servers. Clients can have many streams and calls on one connection. */
export const concurrentStreamsMax = 10_000;

/**
 * Maximum number of calls in progress on a connection. The next call opens another one. Far below
 * the limit of a node, which also counts health checks, and calls that have already ended here.
 */
const callsPerConnectionMax = 1_000;

/**
 * A frozen process still accepts connections, but never responds. Calls would wait for grpc-js to
 * give up, which takes 20 s and more.
 */
const connectDeadlineMs = 2_000;

/** A slow name server needs longer than a call waits, so a connection gets more time. */
const replaceAfterMsDefault = 10_000;

/** As patient as the keepalive in network.ts. */
const healthChecks = { intervalMs: 1_000, timeoutMs: 4_000 };
const healthPath = '/grpc.health.v1.Health/Check';

const silentCodes = new Set([status.UNAVAILABLE, status.DEADLINE_EXCEEDED]);

/** In the details of a status, so that it also gets from a region's gateway to the caller. */
const notConnected = create(ErrorInfoSchema, { reason: 'NOT_CONNECTED' });

/**
 * True if the call was certainly not sent, because this node or a region's gateway had no
 * connection. No other error proves that: a proxy's UNAVAILABLE can also follow a delivered call.
 */
export function isUnsent(error: unknown): boolean {
  return (
    error instanceof GrpcError && error.detail(ErrorInfoSchema)?.reason === notConnected.reason
  );
}

type Connection = {
  readonly client: Client;
  /** Includes calls that still wait for the connection. */
  calls: number;
  /** The calls that were started, and have no status yet. */
  readonly started: Set<InterceptingCall>;
  /** New calls use another connection, which resolves the name again. */
  isAvoided: boolean;
  /** Null until it has connected. */
  heartbeat: Heartbeat | null;
};

export class LeaderConnections {
  readonly #credentials: ChannelCredentials;
  readonly #options: ChannelOptions;
  readonly #connections = new Map<string, Connection[]>();
  readonly #replaceAfterMs: number;

  constructor(
    credentials: ChannelCredentials,
    options: ChannelOptions,
    replaceAfterMs = replaceAfterMsDefault,
  ) {
    this.#credentials = credentials;
    this.#replaceAfterMs = replaceAfterMs;
    // Without a local pool, all clients would share one connection.
    this.#options = { ...options, 'grpc.use_local_subchannel_pool': 1 };
  }

  /** Makes a call on a connection that is below its limit. */
  async use<Value>(address: string, call: (client: Client) => Promise<Value>): Promise<Value> {
    const connection = this.#pickConnection(address);
    connection.calls += 1;
    try {
      return await call(connection.client);
    } finally {
      connection.calls -= 1;
    }
  }

  close(): void {
    for (const [address, connections] of this.#connections) {
      for (const connection of connections) this.#remove(address, connection);
    }
  }

  /** Avoids a new connection if it isn't ready in time, and removes it once it doesn't respond. */
  async #watch(address: string, connection: Connection): Promise<void> {
    const isReady = (deadlineMs?: number) =>
      waitForConnection(connection.client, address, deadlineMs).then(
        () => true,
        () => false,
      );
    const remove = () => this.#remove(address, connection);
    if (!(await isReady())) {
      connection.isAvoided = true;
      if (!(await isReady(this.#replaceAfterMs))) return remove();
      connection.isAvoided = false;
    }
    if (!this.#connections.get(address)?.includes(connection)) return;
    const check = () => {
      const preferred = this.#connections.get(address)?.find(({ isAvoided }) => !isAvoided);
      if (connection.calls === 0 && connection !== preferred) remove();
      else checkHealth(connection);
    };
    connection.heartbeat = startHeartbeat(healthChecks, check, remove);
  }

  /**
   * Closes the connection, and ends its calls. The next call resolves the name again. Otherwise,
   * after the loss of a machine, calls would try its old address for minutes, although the pod has
   * already been replaced.
   */
  #remove(address: string, connection: Connection): void {
    const others = this.#connections.get(address)?.filter((each) => each !== connection);
    this.#connections.set(address, others ?? []);
    connection.heartbeat?.stop();
    for (const call of connection.started) {
      call.cancelWithStatus(status.UNAVAILABLE, `${address} doesn't respond`);
    }
    connection.client.close();
  }

  /** Returns the first connection below its limit. The others become idle, and are then closed. */
  #pickConnection(address: string): Connection {
    const connections = this.#connections.get(address) ?? [];
    const known = connections.find((each) => !each.isAvoided && each.calls < callsPerConnectionMax);
    if (known !== undefined) return known;
    const openedMs = performance.now();
    // A region's load balancer may have picked a node that can't reach the leader. A new connection
    // may get another node. That doesn't help if the leader is down, so reconnects are throttled.
    const leave = () => {
      if (performance.now() - openedMs >= connectDeadlineMs) connection.isAvoided = true;
    };
    const started = new Set<InterceptingCall>();
    const client = new Client(address, this.#credentials, {
      ...this.#options,
      interceptors: [trackCalls(started, leave)],
    });
    const connection: Connection = { client, calls: 0, started, isAvoided: false, heartbeat: null };
    this.#connections.set(address, [...connections, connection]);
    void this.#watch(address, connection);
    return connection;
  }
}

function checkHealth({ client, heartbeat }: Connection): void {
  const deadline = Date.now() + healthChecks.timeoutMs;
  client.makeUnaryRequest(healthPath, asIs, asIs, Buffer.alloc(0), { deadline }, (error) => {
    // A proxy may deny health checks. That says nothing against the node.
    if (error === null || !silentCodes.has(error.code)) heartbeat?.received();
  });
}

/** @param onUnreachable called for each UNAVAILABLE that isn't the response of the target node */
function trackCalls(started: Set<InterceptingCall>, onUnreachable: () => void): Interceptor {
  return (options, next) => {
    const call: InterceptingCall = new InterceptingCall(next(options), {
      start: (metadata, _, start) => {
        start(metadata, {
          onReceiveStatus: (received, pass) => {
            started.delete(call);
            const isUnavailable = received.code === status.UNAVAILABLE;
            if (isUnavailable && !fromCallStatus(received).detail(LockErrorSchema)) onUnreachable();
            pass(received);
          },
        });
      },
    });
    started.add(call);
    return call;
  };
}

/** @throws GrpcError `UNAVAILABLE` if there is no connection in time; see isUnsent() */
export async function waitForConnection(
  client: Client,
  address: string,
  deadlineMs = connectDeadlineMs,
): Promise<void> {
  if (isConnected(client)) return;
  await new Promise<void>((resolve, reject) => {
    client.waitForReady(Date.now() + deadlineMs, (error) => {
      if (error === undefined) resolve();
      else reject(notConnectedError(address));
    });
  });
}

/**
 * Like waitForConnection(), but also gives up once there is a new leader. After a crash, the
 * election takes a fraction of the deadline.
 */
export async function waitForLeaderConnection(
  client: Client,
  address: string,
  group: { onNewLeader(listener: () => void): () => void },
): Promise<void> {
  if (isConnected(client)) return;
  const replaced = Promise.withResolvers<never>();
  const forget = group.onNewLeader(() => replaced.reject(notConnectedError(address)));
  await Promise.race([waitForConnection(client, address), replaced.promise]).finally(forget);
}

/** Also starts to connect. */
function isConnected(client: Client): boolean {
  return client.getChannel().getConnectivityState(true) === connectivityState.READY;
}

function notConnectedError(address: string): GrpcError {
  const details = [anyPack(ErrorInfoSchema, notConnected)];
  return new GrpcError(status.UNAVAILABLE, `cannot connect to ${address}`, { details });
}
