/** The protocol of the `bare` side of `locks`: bytes in both directions on one grpc-js stream. */
import {
  Client,
  type ClientDuplexStream,
  credentials,
  type ServiceDefinition,
} from '@grpc/grpc-js';

const path = '/windlass.bench.Bare/Exchange';

export const bareService: ServiceDefinition = {
  exchange: {
    path,
    requestStream: true,
    responseStream: true,
    requestSerialize: identity,
    requestDeserialize: identity,
    responseSerialize: identity,
    responseDeserialize: identity,
  },
};

export function connect(address: string): Client {
  // Each client gets its own connection.
  return new Client(address, credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 });
}

export function openExchange(client: Client): ClientDuplexStream<Buffer, Buffer> {
  return client.makeBidiStreamRequest(path, identity, identity);
}

function identity(bytes: Buffer): Buffer {
  return bytes;
}
