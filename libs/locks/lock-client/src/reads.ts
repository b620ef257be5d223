/** Operations outside of the client's session: read and force-release locks. */
import { LockService } from '@windlass/proto/lock/v1';
import { callNode, type NodeCalls } from './call-node.ts';
import { LockError } from './lock-error.ts';
import { type LockView, toLockView } from './views.ts';

const { closeSession: close, forceRelease, get, list, validate } = LockService.method;

export type LockReading = {
  /** Without holders and waiters if the lock isn't in use. */
  readonly lock: LockView;
  /** Log index at the time of the read. You can start a watch there. */
  readonly index: number;
};

export type ListOptions = {
  /** Only keys with this prefix. */
  readonly prefix?: string;
  /** 1 to 1,000. Default: 100. */
  readonly pageSize?: number;
};

export type LockPage = {
  /** Sorted by key. */
  readonly locks: readonly LockView[];
  /** Log index at the start of the page. */
  readonly index: number;
};

export type ForceReleaseOptions = {
  /** Only release the hold with this token. Default: all holds of the lock. */
  readonly token?: number;
  /** For the audit log. 1 to 1,024 bytes. */
  readonly reason: string;
};

export async function readLock(calls: NodeCalls, key: string): Promise<LockReading> {
  const { index, lock } = await callNode(calls, get, { key, scope: calls.scope });
  const none = { mode: 1, limit: 0, holders: [], waiters: [], holderCount: 0, waiterCount: 0 };
  return {
    lock: lock === undefined ? { ...none, key, mode: 'exclusive' } : toLockView(lock),
    index: Number(index),
  };
}

export async function* listLocks(
  calls: NodeCalls,
  { pageSize = 0, prefix = '' }: ListOptions,
): AsyncGenerator<LockPage, void, undefined> {
  const { scope } = calls;
  let pageToken = '';
  do {
    const page = await callNode(calls, list, { prefix, pageSize, pageToken, scope });
    pageToken = page.nextPageToken;
    yield { locks: page.locks.map(toLockView), index: Number(page.index) };
  } while (pageToken !== '');
}

export async function validateToken(
  calls: NodeCalls,
  key: string,
  token: number,
): Promise<boolean> {
  const request = { key, token: BigInt(token), scope: calls.scope };
  const { valid } = await callNode(calls, validate, request);
  return valid;
}

/** Closes an abandoned session, so that the client doesn't wait for its own old locks. */
export async function closeSession(calls: NodeCalls, sessionId: number): Promise<void> {
  try {
    await callNode(calls, close, { sessionId: BigInt(sessionId), scope: calls.scope });
  } catch (error) {
    // The session still ends when its TTL expires.
    if (!(error instanceof LockError)) throw error;
  }
}

/** Returns how many holds were released. */
export async function forceReleaseLock(
  calls: NodeCalls,
  key: string,
  { reason, token = 0 }: ForceReleaseOptions,
): Promise<number> {
  const request = { key, token: BigInt(token), reason, scope: calls.scope };
  // Without a token, a retry could revoke the lock from its next holder.
  const { released } = await callNode(calls, forceRelease, request, token !== 0);
  return released;
}
