/** Moves clients to another server behind the same address. */
import type { Http2Session, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { UntypedServiceImplementation } from '@grpc/grpc-js';
import type { ServedService } from './handlers.ts';

/**
 * Private fields of grpc-js, which has no API to close the connection of one call. `drain` and
 * `max_connection_age_ms` would also close those of peers. goaway.test.ts fails if they change.
 */
type CallInternals = { readonly call: { readonly stream: ServerHttp2Stream } };
type Handler = (call: CallInternals & { getHost(): string }, callback: unknown) => void;

/** Time for a client to read its last response. A reset could discard that response. */
const lingerMs = 2_000;

/** A call that has just arrived. */
export type ArrivingCall = {
  /** The name of its handler, such as `openSession`. */
  readonly method: string;
  /** The host:port that the client has dialed: HTTP/2's `:authority`. */
  readonly authority: string;
  /** The same object for all calls of a connection. */
  readonly connection: object;
};

/**
 * A load balancer chooses a server for each connection, and gRPC keeps its connection even if all
 * calls fail. So if `shouldLeave` is true for a call, its connection gets HTTP/2's GOAWAY (RFC 9113,
 * section 6.8). Calls in progress go on for as long as they need, including this one. The client's
 * next call opens a new connection. gRPC itself repeats a call that crosses the GOAWAY (gRFC A6).
 *
 * GOAWAY doesn't pass an HTTP/2 proxy, so our own clients also reconnect by themselves.
 */
export function withGoaway(
  served: ServedService,
  shouldLeave: (call: ArrivingCall) => boolean,
): ServedService {
  const wrap =
    (method: string, handle: Handler): Handler =>
    (call, callback) => {
      const connection = call.call.stream.session;
      if (connection && shouldLeave({ method, authority: call.getHost(), connection })) {
        closeAfterLastCall(connection);
      }
      handle(call, callback);
    };
  return {
    ...served,
    implementation: (log, observe) => {
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- see CallInternals
      const handlers = served.implementation(log, observe) as unknown as Record<string, Handler>;
      const wrapped = Object.entries(handlers).map(([name, handle]) => [name, wrap(name, handle)]);
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- as grpc-js calls them
      return Object.fromEntries(wrapped) as UntypedServiceImplementation;
    },
  };
}

/**
 * After `close`, Node.js refuses to ping, although HTTP/2 allows it. The next keepalive ping would
 * fail, and grpc-js would end the calls in progress. So `ping` must not see that `closed` is true.
 * `goaway` is no way out: Node.js also calls `close` when a client responds with its own GOAWAY.
 */
function closeAfterLastCall(connection: Http2Session): void {
  if (connection.closed || connection.destroyed) return;
  const stillOpen: Http2Session = Object.create(connection, { closed: { value: false } });
  connection.ping = connection.ping.bind(stillOpen);
  connection.socket.once('finish', destroyLater);
  connection.close();
}

/** Node.js would wait without a deadline for the client to close its side. */
function destroyLater(this: Socket): void {
  setTimeout(() => this.destroy(), lingerMs).unref();
}
