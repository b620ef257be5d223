/** Information about a unary call, for its handler. */
import type { Metadata, ServerUnaryCall } from '@grpc/grpc-js';
import { getPeerIdentity, type PeerIdentity } from './peer.ts';

/** A unary call, without its request. */
export type UnaryContext = {
  readonly metadata: Metadata;
  /** Aborts if the client cancels, the deadline passes, or the connection is lost. */
  readonly signal: AbortSignal;
  /** Like `signal`, at a tenth of the cost. It is also called after the response. */
  onCancelled(listener: () => void): void;
  /** Milliseconds until the caller's deadline; null without one. */
  remainingMs(): number | null;
  peer(): PeerIdentity;
};

/** A class, because an object with a getter and closures takes ten times as long to create. */
export class CallContext implements UnaryContext {
  readonly metadata: Metadata;
  readonly #call: ServerUnaryCall<unknown, unknown>;
  #controller: AbortController | null = null;

  constructor(call: ServerUnaryCall<unknown, unknown>) {
    this.metadata = call.metadata;
    this.#call = call;
  }

  /** Created on demand, because most handlers return immediately. */
  get signal(): AbortSignal {
    if (this.#controller === null) {
      const controller = new AbortController();
      this.onCancelled(() => controller.abort());
      this.#controller = controller;
    }
    return this.#controller.signal;
  }

  onCancelled(listener: () => void): void {
    if (this.#call.cancelled) listener();
    else this.#call.once('cancelled', listener);
  }

  remainingMs(): number | null {
    const deadline = Number(this.#call.getDeadline());
    return Number.isFinite(deadline) ? deadline - Date.now() : null;
  }

  peer(): PeerIdentity {
    return getPeerIdentity(this.#call);
  }
}
