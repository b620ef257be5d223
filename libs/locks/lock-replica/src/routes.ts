/** Tracks where the responses for a session go: to its stream, or to its pending unary calls. */
import type {
  OperationResult,
  Revocation,
  SessionOwner,
  SessionRequestFrame,
  SessionResponseFrame,
  Welcome,
} from '@windlass/lock-wire';
import type { CallId, StreamFrame, StreamId } from './types.ts';

type FrameDraft = {
  welcome: Welcome | null;
  readonly results: OperationResult[];
  renewedFrame: number;
  readonly revocations: Revocation[];
  readonly redirect: null;
};

/** A client's stream. Everything that is sent during a turn goes into one frame. */
export class Stream {
  readonly id: StreamId;
  /** As in FromClient. */
  readonly owner: SessionOwner | undefined;
  /** 0 until its hello has arrived. Set by Routes.attach(). */
  sessionId = 0;
  /** The newest frame that lists the client's holds, until they have been checked. */
  holdsQuery: SessionRequestFrame | null = null;
  /** Sequences that got QUEUED in this stream, and no final result yet. */
  readonly waits = new Set<number>();
  readonly #onDirty: (stream: Stream) => void;
  #frame: FrameDraft | null = null;

  constructor(id: StreamId, owner: SessionOwner | undefined, onDirty: (stream: Stream) => void) {
    this.id = id;
    this.owner = owner;
    this.#onDirty = onDirty;
  }

  sendWelcome(welcome: Welcome): void {
    this.#draft().welcome = welcome;
  }

  sendResult(result: OperationResult): void {
    this.#draft().results.push(result);
  }

  sendRevocation(revocation: Revocation): void {
    this.#draft().revocations.push(revocation);
  }

  /** Sends a frame in this turn, even if it is empty. */
  sendFrame(): void {
    this.#draft();
  }

  sendRenewal(frame: number): void {
    const draft = this.#draft();
    draft.renewedFrame = Math.max(draft.renewedFrame, frame);
  }

  takeFrame(): SessionResponseFrame {
    const frame = this.#draft();
    this.#frame = null;
    return frame;
  }

  #draft(): FrameDraft {
    if (this.#frame !== null) return this.#frame;
    this.#onDirty(this);
    this.#frame = { welcome: null, results: [], renewedFrame: 0, revocations: [], redirect: null };
    return this.#frame;
  }
}

export class Routes {
  readonly #streams = new Map<StreamId, Stream>();
  readonly #streamsBySession = new Map<number, Stream>();
  /** Calls whose acquire is queued, by session and sequence. */
  readonly #callsBySession = new Map<number, Map<number, CallId>>();
  /** The same calls, by ID. */
  readonly #waitingCalls = new Map<CallId, { sessionId: number; sequence: number }>();
  /** The streams that have something to send in this turn. */
  #dirty: Stream[] = [];
  readonly #markDirty = (stream: Stream) => this.#dirty.push(stream);

  connect(id: StreamId, owner?: SessionOwner): void {
    this.#streams.set(id, new Stream(id, owner, this.#markDirty));
  }

  stream(id: StreamId): Stream | null {
    return this.#streams.get(id) ?? null;
  }

  streams(): Iterable<Stream> {
    return this.#streams.values();
  }

  /** Connects a session to this stream. Returns the session's previous stream, or null. */
  attach(stream: Stream, sessionId: number): Stream | null {
    const previous = this.#streamsBySession.get(sessionId) ?? null;
    stream.sessionId = sessionId;
    this.#streamsBySession.set(sessionId, stream);
    return previous === stream ? null : previous;
  }

  findSessionStream(sessionId: number): Stream | null {
    return this.#streamsBySession.get(sessionId) ?? null;
  }

  /** Returns the stream if its session is now without a stream; otherwise null. */
  disconnect(id: StreamId): Stream | null {
    const stream = this.#streams.get(id);
    if (stream === undefined) return null;
    this.#streams.delete(id);
    if (this.#streamsBySession.get(stream.sessionId) !== stream) return null;
    this.#streamsBySession.delete(stream.sessionId);
    return stream;
  }

  /** Adds a call whose acquire is queued. Returns the call that it replaces, or null. */
  addCall(call: CallId, sessionId: number, sequence: number): CallId | null {
    let calls = this.#callsBySession.get(sessionId);
    if (calls === undefined) {
      calls = new Map();
      this.#callsBySession.set(sessionId, calls);
    }
    const previous = calls.get(sequence) ?? null;
    if (previous !== null) this.#waitingCalls.delete(previous);
    calls.set(sequence, call);
    this.#waitingCalls.set(call, { sessionId, sequence });
    return previous;
  }

  /** The call that waits for this operation, or null. */
  findCall(sessionId: number, sequence: number): CallId | null {
    return this.#callsBySession.get(sessionId)?.get(sequence) ?? null;
  }

  /** True if a call or the session's stream would get the grant of this queued acquire. */
  isAwaited(sessionId: number, sequence: number): boolean {
    if (this.findSessionStream(sessionId)?.waits.has(sequence) === true) return true;
    return this.findCall(sessionId, sequence) !== null;
  }

  /** Removes a call. Returns the operation that it waited for, or null. */
  removeCall(call: CallId): { readonly sessionId: number; readonly sequence: number } | null {
    const waiting = this.#waitingCalls.get(call);
    if (waiting === undefined) return null;
    this.#waitingCalls.delete(call);
    const calls = this.#callsBySession.get(waiting.sessionId);
    calls?.delete(waiting.sequence);
    if (calls?.size === 0) this.#callsBySession.delete(waiting.sessionId);
    return waiting;
  }

  /** Removes and returns the calls that wait for operations of a session. */
  takeSessionCalls(sessionId: number): readonly CallId[] {
    const calls = [...(this.#callsBySession.get(sessionId)?.values() ?? [])];
    for (const call of calls) this.#waitingCalls.delete(call);
    this.#callsBySession.delete(sessionId);
    return calls;
  }

  /** Removes and returns all calls that wait for operations. */
  takeCalls(): readonly CallId[] {
    const calls = [...this.#waitingCalls.keys()];
    this.#waitingCalls.clear();
    this.#callsBySession.clear();
    return calls;
  }

  /** One frame for each stream that has something to send. */
  takeFrames(): readonly StreamFrame[] {
    if (this.#dirty.length === 0) return noFrames;
    const frames: StreamFrame[] = [];
    for (const stream of this.#dirty) {
      const frame = stream.takeFrame();
      if (this.#streams.has(stream.id)) frames.push({ stream: stream.id, frame });
    }
    this.#dirty = [];
    return frames;
  }
}

const noFrames: readonly StreamFrame[] = [];
