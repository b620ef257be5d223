/** Network addresses of both IP families. */
import { getErrorMessage } from './text.ts';

/** `host:port`, with an IPv6 address in brackets. */
export function formatAddress(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** `10.0.0.1` from `::ffff:10.0.0.1`, as a socket of both families reports it. Keeps a port. */
export function unmapIpv4(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/i, '');
}

/**
 * Calls `listen` with the host. `::` stands for all addresses of both families, so on a kernel
 * without IPv6, it is called again with `0.0.0.0`. Rejects with any other error of `listen`.
 */
export async function listenWithIpv4Fallback<T>(
  host: string,
  listen: (host: string) => Promise<T>,
): Promise<T> {
  try {
    return await listen(host);
  } catch (error) {
    const lacksIpv6 = /EAFNOSUPPORT|EPROTONOSUPPORT|EADDRNOTAVAIL/.test(getErrorMessage(error));
    if (host !== '::' || !lacksIpv6) throw error;
    return listen('0.0.0.0');
  }
}
