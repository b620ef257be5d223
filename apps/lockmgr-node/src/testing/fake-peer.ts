/** A fake node, which responds to Probe with the given data, and to Join like a leader. */
import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { WindlassError } from '@windlass/errors';
import { serve, startGrpcServer } from '@windlass/grpc';
import {
  type JoinRequest,
  JoinResponseSchema,
  ProbeResponseSchema,
  RaftService,
} from '@windlass/proto/lock/internal/v1/raft';
import { createLog, createMetrics } from '@windlass/telemetry';

export type FakePeer = { readonly address: string; readonly close: () => Promise<void> };

/** @param join throws the error with which the call is rejected */
export async function startFakePeer(
  probeResponse: MessageInitShape<typeof ProbeResponseSchema>,
  join: (request: JoinRequest) => void = notImplemented,
): Promise<FakePeer> {
  const server = await startGrpcServer({
    address: '127.0.0.1',
    port: 0,
    services: [
      serve(RaftService, {
        exchange: notImplemented,
        installSnapshot: notImplemented,
        form: notImplemented,
        probe: () => create(ProbeResponseSchema, probeResponse),
        join: (request) => {
          join(request);
          return create(JoinResponseSchema);
        },
      }),
    ],
    log: createLog({ app: 'fake-peer', level: 'error', format: 'json' }),
    metrics: createMetrics('test'),
    tls: null,
  });
  return { address: `127.0.0.1:${server.port}`, close: () => server.close(1_000) };
}

function notImplemented(): never {
  throw new WindlassError('conflict', 'the fake peer does not implement this method');
}
