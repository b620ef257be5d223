/**
 * `?wait` for deployments and databases: limits the number of waiting requests, and checks again
 * after each change. The use case decides what to wait for.
 */

import { pause } from '@windlass/base';
import { isTransient, WindlassError } from '@windlass/errors';
import type { Caller } from '../http/caller.ts';
import { toClaimant } from '../http/claimant.ts';
import { createSlots, describeLimit } from '../http/slots.ts';
import type { Command, Wait } from './command.ts';
import { AbortedWait } from './errors.ts';
import { isPreviewClosed, type PreviewReader, previewClosed } from './open-preview.ts';

/** The state is also checked without a change in the feed, for example for a revoked role. */
const pollMsMin = 1_000;
/** All waits together poll at most this often. Otherwise, one team's waits would take all CPU time. */
const pollsPerSecondMax = 100;
/** Pause between checks, so that a busy rollout doesn't cause one query per pod. */
const spacingMs = 10;

type NameFilter = (name: string) => boolean;

type WaitCommand = Pick<Command, 'caller' | 'wait'>;

/**
 * Both methods return null if the command doesn't wait. Declare the slot with `using`, and await
 * the wait in that scope: returning its promise would release the slot too early.
 */
export type WaitSlots = {
  /**
   * Call this before saving a change, so that a request that can't wait has no side effects.
   *
   * @throws WindlassError `rate-limited` if no slot is free for this user or namespace
   */
  readonly reserve: (command: WaitCommand) => WaitSlot | null;
  /** For a change that is already saved. Returns null instead of throwing. */
  readonly tryReserve: (command: WaitCommand) => WaitSlot | null;
};

export type WaitSlot = Disposable & {
  readonly until: Wait['until'];
  /**
   * Calls `isDone` now, and after each change of a deployment or database whose name is awaited.
   *
   * @throws WindlassError `preview-closed`
   */
  readonly wait: (isAwaited: NameFilter, isDone: () => Promise<boolean>) => Promise<WaitResult>;
};

/** `interrupted`: the client has disconnected, or the process is stopping. */
type WaitResult = 'done' | 'timeout' | 'interrupted';

/** The part of the activity feed that waits need. An empty list: changes may have been missed. */
type Feed = {
  readonly listen: (
    listener: (changes: readonly { readonly identifier: string }[]) => void,
  ) => () => void;
};

/** `reserve` throws `rate-limited` if too many requests wait. */
export function createWaitSlots(options: {
  readonly feed: Feed;
  readonly previews: PreviewReader;
  readonly waitsMax: number;
  readonly timeoutMaxMs: number;
  /** Aborts when the process stops. Waits are then interrupted, and the responses are sent. */
  readonly stopping: AbortSignal;
  readonly monotonicMs: () => number;
  readonly nowMs: () => number;
}): WaitSlots {
  const { feed, monotonicMs, waitsMax } = options;
  const limits = { max: waitsMax, perUserMax: Math.ceil(waitsMax / 4) };
  const slots = createSlots(limits);
  let waiting = 0;

  return { reserve, tryReserve };

  function reserve({ caller, wait }: WaitCommand): WaitSlot | null {
    if (wait === null) return null;
    const slot = slots.take(toClaimant(caller, wait.namespace));
    if (slot.ok) return toWaitSlot(wait, caller, slot.value);
    const detail = `Too many requests are already waiting. ${describeLimit(slot.error, limits)}`;
    throw new WindlassError('rate-limited', detail, { retryAfterMs: 1_000 });
  }

  function tryReserve({ caller, wait }: WaitCommand): WaitSlot | null {
    if (wait === null) return null;
    const slot = slots.take(toClaimant(caller, wait.namespace));
    return slot.ok ? toWaitSlot(wait, caller, slot.value) : null;
  }

  function toWaitSlot(wait: Wait, caller: Caller, release: () => void): WaitSlot {
    return {
      until: wait.until,
      wait: (isAwaited, isDone) => poll(wait, caller, isAwaited, isDone),
      [Symbol.dispose]: release,
    };
  }

  /** The wait also times out when the caller's credentials expire. */
  async function poll(
    { timeoutSeconds, signal, idleDuring }: Wait,
    caller: Caller,
    isAwaited: NameFilter,
    isDone: () => Promise<boolean>,
  ): Promise<WaitResult> {
    const validMs = (caller.expiresAtMs ?? Number.POSITIVE_INFINITY) - options.nowMs();
    const deadlineAtMs =
      monotonicMs() + Math.min(timeoutSeconds * 1_000, options.timeoutMaxMs, validMs);
    using changes = watchChanges(feed, isAwaited, [signal, options.stopping]);
    waiting += 1;
    try {
      for (;;) {
        const hasFinished = await isDone();
        const isClosed = await nullIfUnavailable(isPreviewClosed(options.previews, caller));
        if (isClosed) throw new AbortedWait('preview-closed', previewClosed().detail);
        if (hasFinished) return 'done';
        const leftMs = deadlineAtMs - monotonicMs();
        if (changes.isAborted()) return 'interrupted';
        if (leftMs <= 0) return 'timeout';
        const pollMs = Math.max(pollMsMin, (waiting / pollsPerSecondMax) * 1_000);
        await idleDuring(changes.next(Math.min(leftMs, pollMs)));
        if (signal.aborted) return 'interrupted';
      }
    } finally {
      waiting -= 1;
    }
  }
}

/** For reads after a change was accepted. An error would make the client send the change again. */
export function nullIfUnavailable<Value>(read: Promise<Value>): Promise<Value | null> {
  return read.catch((error: unknown) => {
    if (isTransient(error)) return null;
    throw error;
  });
}

/** Waits for changes of these deployments or databases. Aborting any of the signals ends the wait. */
function watchChanges(feed: Feed, isAwaited: NameFilter, signals: readonly AbortSignal[]) {
  let hasChanged = false;
  let wakeUp: (() => void) | null = null;
  const wake = () => {
    hasChanged = true;
    wakeUp?.();
  };
  const unsubscribe = feed.listen((records) => {
    const isAffected = records.some((record) => isAwaited(record.identifier));
    if (records.length === 0 || isAffected) wake();
  });
  for (const signal of signals) signal.addEventListener('abort', wake);
  return {
    isAborted: () => signals.some((signal) => signal.aborted),
    next: async (timeoutMs: number): Promise<void> => {
      if (!hasChanged) {
        await new Promise<void>((resolve) => {
          const timer = setTimeout(resolve, timeoutMs);
          wakeUp = () => {
            clearTimeout(timer);
            resolve();
          };
        });
        wakeUp = null;
      }
      hasChanged = false;
      await pause(spacingMs);
    },
    [Symbol.dispose]: () => {
      unsubscribe();
      for (const signal of signals) signal.removeEventListener('abort', wake);
    },
  };
}
