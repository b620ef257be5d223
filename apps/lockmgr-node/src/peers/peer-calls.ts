/** Unary calls between nodes, with deadlines. Failures are values, because peers can be offline. */
import type { MessageInitShape } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { fail, ok, type Result } from '@windlass/base';
import {
  type CallOptions,
  type GrpcClient,
  type GrpcClientOptions,
  GrpcError,
  grpcClient,
} from '@windlass/grpc';
import {
  type FormRequest,
  type FormResponse,
  type JoinRequestSchema,
  type JoinResponse,
  type ProbeRequestSchema,
  type ProbeResponse,
  RaftService,
} from '@windlass/proto/lock/internal/v1/raft';
import { isNotConnected } from './leader-connections.ts';
import type { FindRoute } from './routes.ts';

/** A running node responds immediately. */
const probeDeadlineMs = 2_000;

/**
 * A region's load balancer may have picked a node that can't reach its peers, so the connection is
 * replaced. This is the minimum interval, in case the target node itself is down.
 */
const reconnectMs = 2_000;

const deadlineExceeded: number = status.DEADLINE_EXCEEDED;

type Client = GrpcClient<typeof RaftService.method>;

type PeerCall<Request, Response> = (
  address: string,
  request: Request,
  deadlineMs: number,
  signal?: AbortSignal,
) => Promise<Result<Response, GrpcError>>;

export type PeerCalls = {
  readonly probe: PeerCall<MessageInitShape<typeof ProbeRequestSchema>, ProbeResponse>;
  readonly form: PeerCall<FormRequest, FormResponse>;
  readonly join: PeerCall<MessageInitShape<typeof JoinRequestSchema>, JoinResponse>;
  readonly close: () => void;
};

export function createPeerCalls(options: GrpcClientOptions, findRoute: FindRoute): PeerCalls {
  /** One client per target. With several, a new one would reuse the broken connection. */
  const clients = new Map<string, Client & { openedMs: number }>();

  function getClient(target: string): Client {
    let client = clients.get(target);
    if (client === undefined) {
      client = { ...grpcClient(RaftService, target, options), openedMs: performance.now() };
      clients.set(target, client);
    }
    return client;
  }

  /**
   * After a timeout, the next call resolves the name again, and opens a new connection. The old one
   * could stay dead for minutes.
   */
  function toPeerCall<Request, Response>(
    pick: (client: Client) => (request: Request, options: CallOptions) => Promise<Response>,
  ): PeerCall<Request, Response> {
    return async (address, request, deadlineMs, signal) => {
      const { headers: metadata, target } = findRoute(address);
      const send = pick(getClient(target));
      try {
        return ok(await send(request, { deadlineMs, metadata, ...(signal && { signal }) }));
      } catch (error) {
        if (!(error instanceof GrpcError)) throw error;
        const { code, message } = error;
        const client = clients.get(target);
        const isOld = performance.now() - (client?.openedMs ?? 0) >= reconnectMs;
        if (code === deadlineExceeded || (isOld && isNotConnected(code, message))) {
          client?.close();
          clients.delete(target);
        }
        return fail(error);
      }
    };
  }

  return {
    probe: toPeerCall(({ calls }) => calls.probe),
    form: toPeerCall(({ calls }) => calls.form),
    join: toPeerCall(({ calls }) => calls.join),
    close: () => {
      for (const client of clients.values()) client.close();
      clients.clear();
    },
  };
}

/** True if the node with this ID responds at the address. */
export async function isReachableAt(
  calls: PeerCalls,
  address: string,
  id: number,
): Promise<boolean> {
  const probed = await calls.probe(address, {}, probeDeadlineMs);
  return probed.ok && Number(probed.value.memberId) === id;
}
