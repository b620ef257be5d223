/**
 * Queues tasks that request the same lock through one client. They are one session for the lock
 * manager, and a session can take a lock again that it already holds. So the tasks first queue
 * here, in the order of their requests. A key has one exclusive user, or several shared ones.
 *
 * If several tasks can use a key together, only one of them requests the lock. The others join when
 * it is held. Two of them in the node's queue couldn't be distinguished later: the second one only
 * increases the hold count of the first.
 *
 * While readers join, the lock is never released. So if another client waits for it, new readers
 * wait here until it was released once. See reader-turns.ts.
 */

export type LocalWaiter = {
  readonly key: string;
  readonly isShared: boolean;
  /** Can enter while the key is in use, which increments the session's hold count. */
  readonly isReentrant: boolean;
  /** Doesn't wait at the lock manager. */
  readonly isTry: boolean;
  /** Called when the task is admitted. */
  readonly admitted: () => void;
};

type KeyQueue = {
  users: number;
  /** Users that hold the lock. */
  holders: number;
  isShared: boolean;
  /** Another client waits for the lock: new readers don't join the current ones. */
  isTurnOver: boolean;
  /** Waiting tasks that join the current users as soon as one of them holds the lock. */
  readonly joining: Set<LocalWaiter>;
  readonly waiting: Set<LocalWaiter>;
};

export class LocalQueue {
  readonly #queues = new Map<string, KeyQueue>();

  /** true: it can use the key now. false: it waits until admitted() is called, or it withdraws. */
  enter(waiter: LocalWaiter): boolean {
    const { isReentrant, isShared, isTry, key } = waiter;
    const queue = this.#queues.get(key);
    if (queue === undefined) {
      const [joining, waiting] = [new Set<LocalWaiter>(), new Set<LocalWaiter>()];
      this.#queues.set(key, {
        users: 1,
        holders: 0,
        isShared,
        isTurnOver: false,
        joining,
        waiting,
      });
      return true;
    }
    const sharesIt = isShared && admitsReaders(queue);
    if (!isReentrant && !sharesIt) {
      queue.waiting.add(waiter);
      return false;
    }
    if (queue.holders === 0 && !isTry) {
      queue.joining.add(waiter);
      return false;
    }
    queue.users += 1;
    return true;
  }

  /** An admitted task got the lock. */
  granted(key: string): void {
    const queue = this.#queues.get(key);
    if (queue === undefined) return;
    queue.holders += 1;
    this.#join(queue);
  }

  /** An admitted task lost the lock, or is about to release it. leave() follows. */
  released(key: string): void {
    const queue = this.#queues.get(key);
    if (queue !== undefined) queue.holders -= 1;
  }

  /** An admitted task is done. */
  leave(key: string): void {
    const queue = this.#queues.get(key);
    if (queue === undefined) return;
    queue.users -= 1;
    if (queue.users > 0) return;
    const joining = [...queue.joining];
    // A reader comes before a re-entrant writer, because other readers can join it.
    const reader = joining.find(({ isReentrant }) => !isReentrant);
    const next = reader ?? joining[0] ?? queue.waiting.values().next().value;
    if (next === undefined) this.#queues.delete(key);
    else this.#admit(queue, next);
  }

  /** Stops waiting. Returns false if the task was already admitted, or never entered. */
  withdraw(waiter: LocalWaiter): boolean {
    const queue = this.#queues.get(waiter.key);
    if (queue === undefined) return false;
    if (!queue.joining.delete(waiter) && !queue.waiting.delete(waiter)) return false;
    this.#join(queue);
    return true;
  }

  /** Whether the key is in use. */
  isBusy(key: string): boolean {
    return this.#queues.has(key);
  }

  /** Whether the lock is held, and not about to be released. */
  isHeld(key: string): boolean {
    return (this.#queues.get(key)?.holders ?? 0) > 0;
  }

  /** Whether a shared task would be admitted immediately. */
  admitsShared(key: string): boolean {
    const queue = this.#queues.get(key);
    return queue === undefined || admitsReaders(queue);
  }

  /** Whether the key is in use, and readers can share it. */
  isShared(key: string): boolean {
    return this.#queues.get(key)?.isShared === true;
  }

  isTurnOver(key: string): boolean {
    return this.#queues.get(key)?.isTurnOver === true;
  }

  /** true: new readers wait until the current users are done. false: they join them again. */
  setTurnOver(key: string, isTurnOver: boolean): void {
    const queue = this.#queues.get(key);
    if (queue === undefined) return;
    queue.isTurnOver = isTurnOver;
    this.#join(queue);
  }

  #admit(queue: KeyQueue, next: LocalWaiter): void {
    queue.joining.delete(next);
    queue.waiting.delete(next);
    queue.users = 1;
    queue.isShared = next.isShared;
    queue.isTurnOver = false;
    next.admitted();
    this.#join(queue);
  }

  /** Readers join if no writer is ahead of them. If the lock is held, they are admitted. */
  #join(queue: KeyQueue): void {
    for (const waiter of queue.isShared && !queue.isTurnOver ? queue.waiting : []) {
      if (!waiter.isShared) break;
      queue.waiting.delete(waiter);
      queue.joining.add(waiter);
    }
    if (queue.holders === 0) return;
    for (const waiter of queue.joining) {
      queue.joining.delete(waiter);
      queue.users += 1;
      waiter.admitted();
    }
  }
}

function admitsReaders({ isShared, isTurnOver, waiting }: KeyQueue): boolean {
  return isShared && !isTurnOver && waiting.size === 0;
}
