/** One call of acquire, from the request to the lock or an error. */
import { LockCode, type LockMode, OperationKind, type OperationResult } from '@windlass/lock-wire';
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

/** A signal gets one listener for all its tasks, because adding one reads all the others. */
const abortListeners = new WeakMap<AbortSignal, Set<() => void>>();

function abortTasks(this: AbortSignal): void {
  for (const listener of abortListeners.get(this) ?? []) listener();
}

export class AcquireTask extends SessionOperation {
  readonly request: AcquireRequest;
  readonly #end: OnAcquireComplete;
  /** Called when the caller's signal aborts. */
  readonly #aborted: () => void;
  #isOver = false;

  constructor(
    request: AcquireRequest,
    steps: {
      readonly cancel: (task: AcquireTask, error: LockError) => void;
      readonly end: OnAcquireComplete;
    },
  ) {
    const { key, limit, metadata, mode, permits, signal, waitEndMs } = request;
    const kind = OperationKind.Acquire;
    super({ kind, key, mode, permits, limit, token: 0, metadata, waitEndMs });
    this.request = request;
    this.#end = steps.end;
    this.#aborted = () => {
      steps.cancel(this, new LockError('Cancelled', `${key}: aborted`, signal?.reason));
    };
    if (signal === null) return;
    abortListeners.set(signal, (abortListeners.get(signal) ?? new Set()).add(this.#aborted));
    signal.addEventListener('abort', abortTasks);
  }

  override queued(position: number): void {
    const { onQueued } = this.request;
    // Deferred, so that an error in the callback can't corrupt the session's state.
    if (onQueued !== null && !this.#isOver) queueMicrotask(() => onQueued(position));
  }

  override completed(result: OperationResult): void {
    if (result.code === LockCode.Ok) this.#finish({ kind: 'granted', result });
    else this.failed(toLockError(result.code, result.message, this.request.key));
  }

  override failed(error: LockError): void {
    this.#finish({ kind: 'failed', error });
  }

  #finish(outcome: AcquireOutcome): void {
    if (this.#isOver) return;
    this.#isOver = true;
    const { signal } = this.request;
    const listeners = signal && abortListeners.get(signal);
    listeners?.delete(this.#aborted);
    if (listeners?.size === 0) signal?.removeEventListener('abort', abortTasks);
    this.#end(this, outcome);
  }
}
