/**
 * Limits the requests in flight. A request holds a slot from before its body is read until its
 * handler has finished and its last byte is sent. That limits the memory of slow bodies and unread
 * responses, and how many of a team's requests can be ahead of another team's in the pools for
 * PostgreSQL and Kubernetes.
 *
 * Waits, streams and WebSockets have slots of their own, and return this one while they are idle.
 */
import { Readable } from 'node:stream';
import { raceDeadline } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { type Claimant, toClaimant } from './claimant.ts';
import { createSlotQueue, type SlotQueue } from './slot-queue.ts';
import { createSlots, describeLimit, type SlotLimits, type Slots } from './slots.ts';

/** Reads and writes are separate, as in Kubernetes, so that unread pages don't block a rollback. */
const inFlightLimits = {
  /** A page has about 1 MiB, and needs several times that while it is built. */
  reads: { max: 64, perUserMax: 16 },
  /**
   * Reads that build their response at the same time. Fewer than the default connections to
   * PostgreSQL, so that large pages leave connections and CPU time to other teams and the probes.
   */
  turns: { max: 8, perUserMax: 4 },
  /** A read that takes longer is probably waiting for the cluster, and continues without its turn. */
  turnMsMax: 500,
  /** A body has at most 256 KiB. As many writes fit into one batch for PostgreSQL. */
  writes: { max: 128, perUserMax: 32 },
  /** Reads that wait for a slot, and as many writes. Each can hold about 100 KiB of its body. */
  queued: { max: 512, perUserMax: 200 },
  /** Less than the server's timeout for receiving a request, which includes this wait. */
  queuedMsMax: 20_000,
};

type Lane = {
  readonly running: SlotQueue;
  readonly queued: Slots;
  /** Null for writes, which are cheaper if many share a batch. */
  readonly turns: SlotQueue | null;
  readonly limits: typeof inFlightLimits;
};

/**
 * Call this after `guardRoutes`, and before adding routes.
 *
 * @param readNamespace the one that the path or the query names, because the body isn't read yet
 */
export function limitRequestsInFlight(
  server: FastifyInstance,
  readNamespace: (request: FastifyRequest) => string | null,
  limits = inFlightLimits,
): void {
  const createLane = (running: SlotLimits, turns: SlotQueue | null): Lane => ({
    running: createSlotQueue(running),
    queued: createSlots(limits.queued),
    turns,
    limits,
  });
  const reads = createLane(limits.reads, createSlotQueue(limits.turns));
  const writes = createLane(limits.writes, null);
  server.decorateRequest('slot');
  server.addHook('preParsing', async (request, reply) => {
    const isRead = request.method === 'GET' || request.method === 'HEAD';
    const claimant = toClaimant(request.caller, readNamespace(request));
    const slot = new RequestSlot(isRead ? reads : writes, claimant);
    request.slot = slot;
    // The client may have left while it was authenticated.
    if (request.socket.destroyed) slot.close();
    else reply.raw.once('close', () => slot.close());
    await slot.admit();
  });
  server.addHook('onRoute', (route) => {
    const { handler } = route;
    route.handler = (request, reply) =>
      request.slot.run(() => handler.call(request.server, request, reply));
  });
  server.addHook('onSend', (request, _reply, payload, done) => {
    // A request that the guard has rejected has no slot.
    const { slot }: Partial<FastifyRequest> = request;
    slot?.endTurn();
    if (payload instanceof Readable) slot?.release();
    done(null, payload);
  });
}

/** The place of one request among those in flight. */
export class RequestSlot {
  readonly #lane: Lane;
  readonly #claimant: Claimant;
  #isHeld = false;
  #isClosed = false;
  #handling: Promise<unknown> | null = null;
  #leave: () => void = () => undefined;
  #endTurn: () => void = () => undefined;

  constructor(lane: Lane, claimant: Claimant) {
    this.#lane = lane;
    this.#claimant = claimant;
  }

  /** @throws WindlassError `rate-limited` if the queue is full, or no slot is free in time */
  async admit(): Promise<void> {
    const acquired = this.#acquire();
    if (!this.#isHeld) await this.#waitInQueue(acquired);
    await this.#takeTurn();
  }

  async #waitInQueue(acquired: Promise<void>): Promise<void> {
    const { queued, limits } = this.#lane;
    const place = queued.take(this.#claimant);
    if (!place.ok) {
      this.#reject(`Too many requests are queued. ${describeLimit(place.error, limits.queued)}`);
    }
    await raceDeadline(acquired, limits.queuedMsMax, () => undefined);
    place.value();
    if (!this.#isHeld) this.#reject('You or your team have too many requests in flight.');
  }

  /**
   * Frees the slot until `idle` resolves, and then waits for one again, or until the connection
   * closes. It doesn't reject the request, whose change may already be accepted.
   */
  async releaseDuring(idle: Promise<void>): Promise<void> {
    this.release();
    await idle;
    await this.#acquire();
    await this.#takeTurn();
  }

  release(): void {
    this.#isHeld = false;
    this.#endTurn();
    this.#leave();
  }

  /** The response is built, but not sent yet. */
  endTurn(): void {
    this.#endTurn();
  }

  /**
   * Keeps the slot until the handler has finished. Otherwise, a client could start any number of
   * handlers by disconnecting after each request.
   */
  run(handler: () => unknown): unknown {
    if (this.#isClosed) this.#reject('The client has disconnected.');
    const result = handler();
    if (result instanceof Promise) this.#handling = result;
    return result;
  }

  /** The response is sent, or the client has left. */
  close(): void {
    this.#isClosed = true;
    const release = () => this.release();
    if (this.#isHeld && this.#handling !== null) this.#handling.then(release, release);
    else release();
  }

  /** Resolves when the slot is held, or no longer wanted. */
  #acquire(): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    return new Promise((resolve) => {
      const leave = this.#lane.running.request(this.#claimant, () => {
        this.#isHeld = true;
        resolve();
      });
      this.#leave = () => {
        leave();
        resolve();
      };
    });
  }

  /** The slots limit how many requests wait here, and `turnMsMax` for how long. */
  #takeTurn(): Promise<void> {
    const { turns, limits } = this.#lane;
    if (turns === null || !this.#isHeld) return Promise.resolve();
    return new Promise((resolve) => {
      let deadline: NodeJS.Timeout | undefined;
      const leave = turns.request(this.#claimant, () => {
        deadline = setTimeout(() => this.#endTurn(), limits.turnMsMax);
        resolve();
      });
      this.#endTurn = () => {
        clearTimeout(deadline);
        leave();
        resolve();
      };
    });
  }

  #reject(detail: string): never {
    this.release();
    throw new WindlassError('rate-limited', detail, { retryAfterMs: 1_000 });
  }
}
