/**
 * Decides who is an operator: a caller with the admin token, with a certificate that has a
 * configured name, or with the identity of a node (peers/peer-guard.ts). Without peer
 * authentication, only this machine can reach the port. Local callers are then operators, unless an
 * admin token or name is configured.
 *
 * A node that forwards an operator's call adds the operator's name, which is trusted only from an
 * authenticated node. Other regions can do the same, but only for GLOBAL locks
 * (regions/region-gateway.ts).
 */

import { timingSafeEqual } from 'node:crypto';
import type { Metadata } from '@grpc/grpc-js';
import { bearerToken, type PeerIdentity } from '@windlass/grpc';
import { LockCode } from '@windlass/lock-wire';
import { LockFailure } from '../base/lock-failure.ts';
import type { LockmgrSettings } from '../base/settings.ts';
import { getCertificateNames, type PeerGuard } from '../peers/peer-guard.ts';

export type AccessRules = {
  /**
   * The operator's name for the audit log, or null for other callers. Throws UNAUTHENTICATED or
   * PERMISSION_DENIED if the caller pretends to be a node.
   */
  readonly findOperator: (metadata: Metadata, peer: PeerIdentity) => string | null;
  /** Like findOperator(), but throws PERMISSION_DENIED for other callers. */
  readonly requireOperator: (metadata: Metadata, peer: PeerIdentity) => string;
};

/** Marks a forwarded call, so that it isn't forwarded again. */
export const forwardedKey = 'windlass-forwarded';

/** The operator of a forwarded call, in UTF-8: names in certificates can be non-ASCII. */
export const operatorKey = 'windlass-operator-bin';

/** The operator's own `authorization`, because the forwarding node puts its own token there. */
export const operatorTokenKey = 'windlass-operator-authorization';

/** @param onDenied called for each denied caller, for the log */
export function createAccessRules(
  settings: Pick<LockmgrSettings, 'adminNames' | 'adminToken'>,
  peers: Pick<PeerGuard, 'isGuarded' | 'isNode' | 'require'>,
  onDenied: (caller: { readonly address: string; readonly reason: string }) => void,
): AccessRules {
  const { adminNames } = settings;
  const hasRule = settings.adminToken !== null || adminNames.length > 0;

  function findOperator(metadata: Metadata, peer: PeerIdentity): string | null {
    if (peers.isGuarded) {
      const [forwarded] = metadata.get(operatorKey);
      if (forwarded !== undefined) {
        peers.require(metadata, peer);
        return forwarded.toString();
      }
      // The token and the certificate are the node's, and prove nothing about its client.
      if (metadata.get(forwardedKey).length > 0) return null;
    }
    const token = bearerToken(metadata, operatorTokenKey) ?? bearerToken(metadata);
    const { adminToken } = settings;
    if (adminToken !== null && token !== null && equalsInConstantTime(adminToken, token))
      return 'admin token';
    const name = getCertificateNames(peer).find((each) => adminNames.includes(each));
    if (name !== undefined) return name;
    if (peers.isNode(metadata, peer)) return `node at ${peer.address}`;
    const isLocal = !peers.isGuarded && !hasRule && isLoopback(peer.address);
    return isLocal ? `local caller ${peer.address}` : null;
  }

  return {
    findOperator,
    requireOperator: (metadata, peer) => {
      const operator = findOperator(metadata, peer);
      if (operator !== null) return operator;
      const reason = bearerToken(metadata) === null ? 'no token' : 'wrong token';
      onDenied({ address: peer.address, reason });
      const message =
        'only operators may do this: send ADMIN_TOKEN or PEER_TOKEN, or use a certificate with a name from ADMIN_CERTIFICATE_NAMES';
      throw new LockFailure(LockCode.PermissionDenied, message);
    },
  };
}

function equalsInConstantTime(expected: string, given: string): boolean {
  const [left, right] = [Buffer.from(expected), Buffer.from(given)];
  return left.length === right.length && timingSafeEqual(left, right);
}

/** Not all of 127/8, because a mesh sidecar uses that range for calls from other pods. */
function isLoopback(address: string): boolean {
  return /^(?:127\.0\.0\.1|\[::1\]|::1|\[?::ffff:127\.0\.0\.1\]?):\d+$/.test(address);
}
