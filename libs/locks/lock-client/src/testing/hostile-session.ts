/**
 * What one session of a hostile client has sent and was told, and whether that can be true. A grant
 * counts until its own release is sent, or the session's deadline passes.
 */
import { LockCode, type LockMode, type Operation, OperationKind } from '@windlass/lock-wire';

export type ToldHold = { readonly key: string; readonly mode: LockMode; readonly token: number };

/** All acquires with one sequence. */
export type Attempt = {
  /** More than one if the sequence was reused for another request. */
  readonly requests: Operation[];
  grant: ToldHold | null;
  /** Its release or cancel was sent. */
  isGivenUp: boolean;
  /** The client was told that it holds nothing, and never will. */
  isOver: boolean;
  /** The highest sequence of a successful set-metadata, which is also the metadata. */
  metadata: number;
};

const refusals: readonly LockCode[] = [LockCode.Held, LockCode.WaitTimeout, LockCode.Cancelled];

export class HostileSession {
  readonly id: number;
  readonly attempts: Attempt[] = [];
  /** By the client's clock. */
  deadlineMs = Number.NEGATIVE_INFINITY;
  sequence = 0;
  isCloseSent = false;
  isOver = false;
  readonly #nowMs: () => number;

  constructor(id: number, nowMs: () => number) {
    this.id = id;
    this.#nowMs = nowMs;
  }

  get isAlive(): boolean {
    return !this.isCloseSent && this.#nowMs() < this.deadlineMs;
  }

  /** The grant, while the client may rely on it. */
  findHold({ grant, isGivenUp }: Attempt): ToldHold | null {
    return this.isAlive && !isGivenUp ? grant : null;
  }

  /**
   * Records a result. Returns why it is impossible, or null.
   * @param wasOver `attempt.isOver` when the call was sent
   */
  judge(
    attempt: Attempt,
    operation: Operation,
    { code, value }: { readonly code: LockCode; readonly value: number },
    wasOver: boolean,
  ): string | null {
    const { kind, sequence } = operation;
    if (code === LockCode.Ok && wasOver) return 'succeeded after the end of its acquire';
    if (kind === OperationKind.Acquire) {
      if (code === LockCode.Invalid && attempt.requests.length > 1) return null;
      if (code === LockCode.Ok) return this.#granted(attempt, operation, value);
      if (!refusals.includes(code)) return 'got an unexpected code';
    } else if (code === LockCode.Ok && kind === OperationKind.SetMetadata) {
      attempt.metadata = Math.max(attempt.metadata, sequence);
      return null;
    } else if (code !== LockCode.Ok && code !== LockCode.NotHeld && code !== LockCode.NotFound) {
      return 'got an unexpected code';
    }
    attempt.isOver = true;
    return this.findHold(attempt) === null ? null : 'lost a hold that it has not released';
  }

  #granted(attempt: Attempt, { key, mode }: Operation, token: number): string | null {
    attempt.grant ??= { key, mode, token };
    const first = attempt.grant;
    if (first.key !== key || first.mode !== mode || first.token !== token) {
      return `was granted, but its sequence already got ${JSON.stringify(first)}`;
    }
    return attempt.isOver && !attempt.isGivenUp ? 'was both granted and refused' : null;
  }
}
