/**
 * grpc-js has no deadline for the handshakes of TLS and HTTP/2, and closing a client doesn't end
 * them. So each reconnect to a frozen server, or to a proxy in front of one, would leave a socket.
 */
import type { Socket } from 'node:net';
import type { ChannelCredentials } from '@grpc/grpc-js';

/** MIN_CONNECT_TIMEOUT of gRPC's connection backoff protocol. */
const handshakeMsMax = 20_000;

/**
 * Changes the credentials to close a connection whose server hasn't started HTTP/2 in time, and
 * returns them. Only their internal connector gets the socket. deadline.test.ts guards that.
 */
export function limitHandshake(credentials: ChannelCredentials): ChannelCredentials {
  const createConnector = credentials._createSecureConnector.bind(credentials);
  credentials._createSecureConnector = (...args) => {
    const connector = createConnector(...args);
    const connect = connector.connect.bind(connector);
    connector.connect = async (tcp) => {
      let secured: Socket | undefined;
      const timer = setTimeout(() => {
        if (!secured?.bytesRead) (secured ?? tcp).destroy(new Error('the handshake timed out'));
      }, handshakeMsMax).unref();
      tcp.once('close', () => clearTimeout(timer));
      const result = await connect(tcp);
      secured = result.socket;
      return result;
    };
    return connector;
  };
  return credentials;
}
