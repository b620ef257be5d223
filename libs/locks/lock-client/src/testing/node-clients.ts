/** Calls to one lock manager, in plain text and without the client library. */
import { grpcClient, loadClientCredentials } from '@windlass/grpc';
import { LockService } from '@windlass/proto/lock/v1';
import { ClusterService } from '@windlass/proto/lock/v1/cluster';
import { createMetrics } from '@windlass/telemetry';

export function nodeClients(address: string) {
  const options = { credentials: loadClientCredentials(null), metrics: createMetrics('test') };
  const locks = grpcClient(LockService, address, options);
  const operators = grpcClient(ClusterService, address, options);
  const close = () => {
    locks.close();
    operators.close();
  };
  return { locks: locks.calls, operators: operators.calls, close };
}
