/** Unary calls between nodes, with deadlines. Failures are values, because peers can be offline. */
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { fail, ok, type Result } from '@windlass/base';
import { type GrpcClient, type GrpcClientOptions, GrpcError, grpcClient } from '@windlass/grpc';
import {
  type FormRequest,
  type FormResponse,
  type JoinRequest,
  type JoinResponse,
  type ProbeRequest,
  ProbeRequestSchema,
  type ProbeResponse,
  RaftService,
} from '@windlass/proto/lock/internal/v1/raft';
import { isNotConnected } from './leader-connections.ts';
import type { FindRoute } from './routes.ts';

/** A running node answers at once. */
const probeDeadlineMs = 2_000;

/**
 * Behind the address of a region can be a node that can't reach the others. So its connection is
 * replaced, but not more often than this, in case the called node is down.
 */
const reconnectMs = 2_000;

const deadlineExceeded: number = status.DEADLINE_EXCEEDED;

type CallResult<Response> = Promise<Result<Response, GrpcError>>;

export type PeerCalls = {
  readonly probe: (
    address: string,
    request: ProbeRequest,
    deadlineMs: number,
  ) => CallResult<ProbeResponse>;
  readonly form: (
    address: string,
    request: FormRequest,
    deadlineMs: number,
    signal: AbortSignal,
  ) => CallResult<FormResponse>;
  readonly join: (
    address: string,
    request: JoinRequest,
    deadlineMs: number,
    signal: AbortSignal,
  ) => CallResult<JoinResponse>;
  readonly close: () => void;
};

export function createPeerCalls(options: GrpcClientOptions, findRoute: FindRoute): PeerCalls {
  /** By target. With several clients for a region, the next one would get the same connection. */
  const clients = new Map<string, GrpcClient<typeof RaftService.method> & { openedMs: number }>();

  function getClient(address: string) {
    const { target } = findRoute(address);
    let client = clients.get(target);
    if (client === undefined) {
      client = { ...grpcClient(RaftService, target, options), openedMs: performance.now() };
      clients.set(target, client);
    }
    return client.calls;
  }

  /**
   * After a timeout, the next call resolves the name again, and opens a new connection. The old one
   * could stay dead for minutes.
   */
  async function toResult<Response>(
    address: string,
    call: Promise<Response>,
  ): CallResult<Response> {
    try {
      return ok(await call);
    } catch (error) {
      if (!(error instanceof GrpcError)) throw error;
      const { target } = findRoute(address);
      const client = clients.get(target);
      const isOld = performance.now() - (client?.openedMs ?? 0) >= reconnectMs;
      if (error.code === deadlineExceeded || (isOld && isNotConnected(error.code, error.message))) {
        client?.close();
        clients.delete(target);
      }
      return fail(error);
    }
  }

  return {
    probe: (address, request, deadlineMs) =>
      toResult(
        address,
        getClient(address).probe(request, { deadlineMs, metadata: findRoute(address).headers }),
      ),
    form: (address, request, deadlineMs, signal) =>
      toResult(
        address,
        getClient(address).form(request, {
          deadlineMs,
          metadata: findRoute(address).headers,
          signal,
        }),
      ),
    join: (address, request, deadlineMs, signal) =>
      toResult(
        address,
        getClient(address).join(request, {
          deadlineMs,
          metadata: findRoute(address).headers,
          signal,
        }),
      ),
    close: () => {
      for (const client of clients.values()) client.close();
      clients.clear();
    },
  };
}

/** True if the node with this ID answers at the address. Others will then use this address. */
export async function isReachableAt(
  calls: PeerCalls,
  address: string,
  id: number,
): Promise<boolean> {
  const probed = await calls.probe(address, create(ProbeRequestSchema), probeDeadlineMs);
  return probed.ok && Number(probed.value.memberId) === id;
}
