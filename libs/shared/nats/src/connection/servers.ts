/** Converts configured URLs to options of the NATS client: addresses, credentials, TLS. Pure. */
import { isIP } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { fail, ok, type Result } from '@windlass/base';

/** Credentials for the server. Values of this type must never be logged. */
export type NatsCredentials =
  | { readonly kind: 'token'; readonly token: string }
  | { readonly kind: 'password'; readonly user: string; readonly password: string }
  /** A credentials file, with the user's JWT and the seed of its key. */
  | { readonly kind: 'file'; readonly path: string };

export type NatsTls = {
  /** PEM file of the CA that signs the server's certificate. Null: the CAs that Node trusts. */
  readonly caFile: string | null;
  /** PEM files of the client's certificate and key, for mutual TLS. Set both or neither. */
  readonly certFile: string | null;
  readonly keyFile: string | null;
};

export type NatsServers = {
  /** `host:port`, without credentials, so it can be logged. */
  readonly addresses: readonly string[];
  /** From the user part of the URLs, if there is one. */
  readonly credentials: NatsCredentials | null;
  /** True if a URL starts with tls:// */
  readonly requiresTls: boolean;
};

const defaultPort = 4222;

/**
 * Parses one or more NATS URLs, separated by commas. Errors never quote the URL, because it can
 * contain a password.
 */
export function parseNatsUrls(text: string): Result<NatsServers, string> {
  const parts = text.split(',').map((part) => part.trim());
  const addresses: string[] = [];
  let credentials: NatsCredentials | null = null;
  let requiresTls = false;
  for (const [index, part] of parts.entries()) {
    const url = URL.canParse(part) ? new URL(part) : null;
    const isNats = url?.protocol === 'nats:' || url?.protocol === 'tls:';
    if (url === null || !isNats || url.hostname === '') {
      return fail(
        `NATS URL ${index + 1} of ${parts.length} must be nats://host:port or tls://host:port`,
      );
    }
    if (/%(?![\da-f]{2})/i.test(part)) {
      return fail(`NATS URL ${index + 1} of ${parts.length} must have %25 instead of %`);
    }
    addresses.push(`${url.hostname}:${url.port === '' ? defaultPort : url.port}`);
    requiresTls ||= url.protocol === 'tls:';
    credentials ??= parseCredentials(url);
  }
  return ok({ addresses, credentials, requiresTls });
}

function parseCredentials(url: URL): NatsCredentials | null {
  const user = decodeURIComponent(url.username);
  const password = decodeURIComponent(url.password);
  if (user === '') return null;
  return password === '' ? { kind: 'token', token: user } : { kind: 'password', user, password };
}

/**
 * Checks the server's certificate if the server is configured by IP address.
 *
 * In this case, the client passes a socket without a name to Node's TLS, and Node compares the
 * certificate with "localhost". So this compares it with the configured addresses instead. Host
 * names are checked as usual.
 */
export function createServerIdentityCheck(
  addresses: readonly string[],
): (host: string, certificate: PeerCertificate) => Error | undefined {
  const hosts = addresses.map(getHost);
  const ips = hosts.filter((host) => isIP(host) !== 0);
  return (host, certificate) => {
    if (ips.length === 0 || (host !== 'localhost' && host !== '')) {
      return checkServerIdentity(host, certificate);
    }
    const names = hosts.includes('localhost') ? ['localhost', ...ips] : ips;
    const problems = names.map((name) => checkServerIdentity(name, certificate));
    return problems.includes(undefined) ? undefined : problems[0];
  };
}

/** The host of `host:port`. For an IPv6 address, without its brackets. */
function getHost(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$/g, '');
}
