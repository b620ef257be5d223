/**
 * Identifies the caller of LockService, and checks its rights. The first node verifies the token.
 * If it forwards the call, it sends the identity instead, which is only trusted from a node. Each
 * node on the way applies its own settings.
 *
 * Read next: ../auth/tokens.ts, ../auth/rights.ts.
 */
import { type Metadata, status } from '@grpc/grpc-js';
import { getErrorMessage } from '@windlass/base';
import { bearerToken, GrpcError, type UnaryContext } from '@windlass/grpc';
import { LockCode, type LockScope, type SessionOwner } from '@windlass/lock-wire';
import { type Access, getRights, type Identity } from '../auth/rights.ts';
import type { Tokens, VerifiedToken } from '../auth/tokens.ts';
import type { ReportViolation } from '../auth/violations.ts';
import type { ClientAuthSettings } from '../base/client-auth-settings.ts';
import { LockFailure } from '../base/lock-failure.ts';
import type { PeerGuard } from '../peers/peer-guard.ts';
import type { CallHeaders } from '../peers/routes.ts';
import type { ReplicaRunner } from '../replica/replica-runner.ts';
import { type AccessRules, forwardedKey } from './access.ts';
import type { ClientAddressResolver } from './client-address.ts';

/** Metadata of a forwarded call: the client's identity, or `operator`. */
export const identityKey = 'windlass-identity';

/** Keys in the log are cut off here. A request is only validated later. */
const loggedKeyLengthMax = 200;

export type Caller = {
  /** Absent: it may use any session whose ID it knows, and has no share. */
  readonly owner?: SessionOwner;
  /** For forwarding its calls. */
  readonly headers: CallHeaders;
  /** Its streams and waiting calls end at this time. */
  readonly expiresAtMs?: number;
  /** As in Rights. In audit mode, a denial is only reported, and the result is null. */
  readonly findDenial: (access: Access, key: string | null) => string | null;
};

/** Any caller without client authentication. In audit mode, one without a valid token. */
export const uncheckedCaller: Caller = { headers: {}, findDenial: () => null };

/** An operator, or a node itself. */
export const operatorCaller: Caller = {
  ...uncheckedCaller,
  headers: { [identityKey]: 'operator' },
};

/** Rejects with UNAUTHENTICATED or UNAVAILABLE if a token is required and can't be verified. */
export type IdentifyCaller = (
  call: Pick<UnaryContext, 'metadata' | 'peer'>,
) => Caller | Promise<Caller>;

type CallersDeps = {
  readonly settings: ClientAuthSettings;
  readonly scope: LockScope;
  /** Null without client authentication. */
  readonly tokens: Tokens | null;
  readonly report: ReportViolation;
  readonly access: Pick<AccessRules, 'findOperator'>;
  readonly guard: Pick<PeerGuard, 'isNode'>;
  readonly getClientAddress: ClientAddressResolver;
};

export function createCallers(deps: CallersDeps): IdentifyCaller {
  const { access, getClientAddress, guard, report, scope, settings, tokens } = deps;
  if (tokens === null) return () => uncheckedCaller;
  const isEnforced = settings.clientAuthMode === 'enforce';
  const callers = new WeakMap<VerifiedToken, Caller>();

  function toCaller(identity: Identity): Caller {
    const { findDenial, owner } = getRights(settings, scope, identity);
    return {
      owner,
      headers: { [identityKey]: encodeIdentity(identity) },
      findDenial: (kind, key) => {
        const detail = findDenial(kind, key);
        if (detail === null) return null;
        report({ reason: 'key', owner, key: key?.slice(0, loggedKeyLengthMax) ?? null, detail });
        return isEnforced ? detail : null;
      },
    };
  }

  function fromToken(verified: VerifiedToken): Caller {
    let caller = callers.get(verified);
    if (caller === undefined) {
      caller = { ...toCaller(verified), ...(isEnforced && { expiresAtMs: verified.expiresAtMs }) };
      callers.set(verified, caller);
    }
    return caller;
  }

  return (call) => {
    const { metadata } = call;
    const authorization = getText(metadata, 'authorization');
    const verified = tokens.find(authorization);
    if (verified !== undefined) return fromToken(verified);
    const peer = call.peer();
    const isForwarded = metadata.get(forwardedKey).length > 0 && guard.isNode(metadata, peer);
    const forwarded = isForwarded ? getText(metadata, identityKey) : '';
    if (forwarded === 'operator') return operatorCaller;
    if (forwarded !== '') return toCaller(decodeIdentity(forwarded));
    if (access.findOperator(metadata, peer) !== null) return operatorCaller;
    const token = isForwarded ? null : bearerToken(metadata);
    const verifying =
      token === null ? Promise.reject(noToken()) : tokens.verify(authorization, token);
    return verifying.then(fromToken, (error: unknown) => {
      const address = getClientAddress(metadata, peer);
      report({ reason: 'token', address, detail: getErrorMessage(error) });
      if (isEnforced) throw error;
      return uncheckedCaller;
    });
  };
}

/**
 * Like `findDenial`, for an operation of a session. It may finish what it began before the key was
 * denied. Otherwise, it couldn't release such a lock, or would get it without being told.
 */
export function findOperationDenial(
  caller: Caller,
  runner: () => ReplicaRunner,
  sessionId: number,
  key: string | null,
): string | null {
  const denial = caller.findDenial('use', key);
  if (denial === null || key === null) return denial;
  return runner().replica.machine.isInvolved(sessionId, key) ? null : denial;
}

/** @throws PERMISSION_DENIED unless the denial is null */
export function requireAllowed(denial: string | null): void {
  if (denial !== null) throw new LockFailure(LockCode.PermissionDenied, denial);
}

function noToken(): GrpcError {
  const message =
    "a token is required, as `authorization: Bearer …`. In a pod, use its service account's token with the audience lockmgr";
  return new GrpcError(status.UNAUTHENTICATED, message);
}

function getText(metadata: Metadata, key: string): string {
  return String(metadata.get(key)[0] ?? '');
}

function encodeIdentity({ isReader, name, region, tenant }: Identity): string {
  return [region, tenant, name, String(isReader)].map(encodeURIComponent).join('/');
}

function decodeIdentity(text: string): Identity {
  const [region = '', tenant = '', name = '', isReader] = text.split('/').map(decodeURIComponent);
  return { region, tenant, name, isReader: isReader === 'true' };
}
