/**
 * A program that uses @windlass/lock-client, the client that is shipped. It acquires and
 * releases locks, and sometimes cancels or reads. It exits, crashes, and starts again.
 */
import { type Random, required } from '@windlass/base';
import { type Lock, LockError, type LockErrorCode } from '@windlass/lock-client';
import { assembleClient } from '@windlass/lock-client/testing';
import { LockMode } from '@windlass/lock-wire';
import { Host } from '../world/host.ts';
import { type ClientDeps, ClientTransport } from './client-transport.ts';
import { contestedKey } from './history.ts';
import { toAddress } from './joining.ts';
import type { Belief } from './lock-checker.ts';
import { driftMax } from './lock-node.ts';

/** Each key is named after the modes that it is used with. */
export const keys = ['exclusive', 'mixed', 'semaphore'] as const;

/** Resolves to any node, like a headless service in Kubernetes. */
const serviceAddress = 'lockmgr:9090';
/** Each process uses one of them, as if its configuration had changed. */
const semaphoreLimits = [2, 2, 3] as const;
const modes = { exclusive: LockMode.Exclusive, shared: LockMode.Shared } as const;
/** Maximum pause between two operations. */
const pauseMsMax = 120;
const cancelsWithinMs = 1_000;
/** Longest time until the program crashes. */
const lifeMsMax = 60_000;
/** Probability that it exits instead of acquiring a lock. */
const exitShare = 0.02;

/** Errors that a correct request can get. */
const expectedErrors: ReadonlySet<LockErrorCode> = new Set([
  'Cancelled',
  'Held',
  'LimitMismatch',
  'ModeConflict',
  'NotHeld',
  'SessionExpired',
  'Unavailable',
  'WaitTimeout',
]);

type Process = {
  readonly library: ReturnType<typeof assembleClient>;
  readonly transport: ClientTransport;
  readonly held: Map<Lock, LockMode>;
  readonly semaphoreLimit: number;
};

export class LockClient {
  readonly name: string;
  readonly endpoint: number;
  readonly host: Host;
  completed = 0;
  /** If true, the client only releases what it holds. */
  isStopping = false;
  readonly #deps: ClientDeps;
  readonly #random: Random;
  #process: Process;
  /** The last lock that was acquired. */
  #last: Lock | null = null;

  constructor(deps: ClientDeps) {
    this.endpoint = deps.endpoint;
    this.name = `client ${deps.endpoint}`;
    this.#deps = deps;
    this.#random = deps.world.random.child(this.name);
    this.host = new Host(deps.world.scheduler, this.#random.child('host'), driftMax);
    this.#process = this.#newProcess();
  }

  start(): void {
    this.host.start();
    void this.#use(this.#process);
    this.host.after(this.#random.integer(1, lifeMsMax), () => {
      // A separate event, so that no work of the old process runs after it.
      if (!this.isStopping) this.#deps.world.scheduler.after(0, () => this.crash());
    });
  }

  /** The process ends without notice, and a new one starts. */
  crash(): void {
    this.#deps.world.trace.add(this.name, 'crashes');
    // Either the process crashes, or the whole machine.
    this.#process.transport.end(this.#random.chance(0.5));
    this.host.crash();
    this.#process = this.#newProcess();
    this.start();
  }

  /** Breaks the connection. The client soon opens a new one. */
  loseStream(): void {
    this.#process.transport.loseStream();
  }

  get beliefs(): readonly Belief[] {
    const { held, transport } = this.#process;
    const { notifiedMs } = transport.log;
    return [...held]
      .filter(([{ remainingMs, signal }]) => {
        // During a pause, the signal can't abort, but the program doesn't use the lock either.
        return !signal.aborted && (!this.host.isPaused || remainingMs > 0);
      })
      .map(([{ key, token }, mode]) => ({
        client: this.name,
        key,
        token,
        mode,
        notifiedMs,
      }));
  }

  /** The mode in which this client waits for the lock. Null if it doesn't wait in this session. */
  requestedMode(session: number, key: string): LockMode | null {
    return this.#process.transport.log.requestedMode(session, key);
  }

  /** Closes the session. */
  async end(): Promise<void> {
    const { library, transport } = this.#process;
    await library.close();
    transport.end(false);
  }

