/**
 * The client's session: its held locks, and its acquires that wait at the lock manager.
 * One timer and one stream drive the engine (session/session-engine.ts).
 */
import { timerMsMax } from '@windlass/base';
import { LockMode, type Revocation } from '@windlass/lock-wire';
import { type AcquireRequest, AcquireTask } from './acquire-task.ts';
import { type Grant, HeldLock, type HoldOwner, type Released } from './held-lock.ts';
import { MetadataOperation, ReleaseOperation } from './hold-operations.ts';
import { LockError, toLockError } from './lock-error.ts';
import type { Runtime, SessionStream, SessionTransport } from './runtime.ts';
import { AddressPlan, type Route } from './session/address-plan.ts';
import { operationsMax, timerGrainMs } from './session/limits.ts';
import { SessionEngine } from './session/session-engine.ts';
import type { SessionPort, SessionSettings } from './session/session-port.ts';

export type LockSessionOptions = SessionSettings & {
  readonly addresses: readonly string[];
  /** Releases the locks of an earlier session of this client. Must not reject. */
  readonly closeSession: (sessionId: number) => Promise<void>;
};

export class LockSession {
  readonly #runtime: Runtime;
  readonly #transport: SessionTransport;
  readonly #plan: AddressPlan;
  readonly #engine: SessionEngine;
  readonly #tasks = new Set<AcquireTask>();
  readonly #holds = new Set<HeldLock>();
  /** The same holds by key, except for permits of semaphores, because they are never shared. */
  readonly #holdsByKey = new Map<string, Set<HeldLock>>();
  readonly #holdOwner: HoldOwner;
  readonly #closed = Promise.withResolvers<void>();
  #stream: SessionStream | null = null;
  /** The earliest deadline of any task. */
  #tasksDueMs = Number.POSITIVE_INFINITY;
  #timer: { readonly dueMs: number; readonly stop: () => void } | null = null;
  #isScheduled = false;
  /** True once new acquires are no longer accepted. */
  #isStopping = false;

