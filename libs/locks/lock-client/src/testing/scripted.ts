/** A client with simulated time and network. The test drives every step. */
import { fromBinary } from '@bufbuild/protobuf';
import { assert, required } from '@windlass/base';
import {
  decodeSessionRequest,
  encodeSessionRequest,
  LockCode,
  type OperationResult,
  type SessionRequestFrame,
  type SessionResponseFrame,
} from '@windlass/lock-wire';
import { CloseSessionRequestSchema } from '@windlass/proto/lock/v1';
import { assembleClient, type LockClient } from '../client.ts';
import type { LockClientOptions } from '../options.ts';
import type { Runtime, StreamListener } from '../runtime.ts';
import type { Route } from '../session/address-plan.ts';
import type { StreamEnd } from '../session/stream-end.ts';

export const ttlMs = 10_000;

export class ScriptedStream {
  readonly address: string;
  readonly isForwarded: boolean;
  readonly frames: SessionRequestFrame[] = [];
  isCancelled = false;
  hasGivenUpConnection = false;
  readonly #listener: StreamListener;

  constructor({ address, isForwarded }: Route, listener: StreamListener) {
    this.address = address;
    this.isForwarded = isForwarded;
    this.#listener = listener;
  }

  get lastFrame(): SessionRequestFrame {
    return required(this.frames.at(-1), 'a frame');
  }

  /** Sends a frame as the node. */
  reply(frame: Partial<SessionResponseFrame>): void {
    assert(!this.isCancelled, 'the stream is still open');
    const empty = { welcome: null, results: [], renewedFrame: 0, revocations: [], redirect: null };
    this.#listener.frame({ ...empty, ...frame });
  }

  /** Opens or resumes the session, and renews it. */
  welcome(sessionId = 7, clusterId = 1): void {
    const renewedFrame = this.lastFrame.frame;
    const welcome = { sessionId, ttlMs, lastSequence: 0, region: 'test', clusterId };
    this.reply({ welcome, renewedFrame });
  }

  /** Sends results. Missing fields are 0. Doesn't renew the session. */
  respond(...results: readonly (Partial<OperationResult> & { readonly sequence: number })[]): void {
    this.reply({ results: results.map((result) => ({ ...emptyResult, ...result })) });
  }

  grant(sequence: number, token: number, more: Partial<OperationResult> = {}): void {
    this.respond({ sequence, token, lastExclusiveToken: token, ...more });
  }

  /** Acknowledges the latest frame. */
  renew(): void {
    this.reply({ renewedFrame: this.lastFrame.frame });
  }

  end(end: Partial<StreamEnd> = {}): void {
    assert(!this.isCancelled, 'the stream is still open');
    this.isCancelled = true;
    const broken = { code: null, message: 'broken', leaderAddress: '', isRegular: false };
    this.#listener.ended({ ...broken, cause: undefined, ...end });
  }
}

export const emptyResult: OperationResult = {
  sequence: 0,
  code: LockCode.Ok,
  token: 0,
  lastExclusiveToken: 0,
  position: 0,
  message: '',
};

type Timer = { readonly atMs: number; readonly run: () => void };

export class ScriptedWorld {
  nowMs = 1_000;
  readonly streams: ScriptedStream[] = [];
  readonly timers = new Set<Timer>();
  /** Sessions that were closed by a call. */
  readonly closedSessions: bigint[] = [];
  #endOfTurn: (() => void)[] = [];

  readonly runtime: Runtime = {
    nowMs: () => this.nowMs,
    random: { next: () => 0 },
    after: (delayMs, run) => {
      const timer = { atMs: this.nowMs + delayMs, run };
      this.timers.add(timer);
      return () => this.timers.delete(timer);
    },
    endOfTurn: (run) => {
      this.#endOfTurn.push(run);
    },
  };

  client(options: Partial<LockClientOptions> = {}): LockClient {
    const transport = {
      open: (route: Route, listener: StreamListener) => {
        const stream = new ScriptedStream(route, listener);
        this.streams.push(stream);
        return {
          send: (frame: SessionRequestFrame) => {
            assert(!stream.isCancelled, 'frames are only sent on open streams');
            // Round-trips through the codec, so only what can be encoded arrives.
            const decoded = decodeSessionRequest(encodeSessionRequest(frame));
            assert(decoded.ok, 'the frame can be read');
            stream.frames.push(decoded.value);
          },
          cancel: () => {
            stream.isCancelled = true;
          },
          giveUpConnection: () => {
            stream.isCancelled = true;
            stream.hasGivenUpConnection = true;
          },
        };
      },
      call: (_address: string, path: string, request: Uint8Array) => {
        assert(path.endsWith('/CloseSession'), 'a session makes no other call');
        this.closedSessions.push(fromBinary(CloseSessionRequestSchema, request).sessionId);
        return Promise.resolve(new Uint8Array());
      },
      stream: () => {
        throw new Error('no streams in this test');
      },
      close: () => undefined,
    };
    const addresses = options.addresses ?? ['a:1', 'b:1', 'c:1'];
    return assembleClient({ ...options, addresses }, transport, this.runtime);
  }

  /** The latest stream. */
  get stream(): ScriptedStream {
    return required(this.streams.at(-1), 'a stream');
  }

  /** Ends the turn of the event loop. */
  async turn(): Promise<void> {
    await settle();
    const due = this.#endOfTurn;
    this.#endOfTurn = [];
    for (const run of due) run();
    await settle();
  }

  /** Lets time pass, and runs the timers that are due. */
  async pass(durationMs: number): Promise<void> {
    const untilMs = this.nowMs + durationMs;
    for (;;) {
      await this.turn();
      const next = [...this.timers].toSorted((left, right) => left.atMs - right.atMs)[0];
      if (next === undefined || next.atMs > untilMs) break;
      this.nowMs = Math.max(this.nowMs, next.atMs);
      this.timers.delete(next);
      next.run();
    }
    this.nowMs = untilMs;
    await this.turn();
  }

  /** Simulates a paused process: time passes, but no timer runs. */
  freeze(durationMs: number): void {
    this.nowMs += durationMs;
  }

  /** A client with an open session, and its stream. */
  async opened(options: Partial<LockClientOptions> = {}): Promise<LockClient> {
    const client = this.client(options);
    const first = client.acquire('opening');
    await this.turn();
    this.stream.welcome();
    this.stream.grant(1, 1);
    const lock = await first;
    const released = lock.release();
    await this.turn();
    this.stream.respond({ sequence: 2 });
    this.stream.renew();
    await released;
    return client;
  }
}

/** A new world, and a client with an open session in it. */
export async function openClient(options: Partial<LockClientOptions> = {}) {
  const world = new ScriptedWorld();
  return { client: await world.opened(options), world };
}

/** Runs everything that only waits for promises. */
async function settle(): Promise<void> {
  for (let round = 0; round < 20; round += 1) await Promise.resolve();
}

/** Shows whether a promise is settled yet, and how. */
export function watched<Value>(promise: Promise<Value>): {
  readonly state: () => 'pending' | 'resolved' | 'rejected';
  readonly error: () => unknown;
} {
  let state: 'pending' | 'resolved' | 'rejected' = 'pending';
  let failure: unknown = null;
  const watch = async () => {
    try {
      await promise;
      state = 'resolved';
    } catch (error) {
      state = 'rejected';
      failure = error;
    }
  };
  void watch();
  return { state: () => state, error: () => failure };
}
