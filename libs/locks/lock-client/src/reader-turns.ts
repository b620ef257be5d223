/**
 * Prevents writer starvation. Readers of one client share the lock that it holds. If they always
 * overlap, the lock is never released, and a writer of another client would wait forever. So while
 * readers keep joining, this class polls the lock manager for waiters. If there are any, the
 * readers' turn is over: new readers wait for a release, and then queue behind the writer.
 */
import type { LocalQueue } from './local-queue.ts';
import type { Runtime } from './runtime.ts';
import { nestedReaderTurns, readersTurnMs } from './session/limits.ts';

export type ReaderTurnsDeps = {
  readonly queue: LocalQueue;
  /** Whether the lock has waiters at the lock manager. */
  readonly isAwaited: (key: string) => Promise<boolean>;
  /** Whether a new reader may be part of a task that already has the lock. */
  readonly mayNest: (key: string) => boolean;
  readonly after: Runtime['after'];
};

export class ReaderTurns {
  readonly #deps: ReaderTurnsDeps;
  /** For each key: stops the timer for the next check. */
  readonly #timers = new Map<string, () => void>();

  constructor(deps: ReaderTurnsDeps) {
    this.#deps = deps;
  }

  /** Called when a reader joins other readers. */
  joined(key: string): void {
    if (!this.#timers.has(key)) this.#scheduleCheck(key, 0);
  }

  stop(): void {
    for (const stop of this.#timers.values()) stop();
    this.#timers.clear();
  }

  /** @param turns for how many turns the current readers have kept others waiting */
  #scheduleCheck(key: string, turns: number): void {
    const stop = this.#deps.after(readersTurnMs, () => void this.#check(key, turns));
    this.#timers.set(key, stop);
  }

  async #check(key: string, turns: number): Promise<void> {
    const { mayNest, queue } = this.#deps;
    const isAwaited = queue.isShared(key) && (await this.#isAwaited(key));
    if (!this.#timers.has(key)) return;
    const turnsOver = queue.isTurnOver(key) ? turns : 0;
    const isOver = isAwaited && !(turnsOver >= nestedReaderTurns && mayNest(key));
    queue.setTurnOver(key, isOver);
    // Check again, because the waiters may leave before the readers are done.
    if (isOver) this.#scheduleCheck(key, turnsOver + 1);
    else this.#timers.delete(key);
  }

  /** If the check fails, the readers continue. The next reader that joins triggers another one. */
  async #isAwaited(key: string): Promise<boolean> {
    try {
      return await this.#deps.isAwaited(key);
    } catch {
      return false;
    }
  }
}
