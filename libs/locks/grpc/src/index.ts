/** gRPC servers and clients, based on grpc-js. Read next: server.ts, handlers.ts, client.ts. */
export {
  type CallOptions,
  callMetadata,
  type GrpcClient,
  type GrpcClientOptions,
  grpcClient,
} from './client.ts';
export { type ArrivingCall, withGoaway } from './goaway.ts';
export {
  DomainError,
  fromCallStatus,
  GrpcError,
  toCallStatus,
} from './grpc-error.ts';
export { type ServedService, serve } from './handlers.ts';
export {
  channelOptions,
  defaultGrpcLimits,
} from './limits.ts';
export { bearerToken, getPeerIdentity, type PeerIdentity } from './peer.ts';
export { startGrpcServer } from './server.ts';
export { asBuffer, asIs, getMethodPath } from './service-definition.ts';
export {
  type ClientTlsFiles,
  loadClientCredentials,
  type ServerTlsFiles,
  watchClientCredentials,
} from './tls.ts';
export type { UnaryContext } from './unary-context.ts';
