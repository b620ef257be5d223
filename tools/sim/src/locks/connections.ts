/**
 * The connections between clients and nodes: streams, which keep the order and can break, and unary
 * calls. If a connection breaks, the client notices it immediately, and the node by keepalive.
 */
import { required } from '@windlass/base';
import type { CallRequest, CallResponse, StreamEnd } from '@windlass/lock-replica';
import type { SessionRequestFrame, SessionResponseFrame } from '@windlass/lock-wire';
import type { Member } from '@windlass/raft';
import type { World } from '../world/world.ts';
import type { SimulatedNode } from './node.ts';

/** A node closes an unresponsive connection after this time (keepalive). */
const keepAliveMs = 2_000;

/** The client's operating system reports a broken connection after this time. */
const brokenAfterMs = 50;

/** What a client receives. */
export type StreamListener = {
  readonly endpoint: number;
  readonly frame: (frame: SessionResponseFrame) => void;
  /** The node has ended the stream (with its reason), or the connection broke (null). */
  readonly ended: (end: StreamEnd | null) => void;
};

type Stream = { readonly id: number; readonly node: number; readonly listener: StreamListener };

type Call = {
  readonly endpoint: number;
  readonly node: number;
  readonly onResponse: (response: CallResponse) => void;
  /** The connection broke, and the outcome is unknown. Null: the caller has a timeout instead. */
  readonly broken: (() => void) | null;
};

export class Connections {
  readonly #world: World;
  readonly #findNode: (ordinal: number) => SimulatedNode | undefined;
  readonly #streams = new Map<number, Stream>();
  readonly #calls = new Map<number, Call>();
  #ids = 0;

  constructor(world: World, findNode: (ordinal: number) => SimulatedNode | undefined) {
    this.#world = world;
    this.#findNode = findNode;
  }

  /** Opens a stream to a node. For the client, it is open immediately. */
  open(node: number, listener: StreamListener): number {
    this.#ids += 1;
    const id = this.#ids;
    this.#streams.set(id, { id, node, listener });
    const arrive = () => {
      if (this.#streams.has(id) || this.#node(node).isServing) this.#node(node).connect(id);
      if (!this.#node(node).isServing) this.#breakRefused(id);
    };
    this.#toNode(id, listener.endpoint, node, arrive);
    return id;
  }

  send(id: number, frame: SessionRequestFrame): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    const { node, listener } = stream;
    this.#toNode(id, listener.endpoint, node, () => this.#node(node).frame(id, frame));
  }

  /** The client stops listening. The node notices it, by keepalive if the message is lost. */
  close(id: number, isLost = false): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    this.#streams.delete(id);
    const { node, listener } = stream;
    const gone = () => this.#node(node).disconnect(id);
    const { network, scheduler } = this.#world;
    if (isLost || !network.sendInOrder(`${id}>`, listener.endpoint, node, gone)) {
      scheduler.after(keepAliveMs, gone);
    }
    network.forget(`${id}>`);
    network.forget(`${id}<`);
  }