  constructor(options: LockSessionOptions, transport: SessionTransport, runtime: Runtime) {
    this.#runtime = runtime;
    this.#transport = transport;
    const { addresses } = options;
    const start = Math.floor(runtime.random.next() * addresses.length);
    this.#plan = new AddressPlan(addresses, start, runtime.random);
    this.#engine = new SessionEngine(this.#port(options), options, this.#plan);
    this.#holdOwner = {
      release: (hold) => this.#release(hold),
      setMetadata: (hold, metadata) => this.#setMetadata(hold, metadata),
      remainingMs: () => this.#engine.reliableUntilMs - runtime.nowMs(),
      checkDeadline: () => {
        this.#engine.checkDeadline(runtime.nowMs());
        this.#arm();
      },
    };
  }

  /** The last node of this session. '' before the first one. */
  get address(): string {
    return this.#engine.address;
  }

  /**
   * Resolves with the lock, or rejects with a LockError. The request must be within the limits.
   *
   * @param enclosing the lock of the caller's withLock(), if the request is to share it
   */
  acquire(request: AcquireRequest, enclosing: HeldLock | null): Promise<HeldLock> {
    const { isReentrant, key, mode } = request;
    const outer = enclosing ?? (isReentrant ? this.#findHold(key) : null);
    const error = this.#checkRequest(request, outer);
    if (error !== null) return Promise.reject(error);
    // After a pause of the process, the hold may have expired before any timer has run.
    if (outer !== null && outer.remainingMs > 0) return Promise.resolve(this.#hold(outer.grant));
    return new Promise((resolve, reject) => {
      const task = new AcquireTask(request, {
        cancel: (cancelled, reason) => this.#giveUp(cancelled, reason),
        end: (ended, outcome) => {
          this.#tasks.delete(ended);
          if (outcome.kind === 'granted') {
            const { lastExclusiveToken, token } = outcome.result;
            const { ttlMs } = this.#engine;
            resolve(this.#hold({ key, mode, token, lastExclusiveToken, ttlMs, handles: 0 }));
          } else reject(this.#explainTimeout(request, outcome.error));
        },
      });
      this.#tasks.add(task);
      if (request.giveUpMs < this.#tasksDueMs) {
        this.#tasksDueMs = request.giveUpMs;
        this.#arm();
      }
      this.#engine.submit(task);
      this.#schedule();
    });
  }

  /**
   * Cancels all waits and releases the locks, except those of withLock() callbacks, whose signals
   * only abort. close() follows.
   */
  stop(): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    const error = new LockError('Closed', 'the client is closed');
    this.#cancelWaits(error);
    const holds = [...this.#holds];
    const unused = holds.filter(({ isForFunction }) => !isForFunction);
    // The last handle of a hold releases it, so one that a callback shares stays.
    for (const hold of unused) this.#release(hold).catch(noop);
    this.#lose(unused, error);
    for (const hold of holds) if (hold.isForFunction) hold.requestStop(error);
    this.#schedule();
  }

  /** Releases all locks. Resolves when the lock manager has confirmed it, or after one second. */
  close(): Promise<void> {
    if (!this.#engine.isClosing) {
      this.#isStopping = true;
      this.#engine.close(this.#runtime.nowMs());
      this.#cancelWaits(new LockError('Closed', 'the client is closed'));
      this.#arm();
    }
    return this.#closed.promise;
  }

  #cancelWaits(error: LockError): void {
    for (const task of this.#tasks) this.#giveUp(task, error);
  }

  #port({ closeSession }: Pick<LockSessionOptions, 'closeSession'>): SessionPort {
    return {
      connect: (route: Route) => this.#connect(route),
      send: (frame: Parameters<SessionStream['send']>[0]) => this.#stream?.send(frame),
      disconnect: () => {
        this.#stream?.cancel();
        this.#stream = null;
      },
      giveUpConnection: () => {
        this.#stream?.giveUpConnection();
        this.#stream = null;
      },
      held: () => this.#holds,
      revoked: (revocations) => this.#revoked(revocations),
      lost: (error: LockError) => this.#lost(error),
      closeAbandoned: (sessionId: number) => void closeSession(sessionId),
      closed: () => {
        this.#timer?.stop();
        this.#timer = null;
        this.#closed.resolve();
      },
    };
  }

  #connect(route: Route): void {
    this.#stream?.cancel();
    const { nowMs } = this.#runtime;
    this.#stream = this.#transport.open(route, {
      frame: (frame) => {
        this.#engine.frame(frame, nowMs());
        this.#arm();
      },
      ended: (end) => {
        this.#stream = null;
        this.#engine.ended(end, nowMs());
        this.#arm();
      },
    });
  }

  #checkRequest({ key, mode, signal }: AcquireRequest, outer: HeldLock | null): LockError | null {
    if (this.#isStopping) return new LockError('Closed', 'the client is closed');
    if (signal?.aborted === true) {
      return new LockError('Cancelled', `${key}: aborted`, signal.reason);
    }
    if (this.#tasks.size >= operationsMax) {
      const message = `operationsMax: this client has ${operationsMax} acquires in progress`;
      return new LockError('ResourceExhausted', message);
    }
    if (outer?.mode !== LockMode.Shared || mode === LockMode.Shared) return null;
    const message = `${key}: an outer call holds it as shared; take it as exclusive there`;
    return new LockError('ModeConflict', message);
  }

  #findHold(key: string): HeldLock | null {
    return this.#holdsByKey.get(key)?.values().next().value ?? null;
  }

  /** Adds a hint if the request may have waited for its own task. */
  #explainTimeout({ key, mode }: AcquireRequest, error: LockError): LockError {
    const own = error.code === 'WaitTimeout' ? this.#findHold(key) : null;
    if (own === null) return error;
    const sharedHint =
      mode === LockMode.Shared
        ? 'a nested reader waits behind a writer that waits for the outer hold. To nest, use withLock() or pass reentrant: true'
        : "that hold can't be upgraded. Release it first";
    const hint =
      own.mode === LockMode.Shared
        ? `as shared, and ${sharedHint}`
        : 'itself. To acquire it again in the same task, pass reentrant: true';
    return new LockError(
      error.code,
      `${error.message}; this client holds the lock ${hint}`,
      error.cause,
    );
  }

  /** Reports the error to the caller, and cancels the acquire at the lock manager. */
  #giveUp(task: AcquireTask, error: LockError): void {
    this.#engine.abandon(task);
    task.failed(error);
    if (!this.#engine.isClosing) this.#schedule();
  }

  #hold(grant: Grant): HeldLock {
    const hold = new HeldLock(grant, this.#holdOwner);
    grant.handles += 1;
    this.#holds.add(hold);
    if (hold.mode !== LockMode.Semaphore) {
      this.#holdsByKey.set(hold.key, (this.#holdsByKey.get(hold.key) ?? new Set()).add(hold));
    }
    return hold;
  }

  #release(hold: HeldLock): Promise<Released> {
    this.#drop(hold);
    if (hold.grant.handles > 0)
      return Promise.resolve({ lost: this.#holdOwner.remainingMs() <= 0 });
    return new Promise((resolve, reject) => {
      this.#engine.submit(new ReleaseOperation(hold, resolve, reject));
      this.#schedule();
    });
  }

  #setMetadata(hold: HeldLock, metadata: Uint8Array): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#engine.submit(new MetadataOperation(hold, metadata, resolve, reject));
      this.#schedule();
    });
  }

  #revoked(revocations: readonly Revocation[]): void {
    const tokens = new Set(revocations.map(({ token }) => token));
    const named = [...this.#holds].filter(({ token }) => tokens.has(token));
    const byToken = Map.groupBy(named, ({ token }) => token);
    for (const { code, key, token } of revocations) {
      // The listener of an earlier one may have released it.
      const holds = byToken.get(token)?.filter((hold) => hold.key === key && hold.isHeld);
      this.#lose(holds ?? [], toLockError(code, 'the lock was revoked', key));
    }
  }

  #lost(error: LockError): void {
    this.#lose([...this.#holds], error);
  }

  /** Marks all locks before the first signal aborts, because a listener may release others. */
  #lose(holds: readonly HeldLock[], error: LockError): void {
    for (const hold of holds) {
      this.#drop(hold);
      hold.markLost(error);
    }
    for (const hold of holds) hold.notifyLost();
  }

  #drop(hold: HeldLock): void {
    if (this.#holds.delete(hold)) hold.grant.handles -= 1;
    const same = this.#holdsByKey.get(hold.key);
    if (same?.delete(hold) && same.size === 0) this.#holdsByKey.delete(hold.key);
  }

  /** Everything that is requested in this turn of the event loop goes into one frame. */
  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#runtime.endOfTurn(() => {
      this.#isScheduled = false;
      this.#engine.flush(this.#runtime.nowMs());
      this.#arm();
    });
  }

  /** There is one timer for everything. It is only replaced if something is due earlier. */
  #arm(): void {
    if (this.#tasks.size === 0) this.#tasksDueMs = Number.POSITIVE_INFINITY;
    const dueMs = Math.min(this.#engine.dueMs(), this.#tasksDueMs);
    if (this.#timer !== null && this.#timer.dueMs <= dueMs) return;
    this.#timer?.stop();
    this.#timer = null;
    if (dueMs === Number.POSITIVE_INFINITY) return;
    const delayMs = Math.min(Math.max(0, dueMs - this.#runtime.nowMs()), timerMsMax);
    const roundedMs = Math.ceil(delayMs / timerGrainMs) * timerGrainMs;
    const stop = this.#runtime.after(roundedMs, () => this.#tick(dueMs));
    this.#timer = { dueMs, stop };
  }

  #tick(dueMs: number): void {
    this.#timer = null;
    const nowMs = this.#runtime.nowMs();
    this.#engine.tick(nowMs, dueMs);
    if (nowMs >= this.#tasksDueMs) this.#giveUpTasks(nowMs);
    this.#arm();
  }

  #giveUpTasks(nowMs: number): void {
    let dueMs = Number.POSITIVE_INFINITY;
    const over: AcquireTask[] = [];
    for (const task of this.#tasks) {
      const { giveUpMs } = task.request;
      if (giveUpMs <= nowMs) over.push(task);
      else if (giveUpMs < dueMs) dueMs = giveUpMs;
    }
    this.#tasksDueMs = dueMs;
    const { reasons } = this.#plan;
    const cause = reasons.at(-1)?.error;
    for (const task of over) {
      const { key, waitEndMs } = task.request;
      const reason = reasons.length === 0 ? '' : `; ${describe(reasons)}`;
      const error =
        waitEndMs === Number.NEGATIVE_INFINITY
          ? new LockError('Unavailable', `${key}: the request timed out${reason}`, cause)
          : new LockError('WaitTimeout', `${key}: not granted in time${reason}`, cause);
      this.#giveUp(task, error);
    }
  }
}

/** Names each reason once, with the addresses of its nodes. */
function describe(reasons: AddressPlan['reasons']): string {
  return [...Map.groupBy(reasons, ({ error }) => error.message)]
    .map(([reason, nodes]) => `${nodes.map(({ address }) => address).join(', ')}: ${reason}`)
    .join('; ');
}

function noop(): void {}