  #newProcess(): Process {
    const transport = new ClientTransport(this, this.#deps, this.#random);
    const options = {
      addresses: [serviceAddress, ...this.#deps.ordinals().map(toAddress)],
      clientName: this.name,
      ttlMs: this.#random.pick([1_000, 2_000, 4_000]),
      retryAcquires: this.#random.chance(0.7),
    };
    const library = assembleClient(options, transport, {
      nowMs: () => this.host.clockMs,
      random: this.#random,
      after: (delayMs, run) => this.host.after(delayMs, run),
      endOfTurn: (run) => this.host.after(0, run),
    });
    const semaphoreLimit = this.#random.pick(semaphoreLimits);
    return { library, transport, held: new Map(), semaphoreLimit };
  }

  async #exit(): Promise<void> {
    await this.end();
    this.#process = this.#newProcess();
    void this.#use(this.#process);
  }

  /** An unexpected error of the library ends the run. */
  async #use(process: Process): Promise<void> {
    try {
      await this.#work(process);
    } catch (error) {
      if (error instanceof LockError && error.code === 'Closed') return;
      this.#deps.world.scheduler.after(0, () => {
        throw error;
      });
    }
  }

  /**
   * Runs one operation at a time. Unknown outcomes in the middle of a session would make the
   * linearizability check too expensive.
   */
  async #work(process: Process): Promise<void> {
    const random = this.#random;
    const locks: Lock[] = [];
    while (!this.isStopping || locks.length > 0) {
      await new Promise<void>((resolve) => {
        this.host.after(random.integer(1, pauseMsMax), resolve);
      });
      // It can crash between a timer and the continuation of its promise.
      if (process !== this.#process) return;
      if (random.chance(0.05)) await this.#read(process);
      else if (locks.length > 0 && (this.isStopping || random.chance(0.6))) {
        const lock = required(locks.shift(), 'a lock');
        process.held.delete(lock);
        await lock.release();
        this.completed += 1;
      } else if (!this.isStopping) {
        if (random.chance(exitShare)) return this.#exit();
        const lock = await this.#acquire(process, locks.length > 0);
        if (lock !== null) locks.push(lock);
        this.completed += 1;
      }
    }
  }

  async #acquire(process: Process, holdsOthers: boolean): Promise<Lock | null> {
    const { held, library, semaphoreLimit } = process;
    const random = this.#random;
    const key = random.chance(0.15) ? contestedKey : random.pick(keys);
    const mode = key === 'mixed' && random.chance(0.7) ? 'shared' : 'exclusive';
    const reentrant = random.chance(0.5);
    const waitMs = random.pick(holdsOthers ? [0, 0, 300, 2_000] : [0, 300, 2_000, Infinity]);
    const cancelling = new AbortController();
    if (random.chance(0.1)) {
      this.host.after(random.integer(0, cancelsWithinMs), () => cancelling.abort());
    }
    const wait = { waitMs, signal: cancelling.signal };
    try {
      const lock = await (key === 'semaphore'
        ? library.semaphore(key, semaphoreLimit).acquire(wait)
        : library.acquire(key, { ...wait, mode, reentrant }));
      this.#last = lock;
      held.set(lock, key === 'semaphore' ? LockMode.Semaphore : modes[mode]);
      return lock;
    } catch (error) {
      if (error instanceof LockError && expectedErrors.has(error.code)) return null;
      throw error;
    }
  }

  /** Reads a lock, or checks a token that may be old. */
  async #read({ library }: Process): Promise<void> {
    const { history } = this.#deps;
    try {
      if (this.#last === null || this.#random.chance(0.5)) {
        const key = this.#random.pick(keys);
        const record = history.begin(this.name, key, { kind: 'get' });
        const { lock } = await library.get(key);
        const holders = lock.holders.map(({ sessionId: session, token }) => {
          return { session, token };
        });
        history.returned(record, { kind: 'holders', holders });
      } else {
        const { key, token } = this.#last;
        const record = history.begin(this.name, key, { kind: 'validate', token });
        const valid = await library.validate(key, token);
        history.returned(record, { kind: 'validity', valid });
      }
    } catch (error) {
      if (!(error instanceof LockError) || error.code !== 'Unavailable') throw error;
    }
  }
}
