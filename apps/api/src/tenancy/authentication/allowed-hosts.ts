/**
 * The hosts that clients may use to call the API. With DNS rebinding, a web page can reach any
 * address through its own domain, and can then set every header except Host.
 */
import { isIPv6 } from 'node:net';
import { isLoopback } from './trusted-proxies.ts';

/** `*`, `*.example.com`, a name or an address. A port is ignored. */
export const allowedHostPattern = /^(?:\*|(?:(?:\*\.)?[\w.-]+|\[?[\da-f:.]+\]?)(?::\d+)?)$/i;

/** @param allowed items that match allowedHostPattern; `localhost`: all loopback names and addresses */
export function createHostCheck(allowed: readonly string[]): (host: string) => boolean {
  const names = new Set(allowed.map(parseHostName));
  // Nearly all requests have the same host, and parsing it is slow.
  let last = { host: '', name: '' };
  return (host) => {
    if (host !== last.host) last = { host, name: parseHostName(host) };
    const { name } = last;
    if (names.has('*')) return true;
    if (name === '') return false;
    if (names.has('localhost') && isLoopback(name)) return true;
    // As in an Ingress, a wildcard stands for one label.
    return names.has(name) || names.has(name.replace(/^[^.]+/, '*'));
  };
}

/** `example.com` from `Example.com.:8000`, and `[::1]` from `::1`. Empty if it isn't a host. */
function parseHostName(host: string): string {
  const url = URL.parse(`http://${isIPv6(host) ? `[${host}]` : host}`);
  // Otherwise, `localhost/x` and `user@localhost` would be hosts, too.
  if (url === null || url.href !== `http://${url.host}/`) return '';
  return url.hostname.replace(/\.$/, '');
}
