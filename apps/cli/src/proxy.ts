/** Chooses the proxy for an address, from the variables that curl and kubectl use. */
import { BlockList, isIP } from 'node:net';
import { Failure } from './failure.ts';
import type { Io } from './io.ts';

/** Null for a direct connection. @throws Failure if the variable isn't the address of a proxy */
export function findProxy(target: URL, env: Io['env']): URL | null {
  const findName = (...names: string[]) =>
    names.flatMap((name) => [name, name.toUpperCase()]).find((name) => env[name]);
  const name = findName(`${target.protocol.slice(0, -1)}_proxy`, 'all_proxy');
  if (name === undefined) return null;
  const exceptions = (env[findName('no_proxy') ?? ''] ?? '').toLowerCase().split(/[\s,]+/);
  if (exceptions.some((each) => each !== '' && matches(target, each))) return null;
  const value = env[name] ?? '';
  const proxy = URL.parse(value.includes('://') ? value : `http://${value}`);
  // A proxy on another machine can't reach this one's loopback, such as `kubectl port-forward`.
  if (isLoopback(target) && (proxy === null || !isLoopback(proxy))) return null;
  if (proxy !== null && /^(?:https?|socks(?:4a?|5h?)):$/.test(proxy.protocol)) return proxy;
  // The message omits the value, which may contain a password.
  throw new Failure('usage', `${name} must be a URL such as http://proxy.example.com:3128.`);
}

/** Without the brackets of an IPv6 address. */
export function getHost({ hostname }: URL): string {
  return hostname.replace(/^\[(.*)\]$/, '$1');
}

export function getPort({ port, protocol }: URL): string {
  return port || (protocol === 'https:' ? '443' : '80');
}

function isLoopback(url: URL): boolean {
  return ['localhost', '127.0.0.0/8', '::1'].some((each) => matches(url, each));
}

/** @param entry of NO_PROXY: `*`, a range of IP addresses, or a domain or IP address with an optional port */
function matches(target: URL, entry: string): boolean {
  const host = getHost(target);
  const [, network = '', bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (bits !== undefined) {
    const version = isIP(network);
    if (version === 0 || Number(bits) > (version === 4 ? 32 : 128)) return false;
    const family = version === 4 ? 'ipv4' : 'ipv6';
    const range = new BlockList();
    range.addSubnet(network, Number(bits), family);
    return range.check(host, family);
  }
  const suffix = `.${entry.replace(/^\*?\./, '')}`;
  const names = [host, target.hostname, `${target.hostname}:${getPort(target)}`];
  return entry === '*' || names.some((name) => `.${name}`.endsWith(suffix));
}
