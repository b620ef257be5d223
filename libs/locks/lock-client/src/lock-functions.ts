/**
 * The functions that withLock() runs. If one of them asks for its own lock again, it would wait for
 * itself. And close() lets them stop before it releases their locks.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { raceDeadline } from '@windlass/base';
import { LockMode } from '@windlass/lock-wire';
import type { HeldLock } from './held-lock.ts';
import { LockError } from './lock-error.ts';
import type { LockSpec } from './options.ts';
import { functionStopMs } from './session/limits.ts';
import type { Runtime } from './surroundings.ts';

export class LockFunctions {
  readonly #after: Runtime['after'];
  readonly #running = new Map<HeldLock, Promise<unknown>>();
  /** The locks of the functions that the current code is part of. */
  readonly #enclosing = new AsyncLocalStorage<readonly HeldLock[]>();

  constructor(after: Runtime['after']) {
    this.#after = after;
  }

  async run<Value>(lock: HeldLock, run: (lock: HeldLock) => Promise<Value>): Promise<Value> {
    // The client may have been closed since the grant.
    lock.signal.throwIfAborted();
    // Without those that are done, which a timer or a listener may still have around it.
    const enclosing = this.#getEnclosing().filter((each) => this.#running.has(each));
    lock.isForFunction = true;
    const running = this.#enclosing.run([...enclosing, lock], async () => run(lock));
    this.#running.set(lock, running);
    try {
      return await running;
    } finally {
      this.#running.delete(lock);
    }
  }

  /**
   * What to request for a key. Readers join the lock of the function that they are part of.
   * @throws LockError if the function would wait for itself
   */
  nested(key: string, spec: LockSpec, isTry: boolean): LockSpec {
    const outer = this.#getEnclosing().find((lock) => lock.key === key && lock.isHeld);
    if (outer === undefined || spec.isReentrant || spec.mode === LockMode.Semaphore) {
      return spec;
    }
    if (outer.mode === LockMode.Shared && spec.mode === LockMode.Shared) {
      return { ...spec, isReentrant: true };
    }
    if (isTry) return spec;
    if (outer.mode === LockMode.Exclusive) {
      const hint = 'use that lock, or pass reentrant: true';
      throw new LockError('Held', `${key}: the withLock() around this call holds it; ${hint}`);
    }
    const hint = 'take it as exclusive there';
    const message = `${key}: the withLock() around this call holds it as shared; ${hint}`;
    throw new LockError('ModeConflict', message);
  }

  /** The running functions, except those that the caller is part of: it can't wait for itself. */
  others(): readonly Promise<unknown>[] {
    const enclosing = new Set(this.#getEnclosing());
    return [...this.#running]
      .filter(([lock]) => !enclosing.has(lock))
      .map(([, running]) => running);
  }

  /** Resolves when they have stopped, or after the time limit. */
  async stopped(functions: readonly Promise<unknown>[]): Promise<void> {
    await raceDeadline(Promise.allSettled(functions), functionStopMs, () => null, this.#after);
  }

  #getEnclosing(): readonly HeldLock[] {
    return this.#enclosing.getStore() ?? [];
  }
}
