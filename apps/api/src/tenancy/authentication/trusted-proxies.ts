/**
 * Which peers may set the user. Header mode depends on this: without it, anyone who can reach the
 * API directly could act as any user.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import ipaddr from 'ipaddr.js';

type Address = ipaddr.IPv4 | ipaddr.IPv6;
type Range = readonly [Address, number];

/** Header with the shared secret of a proxy. */
export const proxySecretHeader = 'x-proxy-secret';

/** The length of the prefix `::ffff:`, which maps IPv4 addresses to IPv6. */
const mappedPrefixBits = 96;

export type TrustRules = {
  /** CIDR ranges or single addresses, already checked by isAddressRange. */
  readonly proxies: readonly string[];
  readonly sharedSecret: string | null;
  /** The API listens on loopback only, with neither of the above: every peer is on this machine. */
  readonly loopbackOnly: boolean;
};

/**
 * How the peer is trusted. All but `none` may set the user, and only proxies may also set roles:
 * `secret`: a proxy that sent the shared secret. `address`: a proxy in the configured ranges.
 * `local`: any process on this machine.
 */
export type Trust = 'secret' | 'address' | 'local' | 'none';

type ClassifyPeer = (peerAddress: string, presentedSecret: string | undefined) => Trust;

export function createPeerClassifier(rules: TrustRules): ClassifyPeer {
  const ranges = rules.proxies.map(parseRange);
  const trustsLocal = ranges.length === 0 && rules.sharedSecret === null && rules.loopbackOnly;
  return (peerAddress, presentedSecret) => {
    if (matchesSecret(presentedSecret, rules.sharedSecret)) return 'secret';
    if (isInside(peerAddress, ranges)) return 'address';
    return trustsLocal && isLoopback(peerAddress) ? 'local' : 'none';
  };
}

/** True for `10.0.0.0/8`, `fd00::/8`, `192.0.2.7` and so on. */
export function isAddressRange(text: string): boolean {
  return ipaddr.isValidCIDR(text) || (ipaddr.isValid(text) && !/^\d+$/.test(text));
}

/** True for hosts that only this machine can reach: 127.0.0.0/8, ::1, [::1], localhost. */
export function isLoopback(host: string): boolean {
  if (host === 'localhost' || host === '127.0.0.1') return true;
  const address = host.replace(/^\[(.*)\]$/, '$1');
  return ipaddr.isValid(address) && ipaddr.process(address).range() === 'loopback';
}

function parseRange(text: string): Range {
  const [host = '', prefix] = text.split('/');
  const given = ipaddr.parse(host);
  const bits = Number(prefix ?? (given.kind() === 'ipv4' ? 32 : 128));
  // Peers are compared as IPv4 addresses, so ::ffff:10.0.0.0/104 must become 10.0.0.0/8.
  const address = bits > mappedPrefixBits ? ipaddr.process(host) : given;
  return [address, address.kind() === given.kind() ? bits : bits - mappedPrefixBits];
}

function isInside(peerAddress: string, ranges: readonly Range[]): boolean {
  if (ranges.length === 0 || !ipaddr.isValid(peerAddress)) return false;
  // Dual-stack sockets report ::ffff:10.0.0.1. process() turns it into 10.0.0.1.
  const peer = ipaddr.process(peerAddress);
  return ranges.some(([range, bits]) => peer.kind() === range.kind() && peer.match(range, bits));
}

/** Digests have the same length, so the comparison takes constant time. */
export function matchesSecret(presented: string | undefined, secret: string | null): boolean {
  return secret !== null && timingSafeEqual(digest(presented ?? ''), digest(secret));
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
