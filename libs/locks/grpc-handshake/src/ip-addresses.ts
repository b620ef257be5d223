/**
 * grpc-js always sends a server name (SNI), by default the host. RFC 6066 forbids an IP address
 * there, and Node.js then doesn't connect. So we send a name that no server has, and check the
 * certificate against the IP address.
 */
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import type { ChannelCredentials, VerifyOptions } from '@grpc/grpc-js';

const serverNameForIps = 'ip-address.invalid';

/**
 * Returns TLS credentials that also work if a channel's target is an IP address. Only their
 * internal connector gets the target. ip-addresses.test.ts guards that.
 *
 * @param create makes the credentials. It is called again for each connection to an IP address.
 */
export function allowIpAddresses(
  create: (verify: VerifyOptions) => ChannelCredentials,
): ChannelCredentials {
  const credentials = create({});
  const createConnector = credentials._createSecureConnector.bind(credentials);
  credentials._createSecureConnector = (target, options, callCredentials) => {
    // With a proxy, the channel's target is the proxy.
    const ip = parseIp(options['grpc.http_connect_target'] ?? target.path);
    if (ip === null) return createConnector(target, options, callCredentials);
    const forIp = create({
      checkServerIdentity: (_name, certificate) => checkServerIdentity(ip, certificate),
    });
    const withName = { ...options, 'grpc.ssl_target_name_override': serverNameForIps };
    return forIp._createSecureConnector(target, withName, callCredentials);
  };
  return credentials;
}

/** Null if the host is a name. */
function parseIp(address: string): string | null {
  const [, host = ''] = /^(?:dns:\/*)?\[?(.*?)\]?:\d+$/.exec(address) ?? [];
  return isIP(host) === 0 ? null : host;
}
