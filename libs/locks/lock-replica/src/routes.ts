/** Finds out who gets the answers of a session: its stream, or the unary calls that wait. */
import type {
  OperationResult,
  Revocation,
  SessionRequestFrame,
  Welcome,
} from '@windlass/lock-wire';
import type { CallId, StreamFrame, StreamId } from './types.ts';

export type StreamState = {
  readonly id: StreamId;
  /** 0 until its hello arrived. */
  sessionId: number;
  /** The newest frame that asks about holds, until it is answered. */
  holdsQuery: SessionRequestFrame | null;
  /** This and the following fields are the content of the next frame. */
  welcome: Welcome | null;
  results: OperationResult[];
  renewedFrame: number;
  revocations: Revocation[];
  dirty: boolean;
};

export class Routes {
  readonly #streams = new Map<StreamId, StreamState>();
  readonly #streamOfSession = new Map<number, StreamState>();
  /** Calls that wait for the result of an operation, by session and sequence. */
  readonly #callsOfSession = new Map<number, Map<number, CallId>>();
  /** The same calls, by ID. */
  readonly #waitingCalls = new Map<CallId, { sessionId: number; sequence: number }>();
  #dirty: StreamState[] = [];

  connect(id: StreamId): void {
    this.#streams.set(id, {
      id,
      sessionId: 0,
      holdsQuery: null,
      welcome: null,
      results: [],
      renewedFrame: 0,
      revocations: [],
      dirty: false,
    });
  }

  stream(id: StreamId): StreamState | null {
    return this.#streams.get(id) ?? null;
  }

  streams(): Iterable<StreamState> {
    return this.#streams.values();
  }

  /** Connects a session to this stream. Returns the session's previous stream, or null. */
  attach(stream: StreamState, sessionId: number): StreamState | null {
    const previous = this.#streamOfSession.get(sessionId) ?? null;
    stream.sessionId = sessionId;
    this.#streamOfSession.set(sessionId, stream);
    return previous === stream ? null : previous;
  }

  findSessionStream(sessionId: number): StreamState | null {
    return this.#streamOfSession.get(sessionId) ?? null;
  }

  /** Returns the stream if its session is now without a stream; otherwise null. */
  disconnect(id: StreamId): StreamState | null {
    const stream = this.#streams.get(id);
    if (stream === undefined) return null;
    this.#streams.delete(id);
    if (this.#streamOfSession.get(stream.sessionId) !== stream) return null;
    this.#streamOfSession.delete(stream.sessionId);
    return stream;
  }

  /** Adds a call that waits for an operation. Returns the call that it replaces, or null. */
  addCall(call: CallId, sessionId: number, sequence: number): CallId | null {
    let calls = this.#callsOfSession.get(sessionId);
    if (calls === undefined) {
      calls = new Map();
      this.#callsOfSession.set(sessionId, calls);
    }
    const previous = calls.get(sequence) ?? null;
    if (previous !== null) this.#waitingCalls.delete(previous);
    calls.set(sequence, call);
    this.#waitingCalls.set(call, { sessionId, sequence });
    return previous;
  }

  /** The call that waits for this operation, or null. */
  findCall(sessionId: number, sequence: number): CallId | null {
    return this.#callsOfSession.get(sessionId)?.get(sequence) ?? null;
  }

  hasCalls(sessionId: number): boolean {
    return this.#callsOfSession.has(sessionId);
  }

  /** Removes a call. Returns the operation that it waited for, or null. */
  removeCall(call: CallId): { readonly sessionId: number; readonly sequence: number } | null {
    const waiting = this.#waitingCalls.get(call);
    if (waiting === undefined) return null;
    this.#waitingCalls.delete(call);
    const calls = this.#callsOfSession.get(waiting.sessionId);
    calls?.delete(waiting.sequence);
    if (calls?.size === 0) this.#callsOfSession.delete(waiting.sessionId);
    return waiting;
  }

  /** Removes and returns the calls that wait for operations of a session. */
  takeSessionCalls(sessionId: number): readonly CallId[] {
    const calls = [...(this.#callsOfSession.get(sessionId)?.values() ?? [])];
    for (const call of calls) this.#waitingCalls.delete(call);
    this.#callsOfSession.delete(sessionId);
    return calls;
  }

  /** Removes and returns all calls that wait for operations. */
  takeCalls(): readonly CallId[] {
    const calls = [...this.#waitingCalls.keys()];
    this.#waitingCalls.clear();
    this.#callsOfSession.clear();
    return calls;
  }

  /** Marks a stream that has something to send in this turn. */
  touch(stream: StreamState): void {
    if (stream.dirty) return;
    stream.dirty = true;
    this.#dirty.push(stream);
  }

  /** One frame for each stream that has something to send. */
  takeFrames(): readonly StreamFrame[] {
    if (this.#dirty.length === 0) return noFrames;
    const frames: StreamFrame[] = [];
    for (const stream of this.#dirty) {
      stream.dirty = false;
      const { welcome, results, renewedFrame, revocations } = stream;
      stream.welcome = null;
      stream.results = [];
      stream.renewedFrame = 0;
      stream.revocations = [];
      if (!this.#streams.has(stream.id)) continue;
      frames.push({
        stream: stream.id,
        frame: { welcome, results, renewedFrame, revocations, redirect: null },
      });
    }
    this.#dirty = [];
    return frames;
  }
}

const noFrames: readonly StreamFrame[] = [];