  toClient(node: number, id: number, frame: SessionResponseFrame): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    const arrive = () => this.#streams.get(id)?.listener.frame(frame);
    const { endpoint } = stream.listener;
    const arrives = this.#world.network.sendInOrder(`${id}<`, node, endpoint, arrive);
    // Nothing may follow a lost frame.
    if (!arrives) this.#breakLater(stream);
  }

  endedByNode(node: number, end: StreamEnd): void {
    const stream = this.#streams.get(end.stream);
    this.#node(node).host.after(0, () => this.#node(node).disconnect(end.stream));
    if (stream === undefined) return;
    const arrive = () => {
      if (this.#streams.delete(end.stream)) stream.listener.ended(end);
    };
    const { endpoint } = stream.listener;
    if (!this.#world.network.sendInOrder(`${end.stream}<`, node, endpoint, arrive)) {
      this.#breakLater(stream);
    }
  }

  /** Breaks all connections of a crashed node. */
  nodeCrashed(node: number): void {
    for (const stream of this.#streams.values()) {
      if (stream.node === node) this.#breakLater(stream);
    }
    for (const [id, call] of this.#calls) if (call.node === node) this.#breakCall(id);
  }

  /** Returns the call's ID, for cancel(). */
  call(
    endpoint: number,
    node: number,
    request: CallRequest,
    onResponse: (response: CallResponse) => void,
    broken: (() => void) | null = null,
  ): number {
    const arrive = (call: number) => {
      if (this.#node(node).isServing) this.#node(node).call(call, request);
      else this.#breakCall(call);
    };
    return this.#sendRequest(endpoint, node, onResponse, arrive, broken);
  }

  /** The caller gives up. The node notices it, by keepalive at the latest. */
  cancel(id: number): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    this.#calls.delete(id);
    const { endpoint, node } = call;
    const gone = () => this.#node(node).cancelCall(id);
    const { network, scheduler } = this.#world;
    if (!network.sendInOrder(`${id}>`, endpoint, node, gone)) scheduler.after(keepAliveMs, gone);
    network.forget(`${id}>`);
  }

  /** Number of calls without a response whose callers have no timeout. */
  get pendingCalls(): number {
    return [...this.#calls.values()].filter(({ broken }) => broken !== null).length;
  }

  /** A node requests to join as a learner, to replace the member with its name. */
  join(
    endpoint: number,
    node: number,
    member: Member,
    machineVersionMax: number,
    onResponse: (response: CallResponse) => void,
  ): void {
    this.#sendRequest(endpoint, node, onResponse, (call) => {
      this.#node(node).join(call, member, machineVersionMax);
    });
  }

  respond(node: number, id: number, response: CallResponse): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    const { network } = this.#world;
    const arrives = network.sendInOrder(`${id}<`, node, call.endpoint, () => {
      network.forget(`${id}<`);
      if (call.broken === null || this.#calls.delete(id)) call.onResponse(response);
    });
    if (!arrives) this.#breakCall(id);
    else if (call.broken === null) this.#calls.delete(id);
  }

  #sendRequest(
    endpoint: number,
    node: number,
    onResponse: (response: CallResponse) => void,
    arrive: (call: number) => void,
    broken: (() => void) | null = null,
  ): number {
    this.#ids += 1;
    const id = this.#ids;
    this.#calls.set(id, { endpoint, node, onResponse, broken });
    const arrives = this.#world.network.sendInOrder(`${id}>`, endpoint, node, () => {
      this.#world.network.forget(`${id}>`);
      arrive(id);
    });
    if (!arrives) this.#breakCall(id);
    return id;
  }

  #breakCall(id: number): void {
    const broken = this.#calls.get(id)?.broken;
    if (!broken) return;
    this.#calls.delete(id);
    this.#world.scheduler.after(brokenAfterMs, broken);
  }

  #toNode(id: number, endpoint: number, node: number, arrive: () => void): void {
    const { network } = this.#world;
    if (network.sendInOrder(`${id}>`, endpoint, node, arrive)) return;
    const stream = this.#streams.get(id);
    if (stream !== undefined) this.#breakLater(stream);
  }

  #breakRefused(id: number): void {
    const stream = this.#streams.get(id);
    if (stream !== undefined) this.#breakLater(stream);
  }

  /** The client notices it after a short time, the node by keepalive. */
  #breakLater(stream: Stream): void {
    const { id, listener, node } = stream;
    if (!this.#streams.has(id)) return;
    this.#streams.delete(id);
    const { scheduler } = this.#world;
    scheduler.after(brokenAfterMs, () => listener.ended(null));
    scheduler.after(keepAliveMs, () => this.#node(node).disconnect(id));
  }

  #node(id: number): SimulatedNode {
    return required(this.#findNode(id), 'a node');
  }
}
