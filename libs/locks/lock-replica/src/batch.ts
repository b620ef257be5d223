/** The commands that become one log entry, and the clients that wait for them. */
import type { Command, Operation } from '@windlass/lock-wire';
import type { Stream } from './routes.ts';
import type { CallId, Query, StreamId } from './types.ts';

/** A wait with a time limit. It starts when the acquire arrives. */
export type BoundedWait = {
  readonly sessionId: number;
  readonly sequence: number;
  /** In the time of AwakeClock. Infinity: until the session ends. */
  readonly deadlineMs: number;
};

/** Who gets the result of an operation. */
export type Sender = {
  /** Null for the leader's own operations. */
  readonly from: CallId | Stream | null;
  /** As in BoundedWait, in case the operation is queued. */
  readonly deadlineMs: number;
};

/** The stream or call that waits for a new session. */
export type OpenWaiter =
  | { readonly kind: 'stream'; readonly stream: StreamId }
  | { readonly kind: 'call'; readonly call: CallId };

export type SessionRead = { readonly sessionId: number } & (
  | { readonly kind: 'stream-renewal'; readonly stream: StreamId; readonly frame: number }
  | { readonly kind: 'call-renewal'; readonly call: CallId }
  | { readonly kind: 'resume'; readonly stream: StreamId }
);

/** Needs no log entry, but a quorum must confirm the leadership after the request has arrived. */
export type PendingRead =
  SessionRead | { readonly kind: 'query'; readonly call: CallId; readonly request: Query };

export type OperationCommand = Extract<Command, { readonly kind: 'operation' }>;
export type ControlCommand = Exclude<Command, OperationCommand>;

/** An entry must fit into a message (4 MiB) together with other entries. */
const entryBytesMax = 512 * 1024;

/** Applying this many units takes a few milliseconds, and can't be interrupted. */
const entryUnitsMax = 1_000;

/** Upper bounds for a character in UTF-8, all numbers of an operation, and any other command. */
const bytesPerCharacter = 3;
const numbersBytes = 64;
const otherCommandBytes = 2_048;

export class Batch {
  /** The part of `load` that each tenant has caused. Only tenants.ts changes it. */
  readonly tenantLoads = new Map<string, number>();
  readonly #commands: Command[] = [];
  readonly #reads: PendingRead[] = [];
  /** By session ID. */
  readonly #openWaiters = new Map<number, OpenWaiter>();
  /** These two lists are in the order of their commands, like the results and outcomes. */
  readonly #forceReleases: CallId[] = [];
  readonly #senders: Sender[] = [];
  #load = 0;
  /** Estimated size of the log entry. */
  #bytes = 0;
  /** Number of commands, plus the holds and waits that they remove. */
  #units = 0;

  get commands(): readonly Command[] {
    return this.#commands;
  }

  /** One for each operation. */
  get senders(): readonly Sender[] {
    return this.#senders;
  }

  get reads(): readonly PendingRead[] {
    return this.#reads;
  }

  /** The total operationLoad() of its operations. */
  get load(): number {
    return this.#load;
  }

  get isFull(): boolean {
    return this.#bytes >= entryBytesMax || this.#units >= entryUnitsMax;
  }

  add(command: ControlCommand): void {
    this.#commands.push(command);
    this.#bytes += otherCommandBytes;
    this.#units += 1;
  }

  addOperation(command: OperationCommand, sender: Sender, units: number): void {
    this.#commands.push(command);
    this.#senders.push(sender);
    this.#bytes += estimateBytes(command.operation);
    this.#load += operationLoad(command.operation);
    this.#units += units;
  }

  addRead(read: PendingRead): void {
    this.#reads.push(read);
  }

  addOpenWaiter(sessionId: number, waiter: OpenWaiter): void {
    this.#openWaiters.set(sessionId, waiter);
  }

  findOpenWaiter(sessionId: number): OpenWaiter | undefined {
    return this.#openWaiters.get(sessionId);
  }

  addForceRelease(call: CallId): void {
    this.#forceReleases.push(call);
  }

  takeForceRelease(): CallId | undefined {
    return this.#forceReleases.shift();
  }

  /** The calls that wait for this batch. operations.ts tracks the calls of operations. */
  listCalls(): readonly CallId[] {
    const waiters = [...this.#reads, ...this.#openWaiters.values()];
    return [...listWaiterCalls(waiters), ...this.#forceReleases];
  }
}

export function listWaiterCalls(waiters: readonly (PendingRead | OpenWaiter)[]): CallId[] {
  return waiters.flatMap((waiter) => ('call' in waiter ? [waiter.call] : []));
}

/** What an operation counts towards `inflightOperationsMax`: 1, plus 1 for each full KiB. */
export function operationLoad(operation: Operation): number {
  return 1 + Math.floor(estimateBytes(operation) / 1_024);
}

function estimateBytes({ key, metadata }: Operation): number {
  return key.length * bytesPerCharacter + metadata.length + numbersBytes;
}
