/** The options of the client, and their conversion to requests. */
import { acquire, LockMode, operationBounds, validateOperation } from '@windlass/lock-wire';
import type { AcquireRequest } from './acquire-task.ts';
import { LockError } from './lock-error.ts';
import { responseMarginMs, waitMsDefault } from './session/limits.ts';
import type { TransportOptions } from './transport.ts';

export type LockClientOptions = TransportOptions & {
  /**
   * host:port of nodes of the lock manager, or of a name that resolves to any of them. Default:
   * LOCKS_ADDRESS. Only then, `tokenFile` defaults to LOCKS_TOKEN_FILE, and `tls` to LOCKS_CA_FILE,
   * LOCKS_CERT_FILE and LOCKS_KEY_FILE.
   */
  readonly addresses?: readonly string[];
  /**
   * `global`: the locks apply to all regions, and survive the loss of one. Each operation needs a
   * round trip to another region. Default: `regional`.
   */
  readonly scope?: 'regional' | 'global';
  /**
   * Time to live of the session: how long its locks are kept after this process has died. Default:
   * that of the lock manager, usually 30,000. Outside its limits, requests for locks fail with
   * `Invalid`. They are usually 1,000 to 300,000, and at least 10,000 for global locks.
   */
  readonly ttlMs?: number;
  /** Instead of `ttlMs`: the session gets the nearest TTL that the lock manager allows. */
  readonly preferredTtlMs?: number;
  /** Shown next to the locks of this client. At most 255 bytes. */
  readonly clientName?: string;
  /**
   * What happens to waiting acquires if the session is lost, because the process was paused or no
   * node responded for the TTL. true (default): they continue in a new session, at the end of the
   * queue. false: they fail with SessionExpired.
   */
  readonly retryAcquires?: boolean;
  /** For calls that don't wait for a lock, including retries. Default: 10,000. */
  readonly callDeadlineMs?: number;
};

export type WaitOptions = {
  /**
   * How long to wait for the lock. Default: 60,000. 0 doesn't wait. Infinity waits until the signal
   * aborts or the client is closed.
   */
  readonly waitMs?: number;
  /** Shown with the lock. At most 4,096 bytes. */
  readonly metadata?: string | Uint8Array;
  /**
   * Called with the position in the queue, from 1, when the request starts to wait at the lock
   * manager, and again when another node takes over. It isn't called when the queue gets shorter.
   * After the 100th position, the value is the length of the queue.
   */
  readonly onQueued?: (position: number) => void;
  /** Ends the wait with a LockError `Cancelled`. Has no effect on a lock that is already held. */
  readonly signal?: AbortSignal;
};

export type AcquireOptions = WaitOptions & {
  /** Default: `exclusive`. Any number of clients can hold a shared lock. */
  readonly mode?: 'exclusive' | 'shared';
  /**
   * true: if any task of this client holds the lock, share that hold and its token. The last handle
   * releases it. false (default): tasks that share a client wait for each other.
   */
  readonly reentrant?: boolean;
};

export type PermitOptions = WaitOptions & {
  /** Number of permits to acquire together. Default: 1. */
  readonly permits?: number;
};

export type ElectOptions = {
  /** What observers see. At most 4,096 bytes. Default: the client's name, or `leader` without one. */
  readonly value?: string | Uint8Array;
  /** How long to wait for the leadership. By default, there is no limit. */
  readonly waitMs?: number;
  /** Withdraws the candidate. */
  readonly signal?: AbortSignal;
};

export type LockSpec = {
  readonly mode: LockMode;
  readonly permits: number;
  readonly limit: number;
  readonly isReentrant: boolean;
};

export const exclusiveSpec: LockSpec = {
  mode: LockMode.Exclusive,
  permits: 0,
  limit: 0,
  isReentrant: false,
};

/** @throws LockError Invalid, with the name of the field */
export function createAcquireRequest(
  key: string,
  spec: LockSpec,
  options: WaitOptions,
  callDeadlineMs: number,
  nowMs: number,
): AcquireRequest {
  const { onQueued = null, signal = null, waitMs = waitMsDefault } = options;
  const { isReentrant, limit, mode, permits } = spec;
  const metadata = toBytes(options.metadata);
  const problem = validateOperation(
    acquire({ sequence: 1, key, mode, permits, limit, metadata }),
    operationBounds,
  );
  if (problem !== null) throw new LockError('Invalid', problem);
  const isTry = waitMs === 0;
  return {
    key,
    mode,
    permits,
    limit,
    metadata,
    waitEndMs: isTry ? Number.NEGATIVE_INFINITY : nowMs + waitMs,
    giveUpMs: nowMs + (isTry ? callDeadlineMs : waitMs + responseMarginMs),
    isReentrant,
    signal,
    onQueued,
  };
}

export function toBytes(value: string | Uint8Array | undefined): Uint8Array {
  if (value === undefined) return noBytes;
  return typeof value === 'string' ? encoder.encode(value) : value;
}

const noBytes = new Uint8Array(0);
const encoder = new TextEncoder();
