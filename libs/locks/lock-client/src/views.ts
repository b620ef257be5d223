/** The results of reads. They use numbers instead of bigints, because all values are below 2^53. */
import {
  type Holder,
  LockEventKind,
  type LockEvent as LockEventMessage,
  type Lock as LockMessage,
  LockMode,
  type Waiter,
} from '@windlass/proto/lock/v1';

export type LockModeName = 'exclusive' | 'shared' | 'semaphore';

export type HolderView = {
  /** 0 unless this client is an operator. The same applies to all other views. */
  readonly sessionId: number;
  readonly token: number;
  /** For semaphores. Otherwise 0. */
  readonly permits: number;
  readonly clientName: string;
  /** Verified by the lock manager, unlike the name. '' without client authentication. */
  readonly identity: string;
  readonly metadata: Uint8Array;
};

export type WaiterView = {
  readonly sessionId: number;
  readonly sequence: number;
  readonly mode: LockModeName;
  readonly permits: number;
  /** For semaphores. Otherwise 0. It can differ from the limit that is in use. */
  readonly limit: number;
  readonly clientName: string;
  /** As in HolderView. */
  readonly identity: string;
};

export type LockView = {
  readonly key: string;
  readonly mode: LockModeName;
  /** For semaphores. Otherwise 0. */
  readonly limit: number;
  /** In the order of their tokens. At most 1,000, even if holderCount is higher. */
  readonly holders: readonly HolderView[];
  /** In the order of the queue. At most 1,000, even if waiterCount is higher. */
  readonly waiters: readonly WaiterView[];
  readonly holderCount: number;
  readonly waiterCount: number;
};

export type LockEvent = {
  readonly kind: 'granted' | 'released' | 'expired' | 'force-released' | 'metadata' | 'unknown';
  readonly key: string;
  readonly sessionId: number;
  readonly token: number;
  /** After a grant, or a change of the metadata. */
  readonly metadata: Uint8Array;
};

export function toLockView(lock: LockMessage): LockView {
  const { holderCount, key, limit, waiterCount } = lock;
  return {
    key,
    mode: toModeName(lock.mode),
    limit,
    holders: lock.holders.map(toHolderView),
    waiters: lock.waiters.map(toWaiterView),
    holderCount,
    waiterCount,
  };
}

export function toLockEvent(event: LockEventMessage): LockEvent {
  return {
    kind: eventNames[event.kind] ?? 'unknown',
    key: event.key,
    sessionId: Number(event.sessionId),
    token: Number(event.token),
    metadata: event.metadata,
  };
}

function toHolderView(holder: Holder): HolderView {
  const { clientName, identity, metadata, permits } = holder;
  const [sessionId, token] = [Number(holder.sessionId), Number(holder.token)];
  return { sessionId, token, permits, clientName, identity, metadata };
}

function toWaiterView(waiter: Waiter): WaiterView {
  const { clientName, identity, limit, mode, permits } = waiter;
  const [sessionId, sequence] = [Number(waiter.sessionId), Number(waiter.sequence)];
  return { sessionId, sequence, mode: toModeName(mode), permits, limit, clientName, identity };
}

function toModeName(mode: LockMode): LockModeName {
  switch (mode) {
    case LockMode.SHARED:
      return 'shared';
    case LockMode.SEMAPHORE:
      return 'semaphore';
    default:
      return 'exclusive';
  }
}

const eventNames: Readonly<Record<number, LockEvent['kind']>> = {
  [LockEventKind.GRANTED]: 'granted',
  [LockEventKind.RELEASED]: 'released',
  [LockEventKind.EXPIRED]: 'expired',
  [LockEventKind.FORCE_RELEASED]: 'force-released',
  [LockEventKind.METADATA]: 'metadata',
};
