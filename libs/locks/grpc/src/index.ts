/** gRPC servers and clients, based on grpc-js. Read next: server.ts, handlers.ts, client.ts. */
export {
  type CallOptions,
  callMetadata,
  type GrpcClient,
  type GrpcClientOptions,
  grpcClient,
  type UnaryCalls,
} from './client.ts';
export { withGoaway } from './goaway.ts';
export {
  DomainError,
  errorOfStatus,
  GrpcError,
  type GrpcErrorOptions,
  type GrpcStatus,
  statusOf,
} from './grpc-error.ts';
export { type Handlers, type ServedService, serve } from './handlers.ts';
export {
  type ChannelSettings,
  channelOptions,
  defaultGrpcLimits,
  type GrpcLimits,
} from './limits.ts';
export { bearerToken, type PeerCertificate, type PeerIdentity, peerOf } from './peer.ts';
export { type GrpcServerOptions, type RunningGrpcServer, startGrpcServer } from './server.ts';
export { asBuffer, pathOf } from './service-definition.ts';
export {
  type ClientTlsFiles,
  clientCredentials,
  renewedClientCredentials,
  type ServerTlsFiles,
} from './tls.ts';
export type { UnaryContext } from './unary-context.ts';
