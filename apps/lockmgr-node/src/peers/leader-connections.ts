/**
 * Connections for forwarded calls. HTTP/2 limits the calls on a connection, and silently delays any
 * further ones. So a release could get stuck behind the acquires that wait for it.
 */
import {
  type ChannelCredentials,
  type ChannelOptions,
  Client,
  connectivityState,
  InterceptingCall,
  type Interceptor,
  status,
} from '@grpc/grpc-js';
import { GrpcError } from '@windlass/grpc';

/**
 * Maximum number of calls in progress on a connection. The next call opens another one. Far below
 * the limit of a node, because the node may still count calls that have already ended here.
 */
const callsPerConnectionMax = 1_000;

/**
 * A frozen process still accepts connections, but never responds. Calls would wait for grpc-js to
 * give up, which takes 20 s and more.
 */
const connectDeadlineMs = 2_000;

/** A slow name server needs longer than a call waits, so a connection gets more time. */
const replaceAfterMsDefault = 10_000;

const unavailable: number = status.UNAVAILABLE;

/** The message prefix that grpc-js uses too. Other nodes match on it, so it must not change. */
export const notConnected = 'No connection established';

/**
 * True if a call failed because this node, or the one that forwarded the call, has no connection.
 */
export function isNotConnected(code: number, message: string): boolean {
  return code === unavailable && message.startsWith(notConnected);
}

type Connection = {
  readonly client: Client;
  calls: number;
  /** New calls use another connection, which resolves the name again. */
  isSlow: boolean;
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
    void this.#watch(address, connection);
    try {
      return await call(connection.client);
    } finally {
      connection.calls -= 1;
    }
  }

  close(): void {
    for (const { client } of [...this.#connections.values()].flat()) client.close();
    this.#connections.clear();
  }

  /** Marks the connection as slow if it isn't ready in time, and eventually replaces it. */
  async #watch(address: string, connection: Connection): Promise<void> {
    const isReady = (deadlineMs?: number) =>
      waitForConnection(connection.client, address, deadlineMs).then(
        () => true,
        () => false,
      );
    if (await isReady()) return;
    connection.isSlow = true;
    if (await isReady(this.#replaceAfterMs)) connection.isSlow = false;
    else this.#replace(address, connection);
  }

  /**
   * Closes the connection, which ends the calls that wait for it. The next call resolves the name
   * again. Otherwise, after the loss of a machine, calls would try its old address for minutes,
   * although the pod has already been replaced.
   */
  #replace(address: string, connection: Connection): void {
    const known = this.#connections.get(address) ?? [];
    if (!known.includes(connection)) return;
    this.#connections.set(
      address,
      known.filter((each) => each !== connection),
    );
    connection.client.close();
  }

  /**
   * Returns the first connection below its limit. The others become idle, and grpc-js closes them.
   */
  #pickConnection(address: string): Connection {
    const connections = this.#connections.get(address) ?? [];
    const known = connections.find(({ calls, isSlow }) => !isSlow && calls < callsPerConnectionMax);
    if (known !== undefined) return known;
    const openedMs = performance.now();
    // A region's load balancer may have picked a node that can't reach the leader. A new connection
    // may get another node. That doesn't help if the leader is down, so reconnects are throttled.
    const leave = () => {
      if (performance.now() - openedMs >= connectDeadlineMs) this.#replace(address, connection);
    };
    const client = new Client(address, this.#credentials, {
      ...this.#options,
      interceptors: [onNotConnected(leave)],
    });
    const connection = { client, calls: 0, isSlow: false };
    this.#connections.set(address, [...connections, connection]);
    return connection;
  }
}

function onNotConnected(listener: () => void): Interceptor {
  return (options, next) =>
    new InterceptingCall(next(options), {
      start: (metadata, _, start) => {
        start(metadata, {
          onReceiveStatus: (received, pass) => {
            if (isNotConnected(received.code, received.details)) listener();
            pass(received);
          },
        });
      },
    });
}

/** @throws GrpcError `UNAVAILABLE` if there is no connection in time */
export async function waitForConnection(
  client: Client,
  address: string,
  deadlineMs = connectDeadlineMs,
): Promise<void> {
  if (client.getChannel().getConnectivityState(true) === connectivityState.READY) return;
  await new Promise<void>((resolve, reject) => {
    client.waitForReady(Date.now() + deadlineMs, (error) => {
      if (error === undefined) resolve();
      else reject(new GrpcError(status.UNAVAILABLE, `${notConnected} to ${address}`));
    });
  });
}
