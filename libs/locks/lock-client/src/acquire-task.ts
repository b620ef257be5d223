/** One call of acquire, from the local queue to the lock or an error. */
import { LockCode, LockMode, OperationKind, type OperationResult } from '@windlass/lock-wire';
import type { LocalWaiter } from './local-queue.ts';
import { LockError, toLockError } from './lock-error.ts';
import { SessionOperation } from './session/session-operation.ts';

export type AcquireRequest = {
  readonly key: string;
  readonly mode: LockMode;
  readonly permits: number;
  readonly limit: number;
  readonly metadata: Uint8Array;
  /** By the monotonic clock. Infinity: no limit. -Infinity: don't wait. */
  readonly waitEndMs: number;
  /** When the caller gets an error, even if the result isn't known yet. */
  readonly giveUpMs: number;
  readonly isReentrant: boolean;
  readonly signal: AbortSignal | null;
  readonly onQueued: ((position: number) => void) | null;
};

export type AcquireOutcome =
  | { readonly kind: 'granted'; readonly result: OperationResult }
  | { readonly kind: 'failed'; readonly error: LockError };

/** Receives the outcome of the task. Called exactly once. */
export type OnAcquireComplete = (task: AcquireTask, outcome: AcquireOutcome) => void;

export class AcquireTask extends SessionOperation implements LocalWaiter {
  readonly request: AcquireRequest;
  /** Submits the task to the session. */
  readonly admitted: () => void;
  readonly #end: OnAcquireComplete;
  /** Called when the caller's signal aborts. */
  readonly #aborted: () => void;
  #isOver = false;
  /** True if it was withdrawn while waiting locally, so it doesn't count as a user of its key. */
  hasLeftLocalQueue = false;

  constructor(
    request: AcquireRequest,
    steps: {
      readonly submit: (task: AcquireTask) => void;
      readonly cancel: (task: AcquireTask, error: LockError) => void;
      readonly end: OnAcquireComplete;
    },
  ) {
    const { key, limit, metadata, mode, permits, signal, waitEndMs } = request;
    const kind = OperationKind.Acquire;
    super({ kind, key, mode, permits, limit, token: 0, metadata, waitEndMs });
    this.request = request;
    this.#end = steps.end;
    this.admitted = () => steps.submit(this);
    this.#aborted = () => {
      steps.cancel(this, new LockError('Cancelled', `${key}: aborted`, signal?.reason));
    };
    signal?.addEventListener('abort', this.#aborted, { once: true });
  }

  get key(): string {
    return this.request.key;
  }

  get isShared(): boolean {
    return this.request.mode === LockMode.Shared;
  }

  get isReentrant(): boolean {
    return this.request.isReentrant;
  }

  get isTry(): boolean {
    return this.request.waitEndMs === Number.NEGATIVE_INFINITY;
  }

  /** Semaphores don't use the local queue: the lock manager counts each hold of a session. */
  get usesLocalQueue(): boolean {
    return this.request.mode !== LockMode.Semaphore;
  }

  override queued(position: number): void {
    const { onQueued } = this.request;
    // Deferred, so that an error in the callback can't corrupt the session's state.
    if (onQueued !== null && !this.#isOver) queueMicrotask(() => onQueued(position));
  }

  override completed(result: OperationResult): void {
    if (result.code === LockCode.Ok) this.#finish({ kind: 'granted', result });
    else this.failed(toLockError(result.code, result.message, this.key));
  }

  override failed(error: LockError): void {
    this.#finish({ kind: 'failed', error });
  }

  #finish(outcome: AcquireOutcome): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.request.signal?.removeEventListener('abort', this.#aborted);
    this.#end(this, outcome);
  }
}
