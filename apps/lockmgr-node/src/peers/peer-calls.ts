/** Unary calls between nodes, with deadlines. Failures are values, because peers can be offline. */
import type { MessageInitShape } from '@bufbuild/protobuf';
import { fail, ok, type Result } from '@windlass/base';
import { type GrpcClient, type GrpcClientOptions, GrpcError, grpcClient } from '@windlass/grpc';
import {
  type FormRequest,
  type JoinRequestSchema,
  type ProbeRequestSchema,
  RaftService,
} from '@windlass/proto/lock/internal/v1/raft';
import type { CallHeaders, FindRoute } from './routes.ts';

/** A running node responds immediately. */
const probeDeadlineMs = 2_000;

type ProbeRequest = MessageInitShape<typeof ProbeRequestSchema>;
type JoinRequest = MessageInitShape<typeof JoinRequestSchema>;
type CallResult<Response> = Promise<Result<Response, GrpcError>>;

export type PeerCalls = ReturnType<typeof createPeerCalls>;

export function createPeerCalls(options: GrpcClientOptions, findRoute: FindRoute) {
  const clients = new Map<string, GrpcClient<typeof RaftService.method>>();

  function getClient(target: string) {
    let client = clients.get(target);
    if (client === undefined) {
      client = grpcClient(RaftService, target, options);
      clients.set(target, client);
    }
    return client.calls;
  }

  async function call<Response>(
    address: string,
    send: (calls: ReturnType<typeof getClient>, metadata: CallHeaders) => Promise<Response>,
  ): CallResult<Response> {
    const { headers, target } = findRoute(address);
    try {
      return ok(await send(getClient(target), headers));
    } catch (error) {
      if (!(error instanceof GrpcError)) throw error;
      return fail(error);
    }
  }

  return {
    probe: (address: string, request: ProbeRequest, deadlineMs: number) =>
      call(address, (calls, metadata) => calls.probe(request, { deadlineMs, metadata })),
    form: (address: string, request: FormRequest, deadlineMs: number, signal: AbortSignal) =>
      call(address, (calls, metadata) => calls.form(request, { deadlineMs, metadata, signal })),
    join: (address: string, request: JoinRequest, deadlineMs: number, signal: AbortSignal) =>
      call(address, (calls, metadata) => calls.join(request, { deadlineMs, metadata, signal })),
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
