/**
 * What the frames between one client and the nodes show: the outcome of each operation, until when
 * the session is certain, and which lost locks the client must know. It doesn't use the client's
 * state, so that the client's mistakes are found.
 */
import {
  LockCode,
  LockMode,
  type Operation,
  OperationKind,
  type OperationResult,
  type SessionRequestFrame,
  type SessionResponseFrame,
} from '@windlass/lock-wire';
import type { Host } from '../world/host.ts';
import type { World } from '../world/world.ts';
import type { History, OpenRecord } from './history.ts';
import { toInput, toOutput } from './outputs.ts';

type Call = {
  readonly operation: Operation;
  readonly record: OpenRecord;
  /** After a retry, a rejection doesn't prove that the first attempt failed. */
  sends: number;
  isCompleted: boolean;
};

export class SessionLog {
  sessionId = 0;
  /** In true time. The client knows about all locks that were revoked before. */
  notifiedMs = Number.NEGATIVE_INFINITY;
  readonly #client: { readonly name: string; readonly host: Host };
  readonly #history: History;
  readonly #world: World;
  #ttlMs = 0;
  /** By sequence. */
  #calls = new Map<number, Call>();
  /** When each frame was sent, in true time. */
  readonly #sentMs = new Map<number, number>();
  #lastFrame = 0;
  /** The client knows about lost locks when this frame is acknowledged. */
  #queryFrame = 0;

  constructor(client: { name: string; host: Host }, history: History, world: World) {
    this.#client = client;
    this.#history = history;
    this.#world = world;
  }

  /** The mode in which the session waits for a lock. Prefers a non-exclusive one. */
  requestedMode(session: number, key: string): LockMode | null {
    const modes = [...this.#calls.values()]
      .filter(({ isCompleted, operation }) => !isCompleted && operation.key === key)
      .filter(({ operation }) => operation.kind === OperationKind.Acquire)
      .map(({ operation }) => operation.mode);
    if (session !== this.sessionId) return null;
    return modes.find((mode) => mode !== LockMode.Exclusive) ?? modes[0] ?? null;
  }

  sent({ frame, held, operations }: SessionRequestFrame): void {
    this.#lastFrame = frame;
    this.#sentMs.set(frame, this.#world.scheduler.nowMs);
    if (held !== undefined) this.#queryFrame = frame;
    for (const operation of operations) {
      const { kind, sequence, token } = operation;
      const known = this.#calls.get(sequence);
      if (known === undefined) {
        const about = kind === OperationKind.Cancel ? this.#calls.get(token)?.operation : operation;
        const input = toInput(this.sessionId, operation);
        const record = this.#history.begin(this.#client.name, about?.key ?? '', input);
        this.#calls.set(sequence, { operation, record, sends: 1, isCompleted: false });
      } else known.sends += 1;
    }
  }

  /** @param deliver passes the frame to the client, which may send others immediately */
  heard({ renewedFrame, results, welcome }: SessionResponseFrame, deliver: () => void): void {
    const isNew = welcome !== null && welcome.sessionId !== this.sessionId;
    if (isNew) {
      this.end();
      this.sessionId = welcome.sessionId;
      this.#ttlMs = welcome.ttlMs;
    }
    // The last frame before the welcome is the hello. The session was opened after it was sent.
    const renewedMs = this.#sentMs.get(isNew ? this.#lastFrame : renewedFrame);
    if (renewedMs !== undefined) {
      const sureMs = this.#client.host.trueMs(computeDeadline(0, this.#ttlMs));
      this.#history.deadline(this.sessionId, renewedMs + sureMs);
    }
    for (const result of results) this.#onResponse(result);
    deliver();
    // Some locks may have been revoked while there was no stream. The client must check them now.
    if (welcome !== null && !isNew) {
      this.#queryFrame = this.#lastFrame;
      this.notifiedMs = Number.NEGATIVE_INFINITY;
    }
    if (renewedMs !== undefined && renewedFrame >= this.#queryFrame) this.notifiedMs = renewedMs;
  }

  /** The client closes a session that it has given up, which it does shortly before the deadline. */
  abandoned(session: number): void {
    this.#history.abandon(session);
  }

  /** The outcome of operations in progress stays unknown. */
  end(): void {
    for (const { isCompleted, record } of this.#calls.values()) {
      if (!isCompleted) this.#history.unknown(record);
    }
    this.#calls = new Map();
  }

  #onResponse(result: OperationResult): void {
    const call = this.#calls.get(result.sequence);
    if (call === undefined || result.code === LockCode.Queued) return;
    const output = toOutput(call.operation, result, call.sends);
    // Without an output, the client retries, or the session is over.
    if (output !== null && !call.isCompleted) {
      call.isCompleted = true;
      this.#history.returned(call.record, output);
    }
  }
}

/** As in the library: sent + TTL − (1 % + 50 ms), by the client's clock. */
function computeDeadline(sentMs: number, ttlMs: number): number {
  return sentMs + ttlMs - (ttlMs * 0.01 + 50);
}
